package io.dkron.core.store;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Objects;

/**
 * The address of a store's server.
 *
 * @param host name or IP address, without brackets
 * @param tls whether to connect by TLS
 */
public record MachineAddress(String host, int port, boolean tls) {
    public MachineAddress {
        Objects.requireNonNull(host, "host");
        if (host.isEmpty() || port < 1 || port > 65535) {
            throw new IllegalArgumentException("not an address: \"" + host + "\", port " + port);
        }
    }

    /**
     * The addresses in a request: {@code host}, {@code host:port} or {@code [::1]:port}, optionally after
     * {@code http://} or {@code https://}. Without a scheme, the request's TLS setting counts. If there are no
     * addresses, the server is expected on loopback.
     *
     * @param defaultPort the port of addresses without one
     * @throws StoreException if an address is invalid or contradicts the TLS setting
     */
    public static List<MachineAddress> of(StoreRequest request, int defaultPort) {
        return request.machines().isEmpty()
                ? List.of(new MachineAddress(
                        "127.0.0.1", defaultPort, request.tls().on()))
                : request.machines().stream()
                        .map(text -> parse(text.strip(), defaultPort, request))
                        .toList();
    }

    private static MachineAddress parse(String text, int defaultPort, StoreRequest request) {
        String scheme = text.contains("://") ? "" : request.tls().on() ? "https://" : "http://";
        try {
            String url = scheme + text;
            URI uri = new URI(url.replace('_', 'x')); // URI finds no host in a name with an underscore
            boolean tls = "https".equalsIgnoreCase(uri.getScheme());
            boolean plain = "http".equalsIgnoreCase(uri.getScheme());
            boolean bare = (uri.getRawPath().isEmpty() || uri.getRawPath().equals("/"))
                    && uri.getRawQuery() == null
                    && uri.getRawUserInfo() == null;
            if (uri.getHost() == null || !bare || !(tls || plain) || uri.getPort() == 0 || uri.getPort() > 65535) {
                throw wrong(text, request, "is not an address; write HOST:PORT, http://HOST:PORT or https://HOST:PORT");
            }
            if (plain && request.tls().on()) {
                throw wrong(text, request, "begins with http://, but backend-tls is on; remove one of them");
            }
            int start = url.indexOf("://") + "://".length();
            String host = url.substring(start, start + uri.getHost().length()).replaceAll("^\\[|]$", "");
            return new MachineAddress(host, uri.getPort() < 0 ? defaultPort : uri.getPort(), tls);
        } catch (URISyntaxException e) {
            throw wrong(text, request, "is not an address; write HOST:PORT, http://HOST:PORT or https://HOST:PORT");
        }
    }

    private static StoreException wrong(String text, StoreRequest request, String why) {
        return new StoreException("backend-machine of " + request.backend() + ": \"" + text + "\" " + why);
    }

    /** Whether the name has an underscore, as Compose allows. Libraries that use {@link URI} refuse such a name. */
    public boolean hasUnderscore() {
        return host.contains("_");
    }

    /** {@code host:port}, with brackets around IPv6. */
    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
