package io.dkron.agent.gossip;

/** Whether this node still takes part in gossip. For gossip's thread only. */
final class Participation {
    private final GossipHost host;
    private final ChangeListeners listeners;
    private boolean ended;

    /** @param listeners the thread on which the host is called */
    Participation(GossipHost host, ChangeListeners listeners) {
        this.host = host;
        this.listeners = listeners;
    }

    boolean ended() {
        return ended;
    }

    /** This node left. */
    void end() {
        ended = true;
    }

    /** See {@link GossipHost#superseded}. */
    void superseded(Peer by) {
        listeners.tell(() -> host.superseded(by));
    }

    /** This node cannot be a member: the host is told, once. */
    void fatal(String reason) {
        if (!ended) {
            ended = true;
            listeners.tell(() -> host.fatal(reason));
        }
    }
}
