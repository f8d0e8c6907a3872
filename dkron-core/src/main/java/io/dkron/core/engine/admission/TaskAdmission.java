package io.dkron.core.engine.admission;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.placement.NodeSlots;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.QueuedRun.Rank;
import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.queue.WaitRule;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Gives the attempts of tasks their nodes and slots. */
public final class TaskAdmission {
    private final Runs runs;
    private final QueueDispatcher dispatcher;
    private final QueueIndex index;
    private final TaskSlotQueue waiting;

    public TaskAdmission(Runs runs, QueueDispatcher dispatcher) {
        this.runs = runs;
        this.dispatcher = dispatcher;
        this.index = dispatcher.index();
        waiting = new TaskSlotQueue(index, runs.placement());
        index.scheduler.onRoom(waiting::changed);
        runs.placement().onWorkerRoom(waiting::changed);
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
     * Asks for the slots of the job's next task. It gets those for which no queued run and no earlier task waits.
     *
     * @param dueAt since when the task has waited
     * @param wake called in the middle of a step when it is worth asking again
     * @return the node on which to {@link #start} it in the present step
     */
    public Optional<Member> request(JobEntry entry, Instant dueAt, Runnable wake, Instant now) {
        index.refresh();
        Rank rank =
                Rank.of(entry.definition(), true, Nanos.of(dueAt), entry.state().uid());
        return waiting.request(entry, rank, index.queue.rankOfTask(entry, now), wake)
                .flatMap(reserved -> runs.placement().chooseForTask(entry, reserved));
    }

    /** The job with this uid no longer waits for slots. */
    public void leave(String jobUid) {
        waiting.leave(jobUid);
    }

    /** Wakes the jobs whose slots have become free. */
    public void wakeReady(Instant now) {
        waiting.wakeReady(entry -> index.queue.rankOfTask(entry, now));
    }

    /** Starts an attempt. Its group may have ended when this returns. */
    public void start(JobEntry entry, PendingRun run, Member node, Instant now) {
        dispatcher.started(
                entry,
                runs.groups().startOn(node, entry, QueueDispatcher.withTicket(entry, run, Optional.empty()), now));
    }

    /** Starts an attempt with the slots of an attempt that has ended in the present step. It waits if its node is full. */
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
