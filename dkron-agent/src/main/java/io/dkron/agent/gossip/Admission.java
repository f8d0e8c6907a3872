package io.dkron.agent.gossip;

import java.util.Optional;

/** Decides whether a node that greets this one may join. */
final class Admission {
    private Admission() {}

    /** Why not. The order is part of the protocol between nodes. */
    enum Reason {
        NONE,
        /** It belongs to another cluster. */
        CLUSTER,
        /** Another living node has its name. */
        NAME,
        /** A later start of the same node is alive. */
        REPLACED,
        /** It is this process itself, whose address is in its own list. */
        SELF;

        /** @param number as sent; {@link #NONE} for one that this version does not know */
        static Reason of(long number) {
            return number >= 0 && number < values().length ? values()[(int) number] : NONE;
        }
    }

    /**
     * A refusal.
     *
     * @param holder the member because of which a name is refused
     */
    record Refusal(Reason reason, String text, Optional<MemberRecord> holder) {}

    /**
     * Judges a greeting.
     *
     * @param alone whether the greeting node knows no other living members: then it joins, else two parts meet
     */
    static Optional<Refusal> judge(MemberTable table, MemberRecord guest, Optional<String> cluster, boolean alone) {
        MemberRecord self = table.self();
        if (guest.sameProcess(self)) {
            return Optional.of(new Refusal(Reason.SELF, "this node itself", Optional.empty()));
        }
        if (!ClusterMatch.compatible(self.peer(), table.cluster(), guest.peer(), cluster)) {
            return Optional.of(new Refusal(Reason.CLUSTER, otherCluster(cluster, table.cluster()), Optional.empty()));
        }
        Optional<MemberRecord> same = table.byId(guest.id());
        if (same.isPresent() && same.get().present() && !same.get().sameProcess(guest)) {
            Optional<Refusal> refusal = sameNode(same.get(), guest, alone);
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return table.holderOf(guest.name())
                .filter(holder -> holder.present() && !holder.id().equals(guest.id()))
                .filter(holder -> alone) // two parts that meet settle it by their starts
                .map(holder -> new Refusal(
                        Reason.NAME,
                        "the name " + guest.name() + " belongs to the living member " + holder.id() + " at "
                                + holder.peer().member().address() + ":"
                                + holder.peer().member().port() + "; choose another --node-name",
                        Optional.of(holder)));
    }

    /** A node that has moved is refused only until its former process is found to be gone, and asks until then. */
    private static Optional<Refusal> sameNode(MemberRecord known, MemberRecord guest, boolean alone) {
        if (known.peer().starts() > guest.peer().starts()) {
            return Optional.of(new Refusal(Reason.REPLACED, cloneOf(known), Optional.of(known)));
        }
        boolean joinsFromElsewhere = alone && !address(known).equals(address(guest));
        if (known.peer().starts() == guest.peer().starts() || joinsFromElsewhere) {
            return Optional.of(new Refusal(Reason.NAME, cloneOf(known), Optional.of(known)));
        }
        return Optional.empty();
    }

    static String cloneOf(MemberRecord original) {
        return "the node " + original.name() + " at " + address(original) + " is running with a copy of the same data"
                + " directory. To add a clone, empty its data directory and start it with its own --node-name and with"
                + " --join; to move a node, stop its old process first";
    }

    private static String address(MemberRecord record) {
        return record.peer().member().address() + ":" + record.peer().member().port();
    }

    static String otherCluster(Optional<String> theirs, Optional<String> ours) {
        return "it belongs to cluster " + theirs.orElse("none") + ", the member asked to cluster " + ours.orElse("none")
                + "; clusters are never merged";
    }
}
