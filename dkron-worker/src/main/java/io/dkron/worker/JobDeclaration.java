package io.dkron.worker;

import io.dkron.client.JsonMap;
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

/**
 * What the code says about a job; see {@link DkronJob} for the meanings. Immutable. A method throws {@link
 * IllegalArgumentException} for a mistake that shows without a server, which checks the rest.
 */
public final class JobDeclaration {
    private static final Pattern NAME = Pattern.compile("[a-z0-9_-]{1,128}");
    private static final Pattern DURATION = Pattern.compile("0|\\+?([0-9.]+(ns|us|µs|μs|ms|s|m|h))+");
    private static final Set<String> DURATIONS = Set.of("timeout", "retry_delay", "retry_max_delay");

    private final String name;
    private final List<String> parents;
    private final Map<String, Integer> pools;
    private final JsonMap fields;
    private final Optional<Type> payloadType;

    private JobDeclaration(
            String name, List<String> parents, Map<String, Integer> pools, JsonMap fields, Optional<Type> payloadType) {
        this.name = name;
        this.parents = parents;
        this.pools = pools;
        this.fields = fields;
        this.payloadType = payloadType;
    }

    /** @param name the job's name after the application's: up to 128 of {@code a-z 0-9 _ -} */
    public static JobDeclaration named(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name of a job must be 1 to 128 of a-z, 0-9, _ and -, not \"" + name + "\"");
        }
        return new JobDeclaration(name, List.of(), Map.of(), JsonMap.of(Map.of()), Optional.empty());
    }

    public JobDeclaration withSchedule(String schedule) {
        return with("schedule", schedule);
    }

    public JobDeclaration withTimezone(ZoneId zone) {
        return with("timezone", zone.getId().equals("Z") ? "UTC" : zone.getId());
    }

    /** @param names of this application's jobs; this one runs after all have succeeded */
    public JobDeclaration withParents(String... names) {
        return new JobDeclaration(name, List.of(names), pools, fields, payloadType);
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
        return new JobDeclaration(name, parents, Collections.unmodifiableMap(changed), fields, payloadType);
    }

    public JobDeclaration withOverlap(Overlap overlap) {
        JobDeclaration cleared = with("overlap", null);
        return switch (overlap) {
            case ALLOW -> cleared.with("concurrency", "allow");
            case SKIP -> cleared.with("concurrency", "forbid");
            default -> with("concurrency", null).with("overlap", overlap.name().toLowerCase(Locale.ROOT));
        };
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

    /** Sets any field that can be declared, by its name in the API, to a value of {@link JsonMap#of}; {@code null} omits it. */
    public JobDeclaration with(String field, Object value) {
        Map<String, Object> changed = new TreeMap<>(fields.asMap());
        // As in Spring, a setting can switch a schedule off with "-".
        boolean off = field.equals("schedule")
                && value instanceof String text
                && text.strip().equals("-");
        changed.put(field, off ? null : value);
        changed.values().removeIf(Objects::isNull);
        JsonMap next = JsonMap.of(changed);
        check(field, next.asMap().get(field));
        return new JobDeclaration(name, parents, pools, next, payloadType);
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

    /** Whether the field {@code tasks} is declared. */
    public boolean takesTasks() {
        return fields.asMap().containsKey("tasks");
    }

    /** The slots that {@link #withPool} declared. */
    public Map<String, Integer> pools() {
        return pools;
    }

    /** The declared fields, without name, {@link #parents} and {@link #pools}. */
    public JsonMap fields() {
        return fields;
    }

    JobDeclaration withPayloadType(Type type) {
        return new JobDeclaration(name, parents, pools, fields, Optional.of(type));
    }

    Optional<Type> payloadType() {
        return payloadType;
    }

    /** The form in which a worker of this application registers it. */
    JsonMap toJson(String app) {
        JsonMap json = fields.with("name", name);
        if (!pools.isEmpty()) {
            Map<String, Object> all = new TreeMap<>(fields.object("pools").asMap());
            pools.forEach((pool, slots) -> all.put(app + "-" + pool, slots));
            json = json.with("pools", all);
        }
        List<String> jobs = parents.stream().map(parent -> app + "-" + parent).toList();
        return switch (jobs.size()) {
            case 0 -> json;
            case 1 -> json.with("parent_job", jobs.get(0));
            default ->
                json.with("needs", jobs.stream().map(job -> Map.of("job", job)).toList());
        };
    }

    @Override
    public String toString() {
        JsonMap shown = fields.asMap().containsKey("params") ? fields.with("params", "hidden") : fields;
        return name + " " + shown + (parents.isEmpty() ? "" : " after " + parents);
    }
}
