package io.dkron.core.situation;

import static io.dkron.core.situation.SituationState.WAITING;

import io.dkron.core.execution.Execution;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.TaskPolicy;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.queue.WaitRule;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskTotals;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Counts a job's tasks, and explains why held and due ones do not start. For one request. */
public final class TaskExplainer {
    static final String PARALLEL = "tasks-parallel";
    static final String PARTITION = "tasks-partition";
    private static final String RATE = "tasks-rate";
    private static final String RETRY = "tasks-retry";

    /** The codes of waits that the job's own limits cause, which need nobody's attention. */
    public static final Set<String> THROTTLED = Set.of(PARTITION, PARALLEL, RATE, RETRY);

    /** A busy job nearly always has a task that has just become due. */
    private static final Duration ON_TIME = Duration.ofSeconds(5);

    private final JobFacts facts;
    private final TimeFormatter times;
    private final TaskSource source;
    private final Function<JobDefinition, Optional<Map.Entry<String, String>>> poolShortage;
    private final Map<JobName, Optional<TaskBacklog>> backlogs = new HashMap<>();

    /** @param poolShortage see {@link WaitExplainer#poolShortage} */
    TaskExplainer(
            JobFacts facts,
            TimeFormatter times,
            TaskSource source,
            Function<JobDefinition, Optional<Map.Entry<String, String>>> poolShortage) {
        this.facts = facts;
        this.times = times;
        this.source = source;
        this.poolShortage = poolShortage;
    }

    private Optional<TaskBacklog> backlog(Job job) {
        return backlogs.computeIfAbsent(job.name(), any -> source.backlog(job));
    }

    Optional<TaskSummary> summary(Job job) {
        return backlog(job)
                .filter(its -> !job.definition().isSet(JobFields.FOR_EACH)
                        || its.totals().all() > 0)
                .map(its -> new TaskSummary(its.totals(), its.due(facts.now()), its.firstDue()));
    }

    List<SituationReason> reasons(Job job) {
        return backlog(job).stream()
                .flatMap(its -> Stream.concat(ofHeld(job, its.totals()).stream(), ofDue(job, its).stream()))
                .toList();
    }

    private static Optional<SituationReason> ofHeld(Job job, TaskTotals totals) {
        if (totals.held() == 0) {
            return Optional.empty();
        }
        String arguments = " " + MessageText.argument(job.name()) + " --all held";
        return Optional.of(new SituationReason(
                        WAITING,
                        "tasks-held",
                        "Waiting for a decision on " + MessageText.count(totals.held(), "held task")
                                + ", which may have run before a restore or rollback.")
                .withAdvice("Decide with dkron task retry" + arguments + ", or dkron task cancel" + arguments));
    }

    private Optional<SituationReason> ofDue(Job job, TaskBacklog backlog) {
        return backlog.firstDue().filter(first -> !first.isAfter(facts.now())).flatMap(first -> {
            String head = "Due tasks are waiting"
                    + MessageText.lasting(first, facts.now()).replace(" for ", ", the oldest for ");
            boolean late = first.plus(ON_TIME).isBefore(facts.now());
            Optional<Cause> cause = job.definition().isSet(JobFields.FOR_EACH)
                    ? Optional.of(new Cause("tasks-inactive", "the job has for_each, and runs only its items", ""))
                    : stop(job, backlog.totals())
                            .or(() -> backlog.oldestBlocked()
                                    ? Optional.of(
                                            new Cause(PARTITION, "an earlier task of the partition has not ended", ""))
                                    : limit(
                                            job,
                                            backlog.totals(),
                                            backlog.totals().count(TaskState.RUNNING),
                                            late));
            return cause.map(why -> why.asReason(head).with("since", first));
        });
    }

    /**
     * How far a run of a step with {@code for_each} has come, and what its other items wait for.
     *
     * @param unsettled the job's executions
     */
    SituationReason ofItems(Job job, ItemProgress items, List<Execution> unsettled) {
        int failed = items.count(TaskState.FAILED);
        String counts = "Items: " + items.count(TaskState.SUCCESS) + " of "
                + items.states().size() + " succeeded" + (failed == 0 ? "" : ", " + failed + " failed");
        String head = counts + ", " + items.count(TaskState.SCHEDULED) + " waiting";
        TaskTotals totals = backlog(job).map(TaskBacklog::totals).orElseGet(() -> TaskTotals.of(job, Optional.empty()));
        long running =
                unsettled.stream().filter(run -> run.input().task().isPresent()).count();
        SituationReason reason = items.firstDue()
                .filter(due -> !items.run().cancelAsked())
                .flatMap(due -> stop(job, totals)
                        .or(() -> due.isAfter(facts.now())
                                ? Optional.of(new Cause(RETRY, "the next retry is at " + times.format(job, due), ""))
                                : limit(job, totals, running, due.plus(ON_TIME).isBefore(facts.now()))))
                .map(cause -> cause.asReason(head))
                .orElseGet(() -> new SituationReason(SituationState.RUNNING, "items", counts + "."));
        return reason.with("chain_run", items.run().input().chain());
    }

