package io.dkron.core.executor;

import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;

/** What an executor needs for a run. */
public interface RunContext {
    RunOrder order();

    /** The directory of this run; deleted after the leader acknowledged the result. */
    Path directory();

    /**
     * The file to which the run may write its result, in the format of {@link ResultValues#parse}. The node reads it
     * when the run has ended, and fails the run if it is invalid. It does not exist before.
     */
    default Path resultFile() {
        return directory().resolve("result");
    }

    /**
     * Sets the result in place of {@link #resultFile}, before the run ends. For an executor that fetches the result from elsewhere,
     * and has checked it for secrets itself. Safe from any thread. A restarted node has forgotten it.
     */
    default void result(ResultValues values) {}

    /**
     * The file to which the run may write {@code never}, or the time or delay of its retry. The node reads it when the run has
     * failed. It does not exist before.
     */
    default Path retryFile() {
        return directory().resolve("retry");
    }

    /** The output of the run. Safe from any thread. Counts and drops bytes beyond the limit. */
    OutputSink output();

    /** Threads for blocking work and for timers. */
    ScheduledExecutorService workers();

    InstantSource clock();

    /** Delay between SIGTERM and SIGKILL. */
    Duration killGrace();

    /** How much lower the priority of the run's processes should be than the node's: 0 to 19, as for {@code nice}. */
    default int nice() {
        return 0;
    }

    /** The node's setting {@code workspace-volume}; empty if its workspaces are not on a shared volume. */
    default String workspaceVolume() {
        return "";
    }

    /** The span of this run, as the header {@code traceparent} names it; empty if the node sends no traces. */
    default Optional<String> traceParent() {
        return Optional.empty();
    }

    /**
     * Says something about the run that its execution shows; see {@link io.dkron.core.execution.RunDetails}. Safe from any
     * thread. A restarted node has forgotten it.
     *
     * @param value empty to take it back
     */
    default void describe(String name, String value) {}

    /** Receives the output of a run. A process can also write directly to {@link #file}. */
    interface OutputSink {
        void write(byte[] bytes, int offset, int length);

        /** Once it is asked for, the node keeps checking the file's size, and looks for processes that have it open after the run. */
        Path file();

        /**
         * Reports that part of the output is missing. The execution shows the reason; its state does not change.
         *
         * @param why the reason, in one line
         */
        default void lost(String why) {}
    }
}
