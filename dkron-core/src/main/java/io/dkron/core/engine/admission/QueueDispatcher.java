package io.dkron.core.engine.admission;

import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunTicket;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.Pool;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.queue.WaitReason;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;

/**
 * Takes runs out of the queue: it starts those whose turn has come, and drops those that may wait no longer (protocol P28).
 * A run's record is deleted in the step that records its group or its miss.
 *
 * <p>{@link #advance} acts on each change before the event's batch is committed, so a freed slot costs no commit of its own.
 * All of that follows from stored state: a new leader looks at each job with queued runs once, and so finishes what an
 * earlier one began.
 */
public final class QueueDispatcher implements LeaderTask {
    private final Writes writes;
    private final Runs runs;
    private final QueueIndex index;
    private final QueueReviewer reviewer;

    /**
     * @param pools a view of all pools
     */
    public QueueDispatcher(LeaderContext context, Jobs jobs, Writes writes, Runs runs, Map<String, Pool> pools) {
        this.writes = writes;
        this.runs = runs;
        index = new QueueIndex(context, jobs, writes, runs, pools);
        reviewer = new QueueReviewer(jobs, writes, runs, index);
    }

    /** See {@link QueueIndex#load}. */
    public void load(Collection<QueuedRun> stored, Instant now) {
        index.load(stored, now);
    }

    /** See {@link QueueReviewer#recover}. */
    public void recover(
            Collection<QueuedRun> stored,
            Predicate<QueuedRun> unknown,
            UnaryOperator<Instant> toNewClock,
            Instant now) {
        reviewer.recover(stored, unknown, toNewClock, now);
    }

    /** See {@link QueueIndex#jobChanged}. */
    public void jobChanged(JobName job) {
        index.jobChanged(job);
    }

    /** See {@link QueueIndex#waitReasons}. */
    public Map<String, Set<WaitReason>> waitReasons() {
        return index.waitReasons();
    }

    QueueIndex index() {
        return index;
    }

    /** Stores the run in the present step. */
    void add(JobEntry entry, QueuedRun run) {
        index.queue.add(entry, run);
        writes.guard(entry.name());
        index.review(entry);
    }

    /** A pool was resized, or the members have changed. */
    public void capacityChanged() {
        index.scheduler.checkAll();
    }

    @Override
    public Optional<Instant> nextDue() {
        return index.timeouts.first();
    }

    @Override
    public boolean advance(Instant now) {
        return reviewer.dropOne(now) || startOne(now);
    }

    @Override
    public boolean admitsRuns() {
        return true;
    }

    private boolean startOne(Instant now) {
        Optional<SlotScheduler.Candidate> next = index.scheduler.next();
        next.ifPresent(candidate -> WorkOwner.of(candidate.run().run()).call(() -> start(candidate.run(), false, now)));
        return next.isPresent();
    }

    /** Starts a queued run in the present step, and returns the number of its group. */
    long start(QueuedRun queued, boolean forced, Instant now) {
        JobEntry entry = index.remove(queued);
        PendingRun run = withTicket(entry, queued.run(), Optional.of(queued.queuedAt()));
        ToIntFunction<String> reserved = index.scheduler.reservedBefore(() -> queued.rank(entry.definition()));
        return started(
                entry,
                forced ? runs.groups().force(entry, run, now) : runs.groups().start(entry, run, reserved, now));
    }

    /** Starts a run that need not wait, and returns the number of its group. */
    long startAtOnce(JobEntry entry, PendingRun run, Supplier<QueuedRun.Rank> rank, Instant now) {
        PendingRun admitted = withTicket(entry, run, Optional.empty());
        return started(entry, runs.groups().start(entry, admitted, index.scheduler.reservedBefore(rank), now));
    }

    /** A run gets the slots that its job asks for now, and keeps them whatever becomes of the job's definition. */
    static PendingRun withTicket(JobEntry entry, PendingRun run, Optional<Instant> queuedAt) {
        // The items of a step take the slots. If its own run held some too, they could wait for it for ever.
        RunTicket ticket = new RunTicket(
                CompositeRun.of(entry.definition(), run.input()).isPresent()
                        ? Collections.emptySortedMap()
                        : entry.definition().get(JobFields.POOLS),
                queuedAt,
                run.input().ticket().repeats());
        return ticket.equals(run.input().ticket())
                ? run
                : run.withInput(run.input().withTicket(ticket));
    }

    long started(JobEntry entry, long group) {
        if (entry.definition().isSet(JobFields.POOLS)) {
            index.recount(entry.name());
        }
        return group;
    }
}
