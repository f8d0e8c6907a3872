package io.dkron.core.engine;

import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.Progress;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.Notification;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.notification.Notice;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Page;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An action that the engine requests; actions must be performed in the order of the list. A change becomes visible to
 * others only after its batch is committed. Calls to agents carry the given fence (protocol P1).
 */
public sealed interface Effect {
    /**
     * Commit this batch; then send {@link Event.Committed} or {@link Event.CommitLost} with its sequence. At most one
     * is in flight (protocol P4); the batch carries the fence as its first precondition.
     *
     * @param sequence number of the batch since this engine was made
     */
    record Commit(long sequence, Batch batch) implements Effect {
        public Commit {
            Objects.requireNonNull(batch, "batch");
        }
    }

    /**
     * The state in memory is no longer known to match the store: run {@code TakeoverAttempt} again, as often as needed,
     * and send {@link Event.Elected}, {@link Event.Deposed} when another leads, or {@link Event.RolledBack}. Nothing
     * else will be committed before.
     *
     * @param seen the newest commit that the engine knows; belongs into all further {@link Claim}s
     * @param accepted an operator accepted that the store went back in time; belongs into all {@link Claim}s until one
     *     succeeds
     * @param atOnce the store works and the next leadership gets further, so there is no reason to back off
     */
    record Reload(String reason, Progress seen, boolean accepted, boolean atOnce) implements Effect {
        public Reload {
            Objects.requireNonNull(reason, "reason");
            Objects.requireNonNull(seen, "seen");
        }

        public Reload(String reason, Progress seen, boolean accepted) {
            this(reason, seen, accepted, false);
        }

        /** A reload without knowledge of the store. */
        public Reload(String reason) {
            this(reason, Progress.NONE, false);
        }
    }

    /** Send {@link Event.Tick} at this engine time; replaces the previous request. */
    record WakeAt(Instant at) implements Effect {}

    /** Hand these orders to the member, all in one call; then send {@link Event.Dispatched}. */
    record Dispatch(Fence fence, String node, List<RunOrder> orders) implements Effect {
        public Dispatch {
            orders = List.copyOf(orders);
        }
    }

    /**
     * Ask the member which runs it knows; then send {@link Event.AgentListed} or {@link Event.AgentUnreachable}.
     *
     * @param question increasing number, which must be returned with the answer
     */
    record AskAgent(Fence fence, String node, long question) implements Effect {}

    /** Ask the member which of these runs it could take over (protocol P48); send {@link Event.RunsLocated} if it responds. */
    record LocateRuns(Fence fence, String node, List<RunKey> keys) implements Effect {
        public LocateRuns {
            keys = List.copyOf(keys);
        }
    }

    /** Tell the member to end these runs; send {@link Event.AgentUnreachable} if that fails. */
    record Cancel(Fence fence, String node, List<RunKey> keys) implements Effect {
        public Cancel {
            keys = List.copyOf(keys);
        }
    }

    /** Tell the member to delete the workspace with this id. If this is lost, the member deletes it when it has expired. */
    record DeleteWorkspace(Fence fence, String node, String id) implements Effect {}

    /** These results are stored, or will never be needed: the member may forget them. Losing this does no harm. */
    record Acknowledge(String node, List<RunKey> keys) implements Effect {
        public Acknowledge {
            keys = List.copyOf(keys);
        }
    }

    /**
     * Run the processors for this finished execution, not on the engine's thread; then send {@link Event.Processed}, at
     * the deadline at the latest. If it comes seconds later, it is ignored, and the original output is stored.
     */
    record Process(Execution execution, Map<String, SortedMap<String, String>> processors, Instant deadline)
            implements Effect {
        @Override
        public String toString() {
            return "Process[" + execution + " " + processors.keySet() + "]";
        }
    }

    /**
     * List the job's executions, off the engine's thread; then send {@link Event.ExecutionsListed} or {@link
     * Event.ListFailed} with the ticket.
     */
    record ListExecutions(long ticket, JobName job) implements Effect {}

    /**
     * Deliver a notification, with a timeout and not on the engine's thread; then send {@link Event.Notified}. The
     * notice contains everything except for the output, which is stored with the execution.
     *
     * @param key of the notice in the store
     * @param backlog further notices by key, which go into the same chat message
     */
    record Notify(String key, Notice notice, SortedMap<String, Notice> backlog) implements Effect {
        public Notify {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(notice, "notice");
            backlog = Collections.unmodifiableSortedMap(new TreeMap<>(backlog));
        }

        public Notify(String key, Notice notice) {
            this(key, notice, new TreeMap<>());
        }

        /** All that the message reports, oldest first. */
        public List<Notice> notices() {
            return Stream.concat(Stream.of(notice), backlog.values().stream()).toList();
        }
    }

    /** A notification was dropped, because too many are waiting; for the metrics. */
    record NoticeDropped(Notification.Channel channel) implements Effect {
        public NoticeDropped {
            Objects.requireNonNull(channel, "channel");
        }
    }

    /** The number of notifications in the outbox has changed; for the metrics. */
    record OutboxSize(int waiting) implements Effect {}

    /** Read an execution, off the engine's thread; then send {@link Event.ExecutionRead} with the ticket. */
    record ReadExecution(long ticket, JobName job, ExecutionId id) implements Effect {
        public ReadExecution {
            Objects.requireNonNull(job, "job");
            Objects.requireNonNull(id, "id");
        }
    }

    /**
     * Read these records, off the engine's thread; then send {@link Event.RecordsRead} with the ticket.
     *
     * @param prefixes each with the most entries to list
     */
    record ReadRecords(long ticket, Set<String> keys, Map<String, Integer> prefixes) implements Effect {
        public ReadRecords {
            keys = Set.copyOf(keys);
            prefixes = Map.copyOf(prefixes);
        }

        /** Performs it, and gives the event for the time of its arrival. */
        public Function<Instant, Event> from(Store store) {
            try {
                List<Entry> found = store.getAll(keys);
                Map<String, Page> pages = new HashMap<>();
                prefixes.forEach((prefix, limit) -> pages.put(prefix, store.list(prefix, "", limit)));
                return now -> new Event.RecordsRead(now, ticket, found, pages, Optional.empty());
            } catch (StoreException e) {
                return failed(String.valueOf(e.getMessage()));
            }
        }

        public Function<Instant, Event> failed(String reason) {
            return now -> new Event.RecordsRead(now, ticket, List.of(), Map.of(), Optional.of(reason));
        }
    }

    /** Answer the request; exactly one for each {@link Event.Command}. */
    record Answer(String requestId, Outcome outcome) implements Effect {
        public Answer {
            Objects.requireNonNull(outcome, "outcome");
        }
    }

    /**
     * What a commit changed, for read models and subscribers. After an {@link Event.Elected} the first one has {@code
     * complete} set and holds every job: what is not in it does not exist.
     *
     * @param position grows with every publication of this term
     * @param complete replace everything
     * @param jobs as they are now
     * @param deleted names that are gone; applied before {@code jobs}
     * @param executions as they are now, ended ones with their output
     * @param paused whether new jobs are refused
     */
    record Publish(
            long term,
            long position,
            boolean complete,
            List<Job> jobs,
            List<JobName> deleted,
            List<Execution> executions,
            boolean paused)
            implements Effect {
        public Publish {
            jobs = List.copyOf(jobs);
            deleted = List.copyOf(deleted);
            executions = List.copyOf(executions);
        }
    }

    /** Write this message to the log. */
    record Log(System.Logger.Level level, String message) implements Effect {}
}