    /** @param advice may be empty */
    private record Cause(String code, String text, String advice) {
        SituationReason asReason(String head) {
            return new SituationReason(WAITING, code, head + ": " + text + ".")
                    .withOptional("advice", Optional.of(advice).filter(words -> !words.isEmpty()));
        }
    }

    /** What keeps every task of the job from starting. */
    private Optional<Cause> stop(Job job, TaskTotals totals) {
        Optional<WaitReason> reason = WaitRule.ofBacklog(facts, job, RunKind.TASK, facts.now()).stream()
                .findFirst();
        if (reason.filter(WaitReason::stopsJob).isPresent()) {
            return reason.map(why -> causeOf(job, why));
        }
        return totals.bulk()
                .filter(bulk -> bulk.change().pausesStarts())
                .map(bulk ->
                        new Cause("tasks-change", "the change " + bulk.change().text() + " is under way", ""))
                .or(() -> reason.map(why -> causeOf(job, why)));
    }

    private Cause causeOf(Job job, WaitReason reason) {
        return switch (reason) {
            case QUARANTINE, INACTIVE, SUSPENSION -> new Cause("tasks-inactive", inactivity(job), "");
            case NODE_AWAY, CORDON -> ofNodes(job, "no node can take the job");
            case OVERLAP, PREVIOUS_DAY, POOL, NODE_FULL, NO_WORKER, WORKERS_UNKNOWN, WORKERS_BUSY -> shortage(job);
        };
    }

    private String inactivity(Job job) {
        OutcomeExplainer outcomes = new OutcomeExplainer(facts, times);
        return outcomes.ofQuarantine(job)
                .or(() -> outcomes.ofInactivity(job).stream().findFirst())
                .map(reason -> "the job is " + reason.state().text())
                .or(() -> job.definition()
                        .startsAt()
                        .filter(facts.now()::isBefore)
                        .map(at -> "the job starts at " + times.format(job, at)))
                .orElse("the job has lost its field tasks");
    }

    /** What lets tasks start more slowly than they become due. A shortage counts only once a task is late. */
    private Optional<Cause> limit(Job job, TaskTotals totals, long running, boolean late) {
        TaskPolicy policy = job.definition().taskPolicy().orElseThrow();
        if (running >= policy.parallel()) {
            return Optional.of(new Cause(PARALLEL, "tasks.parallel allows " + policy.parallel() + " at once", ""));
        }
        // The time is slightly in the past just before each start, and at high rates.
        if (policy.interval().isPresent() && totals.nextStart().plus(ON_TIME).isAfter(facts.now())) {
            return Optional.of(new Cause(RATE, "tasks.rate allows " + policy.rate(), ""));
        }
        return late ? Optional.of(shortage(job)) : Optional.empty();
    }

    private Cause shortage(Job job) {
        JobDefinition definition = job.definition();
        return poolShortage
                .apply(definition)
                .map(pool -> new Cause(
                        "tasks-pool",
                        "pool " + pool.getKey() + " " + pool.getValue(),
                        "To add slots: dkron pool set " + pool.getKey() + " --slots N"))
                // Only the leader's memory knows the workers.
                .or(
                        () -> WorkerTarget.of(definition)
                                .map(
                                        target -> new Cause(
                                                "tasks-workers",
                                                "no " + WaitExplainer.describeWorker(target) + " has taken them yet",
                                                "See whether the application is up, supports tasks and has free threads: dkron app list")))
                .orElseGet(
                        () -> source.nodes(definition) == TaskSource.Nodes.FULL
                                ? ofNodes(job, "its nodes are full")
                                : new Cause(
                                        "tasks-leader",
                                        "the leader has not started them yet",
                                        "Queued runs go first. If there are none, check the leader and the store: dkron status"));
    }

    private static Cause ofNodes(Job job, String text) {
        return new Cause(
                "tasks-nodes", text, "See each node's state: dkron job nodes " + MessageText.argument(job.name()));
    }
}
