package io.dkron.raft.consensus;

import java.util.stream.Stream;

/**
 * Decides which members are fit to lead, by what the commands in the log demand of a leader (protocol P26). Raft stays
 * safe whatever it answers, since a member is always free to refuse its vote.
 */
@FunctionalInterface
public interface LeaderEligibility {
    /** Every member may lead. */
    LeaderEligibility ALL = (raftId, unapplied) -> true;

    /**
     * Called often and within a step, so it must not block.
     *
     * @param unapplied commands that count besides the applied ones, newest first; each is read from the log on demand
     */
    boolean mayLead(String raftId, Stream<Payload.Command> unapplied);
}
