package io.dkron.raft.jgroups;

import io.dkron.core.engine.Request;
import io.dkron.raft.consensus.Event;
import io.dkron.raft.consensus.Payload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.protocols.raft.InternalCommand;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.protocols.raft.Role;
import org.jgroups.raft.Options;
import org.jgroups.raft.util.RequestTable;
import org.jgroups.util.MessageBatch;

/**
 * The parts of jgroups-raft's protocol that we use: its place in the stack, its life cycle and attributes, its queue
 * and the one thread that empties it. None of its rules for replication is used.
 */
abstract class RaftFrame extends RAFT {
    private static final long IDLE_MILLIS = 10_000;

    private volatile LongSupplier clock = System::nanoTime;
    private volatile long wakeAt;

    /** A member with {@code fsync}, without the library's cache of the log. */
    RaftFrame() {
        setId(WireIds.RAFT);
        _max_log_cache_size = 0;
        _log_use_fsync = true;
        max_log_size = 64L << 20;
    }

    /** Replaces the system's clock; the new one must be monotonic too. */
    void clock(LongSupplier newClock) {
        clock = newClock;
    }

    /** The time for events, in nanoseconds. */
    final long now() {
        return clock.getAsLong();
    }

    /** Whether this member works, that is, has not stopped. */
    abstract boolean works();

    /** The reason why a proposal is refused. */
    abstract NotLeaderException notLeading();

    /** Handles what was in the queue: events, then commands, then what is due. Any error stops the member. */
    abstract void turn(List<Event> events, List<Proposed> proposed);

    /**
     * Appends a command to the log. Completes with the result of applying it here, on Raft's own thread, so dependent
     * stages must not block.
     *
     * @return fails with {@link NotLeaderException} if nothing was written, and with {@link OutcomeUnknownException} if
     *     leadership was lost meanwhile
     */
    public CompletableFuture<byte[]> propose(byte[] command) {
        return propose(new Payload.Command(command));
    }

    /**
     * As {@link #propose(byte[])}, but a member that is alone writes and applies the command on this thread. It has nobody
     * to wait for, and saves two hand-overs.
     */
    public CompletableFuture<byte[]> proposeBlocking(byte[] command) {
        View present = view;
        if (present == null || present.size() > 1 || !works() || !isLeader()) {
            return propose(command);
        }
        Proposed proposed = new Proposed(new Payload.Command(command));
        turn(List.of(), List.of(proposed));
        return proposed.caller;
    }

    /**
     * Completes once a new entry is committed and applied here. This proves that this member leads and has applied all
     * earlier commits.
     */
    public CompletableFuture<Void> barrier() {
        return propose(new Payload.NoOp()).thenApply(done -> null);
    }

    @Override
    public CompletableFuture<byte[]> setAsync(byte[] buf, int offset, int length, boolean internal, Options options) {
        return propose(
                internal
                        ? Translation.payload(buf, offset, length)
                        : new Payload.Command(Arrays.copyOfRange(buf, offset, offset + length)));
    }

    private CompletableFuture<byte[]> propose(Payload payload) {
        Proposed proposed = new Proposed(payload);
        if (!works() || !isLeader()) {
            return CompletableFuture.failedFuture(notLeading());
        }
        if (synchronous) {
            process(List.of(proposed));
        } else if (!processing_queue.offer(proposed)) {
            return CompletableFuture.failedFuture(
                    new NotLeaderException("too many commands are waiting; nothing was written"));
        }
        return proposed.caller;
    }

    /** Changes are made one at a time, and only after the leader committed an entry of its own term (protocol P22). */
    @Override
    protected CompletableFuture<byte[]> changeMembers(String name, InternalCommand.Type type) {
        return propose(new Payload.MemberChange(type == InternalCommand.Type.addServer, name));
    }

