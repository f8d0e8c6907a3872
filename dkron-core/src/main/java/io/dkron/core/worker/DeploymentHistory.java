package io.dkron.core.worker;

import io.dkron.core.json.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The stored record of an application.
 *
 * @param digests of its deployments, in the order in which they were first seen
 * @param ruling the digest of the newest deployment whose declarations apply; empty before the first
 * @param version of that deployment
 * @param since when that version began to rule; empty if an older server stored the record
 */
public record DeploymentHistory(List<String> digests, String ruling, String version, Optional<Instant> since) {
    public static final DeploymentHistory NONE = new DeploymentHistory(List.of(), "", "", Optional.empty());

    private static final int KEPT = 100;

    public DeploymentHistory {
        digests = List.copyOf(digests);
    }

    /** Higher for newer deployments; -1 for an unknown one. */
    public int rank(String digest) {
        return digests.indexOf(digest);
    }

    /** Whether the deployment is the ruling one, or adds its methods to it because both state the same version. */
    public boolean applies(Deployment deployment) {
        return ruling.equals(deployment.digest()) || (!version.isEmpty() && version.equals(deployment.version()));
    }

    /** This history with that deployment ruling. If it is unknown, it becomes the newest. */
    public DeploymentHistory ruledBy(Deployment deployment, Instant now) {
        List<String> all = new ArrayList<>(digests);
        if (!all.contains(deployment.digest())) {
            all.add(deployment.digest());
        }
        return new DeploymentHistory(
                all.subList(Math.max(0, all.size() - KEPT), all.size()),
                deployment.digest(),
                deployment.version(),
                applies(deployment) ? since : Optional.of(now));
    }

    public byte[] write() {
        Map<String, Object> fields =
                new TreeMap<>(Map.of("deployments", digests, "ruling", ruling, "version", version));
        since.ifPresent(at -> fields.put("since", at.toString()));
        return Json.write(fields);
    }

    public static DeploymentHistory read(byte[] stored) {
        Map<String, Object> in = Json.readObject(stored);
        if (!(in.get("deployments") instanceof List<?> digests)) {
            throw new IllegalArgumentException("deployments is no array");
        }
        return new DeploymentHistory(
                digests.stream().map(Object::toString).toList(),
                Json.text(in, "ruling"),
                Json.text(in, "version"),
                Optional.ofNullable(in.get("since")).map(at -> Instant.parse(at.toString())));
    }
}
