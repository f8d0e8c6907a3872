package io.dkron.raft.jgroups;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.blocks.cs.ConnectionListener;

/**
 * Stops the sender threads of closed connections. When a member leaves or the channel stops, JGroups 5.5.9 closes connections with
 * {@code close(boolean)}, but only {@code close()} stops their sender. That thread then stays for good, and spins if it was not
 * waiting for a message. Safe for many threads.
 */
final class SenderReaper implements ConnectionListener {
    private static final Logger LOG = System.getLogger(SenderReaper.class.getName());

    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

    @Override
    public void connectionEstablished(Connection connection) {
        reap(); // bounds the set
        connections.add(connection);
    }

    @Override
    public void connectionClosed(Connection connection) {
        // JGroups reports only those whose sender it stops itself.
    }

    void reap() {
        for (Connection connection : connections) {
            if (connection.isClosed() && connections.remove(connection)) {
                try {
                    connection.close();
                } catch (IOException e) {
                    LOG.log(Level.DEBUG, "sender of a closed connection not stopped", e);
                }
            }
        }
    }
}
