package io.dkron.core.verdict;

import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.queue.QueuedRun;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the day that a day of a pipeline with {@code after_previous} waits for. That is the last day before it that was due, unless
 * all its steps are done. If {@code load} failed on 5 March and the pipeline was disabled on 6 March, then 7 March waits for 5 March.
 * A day that {@code overlap} skipped counts as not due. For one request; throws {@link io.dkron.core.store.StoreException}.
 */
public record PreviousDayRule(VerdictReader verdicts) {
    /**
     * A day that is not done.
     *
     * @param day the verdict of its head
     * @param undone the verdicts that keep it from being done; empty if only a step that is gone does
     */
    public record Awaited(Verdict day, List<Verdict> undone) {
        /** Its date, or its instant if the date has several. The ranges of commands take both. */
        public String name() {
            return (day.unit().isDated() ? day.day() : day.at()).toString();
        }

        /** The text of the alert of the days that wait for it; empty while it is under way. */
        public Optional<String> stall() {
            return repairCommand()
                    .map(command -> "has days that cannot start: they wait for " + name()
                            + ", which is not done. To go on: " + command);
        }

        /** The command that gets it done; empty while it is under way. */
        public Optional<String> repairCommand() {
            if (undone.stream().anyMatch(step -> step.state().isUnderWay())) {
                return Optional.empty();
            }
            List<String> included = Stream.of(VerdictState.UNKNOWN, VerdictState.CANCELLED)
                    .filter(state -> undone.stream().anyMatch(step -> step.state() == state))
                    .map(VerdictState::text)
                    .toList();
            return Optional.of("dkron chain repair " + day.job() + " --from " + name() + " --to " + name()
                    + (included.isEmpty() ? "" : " --include " + String.join(",", included)));
        }
    }

    /** Empty if the run may start. */
    public Optional<Awaited> awaitedBy(QueuedRun run, Job head) {
        return run.awaitedInstant(head.definition())
                .flatMap(previous -> awaited(head, previous, run.run().worksFor()));
    }

    /** As for a run that is queued for this verdict of the head now. */
    Optional<Awaited> awaitedBy(Verdict day) {
        return verdicts.source()
                .graph()
                .previous(day.job(), day.at())
                .flatMap(previous -> awaited(verdicts.jobOf(day), previous, day.at()));
    }

    /** Whether work of this day runs, or is queued and waits for no other day. @param day the verdict of the head */
    public boolean advances(Verdict day) {
        return day.state() == VerdictState.WAITING
                ? day.reason().equals(Verdict.QUEUED) && awaitedBy(day).isEmpty()
                : steps(day).stream().anyMatch(step -> step.state().isUnderWay());
    }

    /** With the head, and without the jobs that only follow the pipeline. */
    List<Verdict> steps(Verdict day) {
        return verdicts.source().withDescendants(day.job()).stream()
                .filter(job -> job.name().equals(day.job()) || PipelineHead.isStepOf(job.definition(), day.job()))
                .map(job -> verdicts.below(job, verdicts.jobOf(day), day.unit()))
                .toList();
    }

    /** After an edit of the schedule, {@code previous} can stand for the run's own day or a later one. */
    private Optional<Awaited> awaited(Job head, Instant previous, Instant own) {
        return Optional.of(verdicts.of(head, previous))
                .filter(day -> day.at().isBefore(own) && wasDue(day))
                .or(() -> recordedBefore(head, own).filter(this::wasDue).findFirst())
                .flatMap(this::unlessDone);
    }

    /** Newest first. Of a range of missed runs it has only the last. */
    private Stream<Verdict> recordedBefore(Job head, Instant own) {
        Stream<Instant> recorded = verdicts.index()
                .of(head)
                .between(Instant.MIN, own)
                .map(JobOutcomes.UnitRecords::unit)
                .filter(UnitFinder::isListed)
                .map(WorkUnit::at);
        return Stream.concat(recorded, MissIndex.firingsOf(head).map(MissedFirings::last))
                .sorted(Comparator.reverseOrder())
                .map(at -> verdicts.of(head, at))
                .filter(day -> day.at().isBefore(own));
    }

    private boolean wasDue(Verdict day) {
        return day.state() != VerdictState.NOT_NEEDED
                && !day.reason().equals(Verdict.NO_RECORD)
                && !verdicts.isSkippedByOverlap(day);
    }

    private Optional<Awaited> unlessDone(Verdict day) {
        if (day.state().isUnderWay()) { // spares reading the steps for each of many queued days
            return Optional.of(new Awaited(day, List.of(day)));
        }
        List<Verdict> undone = steps(day).stream().filter(step -> !isDone(step)).toList();
        return undone.isEmpty() && verdicts.changedDays(Stream.of(day)).isEmpty()
                ? Optional.empty()
                : Optional.of(new Awaited(day, undone));
    }

    /** Retention forgets only what is done, whereas a restore can lose anything. */
    private boolean isDone(Verdict step) {
        return step.state().isDone()
                || verdicts.isSkippedByOverlap(step)
                || (step.isForgotten()
                        && !step.isUndone()
                        && verdicts.restoredAt().filter(step.at()::isBefore).isEmpty());
    }
}
