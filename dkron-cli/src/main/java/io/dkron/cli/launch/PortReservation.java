package io.dkron.cli.launch;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * A socket that is bound to an HTTP address and does not listen, so that Liberty listens there with SO_REUSEADDR.
 *
 * <p>On a free port Liberty listens first and sets the option afterwards. A connection that arrives in between lacks it,
 * and its TIME_WAIT keeps the next server from starting for a minute. On a port that is bound but refuses connections, as
 * after most restarts, Liberty sets the option first.
 */
final class PortReservation implements AutoCloseable {
    private static final Logger LOG = System.getLogger(PortReservation.class.getName());
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    private final Socket socket = new Socket();

    /** Reserves nothing where Liberty's steps would then fail or hang, such as behind a firewall that drops packets. */
    PortReservation(InetSocketAddress address) {
        try (ServerSocket listener = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
            if (!refusesConnections(address)) {
                throw new IOException("another program answers");
            }
            listener.setReuseAddress(true);
            listener.bind(address);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "port not reserved address=" + address, e);
            close();
        }
    }

    private static boolean refusesConnections(InetSocketAddress address) throws IOException {
        boolean wildcard = address.getAddress().isAnyLocalAddress();
        try (Socket client = new Socket()) {
            client.connect(
                    wildcard ? new InetSocketAddress("localhost", address.getPort()) : address, CONNECT_TIMEOUT_MILLIS);
            return false;
        } catch (ConnectException refused) {
            return true;
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.log(Level.WARNING, "port not released port=" + socket.getLocalPort(), e);
        }
    }
}
