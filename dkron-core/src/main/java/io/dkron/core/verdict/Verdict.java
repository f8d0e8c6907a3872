package io.dkron.core.verdict;

import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.JobName;
import io.dkron.core.outcome.OutcomeRecord;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What became of one unit of a job's work, however it was started or repaired.
 *
 * @param reason a code that says more about the state; may be empty
 * @param runs the runs and marks that are known, newest first
 * @param chainRun the id of the chain run that tells most about it, if that is kept
 */
public record Verdict(
        JobName job,
        WorkUnit unit,
        VerdictState state,
        String reason,
        List<OutcomeRecord> runs,
        Optional<String> chainRun) {
    /** No record tells of the unit. */
    public static final String NO_RECORD = "no-record";

    /** A later run may be forgotten, since the store went back in time or an older version did not keep it. */
    public static final String EXPIRED = "expired";

    /** It succeeded, but it is no longer known whether that was after the last run of a parent. */
    public static final String PARENT_EXPIRED = "parent-expired";

    /** It waits in the queue, or for a backfill. */
    static final String QUEUED = "queued";
    /** What is under way starts no followers. */
    public static final String ALONE = "alone";

    /** The reasons of a failure without a run. */
    static final Set<String> FAILED_UNSTARTED = Set.of(StepReason.MISSING_KEY, StepReason.CHAIN_TIMEOUT);

    public Verdict {
        runs = List.copyOf(runs);
    }

    public Instant at() {
        return unit.at();
    }

    public LocalDate day() {
        return unit.day();
    }

    /** The newest run, which decides. */
    public Optional<OutcomeRecord> run() {
        return runs.stream().findFirst();
    }

    /**
     * Its unit in a form that gives a run for this time the right date. After a change of zone, the runs of one date can have
     * different instants.
     */
    Optional<WorkUnit> unitFor(Instant worksFor) {
        return Stream.concat(Stream.of(unit), runs.stream().map(OutcomeRecord::unit))
                .filter(form -> form.span()
                        .map(range -> range.contains(worksFor))
                        .orElseGet(
                                () -> LocalDate.ofInstant(worksFor, form.zone()).equals(form.day())))
                .findFirst();
    }

    /** What its followers are judged by; empty if no run has decided it. */
    Optional<ParentEnd> end() {
        return FAILED_UNSTARTED.contains(reason) ? Optional.empty() : run().map(OutcomeRecord::end);
    }

    /** The newest run that has ended. */
    Optional<OutcomeRecord> lastEnded() {
        return runs.stream().filter(run -> run.state().ended()).findFirst();
    }

    /** The groups of its runs, newest first. */
    public List<Long> groups() {
        return runs.stream()
                .filter(each -> each.run().isPresent())
                .map(OutcomeRecord::group)
                .distinct()
                .toList();
    }

    /** Whether its work is known to have been begun or due, and has not succeeded. */
    public boolean isUndone() {
        return state.needsRepair()
                || state == VerdictState.CANCELLED
                || (state == VerdictState.UNKNOWN
                        && run().filter(run -> !run.end().countsAsSuccess()).isPresent());
    }

    /** Whether it is unknown only for want of records. */
    public boolean isForgotten() {
        return state == VerdictState.UNKNOWN
                && Set.of(NO_RECORD, EXPIRED, PARENT_EXPIRED).contains(reason);
    }

    /** Whether a {@code when} of the job, or of one above it, has chosen another branch. */
    public boolean isUntaken() {
        return state == VerdictState.NOT_NEEDED && reason.equals(StepReason.WHEN);
    }

    /** Whether the job was put into the pipeline after this work had ended. */
    public boolean isAdded() {
        return state == VerdictState.NOT_NEEDED && reason.equals(StepReason.ADDED);
    }
}
