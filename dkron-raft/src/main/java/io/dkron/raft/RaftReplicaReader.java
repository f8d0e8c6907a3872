package io.dkron.raft;

import io.dkron.core.store.LocalStore;
import io.dkron.core.store.StoreException;
import io.dkron.core.upkeep.ReplicaReader;
import io.dkron.raft.RaftMembership.Phase;
import io.dkron.raft.log.CorruptLogException;
import io.dkron.raft.log.LogReader;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Applies a stopped server's log in memory. All entries count, as in {@link Recovery}: the commit index is written only
 * with the next entry, so the last acknowledged one looks uncommitted. The store must not get them, since a cluster that
 * is started again may replace those that really were.
 */
public final class RaftReplicaReader implements ReplicaReader {
    @Override
    public Replica read(Path dataDir, LocalStore store) {
        Path raft = dataDir.resolve("raft");
        try {
            Optional<RaftMembership> membership = RaftMembershipFile.peek(raft);
            boolean clustered =
                    membership.filter(RaftReplicaReader::isClustered).isPresent();
            boolean killed = RunningMarker.exists(raft) || hasRedoRecords(dataDir);
            OverlayStore content = new OverlayStore(store);
            Path log = raft.resolve("log");
            long replayed = 0;
            if (LogReader.exists(log)) {
                replayed = LogReader.readAfter(log, store.applied(), (entry, index) -> {
                    if (!entry.internal() && entry.length() > 0) {
                        content.apply(index, BatchCodec.read(entry.command(), entry.offset(), entry.length()));
                    }
                });
            } else if (killed && membership.isPresent()) {
                throw new IOException(log + ": missing, and the server was not stopped normally");
            }
            return new Replica(content, replayed, clustered, killed);
        } catch (IOException | IllegalStateException e) {
            throw new StoreException(
                    "the Raft log cannot be applied, so the store may lack acknowledged changes (" + reason(e)
                            + "). Use the whole data directory of another server or of a backup. To use the store"
                            + " without those changes, move " + raft + " away",
                    e);
        }
    }

    private static boolean isClustered(RaftMembership membership) {
        return membership.members().size() > 1 || membership.phase() == Phase.GONE || membership.phase() == Phase.VOID;
    }

    /** The only trace of a kill in releases without a {@link RunningMarker}. Their commands can leave the file empty. */
    private static boolean hasRedoRecords(Path dataDir) throws IOException {
        Path redo = dataDir.resolve("store/dkron.redo");
        return Files.exists(redo) && Files.size(redo) > 0;
    }

    private static String reason(Exception e) {
        if (e instanceof CorruptLogException corrupt) { // its message has advice for a server
            return corrupt.file() + ": damaged at byte " + corrupt.offset();
        }
        // The message of a FileSystemException can be just a path.
        return e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage());
    }
}
