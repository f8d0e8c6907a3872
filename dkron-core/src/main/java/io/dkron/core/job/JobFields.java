package io.dkron.core.job;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.Problems;
import io.dkron.core.schedule.DayRules;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/** The fields of a job in JSON, and how to read its definition; for both the API and the store. */
final class JobFields {
    /** Computed by the server; ignored if a client sends them. */
    static final Set<String> COMPUTED = Set.of(
            "id",
            "success_count",
            "error_count",
            "last_success",
            "last_error",
            "dependent_jobs",
            "status",
            "next",
            "missed_count",
            "skipped_count",
            "recent");

    static final List<String> DEFINED = List.of(
            "name",
            "displayname",
            "timezone",
            "schedule",
            "owner",
            "owner_email",
            "disabled",
            "tags",
            "metadata",
            "retries",
            "parent_job",
            "processors",
            "concurrency",
            "executor",
            "executor_config",
            "ephemeral",
            "starts_at",
            "expires_at",
            "timeout",
            "misfire",
            "misfire_limit",
            "misfire_grace",
            "retry_delay",
            "retry_max_delay",
            "retry_backoff",
            "retry_jitter",
            "notify_on",
            "keep_logs",
            "lost_after",
            "exclude",
            "only",
            "on_excluded",
            "every_weeks",
            "expect");

    private static final Set<String> KEEP_LOGS = Set.of("size", "age");

    private JobFields() {}

    /** Renames fields that differ only in case to the names listed here. If both exist, the exact name wins. */
    static Map<String, Object> named(Map<String, Object> object) {
        Map<String, Object> named = named(object, DEFINED);
        if (named.get("keep_logs") instanceof Map<?, ?> keep) {
            named.put("keep_logs", named(Json.object(keep), KEEP_LOGS));
        }
        return named;
    }

    private static Map<String, Object> named(Map<String, Object> object, Collection<String> known) {
        Map<String, Object> named = new LinkedHashMap<>();
        object.forEach((name, value) -> {
            String lower = name.toLowerCase(Locale.ROOT);
            boolean other = !name.equals(lower) && known.contains(lower) && !object.containsKey(lower);
            named.put(other ? lower : name, value);
        });
        return named;
    }

    /**
     * Sets all fields except for the name.
     *
     * @param problems receives invalid values of enumerations, with {@code prefix} before the name of the field
     */
    static void read(JsonFields in, JobDefinition.Builder job, Problems problems, String prefix) {
        job.displayName(in.text("displayname", ""))
                .timezone(in.text("timezone", ""))
                .schedule(in.text("schedule", ""))
                .owner(in.text("owner", ""))
                .ownerEmail(in.text("owner_email", ""))
                .disabled(in.bool("disabled", false))
                .tags(in.texts("tags"))
                .metadata(in.texts("metadata"));
        int retries = (int) in.integer("retries", 0, Integer.MAX_VALUE, 0);
        String parent = in.text("parent_job", "");
        if (!parent.isEmpty()) {
            job.parent(new JobName(parent));
        }
        job.processors(in.textMaps("processors"));
        String concurrency = in.text("concurrency", Concurrency.ALLOW.text());
        job.concurrency(EnumLookup.find(Concurrency.values(), Concurrency::text, concurrency)
                .orElseGet(() -> {
                    problems.add(
                            prefix + "concurrency", "invalid concurrency policy value, use \"allow\" or \"forbid\"");
                    return Concurrency.ALLOW;
                }));
        String executor = in.text("executor", "");
        job.executor(executor)
                .executorConfig(executor.equals("shell") ? shellConfig(in) : in.texts("executor_config"))
                .ephemeral(in.bool("ephemeral", false))
                .startsAt(in.time("starts_at"))
                .expiresAt(in.time("expires_at"))
                .timeout(in.text("timeout", ""))
                .misfire(misfire(in, problems, prefix));
        RetryPolicy none = RetryPolicy.NONE;
        job.retry(new RetryPolicy(
                retries,
                in.text("retry_delay", none.delay()),
                in.text("retry_max_delay", none.maxDelay()),
                in.number("retry_backoff", none.backoff()),
                in.number("retry_jitter", none.jitter())));
        String notify = in.text("notify_on", NotifyOn.ALWAYS.text());
        job.notifyOn(EnumLookup.find(NotifyOn.values(), NotifyOn::text, notify).orElseGet(() -> {
            problems.add(prefix + "notify_on", "must be always, failure or change");
            return NotifyOn.ALWAYS;
        }));
        job.keepLogs(keepLogs(in, problems, prefix))
                .lostAfter(in.text("lost_after", ""))
                .days(DayRules.read(in));
        in.object("expect").ifPresent(expect -> job.expect(Expectations.read(expect, prefix + "expect.", problems)));
    }

    private static SortedMap<String, String> shellConfig(JsonFields in) {
        return in.texts(
                "executor_config",
                (key, value) -> key.equals("env") || key.equals(SecretUse.VARIABLES)
                        ? ShellEnv.stored(value, why -> in.wrong("executor_config." + key, why))
                        : value);
    }

    private static MisfirePolicy misfire(JsonFields in, Problems problems, String prefix) {
        MisfirePolicy usual = MisfirePolicy.DEFAULT;
        Optional<Misfire> mode = EnumLookup.find(
                Misfire.values(), Misfire::text, in.text("misfire", usual.mode().text()));
        if (mode.isEmpty()) {
            problems.add(prefix + "misfire", "must be skip, once or all");
        }
        return new MisfirePolicy(
                mode.orElse(usual.mode()),
                (int) in.integer("misfire_limit", 0, Integer.MAX_VALUE, usual.limit()),
                in.text("misfire_grace", usual.grace()));
    }

    private static Optional<KeepLogs> keepLogs(JsonFields in, Problems problems, String prefix) {
        return in.object("keep_logs").map(map -> {
            String inner = prefix + "keep_logs.";
            Problems wrong = new Problems();
            JsonFields fields = new JsonFields(map, KEEP_LOGS, inner, wrong);
            KeepLogs keep = new KeepLogs(fields.text("size", ""), fields.text("age", ""));
            fields.unknown().forEach(name -> wrong.add(name, "is unknown; keep_logs has size and age"));
            problems.addAll(wrong.list());
            return keep;
        });
    }
}
