package io.dkron.core.situation;

import static io.dkron.core.situation.SituationState.QUEUED;
import static io.dkron.core.situation.SituationState.RETRYING;
import static io.dkron.core.situation.SituationState.RUNNING;
import static io.dkron.core.situation.SituationState.WAITING;

import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.ExecutionWait;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.Jitter;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.queue.Pool;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.queue.QueueSnapshot.Item;
import io.dkron.core.queue.QueueSnapshot.Obstacle;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.store.StoreException;
import io.dkron.core.verdict.PreviousDayRule;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Explains runs that have not ended: those in the queue, executions, and a firing that is overdue. For one request. */
final class WaitExplainer {
    private static final Duration ON_TIME = Duration.ofSeconds(5);

    private final JobFacts facts;
    private final TimeFormatter times;
    private final JobArchive archive;
    private final Map<String, Pool> pools;
    private final Map<String, List<QueueSnapshot.Holder>> holders;
    private final Map<JobName, List<Item>> queued;
    private final Map<String, List<Item>> queuedByBackfill;
    private final Map<JobName, List<Execution>> unsettled;

    WaitExplainer(JobFacts facts, TimeFormatter times, JobArchive archive, QueueSnapshot snapshot, List<Item> items) {
        this.facts = facts;
        this.times = times;
        this.archive = archive;
        pools = snapshot.pools();
        holders = snapshot.holders();
        queued = items.stream().collect(Collectors.groupingBy(item -> item.job().name()));
        queuedByBackfill = items.stream()
                .collect(Collectors.groupingBy(
                        item -> item.run().run().input().backfill().orElse("")));
        unsettled = snapshot.unsettled().stream()
                .sorted(Comparator.comparing(Execution::id))
                .collect(Collectors.groupingBy(Execution::job));
    }

    /** In the order of the queue. */
    List<Item> queued(Job job) {
        return queued.getOrDefault(job.name(), List.of());
    }

    List<Item> queuedFor(String backfill) {
        return queuedByBackfill.getOrDefault(backfill, List.of());
    }

    /** Whether a regular run of the job waits that will begin a chain run. */
    boolean holdsPipeline(Job job) {
        return ofOverdue(job).isPresent()
                || queued(job).stream()
                        .map(item -> item.run().run().input())
                        .anyMatch(input -> !input.alone()
                                && input.chain().isEmpty()
                                && !input.runClass().yieldsSlots());
    }

    /** Oldest first. */
    List<Execution> unsettled(Job job) {
        return unsettled.getOrDefault(job.name(), List.of());
    }

    /** One reason for each cause, about the first run that it holds. */
    List<SituationReason> ofQueued(List<Item> items) {
        Map<Obstacle, SituationReason> byCause = new LinkedHashMap<>();
        items.forEach(item ->
                item.obstacles().forEach(cause -> byCause.computeIfAbsent(cause, any -> ofQueued(item, cause))));
        return List.copyOf(byCause.values());
    }

    private SituationReason ofQueued(Item item, Obstacle cause) {
        QueuedRun run = item.run();
        Job job = item.job();
        String head = "Queued" + MessageText.lasting(run.queuedAt(), facts.now());
        SituationReason reason = cause.reason() == WaitReason.PREVIOUS_DAY
                ? ofPreviousDay(head, item)
                : held(QUEUED, head, job, cause.reason(), cause.pool());
        return reason.with("since", run.queuedAt())
                .withOptional("until", run.expiresAt(job.definition()))
                .with("queue_id", run.id())
                .withOptional("backfill", run.run().input().backfill());
    }

    /** @param subject the pool, or the node that an execution is bound to; otherwise empty */
    private SituationReason held(SituationState state, String head, Job job, WaitReason why, String subject) {
        String nodes = head + (subject.isEmpty() ? ": its nodes are " : ": node " + subject + " is ");
        String seeNodes = "See each node's state: dkron job nodes " + MessageText.argument(job.name());
        return switch (why) {
            case QUARANTINE -> new SituationReason(state, "quarantine", head + ": the job is quarantined.");
            case INACTIVE -> new SituationReason(state, "disabled", head + ": the job is disabled.");
            case SUSPENSION -> new SituationReason(state, "suspension", head + ": the job is suspended.");
            case OVERLAP ->
                new SituationReason(
                                state,
                                "overlap",
                                head + ": an earlier run"
                                        + (job.definition().excludesChainRuns() ? " of the pipeline" : "")
                                        + " has not ended.")
                        .withAdvice("It starts by itself. To start or cancel it now, see: dkron queue list --job "
                                + MessageText.argument(job.name()));
            case PREVIOUS_DAY ->
                new SituationReason(state, why.text(), head + ": the day before it is not known to be done yet.");
            case POOL -> ofPool(head, job, subject);
            case NODE_FULL -> new SituationReason(state, "node-full", nodes + "full.").withAdvice(seeNodes);
            case NODE_AWAY -> new SituationReason(state, "node-away", nodes + "down or stopping.").withAdvice(seeNodes);
            case CORDON -> new SituationReason(state, "cordon", nodes + "cordoned.").withAdvice(seeNodes);
            // Only the leader's memory can tell these apart.
            case NO_WORKER, WORKERS_UNKNOWN, WORKERS_BUSY ->
                new SituationReason(
                                state,
                                "workers",
                                head + ": no "
                                        + WorkerTarget.of(job.definition())
                                                .map(WaitExplainer::describeWorker)
                                                .orElse("worker")
                                        + " has taken it yet.")
                        .withAdvice("See whether the application is up"
                                + (facts.servesTasks(job) ? ", is new enough for the tasks of pipelines" : "")
                                + " and has free threads: dkron app list");
        };
    }

