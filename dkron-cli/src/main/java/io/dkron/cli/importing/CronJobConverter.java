package io.dkron.cli.importing;

import io.dkron.cli.file.ManifestValue;
import io.dkron.core.job.OnLost;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Converts a CronJob to a job that uses it as its template. For one CronJob. */
final class CronJobConverter {
    // Names that match are safe in the printed shell commands without quotes, and cannot be taken for options.
    private static final Pattern NAMESPACE = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?");

    private static final long DEFAULT_BACKOFF_LIMIT = 6;
    private static final Set<String> KEPT_OF_CRONJOB =
            Set.of("schedule", "timeZone", "concurrencyPolicy", "startingDeadlineSeconds", "suspend", "jobTemplate");
    private static final Set<String> KEPT_OF_JOB =
            Set.of("template", "backoffLimit", "activeDeadlineSeconds", "podFailurePolicy");
    /** Exports and charts spell these out, and nothing is lost without them. */
    private static final Map<String, Object> DEFAULTS = Map.of(
            "successfulJobsHistoryLimit", 3,
            "failedJobsHistoryLimit", 1,
            "parallelism", 1,
            "completions", 1,
            "completionMode", "NonIndexed",
            "manualSelector", "false",
            "suspend", "false");

    /** The namespace and the zone apply to CronJobs that name none. */
    record Options(Optional<String> namespace, Optional<ZoneId> zone, Map<String, String> tags, Instant now) {}

    record Converted(String namespace, String name, ImportedJob job) {
        String template() {
            return namespace + "/" + name;
        }
    }

    private final Options options;
    private final Map<String, Object> fields = new LinkedHashMap<>();
    private final List<String> warnings = new ArrayList<>();

    CronJobConverter(Options options) {
        this.options = options;
    }

    /** @throws io.dkron.cli.file.JobFileException with the first invalid field */
    Converted convert(ManifestValue cronJob) {
        String name = name(cronJob.get("metadata").get("name"));
        String namespace = namespace(cronJob.get("metadata").get("namespace"));
        ManifestValue spec = cronJob.get("spec");
        ManifestValue jobSpec = spec.get("jobTemplate").get("spec");
        CronJobSchedule schedule = CronJobSchedule.of(spec, options.zone(), options.now());
        Map<String, String> tags = new TreeMap<>(options.tags());
        tags.put("dkron_kubernetes", "true:1"); // without the count, each agent would create a Job

        // No name in Kubernetes has an underscore, so jobs cannot collide, even if they are imported separately.
        fields.put("name", namespace + "_" + name.replace('.', '_'));
        fields.put("schedule", schedule.schedule());
        fields.put("timezone", schedule.zone());
        fields.put("executor", "kubernetes");
        fields.put("executor_config", new TreeMap<>(Map.of("namespace", namespace, "template", name)));
        fields.put("tags", tags);
        warnings.addAll(schedule.warnings());
        convertStartRules(spec);
        convertRetries(jobSpec);
        checkVersion(cronJob.get("apiVersion"));
        checkPod(jobSpec.get("template"));
        checkOtherFields(spec, "spec.", KEPT_OF_CRONJOB);
        checkOtherFields(jobSpec, "jobTemplate.spec.", KEPT_OF_JOB);

        List<String> remarks = new ArrayList<>(List.of("CronJob " + namespace + "/" + name));
        remarks.addAll(schedule.remarks());
        return new Converted(namespace, name, new ImportedJob(remarks, warnings, fields));
    }

    private static String name(ManifestValue field) {
        if (!NAME.matcher(field.requiredText()).matches()) {
            throw field.mustBe("a Kubernetes name of lowercase letters and digits, with - or . between them");
        }
        return field.requiredText();
    }

    private String namespace(ManifestValue field) {
        String namespace = field.text()
                .or(options::namespace)
                .orElseThrow(() -> field.error("is missing; name the CronJob's namespace with --namespace"));
        if (!NAMESPACE.matcher(namespace).matches()) {
            throw field.error(
                    "\"" + shown(namespace) + "\" must be up to 63 lowercase letters and digits, with - between them");
        }
        return namespace;
    }

    private void convertStartRules(ManifestValue spec) {
        Optional<Duration> deadline = seconds(spec.get("startingDeadlineSeconds"), 0);
        boolean mayWait = deadline.filter(Duration::isZero).isEmpty();
        deadline.ifPresent(limit -> fields.put("misfire_grace", GoDuration.format(limit)));
        if (!mayWait) {
            warnings.add(
                    "with startingDeadlineSeconds 0, Kubernetes misses every run; Dkron starts those that are on time");
        }
        ManifestValue policy = spec.get("concurrencyPolicy");
        switch (policy.text().orElse("Allow")) {
            case "Allow" -> {}
            case "Replace" -> fields.put("overlap", "replace");
            case "Forbid" -> {
                // Kubernetes starts the newest blocked run when the Job ends, unless its deadline has passed.
                fields.put("overlap", mayWait ? "queue_one" : "skip");
                if (mayWait) {
                    deadline.ifPresent(limit -> fields.put("queue_timeout", GoDuration.format(limit)));
                }
            }
            default -> throw policy.mustBe("Allow, Forbid or Replace");
        }
        if (spec.get("suspend").isTrue()) {
            fields.put("disabled", true);
            warnings.add(
                    "the CronJob is suspended, so the job is disabled; if you suspended it for this move, remove disabled");
        }
    }

