package io.dkron.raft;

import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Page;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The replicated store. A commit goes through the Raft log and is applied to each server's copy; only the leader can
 * commit. Reads use this server's copy: on the leader it has all commits, elsewhere it may be behind. Safe for many
 * threads.
 */
public final class ReplicatedStore implements Store {
    /** The largest batch, in bytes. */
    private static final int LARGEST = 12 << 20;

    /** What the store needs from the group. */
    interface Group {
        /** The open channel; empty while there is none. */
        Optional<RaftMember> member();

        /** This server's copy; empty before it was opened. */
        Optional<StoreStateMachine> machine();

        /** Why nothing can be committed here; empty if this server leads and accepts commits. */
        Optional<String> refusal();

        /** Why this server stopped taking part, for now or until a restart; empty while all is well. */
        Optional<String> broken();

        /** Why the copy must not be read; empty if it can, even if it is old. */
        Optional<String> unreadable();
    }

    private final Group group;
    private final Duration timeout;

    ReplicatedStore(Group group, Duration timeout) {
        this.group = Objects.requireNonNull(group, "group");
        this.timeout = Objects.requireNonNull(timeout, "timeout");
    }

    @Override
    public Optional<Entry> get(String key) {
        return copy().store().get(key);
    }

    @Override
    public List<Entry> getAll(Set<String> keys) {
        return copy().store().getAll(keys);
    }

    @Override
    public Page list(String prefix, String after, int limit) {
        return copy().store().list(prefix, after, limit);
    }

    /**
     * Commits through the log. Returns {@link CommitResult.Failed} if this server does not lead, with the leader's
     * name. Returns {@link CommitResult.Unknown} if it lost leadership, or no majority answered, before the outcome was
     * known.
     */
    @Override
    public CommitResult commit(Batch batch) {
        byte[] command = BatchCodec.write(batch);
        if (command.length > LARGEST) {
            return new CommitResult.Failed(
                    "a batch of " + command.length + " bytes is larger than the limit of " + LARGEST);
        }
        CompletableFuture<byte[]> answer;
        try {
            answer = submit(command);
        } catch (StoreException e) {
            return new CommitResult.Failed(String.valueOf(e.getMessage()));
        }
        return await(answer);
    }

    @Override
    public Health health() {
        Optional<String> broken = group.broken();
        if (broken.isPresent()) {
            return Health.down(broken.get());
        }
        Optional<StoreStateMachine> machine = group.machine();
        if (machine.isEmpty()) {
            return Health.down(notOpen());
        }
        Health own = machine.get().store().health();
        boolean led = group.member().flatMap(RaftMember::leader).isPresent();
        return own.up() && !led ? Health.down("the servers have no leader") : own;
    }

    /** The index of the newest entry applied here, 0 for none. */
    public long applied() {
        return group.machine().map(m -> m.position().index()).orElse(0L);
    }

    private CompletableFuture<byte[]> submit(byte[] command) {
        Optional<String> refusal = group.refusal();
        if (refusal.isPresent()) {
            throw new StoreException(refusal.get());
        }
        return group.member()
                .orElseThrow(() -> new StoreException("this server is not connected to its cluster"))
                .submit(command);
    }

    private CommitResult await(CompletableFuture<byte[]> answer) {
        long until = System.nanoTime() + timeout.toNanos();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return BatchCodec.result(answer.get(until - System.nanoTime(), TimeUnit.NANOSECONDS));
                } catch (InterruptedException e) {
                    interrupted = true; // a commit cannot be cancelled: wait, and restore the flag for the caller
                } catch (TimeoutException e) {
                    return new CommitResult.Unknown("no majority of the servers answered within " + timeout);
                } catch (ExecutionException e) {
                    return new CommitResult.Unknown("leadership was lost before the outcome was known: "
                            + e.getCause().getMessage());
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private String notOpen() {
        return "the store is not open yet"
                + group.refusal().map(why -> ": " + why).orElse("");
    }

    private StoreStateMachine copy() {
        Optional<String> unreadable = group.unreadable();
        if (unreadable.isPresent()) {
            throw new StoreException(unreadable.get());
        }
        return group.machine().orElseThrow(() -> new StoreException(notOpen()));
    }
}
