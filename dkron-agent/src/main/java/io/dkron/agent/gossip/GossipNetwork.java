package io.dkron.agent.gossip;

import org.jgroups.stack.IpAddress;

/** Carries messages to other nodes. A message may be lost. Safe for many threads. */
interface GossipNetwork {
    /** Where others reach this node. */
    IpAddress address();

    /** Returns at once. */
    void send(IpAddress to, Wire.Packet packet);

    /** Sends on the caller's thread if there is a connection, and may then wait for this one receiver. */
    void sendNow(IpAddress to, Wire.Packet packet);

    /** Closes the connection to a failed member, without waiting for it. */
    void hangUp(IpAddress address);
}
