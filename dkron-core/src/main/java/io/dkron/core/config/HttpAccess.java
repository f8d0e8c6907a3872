package io.dkron.core.config;

import java.util.List;

/** Who may reach the API of a server. */
public enum HttpAccess {
    /** This machine only; the default. */
    LOOPBACK,
    /** Everyone who can reach the address, by the setting {@code insecure}. */
    INSECURE,
    /** Everyone who can reach the address and logs in, with HTTPS or {@code allow-plain-http}. */
    LOGIN;

    /** The hosts to listen on. Loopback without a host means 127.0.0.1 and ::1, where it exists. */
    public List<String> hosts(HostPort address) {
        if (!address.host().isEmpty()) {
            return List.of(address.host());
        }
        return this == LOOPBACK ? List.of("127.0.0.1", "::1") : List.of("*");
    }
}
