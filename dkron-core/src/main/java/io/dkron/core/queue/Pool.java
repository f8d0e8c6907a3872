package io.dkron.core.queue;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Limits how many runs use something at the same time (protocol P28). It does not record who holds its slots: that follows
 * from the runs that are not settled.
 *
 * @param jobs which jobs may use it, each by name or metadata as in a {@link Grant}; empty for all
 */
public record Pool(String name, int slots, List<String> jobs) {
    private static final int MAX_SLOTS = 1_000_000;
    private static final int MAX_SCOPES = 20;

    /** With the fields that responses add, so that a client can send back what it got. */
    private static final List<String> FIELDS =
            List.of("name", "slots", "jobs", "used", "free", "waiting", "used_by", "running", "hidden_running");

    public Pool {
        Objects.requireNonNull(name, "name");
        jobs = List.copyOf(jobs);
    }

    /** Checks what a client sent for the pool of this name. */
    public static Validated<Pool> parse(String name, Map<String, Object> fields) {
        Problems problems = new Problems();
        JsonFields in = new JsonFields(fields, FIELDS, "", problems);
        problems.unless(
                        name.matches("[a-z0-9][a-z0-9_-]{0,63}"),
                        "name",
                        "must be 1 to 64 lowercase letters, digits, _ or -")
                .unless(in.text("name", name).equals(name), "name", "must be that of the address, or left out")
                .unless(in.has("slots"), "slots", "is missing");
        int slots = (int) in.integer("slots", 1, MAX_SLOTS, 1);
        List<Object> scopes = in.list("jobs");
        problems.unless(scopes.size() <= MAX_SCOPES, "jobs", "must have at most " + MAX_SCOPES + " scopes")
                .unless(
                        scopes.stream().allMatch(each -> each instanceof String text && Suspension.isScope(text)),
                        "jobs",
                        "must list names such as billing-*, or metadata such as team=billing");
        in.unknown().stream()
                .limit(MAX_SCOPES)
                .forEach(key -> problems.add(key, "is unknown; a pool has slots and jobs"));
        return problems.orValue(() -> new Pool(name, slots, texts(scopes)));
    }

    /** Whether this job may use it. */
    public boolean serves(JobDefinition job) {
        return jobs.isEmpty() || jobs.stream().anyMatch(scope -> Grant.covers(scope, job));
    }

    /** Why the job cannot take so many of its slots; empty if it can. */
    public Optional<String> refuses(JobDefinition job, int need) {
        if (!serves(job)) {
            return Optional.of("the pool " + name + " is for other jobs than this one");
        }
        return Optional.of("needs " + need + " slots, but the pool " + name + " has " + slots)
                .filter(any -> need > slots);
    }

    /** Whether the caller may put this job into it. {@link #serves} is not enough: callers choose names and metadata. */
    public boolean isAvailableTo(Caller caller, JobDefinition job) {
        return jobs.isEmpty()
                || caller.grantsToSave(job).stream()
                        .anyMatch(grant -> grant.unlimited() || jobs.stream().anyMatch(grant::liesWithin));
    }

    /** Its fields in the store and in the API; the caller may add more. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", name);
        fields.put("slots", (long) slots);
        fields.put("jobs", jobs);
        return fields;
    }

    public byte[] write() {
        return Json.write(fields());
    }

    /**
     * Fields of later versions are ignored.
     *
     * @throws InvalidInputException if the record is damaged
     */
    public static Pool read(byte[] stored) {
        Problems problems = new Problems();
        JsonFields in = new JsonFields(Json.readObject(stored), FIELDS, "", problems);
        Pool pool = new Pool(
                in.text("name", ""), (int) in.integer("slots", 0, Integer.MAX_VALUE, 0), texts(in.list("jobs")));
        problems.unless(in.has("slots"), "slots", "is missing").orThrow();
        return pool;
    }

    private static List<String> texts(List<Object> values) {
        return values.stream().map(Object::toString).distinct().toList();
    }
}
