package io.dkron.core.engine.notice;

import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.Alert.Ending;
import io.dkron.core.job.Alert.Kind;
import io.dkron.core.job.Expectations;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.JobWatch;
import io.dkron.core.time.GoDuration;
import io.dkron.core.time.Nanos;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Judges the expectations of one job at one moment. Each method gives the job's watch as it is afterwards. Pure. */
record WatchRules(JobEntry job, Instant now) {
    /** Short runs vary by more than any factor. */
    private static final Duration NOTICEABLE = Duration.ofSeconds(1);

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss VV");

    private Expectations expect() {
        return job.definition().disabledOrRetired()
                ? Expectations.NONE
                : job.definition().expect();
    }

    private JobWatch watch() {
        return job.state().watch();
    }

    /** A run was due then, whatever becomes of it. */
    JobWatch due(Instant due) {
        return owed(due)
                .awaiting(watch().awaited().or(() -> expect().startLimit().map(limit -> due)));
    }

    /** Its parents have ended for that instant. If its deadline has passed, the next one is not this run's to meet. */
    JobWatch followerDue(Instant worksFor, boolean variant) {
        JobWatch due = due(now);
        return due.owed()
                        .filter(deadline -> variant || !serves(worksFor, deadline))
                        .isPresent()
                ? due.owing(watch().owed())
                : due;
    }

    /** Whether a run for that instant does the work that is due by this deadline, and not that of an earlier day. */
    private boolean serves(Instant worksFor, Instant deadline) {
        return expect().deadline(worksFor, job.timetable().zone())
                .filter(deadline::isAfter)
                .isEmpty();
    }

    /** The job, or the first of its chain, was due then. */
    JobWatch owed(Instant due) {
        return watch().owing(watch().owed().or(() -> deadline(due)));
    }

    private Optional<Instant> deadline(Instant due) {
        return expect().deadline(due, job.timetable().zone()).filter(watch().judged()::isBefore);
    }

    /** A node has taken that execution. */
    JobWatch started(Execution run) {
        if (watch().awaited().filter(Nanos.instant(run.id().number())::isBefore).isPresent()) {
            return watch(); // it is older than what is awaited
        }
        boolean late = watch().awaited().isPresent()
                && startBy().filter(run.startedAt()::isAfter).isPresent();
        JobWatch judged = late ? notStarted(watch()) : watch();
        boolean held = job.queuedDue()
                .or(job.state()::next)
                .flatMap(due -> expect().startLimit().map(due::plus))
                .filter(limit -> isStillOver(Kind.START_WITHIN, limit))
                .isPresent();
        return (held
                        ? judged
                        : judged.changing(
                                Kind.START_WITHIN, alert -> alert.closedAt(now).endedWith(Optional.of(Ending.RUNNING))))
                .awaiting(job.queuedDue().filter(any -> expect().startLimit().isPresent()));
    }

    /** All of a group has ended. What broke while no server looked is told now. */
    JobWatch settled(RunGroup group, Instant worksFor, boolean variant) {
        if (!group.runClass().isTimed(job.definition())) {
            return watch();
        }
        JobWatch watch = watch();
        for (Execution run : group.executions()) {
            boolean known = watch.alerts().stream()
                    .anyMatch(alert -> alert.kind() == Kind.LONGEST
                            && alert.closed().orElse(now).isAfter(run.startedAt()));
            if (!known
                    && endBy(run).filter(run.finishedAt().orElse(now)::isAfter).isPresent()) {
                watch = tooLong(watch);
            }
        }
        Optional<Ending> ending = ending(group);
        if (!hasOverlongRun()) { // otherwise the end of that other group closes the alert
            watch = watch.changing(Kind.LONGEST, alert -> alert.closedAt(now).endedWith(ending));
        }
        if (!job.affectsHealth(group)) {
            return watch;
        }
        watch = watch.with(watch.alerts().stream()
                .map(alert -> alert.awaitsEnding() ? alert.endedWith(ending) : alert)
                .toList());
        if (ending.isPresent()) {
            return watch;
        }
        return succeeded(variant ? watch : done(watch, group.at().plus(group.took()), worksFor), group.took());
    }

    /** Empty if the group succeeded. */
    private static Optional<Ending> ending(RunGroup group) {
        JobStatus status = group.status();
        if (status == JobStatus.SUCCESS) {
            return Optional.empty();
        }
        String reason = NotificationPolicy.lastFailure(group)
                .map(run -> run.termination().reasonText())
                .orElse("");
        return Optional.of(new Ending(status, reason));
    }

    /** Whether a group that has not ended has an attempt beyond the limit, even one that is being retried. */
    private boolean hasOverlongRun() {
        return timedGroups()
                .flatMap(group -> group.executions().stream())
                .filter(run -> run.state() != ExecutionState.WAITING)
                .anyMatch(run -> endBy(run)
                        .filter(limit -> run.state().settled()
                                ? run.finishedAt().orElseThrow().isAfter(limit)
                                : isStillOver(Kind.LONGEST, limit))
                        .isPresent());
    }

    /** A run that does not decide the job's health has succeeded, or is marked as done. It still meets the deadline of its instant. */
    JobWatch repaired(Instant doneAt, Instant worksFor) {
        return expect().has(Kind.DONE_BY) ? done(watch(), doneAt, worksFor) : watch();
    }

