package io.dkron.core.task;

import io.dkron.core.text.Digests;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The record of a task's key. Its payload is a record of its own, so that a change of state writes little.
 *
 * @param epoch a task from an earlier one than its job's is held (protocol P43)
 * @param time while it is scheduled or runs, when its attempt is due; afterwards, when it ended
 * @param successor takes its place when its running attempt has ended
 * @param requests digests of the last requests that changed it, the newest last
 */
public record Task(
        String key,
        Work work,
        TaskState state,
        int epoch,
        Instant time,
        Attempts attempts,
        Optional<Work> successor,
        List<String> requests) {
    private static final int MAX_REQUESTS = 16;

    /**
     * What a request asked for.
     *
     * @param sequence grows with each task of the job, and names its {@link TaskPayload}
     * @param partition empty for none
     * @param payloadBytes see {@link TaskPayload#bytes}; 0 if it has no such record
     */
    public record Work(long sequence, Instant at, String partition, int payloadBytes) {
        public boolean hasPayload() {
            return payloadBytes > 0;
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

    public Task {
        requests = List.copyOf(requests);
    }

    public static Task scheduled(String key, Work work, int epoch) {
        return new Task(key, work, TaskState.SCHEDULED, epoch, work.at(), Attempts.NONE, Optional.empty(), List.of());
    }

    public long sequence() {
        return work.sequence();
    }

    /** Whether it has ended, but keeps its payload for a retry. */
    public boolean isRetriable() {
        return state == TaskState.FAILED || (state == TaskState.CANCELLED && attempts.runCancelled());
    }

    /** Scheduled anew for other work. */
    public Task replacedBy(Work next, int inEpoch) {
        return new Task(key, next, TaskState.SCHEDULED, inEpoch, next.at(), Attempts.NONE, Optional.empty(), requests);
    }

    /** In that state, without a successor. */
    public Task become(TaskState next, Instant at, Attempts made) {
        return new Task(key, work, next, epoch, at, made, Optional.empty(), requests);
    }

    public Task inEpoch(int other) {
        return new Task(key, work, state, other, time, attempts, successor, requests);
    }

    public Task withSuccessor(Work next) {
        return new Task(key, work, state, epoch, time, attempts, Optional.of(next), requests);
    }

    public Task changedBy(String requestId) {
        List<String> last = Stream.concat(
                        requests.stream().skip(Math.max(0, requests.size() + 1 - MAX_REQUESTS)),
                        Stream.of(digest(requestId)))
                .toList();
        return new Task(key, work, state, epoch, time, attempts, successor, last);
    }

    public boolean wasChangedBy(String requestId) {
        return requests.contains(digest(requestId));
    }

    /** Not known any more once it was changed very often. */
    public boolean wasCreatedBy(String requestId) {
        return requests.size() < MAX_REQUESTS && requests.indexOf(digest(requestId)) == 0;
    }

    private static String digest(String requestId) {
        return Digests.hex(requestId.getBytes(StandardCharsets.UTF_8), 8);
    }

    /** The sequences of the payload records that it still needs. */
    public Set<Long> payloads() {
        return withPayload().stream().map(Work::sequence).collect(Collectors.toSet());
    }

    /** The size of its {@link #payloads}. */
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
