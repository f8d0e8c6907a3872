package io.dkron.raft;

import io.dkron.agent.disk.DurableText;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file {@code DATA/raft/running}, by which {@link RaftReplicaReader} tells a kill or a power failure from a normal
 * stop. A server does not need it, so a failure to write it is only logged. Safe for many threads.
 */
final class RunningMarker {
    private static final Logger LOG = System.getLogger(RunningMarker.class.getName());
    private static final String NAME = "running";

    private final Path file;
    private boolean sawLeader;

    RunningMarker(Path folder) {
        file = folder.resolve(NAME);
    }

    static boolean exists(Path folder) {
        return Files.exists(folder.resolve(NAME));
    }

    /** The first call creates the file. */
    synchronized void leaderKnown() {
        if (!sawLeader) {
            sawLeader = true;
            try {
                DurableText.replace(file, "");
            } catch (IOException e) {
                LOG.log(Level.WARNING, "running marker not written file=" + file, e);
            }
        }
    }

    /** A server that found no leader has not caught up, so it keeps the marker of an earlier kill. */
    synchronized void stoppedNormally() {
        if (sawLeader) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                LOG.log(Level.WARNING, "running marker not deleted file=" + file, e);
            }
        }
    }
}
