package io.dkron.core.maintenance;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.time.Rfc3339;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps jobs from starting by themselves (protocol P30).
 *
 * <p>One that a user created is a record of its own. One that {@code suspend_after} caused is the job's open alert of
 * that kind, so that it is written, backed up and deleted with the job; {@link #afterFailures} gives it this form.
 *
 * @param jobs a scope as in a {@link Grant}, or {@link #ALL}
 * @param byOperator whether its creator may run all jobs; false in records of versions that did not note it
 * @param holdsNotifications whether all notifications and the heartbeat wait for its end too
 */
public record Suspension(
        String id, String jobs, MaintenanceWindow window, boolean byOperator, boolean holdsNotifications) {
    public static final String ALL = "*";

    private static final String AUTOMATIC = "job:";
    private static final Pattern SUMMARY = Pattern.compile("jobs (.+?): (.*?)(?:, until (\\d\\S+Z))?");

    public Suspension {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(jobs, "jobs");
        Objects.requireNonNull(window, "window");
    }

    public Suspension(String id, String jobs, MaintenanceWindow window) {
        this(id, jobs, window, false, false);
    }

    public Suspension madeBy(Caller creator) {
        return new Suspension(id, jobs, window, creator.mayAlways(Role.RUN), holdsNotifications);
    }

    /** Keeps a restored cluster from acting on the outside world. */
    public static Suspension afterRestore(Instant now, String by) {
        return new Suspension(
                "restore-" + now.toEpochMilli(),
                ALL,
                new MaintenanceWindow("restored from a backup; notifications are held too", now, Optional.empty(), by),
                true,
                true);
    }

    public static boolean holdsNotifications(Collection<Suspension> stored) {
        return stored.stream().anyMatch(each -> each.holdsNotifications);
    }

    /** Whether it was made with a wider grant than this caller has, who therefore cannot lift it. */
    public boolean outranks(Caller caller) {
        return byOperator && !caller.mayAlways(Role.RUN);
    }

    /** Whether the caller may end it. */
    public boolean mayBeResumedBy(Caller caller, Function<JobName, Optional<JobDefinition>> stored) {
        return !outranks(caller) && liesWithin(caller, Role.RUN, stored);
    }

    /** Whether it would also cover any new job of the same name as one that it covers now. */
    public boolean outlastsDeletion() {
        return jobs.contains("*") && !jobs.contains("=");
    }

    /** Whether the text is a scope that a grant could have. */
    public static boolean isScope(String text) {
        return Grant.parse(Role.RUN.text() + ":" + text)
                .filter(grant -> grant.scope().equals(text))
                .isPresent();
    }

    /** Whether one of the stored suspensions covers the job, or its own failures have suspended it. */
    public static boolean isSuspended(Job job, Collection<Suspension> stored) {
        return job.state().watch().isOpen(Alert.Kind.SUSPEND_AFTER)
                || (!stored.isEmpty() && stored.stream().anyMatch(each -> each.covers(job.definition())));
    }

    /** The suspension that the job's {@code suspend_after} caused; empty if it has none. */
    public static Optional<Suspension> afterFailures(Job job) {
        return afterFailures(job, Alert::isOpen);
    }

    /** The same for a kept alert, which may be closed. */
    public static Optional<Suspension> afterFailures(Job job, Predicate<Alert> wanted) {
        String name = job.name().value();
        return job.state().watch().alerts().stream()
                .filter(alert -> wanted.test(alert) && alert.kind() == Alert.Kind.SUSPEND_AFTER)
                .findFirst()
                .map(alert -> new Suspension(
                        AUTOMATIC + name,
                        name,
                        new MaintenanceWindow(name + " " + alert.text(), alert.opened(), Optional.empty(), "")));
    }

    /** The job whose failures a suspension with this id comes from; empty if it is the id of a record. */
    public static Optional<JobName> failedJob(String id) {
        return id.startsWith(AUTOMATIC) && id.length() > AUTOMATIC.length()
                ? Optional.of(new JobName(id.substring(AUTOMATIC.length())))
                : Optional.empty();
    }

    /** For the audit log. */
    public String summary() {
        return "jobs " + jobs + ": " + window.summary();
    }

    /** Reads a {@link #summary}; empty if the text is none. */
    public static Optional<Suspension> ofSummary(String id, String summary, Instant since, String by) {
        Matcher parts = SUMMARY.matcher(summary);
        return parts.matches()
                ? Optional.of(new Suspension(
                        id,
                        parts.group(1),
                        new MaintenanceWindow(
                                parts.group(2),
                                since,
                                Optional.ofNullable(parts.group(3)).flatMap(Rfc3339::parse),
                                by)))
                : Optional.empty();
    }

    public boolean isAutomatic() {
        return id.startsWith(AUTOMATIC);
    }

    public boolean covers(JobDefinition job) {
        return isAutomatic() ? job.name().value().equals(jobs) : Grant.covers(jobs, job);
    }

    /**
     * Whether the caller has the role for every job that this can ever cover: its scope lies within one grant, or is
     * the name of a job that the caller has the role for.
     */
    public boolean liesWithin(Caller caller, Role needed, Function<JobName, Optional<JobDefinition>> stored) {
        Grant wanted = new Grant(needed, jobs);
        boolean oneJob = isAutomatic() || !(jobs.contains("*") || jobs.contains("="));
        return caller.grants().stream()
                        .filter(grant -> grant.role().covers(needed))
                        .anyMatch(grant -> grant.unlimited() || wanted.liesWithin(grant.scope()))
                || (oneJob
                        && stored.apply(new JobName(jobs))
                                .filter(job -> caller.may(needed, job))
                                .isPresent());
    }

    /** Its fields in the store, between servers and in the API; the caller may add more. */
    public Map<String, Object> fields() {
        Map<String, Object> own = new TreeMap<>(Map.of("id", id, "jobs", jobs, "by_operator", byOperator));
        if (holdsNotifications) {
            own.put("holds_notifications", true);
        }
        return window.after(own);
    }

    /** Ignores unknown fields, and throws if one is missing. */
    public static Suspension of(Map<String, Object> fields) {
        return new Suspension(
                Json.text(fields, "id"),
                Json.text(fields, "jobs"),
                MaintenanceWindow.of(fields),
                Boolean.TRUE.equals(fields.get("by_operator")),
                Boolean.TRUE.equals(fields.get("holds_notifications")));
    }

    public byte[] write() {
        return Json.write(fields());
    }

    public static Suspension read(byte[] stored) {
        return of(Json.readObject(stored));
    }
}
