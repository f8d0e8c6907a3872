package io.dkron.raft;

import io.dkron.agent.disk.DurableText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file {@code DATA/raft/superseded}, with the id of a cluster that was recovered without this server. It keeps lost servers
 * from bringing that cluster back, which would run each job a second time (protocol P20).
 */
final class SupersededMarker {
    private final Path file;

    SupersededMarker(Path folder) {
        file = folder.resolve("superseded");
    }

    void write(String cluster) throws IOException {
        DurableText.replace(file, cluster);
    }

    /** Why a server with this membership must not run; empty if it may. */
    Optional<String> refusal(RaftMembership membership) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        return membership
                .cluster()
                .filter(Files.readString(file).strip()::equals)
                .map(cluster -> "cluster " + cluster + " was recovered as a new one without this server; empty its data"
                        + " directory to join as a new server, or delete " + file + " if only a copy was recovered");
    }
}
