package io.dkron.core.engine;

import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.Progress;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.store.ParsedJob;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Who takes the leadership, and on what grounds.
 *
 * @param node the name of this node
 * @param gap why firings that fell due before now were not handled
 * @param cluster id of the cluster that the servers agreed on; empty where only the store knows it. If the store is
 *     empty, a new cluster begins
 * @param follows whether this node may lead after the one that the store names; empty for none
 * @param seen the newest state of the store that this node, its agent, or any node it heard of has seen. A store that
 *     shows less went back in time, and gets no leader (protocol P14)
 * @param accepted an operator accepted that the store went back in time: the new term is higher than all that were
 *     seen, and earlier firings count as missed, since nobody knows which of them ran
 * @param known the jobs that are already in memory, which need not be parsed again if their records are unchanged
 */
public record Claim(
        String node,
        MissedFirings.Reason gap,
        Optional<String> cluster,
        Predicate<Optional<LeaderRecord>> follows,
        Progress seen,
        boolean accepted,
        ParsedJob.Cache known) {
    public Claim {
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(cluster, "cluster");
        Objects.requireNonNull(follows, "follows");
        Objects.requireNonNull(seen, "seen");
        Objects.requireNonNull(known, "known");
        gap = accepted ? MissedFirings.Reason.ROLLBACK : Objects.requireNonNull(gap, "gap");
    }

    /** The claim of a node that has seen nothing yet. */
    public static Claim of(String node, MissedFirings.Reason gap) {
        return new Claim(node, gap, Optional.empty(), found -> true, Progress.NONE, false, ParsedJob.Cache.EMPTY);
    }

    /** This claim for the cluster that the servers agreed on. */
    public Claim in(Optional<String> agreed) {
        return new Claim(node, gap, agreed, follows, seen, accepted, known);
    }

    /** This claim with a condition on the previous leader. */
    public Claim after(Predicate<Optional<LeaderRecord>> allowed) {
        return new Claim(node, gap, cluster, allowed, seen, accepted, known);
    }

    /** This claim of a node that has also seen this progress. */
    public Claim seen(Progress before) {
        return new Claim(node, gap, cluster, follows, seen.max(before), accepted, known);
    }

    /** This claim with {@code known}. */
    public Claim knowing(ParsedJob.Cache jobs) {
        return new Claim(node, gap, cluster, follows, seen, accepted, jobs);
    }

    /** This claim after an operator accepted that the store went back in time. */
    public Claim accept() {
        return new Claim(node, gap, cluster, follows, seen, true, known);
    }
}