    private JobWatch done(JobWatch before, Instant doneAt, Instant worksFor) {
        JobWatch watch = before.owed()
                .filter(deadline -> serves(worksFor, deadline))
                .map(deadline -> doneAt.isAfter(deadline) ? notDone(before, deadline) : before.judging(deadline))
                .orElse(before);
        return serves(worksFor, watch.judged()) ? watch.good(Kind.DONE_BY, now) : watch;
    }

    private JobWatch succeeded(JobWatch watch, Duration took) {
        if (!expect().has(Kind.UNUSUAL)) {
            return watch;
        }
        Duration usual = watch.usual().orElse(took);
        boolean odd = took.compareTo(stretched(usual)) > 0 || usual.compareTo(stretched(took)) > 0;
        JobWatch counted = watch.succeededIn(took);
        if (odd) {
            return counted.broken(Kind.UNUSUAL, "took " + text(took) + ", but usually takes " + text(usual), now);
        }
        return usualEnd().filter(limit -> isStillOver(Kind.UNUSUAL, limit)).isPresent()
                ? counted
                : counted.good(Kind.UNUSUAL, now);
    }

    /** Opens the alerts whose time has come, and closes those that have lost their cause. */
    JobWatch elapsed() {
        JobWatch watch = watch();
        for (Kind kind : Kind.values()) {
            if (kind.isExpectation() && !expect().has(kind)) {
                watch = watch.changing(
                        kind, alert -> alert.closedAt(now).withTold(2)); // not good, but no longer wanted
            }
        }
        if (startBy().filter(this::isOver).isPresent()) {
            watch = notStarted(watch);
        }
        if (doneBy().filter(this::isOver).isPresent()) {
            watch = notDone(watch, doneBy().orElseThrow());
        }
        if (usualEnd().filter(this::isOver).isPresent()) {
            watch = watch.broken(
                    Kind.UNUSUAL,
                    "runs far longer than its usual " + text(watch.usual().orElseThrow()),
                    now);
        }
        if (timedGroups().findAny().isEmpty()) { // an older leader saw the run end, so how it ended is not known here
            return watch.changing(Kind.LONGEST, alert -> alert.closedAt(now).withTold(2));
        }
        return hasOverlongRun() ? tooLong(watch) : watch;
    }

    /** When {@link #elapsed} may find something new. */
    Optional<Instant> nextLimit() {
        return Stream.of(startBy(), doneBy(), endBy(), usualEnd())
                .flatMap(Optional::stream)
                .filter(now::isBefore)
                .min(Instant::compareTo);
    }

    private boolean isOver(Instant limit) {
        return !now.isBefore(limit);
    }

    /** A limit that had passed when the open alert of that kind began stays passed, also if the clock is set back. */
    private boolean isStillOver(Kind kind, Instant limit) {
        return isOver(limit)
                || watch().alerts().stream()
                        .anyMatch(alert -> alert.isOpen()
                                && alert.kind() == kind
                                && !alert.opened().isBefore(limit));
    }

    /** A firing that waits for its nodes is still the job's next one. */
    private Optional<Instant> awaited() {
        return watch().awaited().or(job.state()::next);
    }

    private Optional<Instant> startBy() {
        return awaited().flatMap(due -> expect().startLimit().map(due::plus));
    }

    private Optional<Instant> doneBy() {
        return watch().owed()
                .filter(any -> expect().has(Kind.DONE_BY))
                .or(() -> job.state().next().flatMap(this::deadline));
    }

    private Optional<Instant> endBy() {
        return timedGroups()
                .flatMap(group -> group.executions().stream())
                .filter(run -> !run.state().settled() && run.state() != ExecutionState.WAITING)
                .flatMap(run -> endBy(run).stream())
                .min(Instant::compareTo);
    }

    private Optional<Instant> endBy(Execution run) {
        return expect().runLimit().map(run.startedAt()::plus);
    }

    private Optional<Instant> usualEnd() {
        return watch().usual()
                .filter(any -> expect().has(Kind.UNUSUAL))
                .flatMap(usual ->
                        watchedGroups().findFirst().map(oldest -> oldest.at().plus(stretched(usual))));
    }

    private Stream<RunGroup> watchedGroups() {
        return job.groups().values().stream().filter(job::affectsHealth);
    }

    private Stream<RunGroup> timedGroups() {
        return job.groups().values().stream().filter(group -> group.runClass().isTimed(job.definition()));
    }

    private Duration stretched(Duration time) {
        return Collections.max(
                List.of(time.plus(NOTICEABLE), Duration.ofMillis(Math.round(time.toMillis() * expect().unusual()))));
    }

    private JobWatch notStarted(JobWatch watch) {
        return watch.broken(
                Kind.START_WITHIN,
                "was due at " + text(awaited().orElseThrow()) + " and did not start within " + expect().startWithin(),
                now);
    }

    private JobWatch notDone(JobWatch watch, Instant deadline) {
        return watch.judging(deadline).broken(Kind.DONE_BY, "had no success by " + text(deadline), now);
    }

    private JobWatch tooLong(JobWatch watch) {
        return watch.broken(Kind.LONGEST, "has run for more than " + expect().longest(), now);
    }

    private String text(Instant at) {
        return localTime(at, job.timetable().zone());
    }

    /** For a message. */
    static String localTime(Instant at, ZoneId zone) {
        return TIME.format(at.atZone(zone));
    }

    private static String text(Duration time) {
        return GoDuration.format(time.truncatedTo(time.toSeconds() > 0 ? ChronoUnit.SECONDS : ChronoUnit.MILLIS));
    }
}
