package io.dkron.server.leader;

import io.dkron.agent.telemetry.Telemetry;
import io.dkron.core.cluster.Fence;
import io.dkron.core.engine.Event;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.processor.Processor;
import io.dkron.server.live.OutputChunk;
import io.dkron.server.service.cluster.ClusterService.LeaveAnswer;
import io.dkron.server.service.output.NodeOutputs;
import io.grpc.BindableService;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The agent of this node, as the server uses it. */
public interface OwnAgent {
    /** Receives reports of agents about their runs. Safe for many threads; every method returns at once. */
    interface Reports {
        /**
         * Takes a result or a start.
         *
         * @return false if too many events wait: report it again later
         */
        boolean event(Function<Instant, ? extends Event> event);

        /** Whether this server leads; only a leader takes results. */
        boolean leads();

        /** Name of the leader; empty if this server knows none. */
        Optional<String> leader();

        /** Takes a part of a running execution's output. */
        void output(JobName job, ExecutionId id, OutputChunk chunk);

        /** Makes this node leave the cluster for good; completes when its runs have ended. */
        CompletionStage<LeaveAnswer> leave();
    }

    /**
     * Starts the agent: opens the RPC port, finds earlier runs again, and reports results.
     *
     * @param services further services for the RPC port
     * @param clock the engine's time, for deadlines of orders and for the times in results (protocol P17)
     */
    void start(Reports reports, List<BindableService> services, InstantSource clock) throws Exception;

    /** This server has begun to lead: the agent reports all unacknowledged results to it at once. */
    void led();

    /**
     * The highest fence that the agent has seen, stored on its disk; empty before the first one and before the start.
     */
    Optional<Fence> fence();

    /** The id of its journal. */
    String journalId();

    /** The port on which RPC listens, also if the configured one is 0. */
    int rpcPort();

    /** Calls to all agents; those to this node use no network. */
    AgentCalls calls();

    /** Output that is on this node. */
    NodeOutputs outputs();

    /** The processor of this name, if it is installed on this node. */
    Optional<Processor> processor(String name);

    /** The executors that are installed on this node, by name, with the keys that they understand. */
    Map<String, List<ConfigKey>> executors();

    /** The processors that are installed on this node, by name, with their keys; each has the key {@code forward}. */
    Map<String, List<ConfigKey>> processors();

    /**
     * Takes no new runs, ends running ones as configured, and stops.
     *
     * @param waitForRuns wait for all running jobs, whatever {@code stop-jobs} says
     * @return how many runs were killed
     */
    int stop(boolean waitForRuns) throws Exception;

    /** What keeps it from running some jobs at present, a sentence each. */
    default List<String> troubles() {
        return List.of();
    }

    /** Why commands are refused at present; empty if they are not. */
    default Optional<String> commandTrouble() {
        return Optional.empty();
    }

    /** Where this node sends traces and metrics. */
    default Telemetry telemetry() {
        return Telemetry.NONE;
    }
}
