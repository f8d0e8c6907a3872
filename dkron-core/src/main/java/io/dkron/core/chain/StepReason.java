package io.dkron.core.chain;

import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.queue.DropReason;
import java.util.List;
import java.util.function.Predicate;

/**
 * Why a step is in its state.
 *
 * @param code public API; one of the constants, or why the admission or the queue turned the run away
 * @param parents the parents that it is about. They are no part of the code, since a caller may not see all of them
 * @param note who has marked the step, and why; or the key and value that {@code when} saw; otherwise empty
 */
public record StepReason(String code, List<JobName> parents, String note) {
    public static final StepReason NONE = of("");

    /** The parents have not ended. */
    public static final String PARENTS = "parents";

    /** The parents ended in another way than the job needs. */
    public static final String CONDITION = "condition";

    /** The parents were cancelled, or follow a job that was. */
    public static final String CANCELLED = "cancelled";

    /** The parents have a root in common with this chain run, but take no part in it. */
    public static final String NOT_IN_CHAIN_RUN = "not-in-chain-run";

    /** A quarantine of the job or the chain run kept its condition from being judged. */
    public static final String NOT_JUDGED = "not-judged";

    /** A backfill cannot tell which runs of these independent parents belong to its instant. */
    public static final String INDEPENDENT_PARENT = "independent-parent";

    /** The job joins by period, and the root has a later instant in it. */
    public static final String LATER_INSTANT = "later-instant";

    /** The job joins by period, and these parents have not succeeded for an earlier instant of it. */
    public static final String INCOMPLETE_PERIOD = "incomplete-period";
    /** The job has started for this period already, and nobody asked for it again. */
    public static final String PERIOD_JOINED = "period-joined";

    /** The parents ran with other values of an inherited parameter. */
    public static final String PARAMS_DIFFER = "params-differ";

    /** The job joins by period, but its parents no longer share a time zone. */
    public static final String NO_TIMEZONE = "no-timezone";

    /** The job became a follower after its parents had ended. */
    public static final String ADDED = "added";
    /** Its {@code when} left the job out, and was then edited to take it. */
    public static final String EDITED = "edited";

    /** The job joins by period or round, and a parent has another run for that which has not ended. */
    public static final String RUNS_UNDER_WAY = "runs-under-way";
    /** A resume has taken over a later run of the job for the same instant. */
    public static final String RAN_ELSEWHERE = "ran-elsewhere";
    /** Another run of the job began for the same instant while this one waited in the queue. */
    public static final String TAKEN_OVER = "taken-over";
    /** The job has not run since its parents were repaired or ran again. */
    public static final String OUTDATED = "outdated";
    /** The job failed, and somebody has marked it as done. */
    public static final String MARKED = "marked";

    /** The parent's result, or without a parent the job's parameter, has another value than {@code when} lists. */
    public static final String WHEN = "when";

    /** The parent's result lacks a key that {@code when} names. */
    public static final String MISSING_KEY = "missing-key";

    public static final String CHAIN_TIMEOUT = "chain-timeout";

    /** The job failed, and has {@code allow_failure}. */
    public static final String TOLERATED = "tolerated";

    /** It did not start, since the folder with the files of the steps above it no longer exists. */
    public static final String WORKSPACE_GONE = "workspace-gone";

    public static final String INACTIVE = "inactive";
    public static final String LOST = "lost";
    public static final String DELETED = "deleted";
    public static final String RESULTS_TOO_LARGE = "results-too-large";

    public static final String RESULTS_DIFFER = "results-differ";

    public StepReason {
        parents = List.copyOf(parents);
    }

    public StepReason(String code, List<JobName> parents) {
        this(code, parents, "");
    }

    public static StepReason of(String code) {
        return new StepReason(code, List.of());
    }

    /** Whether the run was dropped because the job's earlier run had not ended, as its {@code overlap} asks for. */
    public static boolean isOverlap(String code) {
        return code.equals(MissedFirings.Reason.FORBID.text())
                || code.equals(DropReason.OVERLAP.text())
                || code.equals(DropReason.SUPERSEDED.text());
    }

    /** For a reader who may see only these parents, and so not the results of the others. */
    public StepReason visibleTo(Predicate<JobName> visible) {
        return parents.stream().allMatch(visible) ? this : new StepReason(code, parents);
    }

    /** For people. @param names of its parents, as far as the reader may know them */
    public String describe(String names) {
        return switch (code) {
            case PARENTS -> "waits for " + names;
            case CONDITION -> "its condition on " + (parents.isEmpty() ? "a parent" : names) + " was not met";
            case CANCELLED -> "the chain was cancelled at or before " + names;
            case NOT_IN_CHAIN_RUN ->
                "this chain run does not include " + names
                        + "; a resume starts the missing jobs above it, and repeats all that follow them";
            case INDEPENDENT_PARENT ->
                "a backfill cannot tell which run of " + names + " belongs to this instant; set join_period";
            case PARAMS_DIFFER ->
                names + " ran with another value of an inherited parameter; run all parents with the same";
            case LATER_INSTANT -> "waits for the first job's last instant in this period";
            case INCOMPLETE_PERIOD ->
                "an earlier instant of this period is not done for " + names
                        + "; repair that, or resume from this job to go on without it";
            case PERIOD_JOINED ->
                "another chain run starts it for this period or round, or has started it; to repeat it, run a parent with at";
            case RUNS_UNDER_WAY -> "waits for other runs of its parents in this period or round";
            case RAN_ELSEWHERE -> "it succeeded in a later run for the same instant";
            case TAKEN_OVER -> "another run began for the same instant while it waited";
            case OUTDATED -> "it has not run since its parents ran again; a resume runs it";
            case MARKED -> "it failed, and was marked as done" + (note.isEmpty() ? "" : " " + note);
            case NO_TIMEZONE -> "it has join_period, but its parents share no time zone; set its timezone";
            case ADDED -> "it was added after its parents had ended; a resume runs it and the jobs below it";
            case EDITED -> "its condition was edited after it had been left out; a resume runs it";
            case WHEN -> describeValue(names);
            case MISSING_KEY ->
                "the result of " + names + " lacks " + (note.isEmpty() ? "a key" : "the key " + note)
                        + " that its condition needs; once that job writes it, resume from there";

            case CHAIN_TIMEOUT -> "it had not ended within its chain_timeout";
            case TOLERATED -> "it failed, which its allow_failure tolerates";
            case INACTIVE -> "it was disabled, or outside starts_at and expires_at";
            case LOST -> "its node was out of reach";
            case WORKSPACE_GONE -> "its workspace no longer exists; start again from the first step";
            case DELETED -> "the job was deleted";
            case RESULTS_DIFFER ->
                "the nodes of a parent wrote different results; let only one write it, or all the same";
            case RESULTS_TOO_LARGE -> "the results of its parents are too large together";
            case NOT_JUDGED -> "it or the chain run was quarantined";
            case "overlap" -> "an earlier run of it had not ended";
            default -> code.replace('-', ' ');
        };
    }

    private String describeValue(String names) {
        if (note.isEmpty()) {
            return parents.isEmpty() ? "its branch was not taken" : "the result of " + names + " chose another branch";
        }
        return parents.isEmpty() ? "it has the parameter " + note : "the result of " + names + " has " + note;
    }

    @Override
    public String toString() {
        return "StepReason[" + code + " " + parents + "]";
    }
}
