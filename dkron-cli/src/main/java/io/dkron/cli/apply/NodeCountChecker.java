package io.dkron.cli.apply;

import io.dkron.cli.file.Fault;
import io.dkron.cli.file.JobFileException;
import io.dkron.cli.file.JobSource;
import io.dkron.core.job.SafeDefaults;
import io.dkron.core.job.TagCounts;
import io.dkron.core.problem.Problem;
import java.util.ArrayList;
import java.util.List;

/** Keeps the default of one node from taking a stored job off its other nodes. Stateless. */
final class NodeCountChecker {
    private NodeCountChecker() {}

    /** @throws JobFileException with all jobs that run on several nodes, and whose files do not say how many they mean */
    static void check(List<Change> saves) {
        List<Fault> faults = new ArrayList<>();
        for (Change save : saves) {
            JobSource wanted = save.wanted().orElseThrow().source();
            int stored =
                    save.stored().map(job -> SafeDefaults.maxNodes(job.brief())).orElse(1);
            if (stored > 1 && wanted.omitsNodeCount()) {
                String nodes = stored == TagCounts.ALL ? "all matching nodes" : "up to " + stored + " nodes";
                faults.add(wanted.fault(new Problem(
                        SafeDefaults.ALL_NODES,
                        "is required, since the stored job runs on " + nodes
                                + "; write all_nodes: true for all matching nodes, or all_nodes: false for one")));
            }
        }
        if (!faults.isEmpty()) {
            throw new JobFileException(faults);
        }
    }
}
