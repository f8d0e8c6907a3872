package io.dkron.worker;

import io.dkron.client.JsonMap;
import io.dkron.core.time.GoDuration;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the code says about a job; see {@link DkronJob} for the meanings. Immutable. A method throws {@link
 * IllegalArgumentException} for a mistake that shows without a server, which checks the rest.
 */
public final class JobDeclaration {
    private static final Pattern NAME = Pattern.compile("[a-z0-9_-]{1,128}");
    private static final Pattern DURATION = Pattern.compile("0|\\+?([0-9.]+(ns|us|µs|μs|ms|s|m|h))+");
    private static final Set<String> DURATIONS = Set.of("timeout", "retry_delay", "retry_max_delay", "chain_timeout");

    private final String name;
    private final List<String> parents;
    private final List<JobNeed> needs;
    private final Map<String, Integer> pools;
    private final JsonMap fields;
    private final Optional<Type> payloadType;
    private final Optional<JobDeclaration> head;

    private JobDeclaration(
            String name,
            List<String> parents,
            List<JobNeed> needs,
            Map<String, Integer> pools,
            JsonMap fields,
            Optional<Type> payloadType,
            Optional<JobDeclaration> head) {
        this.name = name;
        this.parents = parents;
        this.needs = needs;
        this.pools = pools;
        this.fields = fields;
        this.payloadType = payloadType;
        this.head = head;
    }

