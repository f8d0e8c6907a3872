package io.dkron.core.job;

import io.dkron.core.cluster.Member;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import io.dkron.core.schedule.At;
import io.dkron.core.text.GoBool;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The values that a job from a file, the command line, the editor or an application has unless it states others. They are written
 * into the job, because the defaults of the fields are those of the original Dkron, on which its clients and stored jobs rely.
 * Jobs are JSON objects here; a field of a wrong type is left for {@link JobReader} to report. Pure.
 */
public final class SafeDefaults {
    /** The key by which a job says whether it runs on all matching nodes. It is not stored: the count in the tags says that. */
    public static final String ALL_NODES = "all_nodes";

    /** The key by which a file accepts that a command with a shell ignores all failures but the last. It is not stored. */
    public static final String LAST_COMMAND_DECIDES = "last_command_decides";

    /** What a file says about a job beside its fields. */
    public static final List<String> FILE_KEYS = List.of(ALL_NODES, LAST_COMMAND_DECIDES);

    private static final String TAGS = JobFields.TAGS.jsonName();
    private static final String GRACE = JobFields.MISFIRE_GRACE.jsonName();
    private static final String CONFIG = JobFields.EXECUTOR_CONFIG.jsonName();
    private static final SortedMap<String, String> HTTP =
            new TreeMap<>(Map.of("expectCode", "2xx", "redirects", "safe"));

    private SafeDefaults() {}

    /** The job with the safe value of everything that it does not state. */
    public static Map<String, Object> apply(Map<String, Object> job) {
        Map<String, Object> result = new LinkedHashMap<>(job);
        if (runsOnAllMatchingNodes(job) && !wantsAllNodes(job) && isObjectOrAbsent(job, TAGS)) {
            result.put(TAGS, withCountOfOne(section(job, TAGS)));
        }
        if (omitsGrace(job)) {
            result.put(GRACE, MisfirePolicy.UNLIMITED);
        }
        if (isHttp(job)) {
            Map<String, Object> config = section(job, CONFIG);
            HTTP.forEach((key, safe) -> {
                config.putIfAbsent(key, safe);
                config.remove(key, ""); // an export's way to say that the stored job lacks the key
            });
            result.put(CONFIG, config);
        }
        return result;
    }

    /** As {@link #apply(Map)}, for a valid job that states no field at its default. */
    public static JobDefinition apply(JobDefinition job) {
        // This dialect omits the defaults of all fields that have a safe value.
        byte[] json = JobJson.write(new Job(job, JobState.created("", Instant.EPOCH)), List.of(), Profile.V1);
        Map<String, Object> stated = Json.readObject(json);
        Map<String, Object> changed = apply(stated);
        changed.entrySet().removeAll(stated.entrySet());
        JobDefinition.Builder result = job.with();
        Problems none = new Problems();
        JobFields.read(new FieldType.Input(new JsonFields(changed, JobFields.names(), "", none), none, ""), result);
        return result.build();
    }

    /** For an export: the stored job with the statements that keep {@link #apply} from changing it. */
    public static Map<String, Object> explicit(Map<String, Object> stored) {
        Map<String, Object> result = withCommandAsItIs(stored);
        if (runsOnAllMatchingNodes(stored)) {
            result.put(ALL_NODES, true);
        }
        if (omitsGrace(stored)) {
            result.put(GRACE, "");
        }
        if (isHttp(stored)) {
            Map<String, Object> config = section(stored, CONFIG);
            HTTP.keySet().forEach(key -> config.putIfAbsent(key, ""));
            result.put(CONFIG, config);
        }
        return result;
    }

    /** The job with {@link #LAST_COMMAND_DECIDES}, if a file could need that for its command. */
    public static Map<String, Object> withCommandAsItIs(Map<String, Object> job) {
        Map<String, Object> result = new LinkedHashMap<>(job);
        Map<String, Object> config = section(job, CONFIG);
        if (GoBool.isTrue(String.valueOf(config.get("shell")))
                && config.get("command") instanceof String command
                && ShellScript.hasSeveralCommands(command)) {
            result.put(LAST_COMMAND_DECIDES, true);
        }
        return result;
    }

    /** Whether the job leaves it to {@link #apply} on how many nodes it runs. */
    public static boolean omitsNodeCount(Map<String, Object> job) {
        return runsOnAllMatchingNodes(job) && !has(job, ALL_NODES) && !wantsAllNodes(job);
    }

    /** On how many nodes the job runs at most; {@link TagCounts#ALL} for all that match. */
    public static int maxNodes(Map<String, Object> job) {
        if (WorkerTarget.EXECUTOR.equals(job.get("executor")) || isHead(job)) {
            return 1;
        }
        Map<String, String> tags = new LinkedHashMap<>();
        section(job, TAGS).forEach((key, value) -> tags.put(key, value.toString()));
        return TagCounts.smallest(tags);
    }

    /** See {@link PipelineHead}. */
    public static boolean isHead(Map<String, Object> job) {
        return PipelineHead.isHead(
                String.valueOf(job.get("name")),
                String.valueOf(job.get("executor")),
                Optional.ofNullable(section(job, "metadata").get(PipelineHead.KEY))
                        .map(Object::toString));
    }

    private static boolean runsOnAllMatchingNodes(Map<String, Object> job) {
        return maxNodes(job) == TagCounts.ALL;
    }

    private static boolean wantsAllNodes(Map<String, Object> job) {
        return has(job, ALL_NODES) ? Boolean.TRUE.equals(job.get(ALL_NODES)) : has(job, "wave");
    }

    /** A count needs a tag, and a value with colons cannot take one. */
    private static Map<String, Object> withCountOfOne(Map<String, Object> tags) {
        for (Map.Entry<String, Object> tag : tags.entrySet()) {
            if (tag.getValue() instanceof String value && !value.contains(":")) {
                tag.setValue(value + ":1");
                return tags;
            }
        }
        tags.put(Member.NODE_TAG, "true:1");
        return tags;
    }

    /** A job with parents has no scheduled runs, and a schedule can state a grace period of its own. */
    private static boolean omitsGrace(Map<String, Object> job) {
        boolean follows = (job.get("parent_job") instanceof String parent && !parent.isBlank())
                || (job.get("needs") instanceof List<?> needs && !needs.isEmpty());
        return !has(job, GRACE)
                && !follows
                && !(job.get("schedule") instanceof String schedule
                        && At.withGrace(schedule).isPresent());
    }

    private static boolean isHttp(Map<String, Object> job) {
        return job.get("executor") instanceof String executor
                && executor.strip().equalsIgnoreCase("http")
                && isObjectOrAbsent(job, CONFIG);
    }

    private static boolean has(Map<String, Object> job, String field) {
        return job.getOrDefault(field, Json.NULL) != Json.NULL;
    }

    private static boolean isObjectOrAbsent(Map<String, Object> job, String field) {
        return !has(job, field) || job.get(field) instanceof Map;
    }

    /** A copy of the field's object; empty if it is none. */
    private static Map<String, Object> section(Map<String, Object> job, String field) {
        return job.get(field) instanceof Map ? new LinkedHashMap<>(Json.object(job.get(field))) : new LinkedHashMap<>();
    }
}
