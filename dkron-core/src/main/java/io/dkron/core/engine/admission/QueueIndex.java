package io.dkron.core.engine.admission;

import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.RetryPause;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.DueQueue;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.DropReason;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.core.queue.Pool;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.queue.QueuedRun.Lane;
import io.dkron.core.queue.WaitPolicy;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.queue.WaitRule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Keeps what follows from the queue in line with it and with the jobs: the slots in use, each job's candidate for the
 * {@link SlotScheduler}, and the times at which runs expire.
 *
 * <p>A change of a job or of its groups is only noted, since it comes in the middle of a step. {@link #refresh} acts on it.
 */
final class QueueIndex {
    final RunQueue queue;
    final ChainLocks locks;
    final LeaderWaitView view;
    final SlotScheduler scheduler;
    final DueQueue timeouts = new DueQueue();

    /** The jobs whose queued runs must be judged again. */
    final Set<JobName> toReview = new LinkedHashSet<>();

    /** Runs of deleted jobs, whose records are still stored. */
    final Deque<QueuedRun> orphans = new ArrayDeque<>();

    private final LeaderContext context;
    private final Jobs jobs;
    private final Runs runs;
    private final PoolUsage usage;
    private final Set<JobName> changed = new LinkedHashSet<>();
    private Consumer<JobName> onJobChange = job -> {};

    QueueIndex(LeaderContext context, Jobs jobs, Writes writes, Runs runs, Map<String, Pool> pools) {
        this.context = context;
        this.jobs = jobs;
        this.runs = runs;
        queue = new RunQueue(writes, context.settings().jobsHeap());
        usage = new PoolUsage(pools);
        locks = new ChainLocks(jobs, this::jobChanged);
        view = new LeaderWaitView(jobs, runs.placement(), locks);
        scheduler = new SlotScheduler(usage, runs.placement());
        runs.placement().onRoom(scheduler::nodeFreed);
        runs.orphans().onRelease(this::jobChanged);
    }

    /** Takes over the slots in use and the queue. Call it once jobs and executions are in memory, before any decision. */
    void load(Collection<QueuedRun> stored, Instant now) {
        jobs.all().stream().filter(entry -> !entry.groups().isEmpty()).forEach(entry -> recount(entry.name()));
        runs.orphans().all().stream().map(run -> run.job().name()).distinct().forEach(this::recount);
        orphans.addAll(queue.load(stored, jobs, now));
        queue.jobs().stream()
                .map(JobQueue::entry)
                .sorted(Comparator.comparing(JobEntry::name))
                .forEach(this::review);
    }

    /** Members or cordons have changed, so other jobs may have a node. */
    void membersChanged() {
        queue.jobs().forEach(waiting -> changed.add(waiting.entry().name()));
        scheduler.checkAll();
    }

    /** The job's definition or its groups have changed, or it was deleted. */
    void jobChanged(JobName job) {
        if (usage.holdsAny(job) || queue.of(job).isPresent()) {
            changed.add(job);
        }
        changed.addAll(locks.resumedJobs(job));
        onJobChange.accept(job);
    }

    void onJobChange(Consumer<JobName> listener) {
        onJobChange = onJobChange.andThen(listener);
    }

    /** Brings slots and candidates in line with the jobs that have changed. It writes nothing. */
    void refresh() {
        for (JobName job : changed) {
            recount(job);
            queue.of(job).ifPresent(waiting -> {
                if (isDeleted(waiting.entry())) {
                    List<QueuedRun> left = waiting.all();
                    left.forEach(queue::forget);
                    orphans.addAll(left);
                    index(waiting.entry());
                } else {
                    review(waiting.entry());
                }
            });
        }
        changed.clear();
    }

    boolean isDeleted(JobEntry entry) {
        return jobs.find(entry.name()).filter(entry::equals).isEmpty();
    }

    void recount(JobName job) {
        Stream<Execution> own = jobs.find(job).map(entry -> entry.groups().values()).orElse(List.of()).stream()
                .flatMap(group -> group.executions().stream()
                        .filter(jobs.quarantine()::holdsSlots)
                        .limit(1));
        Stream<Execution> orphaned = runs.orphans().of(job).stream().map(OrphanedRun::execution);
        usage.recount(job, Stream.concat(own, orphaned).toList()).forEach(scheduler::freed);
    }

    /** Has the job's queued runs judged again, if it has any. */
    void review(JobEntry entry) {
        if (queue.of(entry.name()).isPresent()) {
            toReview.add(entry.name());
            index(entry);
        }
    }

    /** The runs of a quarantined job stay queued, but neither start nor expire. */
    Optional<JobQueue> activeQueue(JobName job) {
        return queue.of(job).filter(any -> !jobs.quarantine().contains(job));
    }

    void index(JobEntry entry) {
        WorkOwner.of(entry.name()).run(() -> index(entry, activeQueue(entry.name())));
    }

    private void index(JobEntry entry, Optional<JobQueue> waiting) {
        entry.setQueuedDue(waiting.flatMap(own -> own.first(Lane.IN_TURN))
                .map(QueuedRun::run)
                .filter(run -> !run.isRequested())
                .map(PendingRun::dueAt));
        // No slot that is freed can help a run that waits for something else, so it must hold nobody up.
        scheduler.offer(
                entry,
                waiting.flatMap(own -> own.candidate(view, locks))
                        .filter(run -> !jobs.quarantine().contains(WorkOwner.of(run.run())))
                        .filter(run -> WaitRule.ofQueued(view, entry.job(), run, WaitRule.Turn.FIRST)
                                .isEmpty()));
        timeouts.set(
                entry.name(),
                waiting.flatMap(own -> Stream.concat(timeout(own).stream(), graceEnd(own).stream())
                        .min(Instant::compareTo)));
    }

    static Optional<Instant> timeout(JobQueue waiting) {
        return waiting.firstToExpire()
                .flatMap(run -> run.expiresAt(waiting.entry().definition()));
    }

    /** Never before members and workers had time to reach a new leader. */
    private Optional<Instant> graceEnd(JobQueue waiting) {
        return waiting.firstAwaitingNode()
                .flatMap(run -> waiting.graceStart(run).map(start -> start.plus(maxWaitForNode(waiting.entry(), run))))
                .map(end -> Collections.max(List.of(end, context.membersKnownAt())));
    }

    private Duration maxWaitForNode(JobEntry entry, QueuedRun run) {
        Duration grace = context.maxWait(run.kind(), WaitReason.NODE_AWAY, entry.definition());
        return retriesWithoutNode(entry, run)
                ? RetryPause.ofAllAttempts(entry.definition().retry(), grace)
                : grace;
    }

    static boolean retriesWithoutNode(JobEntry entry, QueuedRun run) {
        return WaitPolicy.retriesWithoutNode(run.kind(), entry.definition());
    }

    /** What holds each queued run back, by its id. */
    Map<String, Set<WaitReason>> waitReasons() {
        Map<String, Set<WaitReason>> reasons = new HashMap<>();
        for (JobQueue waiting : queue.jobs()) {
            JobEntry entry = waiting.entry();
            Optional<QueuedRun> next = waiting.nextInTurn(view, locks);
            for (QueuedRun run : waiting.all()) {
                WaitRule.Turn turn = new WaitRule.Turn(
                        next.filter(first -> !first.equals(run)).isPresent(),
                        scheduler.shortage(entry, () -> run.rank(entry.definition())));
                reasons.put(run.id(), WaitRule.ofQueued(view, entry.job(), run, turn));
            }
        }
        return reasons;
    }

    /** Ends a queued run in the present step. */
    void drop(QueuedRun queued, DropReason reason, Instant now) {
        remove(queued);
        runs.lifecycle().ended(new RunOutcome.NotStarted(queued.run(), reason, true), now);
    }

    /** Returns its job. */
    JobEntry remove(QueuedRun queued) {
        JobEntry entry = entryOf(queued);
        queue.remove(queued);
        index(entry);
        return entry;
    }

    JobEntry entryOf(QueuedRun run) {
        return queue.of(run.run().job()).orElseThrow().entry();
    }
}