    private SituationReason ofPreviousDay(String head, Item item) {
        Optional<PreviousDayRule.Awaited> awaited = Optional.empty();
        try {
            awaited = new PreviousDayRule(
                            facts.verdicts(archive, queued(item.job())).reader())
                    .awaitedBy(item.run(), item.job());
        } catch (StoreException e) {
            archive.unavailable(e); // it still waits, and only the day's name is missing
        }
        return awaited.map(day -> new SituationReason(
                                QUEUED,
                                WaitReason.PREVIOUS_DAY.text(),
                                head + ": it runs only after " + day.name() + ", which is not done.")
                        .withAdvice("It starts once that day is done"
                                + day.repairCommand().map(": "::concat).orElse(", which is under way.")))
                .orElseGet(() -> held(QUEUED, head, item.job(), WaitReason.PREVIOUS_DAY, ""));
    }

    /** Such as "worker of shop". Only the leader knows the workers, so this tells what the job needs of one. */
    static String describeWorker(WorkerTarget target) {
        return "worker of " + target.app()
                + switch (target.demand()) {
                    case NONE -> "";
                    case PIPELINES -> " that is new enough for items";
                    case VOLUME -> " with the workspace-volume of its pipeline";
                };
    }

    private SituationReason ofPool(String head, Job job, String pool) {
        int slots = pools.containsKey(pool) ? pools.get(pool).slots() : 0;
        int needed = job.definition().get(JobFields.POOLS).get(pool);
        List<QueueSnapshot.Holder> all = holders.getOrDefault(pool, List.of());
        List<JobName> holding = all.stream()
                .filter(holder -> holder.deleted().isEmpty())
                .map(QueueSnapshot.Holder::job)
                .distinct()
                .toList();
        String busy = all.isEmpty()
                ? "is reserved for runs ahead of it"
                : "is held by " + (holding.isEmpty() ? "a deleted job" : facts.names(holding));
        String cause =
                needed > slots ? "has " + MessageText.count(slots, "slot") + ", and the job needs " + needed : busy;
        return new SituationReason(QUEUED, "pool", head + ": pool " + pool + " " + cause + ".")
                .with("pool", pool)
                .with("jobs", facts.visible(holding))
                .withAdvice("It starts when the pool has room. To add slots: dkron pool set " + pool + " --slots N");
    }

