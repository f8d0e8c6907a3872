package io.dkron.core.job;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.Problems;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What the leader remembers of a job to tell people at the right time, and once. Stored with the job. Immutable.
 *
 * @param awaited the oldest due instant after which no run has started
 * @param owed the deadline by which a success is needed
 * @param judged the newest deadline that was met or broken
 * @param took milliseconds of the last successes, newest last
 * @param alerts the open ones and the last closed ones, newest last
 * @param failedRuns failed runs in a row that count for {@code suspend_after}
 * @param missReported when missed runs were last reported; empty if they never were
 */
public record JobWatch(
        Optional<Instant> awaited,
        Optional<Instant> owed,
        Instant judged,
        List<Long> took,
        List<Alert> alerts,
        Failures failures,
        int failedRuns,
        Optional<Instant> missReported) {
    public static final JobWatch NONE = new JobWatch(
            Optional.empty(),
            Optional.empty(),
            Instant.EPOCH,
            List.of(),
            List.of(),
            Failures.NONE,
            0,
            Optional.empty());
    private static final int SUCCESSES = 20;
    private static final int FEWEST_SUCCESSES = 5;
    private static final int ALERTS = 6;

    /** Failed run groups in a row, and when somebody was last told. */
    public record Failures(long count, Instant told) {
        public static final Failures NONE = new Failures(0, Instant.EPOCH);
    }

    public JobWatch {
        took = List.copyOf(took);
        alerts = List.copyOf(alerts);
    }

    public JobWatch awaiting(Optional<Instant> due) {
        return new JobWatch(due, owed, judged, took, alerts, failures, failedRuns, missReported);
    }

    public JobWatch owing(Optional<Instant> deadline) {
        return new JobWatch(awaited, deadline, judged, took, alerts, failures, failedRuns, missReported);
    }

    public JobWatch judging(Instant deadline) {
        return new JobWatch(awaited, Optional.empty(), deadline, took, alerts, failures, failedRuns, missReported);
    }

    public JobWatch with(Failures row) {
        return new JobWatch(awaited, owed, judged, took, alerts, row, failedRuns, missReported);
    }

    public JobWatch with(List<Alert> changed) {
        return new JobWatch(awaited, owed, judged, took, changed, failures, failedRuns, missReported);
    }

    public JobWatch withFailedRuns(int count) {
        return new JobWatch(awaited, owed, judged, took, alerts, failures, count, missReported);
    }

    public JobWatch missReportedAt(Instant now) {
        return new JobWatch(awaited, owed, judged, took, alerts, failures, failedRuns, Optional.of(now));
    }

    /** Nothing is expected any more for what was due until now. */
    public JobWatch forgiven() {
        return equals(NONE) ? NONE : awaiting(Optional.empty()).judging(Instant.EPOCH);
    }

    public JobWatch succeededIn(Duration time) {
        return new JobWatch(
                awaited,
                owed,
                judged,
                Stream.concat(took.stream().skip(took.size() < SUCCESSES ? 0 : 1), Stream.of(time.toMillis()))
                        .toList(),
                alerts,
                failures,
                failedRuns,
                missReported);
    }

    /** The median of the last successes; empty while they are too few. */
    public Optional<Duration> usual() {
        return took.size() < FEWEST_SUCCESSES
                ? Optional.empty()
                : took.stream().sorted().skip(took.size() / 2).findFirst().map(Duration::ofMillis);
    }

    public boolean isOpen(Alert.Kind kind) {
        return !alerts.isEmpty() && open(kind).isPresent();
    }

    public Optional<Alert> open(Alert.Kind kind) {
        return alerts.stream()
                .filter(alert -> alert.isOpen() && alert.kind() == kind)
                .findFirst();
    }

    /** With a new alert, unless one of its kind is open. */
    public JobWatch broken(Alert.Kind kind, String text, Instant now) {
        if (isOpen(kind)) {
            return this;
        }
        List<Alert> all = new ArrayList<>(alerts);
        alerts.stream()
                .filter(alert -> !alert.isOpen())
                .limit(Math.max(0, alerts.size() + 1 - ALERTS))
                .forEach(all::remove);
        all.add(new Alert(kind, text, now, Optional.empty(), 0, Optional.empty(), Optional.empty()));
        return with(all);
    }

    public JobWatch good(Alert.Kind kind, Instant now) {
        return changing(kind, alert -> alert.closedAt(now));
    }

    /** Changes the open alert of that kind, if there is one. */
    public JobWatch changing(Alert.Kind kind, UnaryOperator<Alert> change) {
        return with(alerts.stream()
                .map(alert -> alert.isOpen() && alert.kind() == kind ? change.apply(alert) : alert)
                .toList());
    }

    void write(JsonOut json) {
        json.startObject()
                .timeOrNull("awaited", awaited)
                .timeOrNull("owed", owed)
                .time("judged", judged)
                .number("failures", failures.count())
                .time("told", failures.told());
        if (failedRuns > 0) {
            json.number("failed_runs", failedRuns);
        }
        missReported.ifPresent(at -> json.time("miss_reported", at));
        json.name("took").value(took).name("alerts").startArray();
        alerts.forEach(alert ->
                alert.write(json.startObject()).number("told", alert.told()).endObject());
        json.endArray().endObject();
    }

    static JobWatch read(Map<String, Object> stored) {
        Problems problems = new Problems();
        JsonFields in = new JsonFields(stored, stored.keySet(), "watch.", problems);
        JobWatch watch = new JobWatch(
                in.time("awaited"),
                in.time("owed"),
                in.time("judged").orElse(Instant.EPOCH),
                in.list("took").stream()
                        .map(Object::toString)
                        .filter(text -> text.matches("\\d{1,15}"))
                        .map(Long::valueOf)
                        .toList(),
                in.list("alerts").stream()
                        .flatMap(each -> Alert.read(Json.object(each), problems).stream())
                        .toList(),
                new Failures(
                        in.integer("failures", 0, Long.MAX_VALUE, 0),
                        in.time("told").orElse(Instant.EPOCH)),
                (int) in.integer("failed_runs", 0, Integer.MAX_VALUE, 0),
                in.time("miss_reported"));
        problems.orThrow();
        return watch;
    }
}