    /**
     * Not supported, since the library counts any response, even one that was sent before the request. Use {@link
     * SafeRaft#barrier}.
     */
    @Override
    public CompletableFuture<byte[]> getAsync(byte[] buf, int offset, int length, Options options) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("read after barrier() instead"));
    }

    /** Not supported, since the log contains no snapshots. Use {@link SafeRaft#mark} and {@link SafeRaft#compact}. */
    @Override
    public CompletableFuture<Void> snapshotAsync() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("use mark() and compact() instead"));
    }

    @Override
    public Object up(Message msg) {
        RaftHeader header = msg.getHeader(id);
        if (header == null) {
            return up_prot.up(msg);
        }
        take(msg, header);
        return null;
    }

    @Override
    public void up(MessageBatch batch) {
        for (Iterator<Message> each = batch.iterator(); each.hasNext(); ) {
            Message msg = each.next();
            RaftHeader header = msg.getHeader(id);
            if (header != null) {
                each.remove();
                take(msg, header);
            }
        }
        if (!batch.isEmpty()) {
            up_prot.up(batch);
        }
    }

    @Override
    public void handleUpRequest(Message msg, RaftHeader header) {
        turn(List.of(received(msg, header)), List.of());
    }

    @Override
    protected void process(List<Request> requests) {
        List<Event> events = new ArrayList<>();
        List<Proposed> proposed = new ArrayList<>();
        for (Request request : requests) {
            if (request instanceof Incoming incoming) {
                events.add(received(incoming.message, incoming.header));
            } else if (request instanceof Told told) {
                events.add(told.event);
            } else if (request instanceof Proposed one) {
                proposed.add(one);
            }
        }
        turn(events, proposed);
    }

    @Override
    protected void processQueue() {
        try {
            // Rounded up, or the thread would wake once more just before that time.
            long wait = works() ? TimeUnit.NANOSECONDS.toMillis(wakeAt - now()) + 1 : IDLE_MILLIS;
            Request first = processing_queue.poll(Math.max(1, Math.min(wait, IDLE_MILLIS)), TimeUnit.MILLISECONDS);
            remove_queue.clear();
            if (first != null) {
                remove_queue.add(first);
                processing_queue.drainTo(remove_queue);
            }
            if (!synchronous) {
                process(remove_queue);
            }
        } catch (InterruptedException e) {
            // The library interrupts its thread to stop it, and checks its own flag after this returns.
            remove_queue.clear();
        }
    }

    /** Starts empty: entries of earlier terms are committed together with the first one of the new term. */
    @Override
    protected void createRequestTable() {
        request_table = new RequestTable<>();
    }

    @Override
    protected RAFT changeRole(Role role) {
        boolean leads =
                role == Role.Follower && isLeader(); // a new member may lead already when its addition is committed
        return leads ? this : super.changeRole(role);
    }

    /** Queues an event. A full queue drops it; such events are repeated. */
    void tell(Event event) {
        if (synchronous) {
            process(List.of(new Told(event)));
        } else if (processing_queue != null) {
            processing_queue.offer(new Told(event));
        }
    }

    /** Wakes the thread, so that it does what is due. If the queue is full, it is awake. */
    void wake() {
        if (synchronous) {
            process(List.of());
        } else if (processing_queue != null) {
            processing_queue.offer(new Request() {});
        }
    }

    /** Wakes the thread at that time at the latest. */
    void wakeAt(long at) {
        wakeAt = at;
    }

    /** Fails these proposals; nothing of them was written. */
    static void refuse(Collection<? extends Request> requests, NotLeaderException reason) {
        requests.forEach(request -> {
            if (request instanceof Proposed proposed) {
                proposed.caller.completeExceptionally(reason);
            }
        });
    }

    Event received(Message msg, RaftHeader header) {
        return new Event.Received(now(), Translation.node(msg.getSrc()), Translation.message(msg, header));
    }

    private void take(Message msg, RaftHeader header) {
        if (!works()) {
            return;
        }
        if (synchronous) {
            handleUpRequest(msg, header);
        } else {
            // A full queue drops it; the sender repeats what is missing.
            processing_queue.offer(new Incoming(msg, header));
        }
    }

    private static final class Incoming extends Request {
        private final Message message;
        private final RaftHeader header;

        Incoming(Message message, RaftHeader header) {
            this.message = message;
            this.header = header;
        }
    }

    private static final class Told extends Request {
        private final Event event;

        Told(Event event) {
            this.event = event;
        }
    }

    /** An entry to append, with the caller that waits for the answer. */
    static final class Proposed extends Request {
        final Payload payload;
        final CompletableFuture<byte[]> caller = new CompletableFuture<>();

        Proposed(Payload payload) {
            this.payload = payload;
        }

        @Override
        protected void failed(Throwable cause) {
            caller.completeExceptionally(cause);
        }
    }
}
