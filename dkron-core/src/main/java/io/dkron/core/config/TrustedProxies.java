package io.dkron.core.config;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * Finds a client's address behind the proxies of {@code http-trusted-proxies}. That address is for throttles and records:
 * no right may depend on it. Immutable.
 */
public final class TrustedProxies {
    public static final String HEADER = "X-Forwarded-For";

    private final List<IpRange> ranges;

    public TrustedProxies(Settings settings) {
        ranges = settings.list(Setting.HTTP_TRUSTED_PROXIES).stream()
                .map(text -> IpRange.parse(text).orElseThrow())
                .toList();
    }

    /**
     * The rightmost address that is not a trusted proxy, since the client can forge all before it. If a proxy names no
     * valid address, it counts as the client.
     *
     * @param peer the other end of the connection
     * @param forwarded all lines of {@link #HEADER}, in order
     */
    public String clientAddress(String peer, List<String> forwarded) {
        if (forwarded.isEmpty() || parse(peer).filter(this::trusts).isEmpty()) {
            return peer;
        }
        String client = peer;
        String[] entries = String.join(",", forwarded).split(",", -1);
        for (int i = entries.length - 1; i >= 0; i--) {
            Optional<InetAddress> hop = parse(entries[i].strip());
            client = hop.map(InetAddress::getHostAddress).orElse(client);
            if (hop.filter(this::trusts).isEmpty()) {
                break;
            }
        }
        return client;
    }

    private boolean trusts(InetAddress address) {
        return ranges.stream().anyMatch(range -> range.contains(address));
    }

    /** Drops the port that some proxies add, and the zone of a link-local address. */
    private static Optional<InetAddress> parse(String text) {
        String host = HostPort.parse(text, 0).map(HostPort::host).orElse(text);
        return IpRange.address(host.split("%", 2)[0]);
    }
}
