package io.dkron.agent.gossip;

/**
 * What the parts of gossip that run on its thread share.
 *
 * @param table what this node knows of the members
 * @param messages sends what the table holds
 */
record GossipContext(
        GossipThread thread,
        MemberTable table,
        MemberMessages messages,
        Participation participation,
        GossipRuntime runtime) {
    long now() {
        return runtime.now();
    }
}
