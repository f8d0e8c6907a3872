package io.dkron.core.engine.admission;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.ExecutionCanceller;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunTicket;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Overlap;
import io.dkron.core.job.RetryCauses;
import io.dkron.core.queue.DropReason;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.queue.QueuedRun.Lane;
import io.dkron.core.queue.WaitPolicy;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.queue.WaitRule;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Ends the queued runs that may wait no longer, and the runs that a queued one replaces. */
final class QueueReviewer {
    private final Jobs jobs;
    private final Writes writes;
    private final Runs runs;
    private final QueueIndex index;
    private final RunQueue queue;
    private final ExecutionCanceller canceller;

    QueueReviewer(Jobs jobs, Writes writes, Runs runs, QueueIndex index) {
        this.jobs = jobs;
        this.writes = writes;
        this.runs = runs;
        this.index = index;
        this.queue = index.queue;
        canceller = new ExecutionCanceller(writes, runs.results(), runs.cancellations());
    }

    /**
     * Drops the runs of an earlier leader that may have started already, and moves the others to a clock that was set back.
     *
     * @param unknown whether the store may lack what became of a run (protocol P14, P27)
     */
    void recover(
            Collection<QueuedRun> stored,
            Predicate<QueuedRun> unknown,
            UnaryOperator<Instant> toNewClock,
            Instant now) {
        List<QueuedRun> oldestFirst = stored.stream()
                .sorted(Comparator.comparingLong(QueuedRun::position))
                .toList();
        for (QueuedRun run : oldestFirst) {
            index.refresh();
            QueuedRun moved = run.onClock(toNewClock);
            boolean waits = queue.find(run.id()).isPresent();
            if (waits && unknown.test(run)) {
                index.drop(run, DropReason.ROLLBACK, now);
            } else if (waits && !moved.equals(run)) {
                queue.add(index.entryOf(run), moved);
                index.review(index.entryOf(run));
            }
            writes.endStep();
        }
        // A suspension that has expired meanwhile is deleted next, before the queue is reviewed.
        for (JobQueue waiting : queue.jobs().stream()
                .sorted(Comparator.comparing(each -> each.entry().name()))
                .toList()) {
            JobName job = waiting.entry().name();
            if (jobs.isSuspended(waiting.entry()) && index.activeQueue(job).isPresent()) {
                WorkOwner.of(job).run(() -> suspend(waiting, now));
            }
        }
    }

    /** @return false once nothing is left to drop or to review */
    boolean dropOne(Instant now) {
        index.refresh();
        if (!index.orphans.isEmpty()) {
            QueuedRun orphan = index.orphans.remove();
            queue.discard(orphan);
            runs.lifecycle().ended(new RunOutcome.NotStarted(orphan.run(), DropReason.JOB_DELETED, true), now);
        } else if (!index.toReview.isEmpty()) {
            JobName job = index.toReview.iterator().next();
            index.toReview.remove(job);
            index.activeQueue(job).ifPresent(waiting -> WorkOwner.of(job).run(() -> judge(waiting, now)));
        } else {
            Optional<JobQueue> late = index.timeouts.pollDue(now).flatMap(queue::of);
            late.ifPresent(waiting -> WorkOwner.of(waiting.entry().name()).run(() -> expire(waiting, now)));
            return late.isPresent();
        }
        return true;
    }

    /** A run whose nodes did not come back ends as a firing would: it is missed at a cordon, and fails otherwise. */
    private void expire(JobQueue waiting, Instant now) {
        JobEntry entry = waiting.entry();
        if (QueueIndex.timeout(waiting).filter(end -> !now.isBefore(end)).isPresent()) {
            index.drop(waiting.firstToExpire().orElseThrow(), DropReason.TIMED_OUT, now);
            return;
        }
        QueuedRun queued = waiting.firstAwaitingNode().orElseThrow();
        if (runs.placement().allCordoned(entry.definition())) {
            index.drop(queued, DropReason.CORDONED, now);
            return;
        }
        index.remove(queued);
        RunTicket noSlots = new RunTicket(new TreeMap<>(), Optional.of(queued.queuedAt()));
        runs.groups()
                .failWithoutNode(
                        entry, queued.run().withInput(queued.run().input().withTicket(noSlots)), now);
    }

    private void judge(JobQueue waiting, Instant now) {
        JobEntry entry = waiting.entry();
        if (RetryCauses.coverMissingNode(entry.definition()) && runs.placement().expectsNone(entry.definition())) {
            awaitNewNode(waiting);
        }
        if (waiting.firstAwaitingNode().isPresent()) {
            QueuedRun first = waiting.firstAwaitingNode().orElseThrow();
            // Its failure would start clean-ups beside the chain run that it waits for, or end a delivery that a
            // disabled job keeps.
            boolean blocked = WaitRule.awaitsChainRun(index.view, entry.job(), first.run())
                    || first.awaitsEnabling(entry.definition());
            waiting.setAbsent(!blocked && usesUpGrace(entry), now);
            index.index(entry);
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

    /** The job's last node has left while these runs waited for something else. */
    private void awaitNewNode(JobQueue waiting) {
        for (QueuedRun run : waiting.all()) {
            if (!run.awaitsNode() && QueueIndex.retriesWithoutNode(waiting.entry(), run)) {
                queue.add(waiting.entry(), run.withAwaitsNode(true));
                writes.endStep();
            }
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
        Predicate<QueuedRun> dropped =
                run -> WaitPolicy.inQueue(run.kind(), WaitReason.SUSPENSION) == WaitPolicy.Action.DROP;
        dropAll(waiting.all().stream().filter(dropped), DropReason.SUSPENDED, now);
    }

    private void dropAll(Stream<QueuedRun> dropped, DropReason reason, Instant now) {
        for (QueuedRun run : dropped.toList()) {
            index.refresh();
            if (queue.find(run.id()).isPresent()) { // a listener may have ended it
                index.drop(run, reason, now);
                writes.endStep();
            }
        }
    }

    private void replace(JobEntry entry, QueuedRun newest, Instant now) {
        cancel(entry, group -> group.runClass().isReplaceable() && !group.at().isAfter(newest.queuedAt()), now);
        for (ChainLocks.Chain chain : index.locks
                .holders(entry.name())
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
                    .filter(current -> !current.state().settled() && !index.isDeleted(entry))
                    .ifPresent(current -> canceller.cancel(entry, current, ExecutionCanceller.REPLACER, now));
            writes.endStep();
        }
    }
}
