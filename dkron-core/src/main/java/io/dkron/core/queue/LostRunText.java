package io.dkron.core.queue;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.JobName;
import io.dkron.core.text.ShellWord;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The words of the alerts {@code run_lost} and {@code work_stalled}, which follow the job's name. They are stored with the job, so
 * lists are cut short. Pure.
 */
public final class LostRunText {
    private static final int MAX_NAMED = 3;
    private static final int MAX_NAME_LENGTH = 64;

    private LostRunText() {}

    /**
     * @param blocked what waits for these runs
     * @param mayRepeat whether {@code --retry} would run them again
     */
    public static String ofLost(List<Execution> lost, List<String> blocked, boolean mayRepeat) {
        return "has " + (lost.size() == 1 ? "a lost run" : lost.size() + " lost runs") + " on "
                + names(lost.stream().map(LostRunText::machineOf))
                + ". Blocked: " + String.join("; ", blocked)
                + (lost.stream()
                                .anyMatch(run -> run.isReleased()
                                        || run.details().kubernetesJob().isPresent())
                        ? ". If its Job in Kubernetes is gone, free that"
                        : ". If the machine is gone, free that")
                + (mayRepeat ? " (add --retry to run the work again)" : "")
                + " with: dkron job settle " + ShellWord.of(lost.get(0).job());
    }

    public static String machineOf(Execution run) {
        return WorkerClaim.of(run).map(claim -> "worker " + claim.worker()).orElse(run.node());
    }

    /** For runs that should have stopped. The remedy is for the first one. */
    public static String ofOverdue(List<Execution> overdue) {
        Execution first = overdue.get(0);
        return "has a run on " + shortened(machineOf(first)) + " that has not stopped after its "
                + first.details().overdue().orElseThrow()
                + (overdue.size() > 1 ? ", and " + (overdue.size() - 1) + " more. " : ". ") + remedyForOverdue(first);
    }

    public static String remedyForOverdue(Execution run) {
        return (WorkerClaim.isForWorker(run) ? "Restart that worker" : "End its process, or restart that node")
                + ". To free what it holds although it still runs: dkron job settle " + ShellWord.of(run.job()) + " "
                + ShellWord.of(run.id());
    }

    /** Ends the text about work without a node or worker. */
    public static String seeExplain(JobName job) {
        return " See: dkron job explain " + ShellWord.of(job);
    }

    /** For an execution that has not started. */
    public static String ofStranded(Execution waiting, List<String> blocked) {
        return "has a run that waits for "
                + (WorkerClaim.isForWorker(waiting)
                        ? "a worker of " + WorkerClaim.app(waiting)
                        : "the missing node " + waiting.node())
                + ". Blocked: " + String.join("; ", blocked) + ". To give the run up: dkron job cancel "
                + ShellWord.of(waiting.job()) + " " + ShellWord.of(waiting.id());
    }

    /** Empty if the runs hold no pool. */
    public static Optional<String> pools(List<Execution> runs) {
        return Optional.of(names(runs.stream().flatMap(run -> run.input().ticket().pools().keySet().stream())))
                .filter(names -> !names.isEmpty())
                .map(names -> "runs that need pool " + names);
    }

    /** Empty if no run is a task's. */
    public static Optional<String> tasks(List<Execution> runs) {
        return Optional.of(names(runs.stream()
                        .flatMap(run -> run.input().task().stream())
                        .map(TaskInput::key)))
                .filter(names -> !names.isEmpty())
                .map(names -> "tasks that need the parallel slot or the partition of " + names);
    }

    /** Empty if no run is a backfill's. */
    public static Optional<String> backfill(List<Execution> runs) {
        return runs.stream()
                .flatMap(run -> run.input().backfill().stream())
                .findAny()
                .map(id -> "its backfill");
    }

    public static String names(Stream<String> names) {
        List<String> all = names.distinct().sorted().toList();
        return all.stream().limit(MAX_NAMED).map(LostRunText::shortened).collect(Collectors.joining(", "))
                + (all.size() > MAX_NAMED ? " and " + (all.size() - MAX_NAMED) + " more" : "");
    }

    private static String shortened(String name) {
        return name.codePointCount(0, name.length()) > MAX_NAME_LENGTH
                ? name.substring(0, name.offsetByCodePoints(0, MAX_NAME_LENGTH)) + "..."
                : name;
    }
}