    private void convertRetries(ManifestValue jobSpec) {
        long retries = jobSpec.get("backoffLimit").number(0, Integer.MAX_VALUE).orElse(DEFAULT_BACKOFF_LIMIT);
        fields.put("retries", retries);
        if (retries > 0) { // the Job controller's back-off, which doubles as ours does by default
            fields.put("retry_delay", "10s");
            fields.put("retry_max_delay", "10m");
            fields.put("retry_jitter", 0);
        }
        long attempts = 1 + retries + convertFailurePolicy(jobSpec.get("podFailurePolicy"));
        Optional<Duration> deadline = seconds(jobSpec.get("activeDeadlineSeconds"), 1);
        deadline.ifPresent(limit -> fields.put("timeout", GoDuration.format(limit)));
        if (deadline.isPresent() && attempts > 1) {
            warnings.add("activeDeadlineSeconds limits all attempts together, but timeout limits each of up to "
                    + attempts + "; lower timeout or retries if the total matters");
        }
    }

    /** Returns how many attempts the policy can add. As in Kubernetes, they do not count towards the retries. */
    private int convertFailurePolicy(ManifestValue policy) {
        if (!policy.isPresent()) {
            return 0;
        }
        List<ManifestValue> rules = policy.get("rules").items();
        if (rules.isEmpty() || !rules.stream().allMatch(CronJobConverter::ignoresOnlyDisruptions)) {
            warnings.add("jobTemplate.spec.podFailurePolicy is not kept: every failure counts towards retries");
            return 0;
        }
        fields.put("on_lost", OnLost.RETRY.text());
        warnings.add("on_lost: retry repeats a disrupted run up to " + OnLost.MAX_REPEATS
                + " times, and also one whose outcome is unknown, so two attempts can overlap");
        return OnLost.MAX_REPEATS;
    }

    private static boolean ignoresOnlyDisruptions(ManifestValue rule) {
        List<ManifestValue> conditions = rule.get("onPodConditions").items();
        return rule.get("action").text().equals(Optional.of("Ignore"))
                && !rule.get("onExitCodes").isPresent()
                && !conditions.isEmpty()
                && conditions.stream()
                        .allMatch(condition -> condition.get("type").text().equals(Optional.of("DisruptionTarget"))
                                && isUnsetOr(condition.get("status"), "True"));
    }

    private void checkVersion(ManifestValue version) {
        switch (version.text().orElse("batch/v1")) {
            case "batch/v1" -> {}
            case "batch/v1beta1" ->
                warnings.add("the manifest is batch/v1beta1; the cluster must serve the CronJob as batch/v1");
            default -> throw version.mustBe("batch/v1 or batch/v1beta1");
        }
    }

    private void checkPod(ManifestValue template) {
        ManifestValue pod = template.get("spec");
        List<ManifestValue> containers = pod.get("containers").items();
        if (containers.isEmpty()) {
            throw pod.get("containers")
                    .error("is required; if this is a patch, import the output of kubectl kustomize");
        }
        if (containers.size() > 1) {
            String main = template.get("metadata")
                    .get("annotations")
                    .get("kubectl.kubernetes.io/default-container")
                    .text()
                    .orElseGet(() -> containers.get(0).get("name").requiredText());
            warnings.add(
                    "only the container " + shown(main) + " decides the result; the others are stopped when it ends");
        }
        if (pod.get("restartPolicy").text().orElse("").equals("OnFailure")) {
            warnings.add("restartPolicy OnFailure is not kept: each retry gets a new pod, with new emptyDir volumes");
        }
    }

    /** Also names fields that are misspelt, misplaced, or newer than this code. */
    private void checkOtherFields(ManifestValue spec, String path, Set<String> kept) {
        for (String key : spec.keys()) {
            boolean isDefault = DEFAULTS.containsKey(key) && isUnsetOr(spec.get(key), DEFAULTS.get(key));
            if (!kept.contains(key) && !isDefault) {
                warnings.add(path + shown(key) + " is not kept" + consequence(key));
            }
        }
    }

    private static boolean isUnsetOr(ManifestValue field, Object value) {
        return field.text()
                .map(text -> value instanceof Integer number ? field.isNumber(number) : text.equals(value))
                .orElse(true);
    }

    private static String consequence(String key) {
        return switch (key) {
            case "parallelism",
                    "completions",
                    "completionMode",
                    "backoffLimitPerIndex",
                    "maxFailedIndexes",
                    "successPolicy" -> ": each attempt is one pod without an index, which may do only part of the work";
            case "successfulJobsHistoryLimit", "failedJobsHistoryLimit", "ttlSecondsAfterFinished" ->
                ": Dkron removes finished Jobs and stores their results; the job field keep limits those";
            case "suspend" -> ": Jobs are not created suspended";
            default -> "";
        };
    }

    private static Optional<Duration> seconds(ManifestValue field, long min) {
        return field.number(min, GoDuration.MAX.toSeconds()).map(Duration::ofSeconds);
    }

    /** Only ASCII, since YAML parsers disagree about which other characters end a comment. */
    private static String shown(String text) {
        return ForeignField.shown(text.replaceAll("[^ -~]", "?"));
    }
}
