package io.dkron.cli.launch;

import io.dkron.core.config.HostPort;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The addresses of HTTP, as variables for server.xml. */
final class Endpoints implements AutoCloseable {
    /** The address cannot be used; the message says which and why. */
    static final class Taken extends Exception {
        private static final long serialVersionUID = 1L;

        Taken(String message) {
            super(message);
        }
    }

    private final HostPort shown;
    private final Map<String, String> variables = new HashMap<>();
    private final List<PortReservation> reservations;
    private boolean secure;

    private Endpoints(List<String> hosts, int port) {
        reservations = hosts.stream()
                .map(each -> new PortReservation(
                        each.equals("*") ? new InetSocketAddress(port) : new InetSocketAddress(each, port)))
                .toList();
        String host = hosts.get(0);
        shown = new HostPort(host.equals("*") ? "0.0.0.0" : host, port);
        variables.put("dkron.http.host", host);
        variables.put("dkron.http.port", String.valueOf(port));
        variables.put("dkron.http.loopback6", String.valueOf(hosts.size() > 1));
    }

    /**
     * Binds the addresses before Liberty does, so that a port in use is a clear error and not a half-started server.
     * Replaces port 0 by a free port. The addresses stay {@linkplain PortReservation reserved} until {@link #close}.
     */
    static Endpoints of(Settings settings) throws Taken {
        HostPort address = settings.httpAddress();
        List<String> hosts = settings.httpAccess().hosts(address);
        int port = bind(hosts.get(0), address.port());
        boolean second = hosts.size() > 1 && bindable(hosts.get(1), port);
        return new Endpoints(hosts.subList(0, second ? 2 : 1), port);
    }

    HostPort shown() {
        return shown;
    }

    /** The URL of the API, without a slash at the end. */
    String url() {
        return (secure ? "https://" : "http://") + shown;
    }

    /** The URL under which this process reaches its own API; empty with HTTPS. */
    Optional<String> localUrl() {
        boolean everywhere = variables.get("dkron.http.host").equals("*");
        HostPort local = everywhere ? new HostPort("127.0.0.1", shown.port()) : shown;
        return secure ? Optional.empty() : Optional.of("http://" + local);
    }

    /** Serves HTTPS in place of HTTP. @param more variables for that */
    void secure(Map<String, String> more) {
        secure = true;
        variables.put("dkron.https.port", variables.put("dkron.http.port", "-1"));
        variables.putAll(more);
    }

    Map<String, String> variables() {
        return variables;
    }

    @Override
    public void close() {
        reservations.forEach(PortReservation::close);
    }

    private static int bind(String host, int port) throws Taken {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(
                    host.equals("*")
                            ? new InetSocketAddress(port)
                            : new InetSocketAddress(InetAddress.getByName(host), port));
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new Taken(Setting.HTTP_ADDR.flag() + " " + new HostPort(host, port) + ": cannot listen: "
                    + e.getMessage() + "; stop the program that uses it, or choose another address");
        }
    }

    /** Whether this machine has the address and its port is free. */
    private static boolean bindable(String host, int port) {
        try {
            return bind(host, port) == port;
        } catch (Taken e) {
            return false;
        }
    }
}
