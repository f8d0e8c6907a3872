package io.dkron.server.service.output;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunDetails;
import io.dkron.server.live.OutputChunk;
import io.dkron.server.live.OutputExtent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Output on the nodes where executions ran. A node keeps it until the result is acknowledged, or longer if the job
 * keeps logs. Safe for many threads; methods may read a file or ask another node.
 */
public interface NodeOutputs {
    /** Has no output. */
    NodeOutputs NONE = new NodeOutputs() {
        @Override
        public Optional<OutputTail> tail(Execution execution, int limit) {
            return Optional.empty();
        }

        @Override
        public Optional<OutputChunk> read(Execution execution, long offset, int limit) {
            return Optional.empty();
        }

        @Override
        public Optional<OutputExtent> extent(Execution execution) {
            return Optional.empty();
        }
    };

    /**
     * The end of what an execution printed so far.
     *
     * @param limit maximum number of bytes
     * @return empty if the node does not have it
     */
    Optional<OutputTail> tail(Execution execution, int limit);

    /**
     * A part of what an execution printed so far.
     *
     * @return the part from {@code offset} on, without bytes if there are no more; empty if the node does not have it
     */
    Optional<OutputChunk> read(Execution execution, long offset, int limit);

    /** How much output there is; empty if the node does not have it. */
    Optional<OutputExtent> extent(Execution execution);

    /**
     * The ends of what many executions printed so far.
     *
     * @param limit maximum number of bytes of each
     * @return the outputs that the nodes have
     */
    default Map<Execution, OutputTail> tails(List<Execution> executions, int limit) {
        Map<Execution, OutputTail> tails = new LinkedHashMap<>();
        executions.forEach(e -> tail(e, limit).ifPresent(tail -> tails.put(e, tail)));
        return tails;
    }

    /** Whether this node can be asked at present. */
    default boolean reachable(String node) {
        return true;
    }

    /** What the executor says about a running execution; none if its node does not answer. */
    default RunDetails details(Execution execution) {
        return RunDetails.NONE;
    }
}
