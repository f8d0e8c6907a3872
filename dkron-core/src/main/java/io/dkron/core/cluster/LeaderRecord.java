package io.dkron.core.cluster;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * The stored record of the leader. Every commit requires its current version, which fences former leaders (protocol P3,
 * P4).
 *
 * @param clusterId random, created with the cluster's data
 * @param term number of the leadership, from 1; each takeover raises it
 * @param node name of the leader
 * @param nonce random text of this leadership; {@link #NOBODY} if there is no leader
 * @param sequence number of the last commit in this term, from 0
 * @param beat engine time of the last commit
 * @param format of the store
 */
public record LeaderRecord(
        String clusterId, long term, String node, String nonce, long sequence, Instant beat, StoreFormat format) {
    /** The nonce if there is no leader, and any server may take the lead. */
    public static final String NOBODY = "";

    private static final int SEQUENCE_BITS = 40;

    public LeaderRecord {
        Objects.requireNonNull(clusterId, "clusterId");
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(nonce, "nonce");
        Objects.requireNonNull(beat, "beat");
        Objects.requireNonNull(format, "format");
    }

    /** The record of a store in the format of this release. */
    public LeaderRecord(String clusterId, long term, String node, String nonce, long sequence, Instant beat) {
        this(clusterId, term, node, nonce, sequence, beat, StoreFormat.CURRENT);
    }

    public LeaderRecord with(StoreFormat next) {
        return new LeaderRecord(clusterId, term, node, nonce, sequence, beat, next);
    }

    /** Why a server of this version must not lead this cluster, for the operator; empty if it may. */
    public Optional<String> needsUpgrade() {
        return format.version() <= StoreFormat.VERSION
                ? Optional.empty()
                : Optional.of("the store has format " + format.version() + ", and this server has format "
                        + StoreFormat.VERSION + "; it cannot lead until it is upgraded");
    }

    /** This record with the id of a recovered cluster. */
    public LeaderRecord in(String cluster) {
        return new LeaderRecord(cluster, term, node, nonce, sequence, beat, format);
    }

    /**
     * The position of this commit among all commits to the store; grows with each commit, across terms. There is room
     * for 2^40 commits per term and for 2^23 terms.
     */
    public long position() {
        return position(term, sequence);
    }

    /** The {@link #position()} of that commit. */
    public static long position(long term, long sequence) {
        return term << SEQUENCE_BITS | sequence;
    }

    public Fence fence() {
        return new Fence(clusterId, term);
    }

    /** The record that the next commit of this leader writes. */
    public LeaderRecord next(Instant now) {
        return new LeaderRecord(clusterId, term, node, nonce, sequence + 1, now, format);
    }

    /**
     * The record of the next leader. It keeps a later time of the last commit, so that a clock that was set back stays
     * visible until the engine has reacted to it (protocol P17).
     */
    public LeaderRecord succeeded(String by, String newNonce, Instant now) {
        return new LeaderRecord(clusterId, term + 1, by, newNonce, 0, beat.isAfter(now) ? beat : now, format);
    }
}
