package io.dkron.agent.gossip;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;

/** What the file of {@link GossipConfig#remembering} says before gossip starts. */
public final class RememberedMembers {
    private RememberedMembers() {}

    /**
     * Whether a node knew members that reached it over a network. So it seems if the file cannot be read.
     *
     * @param file need not exist
     */
    public static boolean onNetwork(Path file) {
        // An address in digits: nothing is looked up.
        return any(file, peer -> !InetAddress.getByName(peer.member().address()).isLoopbackAddress());
    }

    /** Whether a node knew members that may come back. So it seems if the file cannot be read. */
    public static boolean anyExpected(Path file) {
        return any(file, Peer::expectedBack);
    }

    private interface Condition {
        boolean holds(Peer peer) throws IOException;
    }

    private static boolean any(Path file, Condition condition) {
        if (!Files.exists(file)) {
            return false;
        }
        try {
            byte[] bytes = Base64.getDecoder().decode(Files.readString(file).strip());
            for (MemberRecord record :
                    Wire.read(bytes, 0, bytes.length, System.nanoTime()).records()) {
                if (condition.holds(record.peer())) {
                    return true;
                }
            }
            return false;
        } catch (IOException | IllegalArgumentException e) {
            return true; // gossip reports it
        }
    }
}
