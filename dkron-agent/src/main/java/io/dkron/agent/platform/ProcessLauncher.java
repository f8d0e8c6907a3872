package io.dkron.agent.platform;

import java.io.IOException;
import java.util.Optional;

/** Starts commands so that all their processes can be found, also by a restarted node. Thread-safe. */
public interface ProcessLauncher {
    /**
     * Creates a process in a new group, away from the node's terminal.
     *
     * @param command has a directory, and a file as its input
     */
    LaunchedProcess launch(ProcessBuilder command) throws IOException;

    /** The group with this {@link ProcessGroup#id}; empty if it is known to have ended. */
    Optional<ProcessGroup> find(String id);
}