    /** A pool of the job that has no room for another run of it. */
    Optional<String> fullPool(JobDefinition job) {
        return job.get(JobFields.POOLS).entrySet().stream()
                .filter(need -> need.getValue() > freeSlots(need.getKey()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Why a task of the job gets no slots, such as {@code is full}, by the name of the pool. Tasks yield to queued runs. */
    Optional<Map.Entry<String, String>> poolShortage(JobDefinition job) {
        Map<String, Integer> needs = job.get(JobFields.POOLS);
        return fullPool(job)
                .map(pool -> Map.entry(
                        pool,
                        pools.containsKey(pool)
                                        && needs.get(pool) > pools.get(pool).slots()
                                ? "is too small"
                                : "is full"))
                .or(() -> queued.values().stream()
                        .flatMap(List::stream)
                        .flatMap(item -> item.obstacles().stream())
                        .map(QueueSnapshot.Obstacle::pool)
                        .filter(needs::containsKey)
                        .sorted()
                        .findFirst()
                        .map(pool -> Map.entry(pool, "keeps its free slots for a queued run")));
    }

    private long freeSlots(String pool) {
        return (pools.containsKey(pool) ? pools.get(pool).slots() : 0)
                - holders.getOrDefault(pool, List.of()).stream()
                        .mapToLong(QueueSnapshot.Holder::slots)
                        .sum();
    }

    /** For those of these executions that run or wait: one reason for each cause, about the oldest one. */
    List<SituationReason> ofUnended(Job job, List<Execution> executions) {
        if (executions.isEmpty()) {
            return List.of();
        }
        Map<String, SituationReason> byCause = new LinkedHashMap<>();
        List<Execution> running =
                executions.stream().filter(WaitExplainer::isRunning).toList();
        if (!running.isEmpty()) {
            SituationReason reason = new LostRunExplainer(facts).withUnreachable(ofRunning(job, running), running);
            byCause.put(RUNNING.text(), about(running.get(0), reason));
        }
        for (Execution each : executions) {
            if (!each.state().ended() && !isRunning(each)) {
                SituationReason reason = ofWaiting(job, each);
                byCause.computeIfAbsent(reason.code(), any -> about(each, reason));
            }
        }
        return List.copyOf(byCause.values());
    }

    private static boolean isRunning(Execution run) {
        return run.state() == ExecutionState.RUNNING && !run.journal().equals(WorkerClaim.UNCLAIMED);
    }

    private SituationReason ofRunning(Job job, List<Execution> running) {
        Execution oldest = running.get(0);
        boolean past = !oldest.runClass().isFresh() && oldest.runClass().servesSchedule();
        long groups = running.stream()
                .filter(run -> run.input().item().isEmpty())
                .map(Execution::group)
                .distinct()
                .count();
        List<String> nodes = running.stream()
                .filter(run -> !CompositeRun.is(run))
                .map(Execution::node)
                .distinct()
                .toList();
        String parts = CompositeRun.ITEMS.matches(oldest) ? " its items" : CompositeRun.is(oldest) ? " its steps" : "";
        return new SituationReason(
                        RUNNING,
                        "Running" + parts + MessageText.lasting(oldest.startedAt(), facts.now())
                                + (nodes.isEmpty() ? "" : " on " + MessageText.list(nodes))
                                + (past ? ", for " + times.format(job, oldest.worksFor()) : "")
                                + (oldest.attempt() > 1 ? ", attempt " + oldest.attempt() : "")
                                + (groups > 1 ? " (" + groups + " runs at once)." : "."))
                .with("since", oldest.startedAt());
    }

    private SituationReason ofWaiting(Job job, Execution run) {
        if (run.state() == ExecutionState.WAITING && run.awaitsEnabling(job.definition())) {
            return held(WAITING, "A delivery waits", job, WaitReason.INACTIVE, "");
        }
        return switch (run.state() == ExecutionState.RUNNING
                ? ExecutionWait.NODE
                : ExecutionWait.of(run, facts.now())) {
            case RETRY ->
                new SituationReason(
                                RETRYING,
                                "retry",
                                "Attempt " + (run.attempt() - 1) + " failed; the next one starts"
                                        + run.notBefore()
                                                .map(at -> " at " + times.format(job, at))
                                                .orElse(" soon") + ".")
                        .withOptional("until", run.notBefore())
                        .withAdvice("To give up: dkron job cancel " + MessageText.argument(job.name()));
            case WAVE ->
                new SituationReason(
                                WAITING,
                                "wave",
                                "Waiting: wave " + run.wave() + " starts "
                                        + run.notBefore()
                                                .map(at -> "at " + times.format(job, at))
                                                .orElse("after the one before it")
                                        + ".")
                        .withOptional("until", run.notBefore());
            case NODE -> {
                Instant since = run.notBefore().orElse(run.startedAt());
                yield held(
                                WAITING,
                                "Waiting" + MessageText.lasting(since, facts.now()),
                                job,
                                lackOf(job, run),
                                run.node())
                        .with("since", since);
            }
        };
    }

    private WaitReason lackOf(Job job, Execution run) {
        if (WorkerClaim.isForWorker(run)) {
            return WaitReason.NO_WORKER;
        }
        return Optional.ofNullable(facts.nodes().apply(job.definition()).get(run.node()))
                .map(own -> JobFacts.absence(List.of(own)).orElse(WaitReason.NODE_FULL))
                .orElse(WaitReason.NODE_AWAY);
    }

    Optional<Instant> nextRetry(Job job) {
        return unsettled(job).stream()
                .filter(run -> run.state() == ExecutionState.WAITING && run.attempt() > 1)
                .filter(run -> !run.awaitsEnabling(job.definition()))
                .flatMap(run -> run.notBefore().stream())
                .min(Comparator.naturalOrder());
    }

    /** A firing waits for its nodes as the job's {@code next}, without a record. */
    Optional<SituationReason> ofOverdue(Job job) {
        return job.state()
                .next()
                .map(due -> due.plus(Jitter.delay(job.definition())))
                .filter(due -> due.isBefore(facts.now()) && !facts.isQuarantined(job) && !facts.isSuspended(job))
                .flatMap(due -> {
                    String head = "Waiting" + MessageText.lasting(due, facts.now());
                    Optional<SituationReason> undecided = Optional.of(new SituationReason(
                                            WAITING, "leader", head + ": a run is due, but no leader has started it.")
                                    .withAdvice("Check the leader and the store: dkron status"))
                            .filter(any -> due.plus(ON_TIME).isBefore(facts.now()));
                    return facts.absence(job)
                            .map(why -> held(WAITING, head, job, why, ""))
                            .or(() -> undecided)
                            .map(reason -> reason.with("since", due));
                });
    }

    static SituationReason about(Execution run, SituationReason reason) {
        return reason.withGroup(run.group())
                .with("execution", run.id().toString())
                .withOptional("backfill", run.input().backfill());
    }
}
