package io.dkron.agent.run;

import io.dkron.core.cluster.Fence;
import io.dkron.core.execution.LocatedRuns;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** What leaders ask of a node: the node itself, or a stub of a remote one. Calls may block on disk and network. */
public interface Agent {
    /** Accepts orders. @return an answer to each, in the same order, once the accepted ones are on the disk */
    List<RunAnswer> run(Fence fence, List<RunOrder> orders);

    /** Ends runs; unknown ones are ignored. @return why the node refuses; empty when it does not */
    Optional<String> cancel(Fence fence, Collection<RunKey> keys);

    /** Begins to delete a workspace; an unknown one is ignored. @return why the node refuses; empty when it does not */
    Optional<String> deleteWorkspace(Fence fence, String id);

    /** The runs that this node knows. */
    Listing list(Fence fence);

    /** Which of these runs of other nodes it could take over (protocol P48). Never completes exceptionally. */
    default CompletionStage<LocatedRuns> locate(Fence fence, List<RunKey> keys) {
        return CompletableFuture.completedStage(LocatedRuns.UNKNOWN);
    }

    /** The leader stored these results, or does not want them: the node may forget them. */
    void acknowledge(Collection<RunKey> keys);

    /**
     * The jobs whose outputs this node keeps beyond their results.
     *
     * @param drop uids of jobs whose outputs may be deleted; unknown ones are ignored
     */
    KeptJobs keptLogs(Fence fence, Collection<String> drop);

    /**
     * What a run printed, until its result is acknowledged, and as long as its output is kept after that.
     *
     * @param from offset of the first byte; negative counts from the end
     * @param limit how many bytes at most
     * @return empty when the node does not have the run
     */
    Optional<OutputSlice> output(RunKey key, long from, int limit);
}
