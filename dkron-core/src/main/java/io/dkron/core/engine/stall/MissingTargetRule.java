package io.dkron.core.engine.stall;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.engine.NodeFilter;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.run.BlockedWorkRule;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.worker.ApplicationRegistry;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.queue.LostRunText;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says whether a job lacks a node or worker that nobody has taken away on purpose, and what helps. It changes nothing. */
record MissingTargetRule(Jobs jobs, Placement placement, ApplicationRegistry applications) {

    /** What can wait for a node or worker. */
    enum Work {
        RUNS("runs"),
        TASKS("due tasks"),
        BACKFILL("a backfill"),
        /** An execution that no other node may take, such as a retry. */
        BOUND_RUN("a run"),
        /** The schedule or parents of a retired job that a live worker still declares. */
        DISPUTED_RUNS("runs");

        private final String text;

        Work(String text) {
            this.text = text;
        }
    }

    boolean isHeldOnPurpose(JobEntry entry) {
        JobDefinition job = entry.definition();
        return job.disabled() || jobs.isSuspended(entry) || placement.allCordoned(job);
    }

    /** Whether a deployment has taken away what would run the job's tasks. Whoever adds them may not know. */
    static boolean takesNoTasks(JobDefinition job) {
        return WorkerTarget.isRetired(job) || job.taskPolicy().isEmpty();
    }

    /** Those kinds of work that the job may have no node or worker for. */
    Set<Work> unserved(JobEntry entry) {
        JobDefinition job = entry.definition();
        if (isHeldOnPurpose(entry)) {
            return EnumSet.noneOf(Work.class);
        }
        if (WorkerTarget.isRetired(job)) { // its runs are cancelled, and do not wait
            return EnumSet.of(Work.TASKS, Work.BACKFILL, Work.DISPUTED_RUNS);
        }
        if (!hasTarget(job, false)) {
            return EnumSet.allOf(Work.class);
        }
        return takesNoTasks(job) || !hasTarget(job, true)
                ? EnumSet.of(Work.TASKS, Work.BOUND_RUN)
                : EnumSet.of(Work.BOUND_RUN);
    }

    boolean hasDisputedRuns(JobDefinition job) {
        return job.startsByItself() && applications.dispute(job).isPresent();
    }

    /** The executions that wait for one certain node, which is missing. */
    Stream<Execution> boundRuns(JobEntry entry, Instant now) {
        return entry.unsettled().stream()
                .filter(run -> isDue(run, now)
                        && !WorkerClaim.isForWorker(run)
                        && !run.runClass().retriesAsNewRun()
                        && !placement.isMovable(entry, run)
                        && placement.bound(entry.definition(), run.node()).isEmpty()
                        && !placement.isCordoned(run.node()));
    }

    /** Whether it should have started. The margin lets {@code run_lost} come first if it blocks other work. */
    static boolean isDue(Execution run, Instant now) {
        return !WorkerClaim.mayHaveStarted(run)
                && !CompositeRun.is(run)
                && !run.awaitsWave()
                && now.isAfter(run.notBefore().orElse(run.startedAt()).plus(BlockedWorkRule.MARGIN.multipliedBy(2)));
    }

    private boolean hasTarget(JobDefinition job, boolean forTasks) {
        return WorkerTarget.of(job)
                .map(method -> applications.hasUsableWorker(method, forTasks))
                .orElseGet(() -> placement.canPlace(job));
    }

    StallFinding describe(JobEntry entry, Set<Work> waiting, Instant now) {
        JobDefinition job = entry.definition();
        if (waiting.contains(Work.BOUND_RUN)) {
            Execution run = boundRuns(entry, now).findFirst().orElseThrow();
            return new StallFinding(
                    "has a run that cannot start: node " + LostRunText.names(Stream.of(run.node()))
                            + " is missing, and no other may take it. Start that node, or cancel the run."
                            + LostRunText.seeExplain(job.name()),
                    Set.of("node " + run.node()),
                    false);
        }
        String head = waiting.stream()
                .map(work -> work.text)
                .collect(Collectors.joining(" and ", "has ", " that cannot start: "));
        String tail = LostRunText.seeExplain(job.name());
        Optional<WorkerTarget> method = WorkerTarget.of(job);
        Optional<String> dispute = applications.dispute(job);
        if (dispute.isPresent()) {
            return new StallFinding(
                    head + "it " + dispute.get() + tail,
                    Set.of("deployments "
                            + WorkerTarget.declaring(job).orElseThrow().app()),
                    false);
        }
        if (WorkerTarget.isRetired(job) || (takesNoTasks(job) && waiting.equals(Set.of(Work.TASKS)))) {
            String cause =
                    WorkerTarget.isRetired(job) ? "its method was removed" : "it is no longer declared with tasks";
            return new StallFinding(
                    head + cause + ". Bring that back, or cancel what waits." + tail,
                    Set.of("declaration " + job.name()),
                    false);
        }
        if (method.isPresent()) {
            return new StallFinding(
                    head + ofWorkers(method.get()) + tail,
                    Set.of("application " + method.get().app()),
                    false);
        }
        List<Member> nodes = placement.matching(job);
        Set<String> causes = nodes.isEmpty()
                ? Set.of("tags "
                        + job.tags().entrySet().stream()
                                .map(tag -> tag.getKey() + "=" + TargetSelector.value(tag.getValue()))
                                .toList())
                : nodes.stream().map(node -> "node " + node.name()).collect(Collectors.toSet());
        return new StallFinding(head + ofNodes(nodes) + tail, causes, false);
    }

    private String ofWorkers(WorkerTarget method) {
        String none = "no worker of " + method.app();
        if (applications.absence(method).isPresent()
                && applications
                        .absence(new WorkerTarget(method.app(), method.method()))
                        .isEmpty()) {
            return none
                    + (method.demand() == WorkerTarget.Demand.VOLUME
                            ? " has a workspace-volume. Set one, and upgrade its library if that is too old."
                            : " is new enough for items. Upgrade its library.");
        }
        if (applications.absence(method).isPresent()) {
            return none + " has its method. Start the application.";
        }
        return applications.hasUsableWorker(method, false)
                ? none + " takes tasks. Start one that does."
                : none + " takes them: it hangs, or settled runs hold its threads. Restart the application.";
    }

    private String ofNodes(List<Member> matching) {
        List<Member> absent = matching.stream().filter(node -> !node.alive()).toList();
        String cause = switch (absent.size()) {
            case 0 -> "no node matches the job";
            case 1 -> "node " + names(absent) + " " + NodeFilter.describeAbsence(absent.get(0));
            default -> "the nodes " + names(absent) + " are away or have left";
        };
        return cause + ". Start a node that matches the job, or change its tags.";
    }

    private static String names(List<Member> nodes) {
        return LostRunText.names(nodes.stream().map(Member::name));
    }
}
