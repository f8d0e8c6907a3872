package io.dkron.agent.gossip;

/** What gossip reports to its node. Called on gossip's own threads; must not block for long. */
public interface GossipHost {
    /**
     * This node cannot be a member: another one has its name, a later start of it replaced it, or all attempts to join
     * failed. The node has to end with exit status 1. Gossip goes on until it is closed.
     *
     * @param reason for the log
     */
    void fatal(String reason);

    /**
     * A member was forgotten: it was failed for the reconnect timeout, left for a day, or somebody called
     * {@link Gossip#forget}. Every member gets this call.
     */
    void reaped(Peer peer);

    /** That node said that its cluster was recovered from the one of this server (protocol P20). Nothing has proved that. */
    default void superseded(Peer by) {}

    /**
     * Whether a member can be the server that it says it is. If not, it is shown as an agent, and its claim to lead does not
     * count. After a change of mind call {@link Gossip#judgeAgain}.
     */
    default boolean believes(Peer peer) {
        return true;
    }
}
