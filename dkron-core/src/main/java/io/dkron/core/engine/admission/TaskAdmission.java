package io.dkron.core.engine.admission;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.placement.NodeSlots;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.queue.QueuedRun.Lane;
import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.queue.WaitRule;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Gives the attempts of tasks their nodes and slots. */
public final class TaskAdmission {
    private final Runs runs;
    private final QueueDispatcher dispatcher;
    private final QueueIndex index;

    public TaskAdmission(Runs runs, QueueDispatcher dispatcher) {
        this.runs = runs;
        this.dispatcher = dispatcher;
        this.index = dispatcher.index();
    }

    /** What keeps the job's next task from starting, slots aside. */
    public Set<WaitReason> reasons(JobEntry entry, Instant now) {
        return WaitRule.ofBacklog(index.view, entry.job(), RunKind.TASK, now);
    }

    /** The listener gets a job that has changed, or whose suspension has. It is called in the middle of a step. */
    public void onJobChange(Consumer<JobName> listener) {
        index.onJobChange(listener);
    }

    /** The listener is called in the middle of a step when slots, nodes or workers may have become available. */
    public void onRoom(Runnable listener) {
        index.scheduler.onRoom(listener);
    }

    /**
     * Starts an attempt of a task in the present step, if there are slots for which no other run waits. Otherwise it changes
     * nothing: a task waits in the store, not in the queue.
     *
     * @return whether it has started. Its group may have ended already
     */
    public boolean start(JobEntry entry, PendingRun run, Runnable beforeStart, Instant now) {
        index.refresh();
        Supplier<QueuedRun.Rank> rank = index.queue.rank(entry, run, Lane.BACKFILL, now);
        Optional<Member> node = entry.definition().isSet(JobFields.POOLS)
                        && !index.scheduler.fullPools(entry, rank.get()).isEmpty()
                ? Optional.empty()
                : runs.placement().chooseForTask(entry, index.scheduler.reservedBefore(rank));
        node.ifPresent(member -> {
            beforeStart.run();
            dispatcher.started(
                    entry,
                    runs.groups()
                            .startOn(member, entry, QueueDispatcher.withTicket(entry, run, Optional.empty()), now));
        });
        return node.isPresent();
    }

    /** As {@link #start}, with the slots of an attempt that has ended in the present step. It waits if its node is full. */
    public boolean restart(JobEntry entry, PendingRun run, Runnable beforeStart, Instant now) {
        Optional<Member> node = runs.placement()
                .chooseForTask(entry, NodeSlots.NONE_RESERVED)
                .or(() -> runs.placement().anyForTask(entry));
        node.ifPresent(member -> {
            beforeStart.run();
            runs.groups().startOn(member, entry, run, now);
            index.recount(entry.name());
        });
        return node.isPresent();
    }
}
