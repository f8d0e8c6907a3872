package io.dkron.agent.platform;

import java.io.IOException;
import java.io.InputStream;
import java.util.OptionalInt;

/** A process that runs its command only after {@link #resume}. If it is closed before, or the node dies, it ends. For one thread. */
public interface LaunchedProcess extends AutoCloseable {
    long pid();

    ProcessGroup group();

    /** Both streams. Another thread may read it, and must close it. */
    InputStream output();

    void resume() throws IOException;

    /** The exit code, if the process ends within this time. */
    OptionalInt awaitExit(long millis) throws IOException, InterruptedException;

    /** Closes the group too. A resumed process keeps running. */
    @Override
    void close() throws IOException;
}
