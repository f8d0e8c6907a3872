package io.dkron.core.execution;

import java.time.Duration;
import java.util.Optional;

/**
 * The folder that the steps of a pipeline share in one chain run (protocol P58). Dkron copies no files, so all those steps run where it is.
 *
 * @param id names the folder; it matches {@link #isValidId}
 * @param place where it is: {@link #onNode} or {@link #onVolume}
 * @param isNew no finished work has left files in it, so it is created if it is missing. Otherwise a missing folder fails the run
 */
public record Workspace(String id, String place, boolean isNew) {
    /** How long a node or worker keeps a folder that no run has used. */
    public static final Duration RETENTION = Duration.ofDays(14);

    private static final String NODE = "node:";
    private static final String VOLUME = "volume:";

    public static String onNode(String node) {
        return NODE + node;
    }

    public static String onVolume(String volume) {
        return VOLUME + volume;
    }

    /** Empty if the place is a shared volume. */
    public static Optional<String> nodeOf(String place) {
        return place.startsWith(NODE) ? Optional.of(place.substring(NODE.length())) : Optional.empty();
    }

    /** Whether it is safe as the name of a folder. */
    public static boolean isValidId(String id) {
        return id.matches("[0-9a-f][0-9a-f-]{0,63}");
    }

    /** Whether it can be a setting {@code workspace-volume}. It is also the name of the claim in Kubernetes. */
    public static boolean isValidVolume(String name) {
        return name.matches("[a-z0-9][a-z0-9.-]{0,62}");
    }

    /** For people, as in "node a1" or "volume scratch". */
    public String describePlace() {
        return place.replaceFirst(":", " ");
    }
}
