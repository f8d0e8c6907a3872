package io.dkron.kubernetes.login;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Optional;

/**
 * Where the API server is, and how it is verified.
 *
 * @param authorities in PEM form; empty for those of the JDK
 * @param serverName replaces the server's host in TLS; may be empty
 * @param proxy an HTTP proxy, unresolved
 * @param proxyAuthorization the header for that proxy; may be empty
 */
public record ApiEndpoint(
        URI server,
        String authorities,
        boolean insecure,
        String serverName,
        Optional<InetSocketAddress> proxy,
        String proxyAuthorization) {

    @Override
    public String toString() {
        return server.getHost();
    }
}
