package io.dkron.connectors.consul;

import io.dkron.core.store.MachineAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The JDK's HTTP client refuses a host name with an underscore, so it gets the IP address instead. The name is kept for
 * the check of the server's certificate. Safe for many threads.
 */
final class ResolvedNames {
    private final Map<MachineAddress, MachineAddress> resolved = new ConcurrentHashMap<>();

    /** The machine as it can stand in a URI. */
    MachineAddress forUri(MachineAddress machine) throws ConsulFailure {
        if (!machine.hasUnderscore()) {
            return machine;
        }
        try {
            String address = InetAddress.getByName(machine.host()).getHostAddress();
            MachineAddress numeric = new MachineAddress(address, machine.port(), machine.tls());
            resolved.put(machine, numeric);
            return numeric;
        } catch (UnknownHostException e) {
            throw ConsulFailure.of(machine.toString(), e);
        }
    }

    /** The configured name of the machine to which a TLS connection goes. */
    String nameOf(String host, int port) {
        MachineAddress peer = new MachineAddress(host.replaceAll("^\\[|]$", ""), port, true);
        return resolved.entrySet().stream()
                .filter(entry -> entry.getValue().equals(peer))
                .map(entry -> entry.getKey().host())
                .findFirst()
                .orElse(host);
    }
}
