package io.dkron.core.engine.admission;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.placement.NodeSlots;
import io.dkron.core.engine.run.ExecutionCanceller;
import io.dkron.core.engine.run.RetryPause;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.DueQueue;
import io.dkron.core.engine.state.FeatureSwitch;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunTicket;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Overlap;
import io.dkron.core.job.RetryCauses;
import io.dkron.core.queue.DropReason;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.core.queue.Pool;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.queue.QueuedRun.Lane;
import io.dkron.core.queue.WaitPolicy;
import io.dkron.core.queue.WaitReason;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Takes runs out of the queue: it starts those whose turn has come, and drops those that may wait no longer (protocol P28).
 * A run's record is deleted in the step that records its group or its miss.
 *
 * <p>A change of a job or of its groups is only noted, since it comes in the middle of a step. {@link #advance} acts on it
 * before the event's batch is committed, so a freed slot costs no commit of its own. All of that follows from stored state:
 * a new leader looks at each job with queued runs once, and so finishes what an earlier one began.
 */
public final class QueueDispatcher implements LeaderTask {

    private final LeaderContext context;
    private final Jobs jobs;
    private final Writes writes;
    private final Runs runs;
    private final ExecutionCanceller canceller;
    private final FeatureSwitch feature;
    private final FeatureSwitch queues;
    private final RunQueue queue;
    private final PoolUsage usage;
    private final ChainLocks locks;
    private final SlotScheduler scheduler;
    private final DueQueue timeouts = new DueQueue();
    private final Set<JobName> changed = new LinkedHashSet<>();
    private final Set<JobName> toReview = new LinkedHashSet<>();
    private final Deque<QueuedRun> orphans = new ArrayDeque<>();

    /**
     * @param pools a view of all pools
     * @param queues records that the queue is in use, so that no older server leads (protocol P26)
     */
    public QueueDispatcher(
            LeaderContext context,
            Jobs jobs,
            Writes writes,
            Runs runs,
            Map<String, Pool> pools,
            FeatureSwitch feature,
            FeatureSwitch queues) {
        this.context = context;
        this.jobs = jobs;
        this.writes = writes;
        this.runs = runs;
        this.feature = feature;
        this.queues = queues;
        canceller = new ExecutionCanceller(writes, runs.results(), runs.cancellations());
        queue = new RunQueue(writes, context.settings().jobsHeap());
        usage = new PoolUsage(pools);
        locks = new ChainLocks(jobs, this::jobChanged);
        scheduler = new SlotScheduler(usage, runs.placement());
        runs.placement().onRoom(scheduler::nodeFreed);
        runs.orphans().onRelease(this::jobChanged);
    }

    /** Takes over the slots in use and the queue. Call it once jobs and executions are in memory, before any decision. */
    public void load(Collection<QueuedRun> stored, Instant now) {
        jobs.all().stream().filter(entry -> !entry.groups().isEmpty()).forEach(entry -> recount(entry.name()));
        runs.orphans().all().stream().map(run -> run.job().name()).distinct().forEach(this::recount);
        orphans.addAll(queue.load(stored, jobs, now));
        queue.jobs().stream()
                .map(JobQueue::entry)
                .sorted(Comparator.comparing(JobEntry::name))
                .forEach(this::review);
    }

    /**
     * Drops the runs of an earlier leader that may have started already, and moves the others to a clock that was set back.
     *
     * @param unknown whether the store may lack what became of a run (protocol P14, P27)
     */
    public void recover(
            Collection<QueuedRun> stored,
            Predicate<QueuedRun> unknown,
            UnaryOperator<Instant> toNewClock,
            Instant now) {
        List<QueuedRun> oldestFirst = stored.stream()
                .sorted(Comparator.comparingLong(QueuedRun::position))
                .toList();
        for (QueuedRun run : oldestFirst) {
            refresh();
            QueuedRun moved = run.onClock(toNewClock);
            boolean waits = queue.find(run.id()).isPresent();
            if (waits && unknown.test(run)) {
                drop(run, DropReason.ROLLBACK, now);
            } else if (waits && !moved.equals(run)) {
                queue.add(entryOf(run), moved);
                review(entryOf(run));
            }
            writes.endStep();
        }
        // A suspension that has expired meanwhile is deleted next, before the queue is reviewed.
        for (JobQueue waiting : queue.jobs().stream()
                .sorted(Comparator.comparing(each -> each.entry().name()))
                .toList()) {
            JobName job = waiting.entry().name();
            if (jobs.isSuspended(waiting.entry()) && activeQueue(job).isPresent()) {
                WorkOwner.of(job).run(() -> suspend(waiting, now));
            }
        }
    }

    RunQueue queue() {
        return queue;
    }

    /** Whether runs may be stored in the queue. */
    boolean isOpen() {
        return queues.isOn();
    }

    ChainLocks locks() {
        return locks;
    }

    SlotScheduler scheduler() {
        return scheduler;
    }

    /** Stores the run in the present step. */
    void add(JobEntry entry, QueuedRun run) {
        queues.use();
        queue.add(entry, run);
        writes.guard(entry.name());
        review(entry);
    }

    /** A pool was resized, or the members have changed. */
    public void capacityChanged() {
        scheduler.checkAll();
    }

    /** Members or cordons have changed, so other jobs may have a node. */
    void membersChanged() {
        queue.jobs().forEach(waiting -> changed.add(waiting.entry().name()));
        capacityChanged();
    }

    /** The job's definition or its groups have changed, or it was deleted. */
    public void jobChanged(JobName job) {
        if (usage.holdsAny(job) || queue.of(job).isPresent()) {
            changed.add(job);
        }
        changed.addAll(locks.resumedJobs(job));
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

    private boolean isDeleted(JobEntry entry) {
        return jobs.find(entry.name()).filter(entry::equals).isEmpty();
    }

    private void recount(JobName job) {
        Stream<Execution> own = jobs.find(job).map(entry -> entry.groups().values()).orElse(List.of()).stream()
                .flatMap(group -> group.executions().stream()
                        .filter(jobs.quarantine()::holdsSlots)
                        .limit(1));
        Stream<Execution> orphaned = runs.orphans().of(job).stream().map(OrphanedRun::execution);
        usage.recount(job, Stream.concat(own, orphaned).toList()).forEach(scheduler::freed);
    }

    /** Has the job's queued runs judged again, if it has any. */
    private void review(JobEntry entry) {
        if (queue.of(entry.name()).isPresent()) {
            toReview.add(entry.name());
            index(entry);
        }
    }

    /** The runs of a quarantined job stay queued, but neither start nor expire. */
    private Optional<JobQueue> activeQueue(JobName job) {
        return queue.of(job).filter(any -> !jobs.quarantine().contains(job));
    }

    private void index(JobEntry entry) {
        WorkOwner.of(entry.name()).run(() -> index(entry, activeQueue(entry.name())));
    }

    private void index(JobEntry entry, Optional<JobQueue> waiting) {
        entry.setQueuedDue(waiting.flatMap(own -> own.first(Lane.IN_TURN))
                .map(QueuedRun::run)
                .filter(run -> !run.isRequested())
                .map(PendingRun::dueAt));
        scheduler.offer(
                entry,
                waiting.flatMap(own -> own.candidate(jobs.isSuspended(entry), locks))
                        .filter(run -> !jobs.quarantine().contains(WorkOwner.of(run.run())))
                        .filter(run -> !(run.awaitsNode()
                                && retriesWithoutNode(entry, run)
                                && runs.placement().expectsNone(entry.definition())))
                        .filter(run -> obstacle(entry).filter(run::isHeldBy).isEmpty()));
        timeouts.set(
                entry.name(),
                waiting.flatMap(own -> Stream.concat(timeout(own).stream(), graceEnd(own).stream())
                        .min(Instant::compareTo)));
    }

    /** No slot that is freed can help such a job, so it is kept from the scheduler, and holds nobody up. */
    private Optional<WaitReason> obstacle(JobEntry entry) {
        return runs.placement().workersAreBusy(entry)
                ? Optional.of(WaitReason.WORKERS_BUSY)
                : runs.placement().absence(entry.definition());
    }

    private static Optional<Instant> timeout(JobQueue waiting) {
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

    private static boolean retriesWithoutNode(JobEntry entry, QueuedRun run) {
        return WaitPolicy.retriesWithoutNode(run.kind(), entry.definition());
    }

    /** The job's last node has left while these runs waited for something else. */
    private void awaitNewNode(JobQueue waiting) {
        for (QueuedRun run : waiting.all()) {
            if (!run.awaitsNode() && retriesWithoutNode(waiting.entry(), run)) {
                feature.use();
                queue.add(waiting.entry(), run.withAwaitsNode(true));
                writes.endStep();
            }
        }
    }

    @Override
    public Optional<Instant> nextDue() {
        return timeouts.first();
    }

    @Override
    public boolean advance(Instant now) {
        return dropOne(now) || startOne(now);
    }

    @Override
    public boolean admitsRuns() {
        return true;
    }

    /** @return false once nothing is left to drop or to review */
    private boolean dropOne(Instant now) {
        refresh();
        if (!orphans.isEmpty()) {
            QueuedRun orphan = orphans.remove();
            queue.discard(orphan);
            runs.lifecycle().ended(new RunOutcome.NotStarted(orphan.run(), DropReason.JOB_DELETED, true), now);
        } else if (!toReview.isEmpty()) {
            JobName job = toReview.iterator().next();
            toReview.remove(job);
            activeQueue(job).ifPresent(waiting -> WorkOwner.of(job).run(() -> judge(waiting, now)));
        } else {
            Optional<JobQueue> late = timeouts.pollDue(now).flatMap(queue::of);
            late.ifPresent(waiting -> WorkOwner.of(waiting.entry().name()).run(() -> expire(waiting, now)));
            return late.isPresent();
        }
        return true;
    }

    /** A run whose nodes did not come back ends as a firing would: it is missed at a cordon, and fails otherwise. */
    private void expire(JobQueue waiting, Instant now) {
        JobEntry entry = waiting.entry();
        if (timeout(waiting).filter(end -> !now.isBefore(end)).isPresent()) {
            drop(waiting.firstToExpire().orElseThrow(), DropReason.TIMED_OUT, now);
            return;
        }
        QueuedRun queued = waiting.firstAwaitingNode().orElseThrow();
        if (runs.placement().allCordoned(entry.definition())) {
            drop(queued, DropReason.CORDONED, now);
            return;
        }
        remove(queued);
        RunTicket noSlots = new RunTicket(new TreeMap<>(), Optional.of(queued.queuedAt()));
        runs.groups()
                .failWithoutNode(
                        entry, queued.run().withInput(queued.run().input().withTicket(noSlots)), now);
    }

    private void judge(JobQueue waiting, Instant now) {
        JobEntry entry = waiting.entry();
        if (RetryCauses.coverMissingNode(entry.definition())
                && feature.isOn()
                && runs.placement().expectsNone(entry.definition())) {
            awaitNewNode(waiting);
        }
        if (waiting.firstAwaitingNode().isPresent()) {
            // Its failure would start clean-ups beside the chain run that it waits for.
            boolean blocked =
                    locks.blocks(waiting.firstAwaitingNode().orElseThrow().run());
            waiting.setAbsent(!blocked && usesUpGrace(entry), now);
            index(entry);
        }
        Overlap overlap = entry.definition().get(JobFields.OVERLAP);
        if (entry.definition().disabledOrRetired()) {
            dropAll(waiting.all().stream().filter(run -> !run.outlastsDisabling()), DropReason.JOB_DISABLED, now);
        }
        if (jobs.isSuspended(entry)) {
            suspend(waiting, now);
        }
        if (overlap.keepsNewestOnly() && waiting.size(Lane.IN_TURN) > 1) {
            Stream<QueuedRun> inTurn = waiting.all().stream().filter(run -> run.lane() == Lane.IN_TURN);
            dropAll(inTurn.limit(waiting.size(Lane.IN_TURN) - 1L), DropReason.SUPERSEDED, now);
        }
        if (overlap == Overlap.REPLACE) {
            waiting.first(Lane.IN_TURN).ifPresent(newest -> replace(entry, newest, now));
        }
    }

    /** Not while a node is still shutting down: it may wait for another job for longer than any grace. */
    private boolean usesUpGrace(JobEntry entry) {
        return !jobs.isSuspended(entry)
                && (runs.placement().absence(entry.definition()).isPresent()
                        || (RetryCauses.coverMissingNode(entry.definition())
                                && !runs.placement().canPlace(entry.definition())))
                && runs.placement().away(entry.definition()).stream().noneMatch(Member::leaving);
    }

    private void suspend(JobQueue waiting, Instant now) {
        Predicate<QueuedRun> droppedByOlder =
                run -> WaitPolicy.duringUpgrade(run.kind(), WaitReason.SUSPENSION) == WaitPolicy.Action.DROP;
        Predicate<QueuedRun> dropped =
                run -> WaitPolicy.inQueue(run.kind(), WaitReason.SUSPENSION) == WaitPolicy.Action.DROP;
        dropAll(waiting.all().stream().filter(feature.isOn() ? dropped : droppedByOlder), DropReason.SUSPENDED, now);
        if (waiting.all().stream().anyMatch(droppedByOlder)) {
            feature.use();
        }
    }

    private void dropAll(Stream<QueuedRun> dropped, DropReason reason, Instant now) {
        for (QueuedRun run : dropped.toList()) {
            refresh();
            if (queue.find(run.id()).isPresent()) { // a listener may have ended it
                drop(run, reason, now);
                writes.endStep();
            }
        }
    }

    private void replace(JobEntry entry, QueuedRun newest, Instant now) {
        cancel(entry, group -> group.runClass().isReplaceable() && !group.at().isAfter(newest.queuedAt()), now);
        for (ChainLocks.Chain chain : locks.holders(entry.name())
                .filter(each -> OverlapRule.replaces(newest, each.run()))
                .toList()) {
            Predicate<RunInput> belongs =
                    input -> input.chain().equals(chain.run().id());
            for (JobName job : List.copyOf(chain.active())) {
                jobs.quarantine().guard(job, () -> {
                    dropAll(
                            queue.of(job).stream()
                                    .flatMap(own -> own.all().stream())
                                    .filter(run -> belongs.test(run.run().input())),
                            DropReason.CANCELLED,
                            now);
                    jobs.find(job).ifPresent(step -> cancel(step, group -> belongs.test(group.input()), now));
                });
            }
        }
    }

    private void cancel(JobEntry entry, Predicate<RunGroup> replaced, Instant now) {
        for (Execution each : OverlapRule.toCancel(entry, replaced)) {
            entry.find(each.id())
                    .filter(current -> !current.state().settled() && !isDeleted(entry))
                    .ifPresent(current -> canceller.cancel(entry, current, ExecutionCanceller.REPLACER, now));
            writes.endStep();
        }
    }

    private boolean startOne(Instant now) {
        Optional<SlotScheduler.Candidate> next = scheduler.next();
        next.ifPresent(candidate -> WorkOwner.of(candidate.run().run()).call(() -> start(candidate.run(), false, now)));
        return next.isPresent();
    }

    /** Starts a queued run in the present step, and returns the number of its group. */
    long start(QueuedRun queued, boolean forced, Instant now) {
        JobEntry entry = remove(queued);
        PendingRun run = withTicket(entry, queued.run(), Optional.of(queued.queuedAt()));
        ToIntFunction<String> reserved = scheduler.reservedBefore(() -> queued.rank(entry.definition()));
        return started(
                entry,
                forced ? runs.groups().force(entry, run, now) : runs.groups().start(entry, run, reserved, now));
    }

    /** Starts a run that need not wait, and returns the number of its group. */
    long startAtOnce(JobEntry entry, PendingRun run, Supplier<QueuedRun.Rank> rank, Instant now) {
        PendingRun admitted = withTicket(entry, run, Optional.empty());
        return started(entry, runs.groups().start(entry, admitted, scheduler.reservedBefore(rank), now));
    }

    /**
     * Starts an attempt of a task in the present step, if there are slots for which no other run waits. Otherwise it changes
     * nothing: a task waits in the store, not in the queue.
     *
     * @return whether it has started. Its group may have ended already
     */
    public boolean startTask(JobEntry entry, PendingRun run, Runnable beforeStart, Instant now) {
        refresh();
        Supplier<QueuedRun.Rank> rank = queue.rank(entry, run, Lane.BACKFILL, now);
        Optional<Member> node = entry.definition().isSet(JobFields.POOLS)
                        && !scheduler.fullPools(entry, rank.get()).isEmpty()
                ? Optional.empty()
                : runs.placement().chooseForTask(entry, scheduler.reservedBefore(rank));
        node.ifPresent(member -> {
            beforeStart.run();
            started(entry, runs.groups().startOn(member, entry, withTicket(entry, run, Optional.empty()), now));
        });
        return node.isPresent();
    }

    /** As {@link #startTask}, with the slots of an attempt that has ended in the present step. It waits if its node is full. */
    public boolean restartTask(JobEntry entry, PendingRun run, Runnable beforeStart, Instant now) {
        Optional<Member> node = runs.placement()
                .chooseForTask(entry, NodeSlots.NONE_RESERVED)
                .or(() -> runs.placement().anyForTask(entry));
        node.ifPresent(member -> {
            beforeStart.run();
            runs.groups().startOn(member, entry, run, now);
            recount(entry.name());
        });
        return node.isPresent();
    }

    /** A run gets the slots that its job asks for now, and keeps them whatever becomes of the job's definition. */
    private static PendingRun withTicket(JobEntry entry, PendingRun run, Optional<Instant> queuedAt) {
        RunTicket ticket = new RunTicket(
                entry.definition().get(JobFields.POOLS),
                queuedAt,
                run.input().ticket().repeats());
        return ticket.equals(run.input().ticket())
                ? run
                : run.withInput(run.input().withTicket(ticket));
    }

    private long started(JobEntry entry, long group) {
        if (entry.definition().isSet(JobFields.POOLS)) {
            recount(entry.name());
        }
        return group;
    }

    /** Ends a queued run in the present step. */
    void drop(QueuedRun queued, DropReason reason, Instant now) {
        remove(queued);
        runs.lifecycle().ended(new RunOutcome.NotStarted(queued.run(), reason, true), now);
    }

    /** Returns its job. */
    private JobEntry remove(QueuedRun queued) {
        JobEntry entry = entryOf(queued);
        queue.remove(queued);
        index(entry);
        return entry;
    }

    private JobEntry entryOf(QueuedRun run) {
        return queue.of(run.run().job()).orElseThrow().entry();
    }
}