    /** @param name the job's name after the application's: up to 128 of {@code a-z 0-9 _ -} */
    public static JobDeclaration named(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name of a job must be 1 to 128 of a-z, 0-9, _ and -, not \"" + name + "\"");
        }
        return new JobDeclaration(
                name, List.of(), List.of(), Map.of(), JsonMap.of(Map.of()), Optional.empty(), Optional.empty());
    }

    /** A pipeline; see {@link DkronPipeline}. It has no handler: a {@link JobRegistry} takes it with its first {@link #step}. */
    public static JobDeclaration pipeline(String name) {
        return named(name).with("pipeline", name);
    }

    /** A step of this pipeline, with its parameters. It names its parents as they are named here, and without any it runs first. */
    public JobDeclaration step(String step) {
        if (!isPipeline()) {
            throw new IllegalArgumentException("job " + name + " is no pipeline, so it has no step " + step);
        }
        Map<String, Object> inherited = new TreeMap<>();
        JsonMap params = fields.object("params");
        params.asMap()
                .keySet()
                .forEach(key -> inherited.put(key, params.object(key).with("inherit", true)));
        String job = named(name + "-" + named(step).name).name;
        return new JobDeclaration(
                        job,
                        List.of(),
                        List.of(),
                        Map.of(),
                        JsonMap.of(Map.of("pipeline", name)),
                        Optional.empty(),
                        Optional.of(withWorkspace(false)))
                .withWorkspace(fields.isTrue("workspace"))
                .with("params", inherited.isEmpty() ? null : inherited);
    }

    public JobDeclaration withSchedule(String schedule) {
        return with("schedule", schedule);
    }

    public JobDeclaration withTimezone(ZoneId zone) {
        return with("timezone", zone.getId().equals("Z") ? "UTC" : zone.getId());
    }

    /** @param names of this application's jobs; this one runs after all have succeeded */
    public JobDeclaration withParents(String... names) {
        List<String> jobs =
                Stream.of(names).map(parent -> parentPrefix() + parent).toList();
        return new JobDeclaration(name, jobs, needs, pools, fields, payloadType, head);
    }

    /** Parents with conditions, beside those of {@link #withParents}. */
    public JobDeclaration withNeeds(JobNeed... needs) {
        return withAllNeeds(Stream.of(needs).map(need -> need.withPrefix(parentPrefix())));
    }

    private JobDeclaration withAllNeeds(Stream<JobNeed> all) {
        return new JobDeclaration(name, parents, all.toList(), pools, fields, payloadType, head);
    }

    /** The job follows its parents only if this inherited parameter has one of these values. */
    public JobDeclaration withWhen(String parameter, String... values) {
        return with("when", fields.object("when").with(parameter, List.of(values)));
    }

    /** The job follows its parents only if this inherited parameter has none of these values. */
    public JobDeclaration withWhenNot(String parameter, String... values) {
        return with("when", fields.object("when").with(parameter, Map.of("not", List.of(values))));
    }

    /** The job follows this parent, once for each item of the JSON array under that key. {@link #withTasks} limits the items. */
    public JobDeclaration withForEach(String parent, String key) {
        return with("for_each", Map.of("job", parentPrefix() + parent, "key", key));
    }

    /** For a pipeline: the steps that are made from it share a {@linkplain JobRun#workspace folder}. A step can opt in or out. */
    public JobDeclaration withWorkspace(boolean shared) {
        return with("workspace", shared ? true : null);
    }

    /** For a step, in place of parents: it runs once at the end if any other step has failed. */
    public JobDeclaration withOnFailure(boolean handler) {
        return with("on_failure", handler ? true : null);
    }

    /** For a pipeline: a scheduled run waits until the day before it is done. */
    public JobDeclaration withAfterPrevious(boolean waits) {
        return with("after_previous", waits ? true : null);
    }

    /** {@code false} is not declared, so it also works with servers that lack the field. */
    public JobDeclaration withAllowFailure(boolean allowed) {
        return with("allow_failure", allowed ? true : null);
    }

    public JobDeclaration withChainTimeout(Duration timeout) {
        return with("chain_timeout", timeout);
    }

    /** Each run takes slots of the pool {@code APP-name}, so that the same code can run under several application names. */
    public JobDeclaration withPool(String pool, int slots) {
        if (!NAME.matcher(pool).matches() || slots < 1) {
            throw new IllegalArgumentException(
                    "job " + name + ": a pool needs a name of a-z, 0-9, _ and -, and at least 1 slot, not \"" + pool
                            + "\" and " + slots);
        }
        Map<String, Integer> changed = new TreeMap<>(pools);
        changed.put(pool, slots);
        return new JobDeclaration(
                name, parents, needs, Collections.unmodifiableMap(changed), fields, payloadType, head);
    }

    public JobDeclaration withOverlap(Overlap overlap) {
        return overlap == Overlap.ALLOW
                ? with("overlap", null).with("concurrency", "allow")
                : with("concurrency", null).with("overlap", overlap.name().toLowerCase(Locale.ROOT));
    }

    public JobDeclaration withRetries(int retries) {
        return with("retries", retries);
    }

    /** {@link OnLost#WAIT} is not declared, so it also works with servers that lack the field. */
    public JobDeclaration withOnLost(OnLost onLost) {
        return switch (onLost) {
            case WAIT -> with("on_lost", null);
            case RETRY -> with("on_lost", "retry");
        };
    }

    public JobDeclaration withTimeout(Duration timeout) {
        return with("timeout", timeout);
    }

    /** The job takes tasks, of which so many run at once in the whole cluster. */
    public JobDeclaration withTasks(int parallel) {
        return with("tasks", fields.object("tasks").with("parallel", parallel));
    }

    /** Like {@link #withTasks(int)}, with a limit of starts such as {@code 100/s}, {@code 30/m} or {@code 500/h}. */
    public JobDeclaration withTasks(int parallel, String rate) {
        return with("tasks", fields.object("tasks").with("parallel", parallel).with("rate", rate));
    }

    /** The job takes tasks, and the key of one that has ended stays known for so long. */
    public JobDeclaration withRemember(Duration time) {
        return with("tasks", fields.object("tasks").with("remember", time));
    }

    /** Sets any field that can be declared, by its name in the API, to a value of {@link JsonMap#of}; {@code null} omits it. */
    public JobDeclaration with(String field, Object value) {
        Map<String, Object> changed = new TreeMap<>(fields.asMap());
        // As in Spring, a setting can switch a schedule off with "-".
        boolean off = field.equals("schedule")
                && value instanceof String text
                && text.strip().equals("-");
        changed.put(field, off ? null : value);
        if (DURATIONS.contains(field) && value instanceof String duration) {
            changed.put(field, GoDuration.daysAsHours(duration)); // local mode knows no days
        }
        changed.values().removeIf(Objects::isNull);
        JsonMap next = JsonMap.of(changed);
        check(field, next.asMap().get(field));
        return new JobDeclaration(name, parents, needs, pools, next, payloadType, head);
    }

    private void check(String field, Object value) {
        String problem = "";
        if (field.equals("name")) {
            problem = "cannot be set as a field";
        } else if (field.equals("retries") && value instanceof Long count && count < 0) {
            problem = "must not be negative, not " + count;
        } else if (value instanceof String text && !text.isBlank()) {
            if (DURATIONS.contains(field) && !DURATION.matcher(text).matches()) {
                problem = "must be a duration such as 90s or 1h30m, not \"" + text + "\"";
            } else if (field.equals("schedule") && !hasFormOfSchedule(text)) {
                problem = "must have six fields, seconds first, or begin with @, not \"" + text + "\"";
            }
        }
        if (!problem.isEmpty()) {
            throw new IllegalArgumentException("job " + name + ": " + field + " " + problem);
        }
    }

    private static boolean hasFormOfSchedule(String text) {
        String schedule = text.strip().replaceFirst("^(CRON_)?TZ=\\S*\\s+", "");
        return schedule.startsWith("@") || schedule.split("\\s+").length == 6;
    }

    public String name() {
        return name;
    }

    public List<String> parents() {
        return parents;
    }

    /** What {@link #withNeeds} declared. */
    public List<JobNeed> needs() {
        return needs;
    }

    /** Whether the field {@code tasks} is declared, other than for items. */
    public boolean takesTasks() {
        return has("tasks") && !has("for_each");
    }

    /** Whether it was made by {@link #pipeline}. */
    public boolean isPipeline() {
        return fields.string("pipeline").equals(Optional.of(name));
    }

    /** What {@link #parents} and {@link #needs} have before the names that were given: {@code PIPELINE-} for a step, or nothing. */
    public String parentPrefix() {
        return head.map(pipeline -> pipeline.name + "-").orElse("");
    }

    /** The pipeline of a step. */
    Optional<JobDeclaration> head() {
        return head;
    }

    boolean has(String field) {
        return fields.asMap().containsKey(field);
    }

    /** With the parents that are implied: the job that has its list, its pipeline, or for a failure handler the last steps. */
    JobDeclaration linkedTo(List<JobDeclaration> all) {
        Optional<String> list = fields.object("for_each").string("job");
        if (fields.isTrue("on_failure")) {
            if (head.isEmpty() || hasParents() || all.stream().anyMatch(job -> job.follows(name))) {
                throw new IllegalArgumentException(
                        "job " + name + ": on_failure is for a step of a pipeline without parents and followers");
            }
            List<JobDeclaration> steps = all.stream()
                    .filter(job -> job.parentPrefix().equals(parentPrefix()) && !job.has("on_failure"))
                    .toList();
            return withAllNeeds(steps.stream()
                    .filter(step -> steps.stream().noneMatch(other -> other.follows(step.name)))
                    .map(last -> JobNeed.of(last.name).on("failure")));
        }
        Optional<String> implied = hasParents() ? list : head.map(JobDeclaration::name);
        return implied.filter(parent -> allNeeds().noneMatch(need -> need.job().equals(parent)))
                .map(parent -> new JobDeclaration(
                        name,
                        Stream.concat(parents.stream(), Stream.of(parent)).toList(),
                        needs,
                        pools,
                        fields,
                        payloadType,
                        head))
                .orElse(this);
    }

    private boolean hasParents() {
        return allNeeds().findAny().isPresent() || has("for_each") || has("needs") || has("parent_job");
    }

    private boolean follows(String job) {
        return Stream.concat(allNeeds().map(JobNeed::job), fields.object("for_each").string("job").stream())
                .anyMatch(job::equals);
    }

    /** The slots that {@link #withPool} declared. */
    public Map<String, Integer> pools() {
        return pools;
    }

    /** The declared fields, without name, {@link #parents}, {@link #needs} and {@link #pools}. */
    public JsonMap fields() {
        return fields;
    }

    JobDeclaration withPayloadType(Type type) {
        return new JobDeclaration(name, parents, needs, pools, fields, Optional.of(type), head);
    }

    Optional<Type> payloadType() {
        return payloadType;
    }

    /** The form in which a worker of this application registers it. */
    JsonMap toJson(String app) {
        JsonMap json = fields.with("name", name);
        JsonMap list = fields.object("for_each");
        if (list.string("job").isPresent()) {
            json = json.with(
                    "for_each", list.with("job", app + "-" + list.string("job").get()));
        }
        if (!pools.isEmpty()) {
            Map<String, Object> all = new TreeMap<>(fields.object("pools").asMap());
            pools.forEach((pool, slots) -> all.put(app + "-" + pool, slots));
            json = json.with("pools", all);
        }
        if (parents.size() == 1 && needs.isEmpty()) {
            return json.with("parent_job", app + "-" + parents.get(0));
        }
        List<JsonMap> entries = allNeeds().map(need -> need.toJson(app)).toList();
        return entries.isEmpty() ? json : json.with("needs", entries);
    }

    /** Those of {@link #parents} too. */
    Stream<JobNeed> allNeeds() {
        return Stream.concat(parents.stream().map(JobNeed::of), needs.stream());
    }

    @Override
    public String toString() {
        JsonMap shown = fields.asMap().containsKey("params") ? fields.with("params", "hidden") : fields;
        List<JobNeed> after = allNeeds().toList();
        return name + " " + shown + (after.isEmpty() ? "" : " after " + after);
    }
}
