package io.dkron.agent.platform;

import java.io.IOException;
import java.util.List;

/** A process group of POSIX, or a job object of Windows. Children join it, and stay in it when their parent ends. */
public interface ProcessGroup extends AutoCloseable {
    /** Letters, digits and hyphens. */
    String id();

    /** Empty only if no member is left. Some of these processes may have ended. */
    List<Long> pids() throws IOException;

    /** Kills all members in one step, so that none can start another. */
    void kill() throws IOException;

    /** Ends no process that runs. */
    @Override
    void close();
}
