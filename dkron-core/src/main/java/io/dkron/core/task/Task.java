package io.dkron.core.task;

import io.dkron.core.execution.TaskInput;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The record of a task's key. A large payload is a record of its own, so that a change of state writes little.
 *
 * @param epoch a task from an earlier one than its job's is held (protocol P43)
 * @param time while it is scheduled or runs, the time by which it is ordered, see {@link #dueAt}; afterwards, when it ended
 * @param successor takes its place when its running attempt has ended
 */
public record Task(
        String key,
        Work work,
        TaskState state,
        int epoch,
        Instant time,
        Attempts attempts,
        Optional<Work> successor,
        TaskRequestLog requests) {
    /** No task is ordered before this time, since the entries that hand on a partition must come first. */
    public static final Instant EARLIEST = Instant.EPOCH.plusNanos(1);

    /**
     * What a request asked for.
     *
     * @param sequence grows with each task of the job, and names its {@link TaskPayload}
     * @param at when it is due, which is not before it arrived
     * @param asked the time by which it is ordered in its partition; before {@code at} if a past one was asked for
     * @param partition empty for none
     * @param payloadBytes see {@link TaskPayload#bytes}; 0 if it has none
     * @param inlinePayload a small payload, which has no record then
     */
    public record Work(
            long sequence,
            Instant at,
            Instant asked,
            String partition,
            int payloadBytes,
            Optional<TaskPayload> inlinePayload) {
        public Work(long sequence, Instant at, String partition, int payloadBytes) {
            this(sequence, at, at, partition, payloadBytes, Optional.empty());
        }

        public boolean hasPayload() {
            return payloadBytes > 0;
        }

        public boolean hasPayloadRecord() {
            return hasPayload() && inlinePayload.isEmpty();
        }

        private Work dueAt(Instant time) {
            return new Work(sequence, time, time, partition, payloadBytes, inlinePayload);
        }

        private Work withoutInlinePayload() {
            return new Work(sequence, at, asked, partition, payloadBytes, Optional.empty());
        }

        @Override
        public String toString() {
            return "Work[" + sequence + " at " + at + "]";
        }
    }

    /**
     * @param count those that have started
     * @param unstarted how often its node or worker went away before the start, which uses up no attempt
     * @param repeats how many were lost and ran again, which uses up no retry
     * @param cancelRequested the running one is the last
     * @param runCancelled the last one was cancelled through its job or its run, so the task itself may still be wanted
     */
    public record Attempts(
            int count,
            int unstarted,
            int repeats,
            boolean cancelRequested,
            boolean runCancelled,
            Optional<TaskResult> last) {
        public static final Attempts NONE = new Attempts(0, 0, 0, false, false, Optional.empty());

        public Attempts started() {
            return new Attempts(count + 1, unstarted, repeats, false, false, last);
        }

        public Attempts ended(Optional<TaskResult> result) {
            return new Attempts(count, unstarted, repeats, false, false, result);
        }

        /** The last one never began. */
        public Attempts notStarted() {
            return new Attempts(count - 1, unstarted + 1, repeats, false, false, last);
        }

        /** The last one was taken back before a worker had claimed it. */
        public Attempts withdrawn() {
            return new Attempts(count - 1, unstarted, repeats, false, false, last);
        }

        /** Whether a node or worker was given one. The task then keeps the turn in its partition until it ends. */
        public boolean hasBegun() {
            return count + unstarted > 0;
        }

        /** The last one was lost, and runs again. */
        public Attempts repeated() {
            return new Attempts(count, unstarted, repeats + 1, false, false, last);
        }

        public Attempts withCancelRequested() {
            return new Attempts(count, unstarted, repeats, true, false, last);
        }

        public Attempts withRunCancelled(boolean value) {
            return new Attempts(count, unstarted, repeats, cancelRequested, value, last);
        }
    }

    public static Task scheduled(String key, Work work, int epoch) {
        return new Task(
                key,
                work,
                TaskState.SCHEDULED,
                epoch,
                work.asked(),
                Attempts.NONE,
                Optional.empty(),
                TaskRequestLog.EMPTY);
    }

    public long sequence() {
        return work.sequence();
    }

    /** Whether it stands for an item of a step. It is then stored with that step, and in no index. */
    public boolean isItem() {
        return TaskInput.isItem(key);
    }

    /** When its attempt is due, or when it ended. A task that is ordered by a past time has not waited since then. */
    public Instant dueAt() {
        return state.ended() || time.isAfter(work.at()) ? time : work.at();
    }

    /** Whether it has ended, but keeps its payload for a retry. */
    public boolean isRetriable() {
        return isRetriable(state, attempts);
    }

    private static boolean isRetriable(TaskState state, Attempts attempts) {
        return state == TaskState.FAILED || (state == TaskState.CANCELLED && attempts.runCancelled());
    }

    /** Scheduled anew for other work. */
    public Task replacedBy(Work next, int inEpoch) {
        return new Task(
                key, next, TaskState.SCHEDULED, inEpoch, next.asked(), Attempts.NONE, Optional.empty(), requests);
    }

    /** Its successor, as that is scheduled once the running attempt has ended. */
    public Task asSuccessor() {
        return replacedBy(successor.orElseThrow(), epoch);
    }

    /** Due at this earlier time. */
    public Task advancedTo(Instant at) {
        Work moved = attempts.hasBegun() ? work : work.dueAt(at);
        return new Task(key, moved, state, epoch, at, attempts, successor, requests);
    }

    /** In that state, without a successor. */
    public Task become(TaskState next, Instant at, Attempts made) {
        Work kept = next.ended() && !isRetriable(next, made) ? work.withoutInlinePayload() : work;
        return new Task(key, kept, next, epoch, at, made, Optional.empty(), requests);
    }

    public Task inEpoch(int other) {
        return new Task(key, work, state, other, time, attempts, successor, requests);
    }

    public Task withSuccessor(Work next) {
        return new Task(key, work, state, epoch, time, attempts, Optional.of(next), requests);
    }

    public Task changedBy(String requestId, String signature) {
        return new Task(key, work, state, epoch, time, attempts, successor, requests.with(requestId, signature));
    }

    /** The sequences of the payload records that it still needs. */
    public Set<Long> payloads() {
        Set<Long> sequences = new HashSet<>();
        for (Work each : withPayload()) {
            if (each.hasPayloadRecord()) {
                sequences.add(each.sequence());
            }
        }
        return sequences;
    }

    /** The size of the payloads that it still needs. */
    public int payloadBytes() {
        int bytes = 0;
        for (Work each : withPayload()) {
            bytes += each.payloadBytes();
        }
        return bytes;
    }

    private List<Work> withPayload() {
        List<Work> all = new ArrayList<>(2);
        if ((!state.ended() || isRetriable()) && work.hasPayload()) {
            all.add(work);
        }
        successor.filter(Work::hasPayload).ifPresent(all::add);
        return all;
    }

    @Override
    public String toString() {
        return "Task[" + sequence() + ", " + state.text() + "]";
    }
}
