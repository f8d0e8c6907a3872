package io.dkron.raft;

import io.dkron.agent.disk.DurableText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file {@code DATA/raft/superseded}, with the id of a cluster that was recovered as a new one. It keeps lost servers
 * from bringing that cluster back, which would run each job a second time (protocol P20).
 */
final class SupersededMarker {
    private static final String EXPECTED = "\nexpected";

    private final Path file;

    SupersededMarker(Path folder) {
        file = folder.resolve("superseded");
    }

    /** @param isExpected whether the new cluster counts this server as a member, and so may need its data */
    void write(String cluster, boolean isExpected) throws IOException {
        DurableText.replace(file, cluster + (isExpected ? EXPECTED : ""));
    }

    /** Why a server with this membership must not run; empty if it may. */
    Optional<String> refusal(RaftMembership membership) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String content = Files.readString(file).strip();
        String remedy = content.endsWith(EXPECTED)
                ? "that expects this server; keep its data, and give it the same " + file.resolveSibling("peers.json")
                        + " as the others"
                : "without this server; empty its data directory to join as a new server";
        return membership
                .cluster()
                .filter(content.replace(EXPECTED, "")::equals)
                .map(cluster -> "cluster " + cluster + " was recovered as a new one " + remedy + ", or delete " + file
                        + " if only a copy was recovered");
    }
}
