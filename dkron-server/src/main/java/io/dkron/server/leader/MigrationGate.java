package io.dkron.server.leader;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.cluster.StoreFormat;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides whether an elected server may migrate a store of an older format, and has it backed up first (protocol P26).
 *
 * <p>A migration keeps all older servers from leading, so the leadership is left to them while any is alive. This server still
 * takes part in elections, since it may have the only complete Raft log; it then transfers the leadership. An older server can be
 * alive and yet unable to lead, for instance without a connection to the store. So the waiting has a limit, and jobs go on after it.
 *
 * <p>Called on the store writer's thread, every few seconds while this server is elected and the store answers.
 */
public final class MigrationGate implements Consumer<LeaderRecord> {
    static final Duration MAX_WAIT = Duration.ofSeconds(30);

    /** How long after this server's start a member that it only remembers counts as alive. */
    static final Duration GOSSIP_TIMEOUT = Duration.ofSeconds(10);

    /** Of a longer time between two calls, an older server has led for the most part, so only this much counts as waiting. */
    private static final Duration MAX_COUNTED_PAUSE = Duration.ofSeconds(5);

    /** After this time without a call, the waiting begins anew. */
    private static final Duration RESET_AFTER = Duration.ofMinutes(1);

    private static final Logger LOG = System.getLogger(MigrationGate.class.getName());

    private final Supplier<List<Peer>> peers;
    private final Consumer<List<String>> transfer;
    private final Consumer<LeaderRecord> backUp;
    private final LongSupplier nanoTime;
    private final long started;
    private long lastCall;
    private long waited;

    /** @param transfer offers the leadership to one of these servers */
    public MigrationGate(
            Supplier<List<Peer>> peers,
            Consumer<List<String>> transfer,
            Consumer<LeaderRecord> backUp,
            LongSupplier nanoTime) {
        this.peers = peers;
        this.transfer = transfer;
        this.backUp = backUp;
        this.nanoTime = nanoTime;
        started = nanoTime.getAsLong();
        lastCall = started - RESET_AFTER.toNanos();
    }

    /** @throws StoreWriter.OvertakenException if an older server is to lead */
    @Override
    public void accept(LeaderRecord stored) {
        long now = nanoTime.getAsLong();
        long pause = now - lastCall;
        waited = pause >= RESET_AFTER.toNanos() ? 0 : waited + Math.min(pause, MAX_COUNTED_PAUSE.toNanos());
        lastCall = now;
        List<String> older = peers.get().stream()
                .filter(peer -> peer.member().server() && !peer.isPreview() && isAlive(peer, now))
                .filter(peer -> peer.format() < StoreFormat.VERSION
                        && peer.format() >= stored.format().version())
                .map(peer -> peer.member().name())
                .toList();
        if (!older.isEmpty()) {
            String names = String.join(", ", older);
            if (waited < MAX_WAIT.toNanos()) {
                transfer.accept(older);
                throw new StoreWriter.OvertakenException(
                        "the leadership is left to the servers that are not upgraded yet: " + names);
            }
            LOG.log(
                    Level.WARNING,
                    "older servers did not lead, so the store is migrated; upgrade them servers=\"{0}\"",
                    names);
        }
        backUp.accept(stored);
    }

    private boolean isAlive(Peer peer, long now) {
        MemberStatus status = peer.outlook().status();
        return status == MemberStatus.ALIVE
                || (status == MemberStatus.NONE && now - started < GOSSIP_TIMEOUT.toNanos());
    }
}
