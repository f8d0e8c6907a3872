package io.dkron.server.situation;

import io.dkron.core.access.Caller;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.situation.BackfillExplainer;
import io.dkron.core.situation.ChainRunExplainer;
import io.dkron.core.situation.ItemProgress;
import io.dkron.core.situation.JobArchive;
import io.dkron.core.situation.JobFacts;
import io.dkron.core.situation.MissedParentExplainer;
import io.dkron.core.situation.NextRunExplainer;
import io.dkron.core.situation.SituationReader;
import io.dkron.core.situation.TaskBacklog;
import io.dkron.core.situation.TaskSource;
import io.dkron.core.verdict.RepairPlanner;
import io.dkron.core.verdict.VerdictProvider;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.job.HistoryService;
import io.dkron.server.service.queue.PlacementService;
import io.dkron.server.service.queue.QueueService;
import io.dkron.server.service.task.TaskBacklogReader;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Explains jobs from this server's copy of the store, so asking costs the leader nothing. Thread-safe. */
public record SituationService(
        JobFactsReader jobs,
        QueueService queue,
        PlacementService placement,
        ExecutionService executions,
        HistoryService history,
        TaskBacklogReader backlogs,
        ChainRunCache chains,
        int executionsKept) {
    public SituationReader reader(Caller caller) {
        // First, so that a run which starts meanwhile is in one of the two.
        List<QueueSnapshot.Item> queued = queue.items();
        JobFacts facts = jobs.read(caller);
        return new SituationReader(facts, queue.snapshot(), queued, archive(facts), tasks());
    }

    /** Empty unless that run of the job is one of items, and has not ended. */
    public Optional<ItemProgress> items(JobName job, long group) {
        return executions
                .unended(job, new ExecutionId(group, CompositeRun.ITEMS.node()))
                .flatMap(run -> ItemProgress.read(
                        jobs.backfills().store(), jobs.backfills().keys(), run));
    }

    private TaskSource tasks() {
        Function<Job, Optional<TaskBacklog>> stored = backlogs.backlogs(TaskBacklog.MAX_COUNTED);
        return new TaskSource() {
            @Override
            public Optional<TaskBacklog> backlog(Job job) {
                return stored.apply(job);
            }

            @Override
            public Nodes nodes(JobDefinition job) {
                return nodesForTasks(job);
            }
        };
    }

    private TaskSource.Nodes nodesForTasks(JobDefinition job) {
        List<PlacementService.Verdict> available = placement.explain(job).stream()
                .filter(node -> node.exclusion().isEmpty())
                .toList();
        if (available.isEmpty()) {
            return TaskSource.Nodes.NONE;
        }
        return available.stream().allMatch(PlacementService.Verdict::full)
                ? TaskSource.Nodes.FULL
                : TaskSource.Nodes.READY;
    }

    /** For one request. They are the same for every caller, who must be shown only those of visible jobs. */
    public VerdictProvider verdicts() {
        List<QueueSnapshot.Item> queued = queue.items(); // first, as above
        JobFacts facts = jobs.read(Caller.SYSTEM);
        return facts.verdicts(archive(facts), queued);
    }

    /** For one request. @param included see {@link RepairPlanner} */
    public RepairPlanner repairPlanner(
            VerdictReader verdicts, Caller caller, Set<VerdictState> included, Set<JobName> start) {
        return new RepairPlanner(verdicts, caller, included, start, jobs.read(caller)::isSuspended);
    }

    /** For one request. */
    public ChainRunExplainer chainRunExplainer(Caller caller) {
        JobFacts facts = jobs.read(caller);
        return new ChainRunExplainer(facts, archive(facts));
    }

    /** For one request. */
    public MissedParentExplainer missedParentExplainer(Caller caller) {
        return new MissedParentExplainer(jobs.read(caller));
    }

    /** For one request. */
    public BackfillExplainer backfillExplainer() {
        return new BackfillExplainer(jobs.read(Caller.SYSTEM));
    }

    /** Gives the next instant of a job that no suspension or quarantine will stop. For one request. */
    public Function<Job, Optional<Instant>> nextFirings() {
        return new NextRunExplainer(jobs.read(Caller.SYSTEM))::firing;
    }

    private JobArchive archive(JobFacts facts) {
        return new StoredJobArchive(executions, chains, history, jobs.backfills(), executionsKept, facts.inTime());
    }
}
