package io.dkron.core.access;

import io.dkron.core.job.JobDefinition;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A role, for all jobs or for some.
 *
 * @param scope which jobs: {@code billing-*} by name, {@code team=billing} by metadata; empty for all, and for what concerns
 *     no job. For {@link Role#WORK}, which applications
 * @param nodes where the jobs that are saved with it may run
 */
public record Grant(Role role, String scope, NodeLimit nodes) {
    private static final int LONGEST = 256;

    public Grant {
        Objects.requireNonNull(role, "role");
        Objects.requireNonNull(scope, "scope");
        Objects.requireNonNull(nodes, "nodes");
    }

    /** A grant for all nodes. */
    public Grant(Role role, String scope) {
        this(role, scope, NodeLimit.NONE);
    }

    /**
     * Reads {@code ROLE[@KEY=VALUE]...[:SCOPE]}. The node tags follow the role, not the scope: a version that does not
     * know them then sees an unknown role and grants nothing, instead of ignoring the limit.
     *
     * @return empty if it is invalid; {@link Role#ADMIN} has no limits
     */
    public static Optional<Grant> parse(String text) {
        int colon = text.indexOf(':');
        List<String> head = List.of((colon < 0 ? text : text.substring(0, colon)).split("@", -1));
        String scope = colon < 0 ? "" : text.substring(colon + 1).strip();
        boolean sensible = colon < 0
                || !scope.isEmpty()
                        && !scope.startsWith("=")
                        && scope.length() <= LONGEST
                        && scope.chars().noneMatch(Character::isISOControl);
        return Role.of(head.get(0))
                .flatMap(role ->
                        NodeLimit.parse(head.subList(1, head.size())).map(nodes -> new Grant(role, scope, nodes)))
                .filter(grant -> sensible && (grant.role != Role.ADMIN || grant.unrestricted()))
                .filter(grant -> grant.role != Role.WORK || (grant.nodes.isNone() && !scope.contains("=")));
    }

    /** The same grant with another limit to nodes. */
    public Grant on(NodeLimit other) {
        return new Grant(role, scope, other);
    }

    /** For every job and every node. */
    public boolean unrestricted() {
        return unlimited() && nodes.isNone();
    }

    /** Whether the jobs that are saved with it may run on servers, where they can read the cluster's keys. */
    public boolean allowsServers() {
        return unrestricted() || nodes.allowsServers();
    }

    /** For every job, and for what concerns none. */
    public boolean unlimited() {
        return scope.isEmpty();
    }

    /** Whether this allows what needs that role on this job. */
    boolean allows(Role needed, JobDefinition job) {
        return role.covers(needed) && (unlimited() || covers(scope, job));
    }

    /** Whether a scope, by name or by metadata, is about this job. One that has all steps of a pipeline by name has its head too. */
    public static boolean covers(String scope, JobDefinition job) {
        int equals = scope.indexOf('=');
        if (equals < 0) {
            return Glob.matches(scope, job.name().value()) || (job.isHead() && Glob.matches(scope, job.name() + "-*"));
        }
        String value = job.metadata().get(scope.substring(0, equals));
        return value != null && Glob.matches(scope.substring(equals + 1), value);
    }

    /** Whether every job that this grant covers is also in the other scope. */
    public boolean liesWithin(String other) {
        // A star in our scope stands for any text, so only a star in the other one can match it.
        int key = other.indexOf('=') + 1;
        if (key == 0) {
            return Glob.matches(other, unlimited() || scope.contains("=") ? "*" : scope);
        }
        return scope.startsWith(other.substring(0, key)) && Glob.matches(other.substring(key), scope.substring(key));
    }

    @Override
    public String toString() {
        return role.text() + (nodes.isNone() ? "" : "@" + nodes.text("@")) + (unlimited() ? "" : ":" + scope);
    }
}
