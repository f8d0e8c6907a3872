package io.dkron.agent.container;

import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.ContainerConfig.Volume;
import io.dkron.core.json.Json;
import io.dkron.core.text.Digests;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Name and labels of a run's container. Nodes of other versions read them, so they never change. */
final class ContainerLabels {
    /** The id of the node's data directory: names of nodes can repeat among clusters that share an engine. */
    static final String NODE = "io.dkron.node";

    private static final String NAME = "io.dkron.name";
    private static final String MOUNTS = "io.dkron.mounts";
    private static final String WRITABLE_MOUNTS = "io.dkron.mounts.writable";
    private static final int MAX_JOB_LENGTH = 40;

    private ContainerLabels() {}

    /** The same for each creation of this run on this node. The job's name is in it only for people. */
    static String name(String node, RunOrder order) {
        RunKey key = order.key();
        byte[] identity =
                Json.write(List.of(node, key.jobUid(), key.cause(), key.node(), Integer.toString(key.attempt())));
        String job = order.job().value().replaceAll("[^A-Za-z0-9_-]", "_");
        return "dkron-" + job.substring(0, Math.min(job.length(), MAX_JOB_LENGTH)) + "-" + Digests.hex(identity, 12);
    }

    /** @param volumes with their real paths */
    static Map<String, String> of(String node, RunOrder order, List<Volume> volumes) {
        return Map.of(
                NODE,
                node,
                NAME,
                name(node, order),
                "io.dkron.job",
                order.job().value(),
                "io.dkron.execution",
                order.id().toString(),
                MOUNTS,
                volumes.stream().map(Volume::source).collect(Collectors.joining(",")),
                WRITABLE_MOUNTS,
                volumes.stream().filter(Volume::writable).map(Volume::source).collect(Collectors.joining(",")));
    }

    /** The name of a listed container if a node made it; not if it only inherited labels by {@code docker commit}. */
    static Optional<String> nameOf(EngineJson summary) {
        return Optional.of(summary.object("Labels").text(NAME))
                .filter(name ->
                        name.matches("[\\w-]+") && summary.texts("Names").contains("/" + name));
    }

    static List<String> mounts(EngineJson labels) {
        return paths(labels.text(MOUNTS));
    }

    static List<String> writableMounts(EngineJson labels) {
        return paths(labels.text(WRITABLE_MOUNTS));
    }

    private static List<String> paths(String label) {
        return label.isEmpty() ? List.of() : List.of(label.split(",", -1));
    }
}
