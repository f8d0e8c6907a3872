package io.dkron.cli.command;

import io.dkron.agent.gossip.Interfaces;
import io.dkron.agent.rpc.RpcClients;
import io.dkron.agent.rpc.RpcSecurity;
import io.dkron.agent.rpc.TlsFiles;
import io.dkron.core.config.AddressTemplate;
import io.dkron.core.config.AgentKey;
import io.dkron.core.config.HostPort;
import io.dkron.core.config.NetAddress;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The node that a command calls by RPC: the flags that select it, and the call itself. */
final class RpcTarget {
    /** A node logs a refused call, but this command prints the refusal itself. The field keeps the logger's level alive. */
    private static final Logger REFUSALS = Logger.getLogger("io.dkron.agent.rpc.Tokens");

    private static final int PORT = 6868;
    private static final String WRONG_KEY = "--encrypt: must be 16, 24 or 32 bytes in base64";
    private static final int CONNECT_MS = 2_000;

    @Option(
            names = "--rpc-addr",
            paramLabel = "<address>",
            description =
                    "the node's RPC address, may be a template (default: 127.0.0.1:6868, then the private address)")
    private String address = "";

    @Option(
            names = "--encrypt",
            paramLabel = "<key>",
            description = "the cluster's encryption key; DKRON_ENCRYPT is safer, since other users can see flags")
    private String encrypt = "";

    @Option(
            names = "--trusted-ca-file",
            paramLabel = "<path>",
            description = "use TLS and trust these certificate authorities, PEM (or DKRON_TRUSTED_CA_FILE)")
    private String trusted = "";

    @Option(
            names = "--cert-file",
            paramLabel = "<path>",
            description = "client certificate, if the nodes require one, PEM (or DKRON_CERT_FILE)")
    private String certificate = "";

    @Option(
            names = "--key-file",
            paramLabel = "<path>",
            description = "private key of the certificate (or DKRON_KEY_FILE)")
    private String key = "";

    @Mixin
    private DataDirectoryOption data;

    /** A call on a connection. It prints the result and returns the exit code. */
    @FunctionalInterface
    interface Asking {
        /** @throws StatusRuntimeException if the call fails */
        int ask(Channel channel, HostPort node);
    }

    /** Calls the first address that accepts a connection. @return the exit code */
    int ask(CommandSpec spec, Asking asking) {
        REFUSALS.setLevel(Level.OFF);
        PrintWriter err = spec.commandLine().getErr();
        List<String> silent = new ArrayList<>();
        List<RpcSecurity> securities = securities(spec);
        for (HostPort node : addresses(spec)) {
            if (listens(new InetSocketAddress(node.host(), node.port()))) {
                return asked(spec, asking, node, securities);
            }
            silent.add(node.toString());
        }
        err.println("dkron: no answer from " + String.join(" or ", silent)
                + "; is a node running there? Set its address with --rpc-addr");
        return 1;
    }

    /**
     * TLS files and cluster key from the flags, the environment or the data directory. Errors name the flag. With both, the key alone
     * comes second: the authorities may be there for the API, whose commands read the same variable.
     */
    private List<RpcSecurity> securities(CommandSpec spec) {
        Optional<Path> ca = file(trusted, "DKRON_TRUSTED_CA_FILE");
        Optional<Path> shown = file(certificate, "DKRON_CERT_FILE");
        try {
            Optional<TlsFiles> tls = ca.isPresent() || shown.isPresent()
                    ? Optional.of(TlsFiles.read(new TlsFiles.Paths(shown, file(key, "DKRON_KEY_FILE"), ca, false)))
                    : Optional.empty();
            String clusterKey = clusterKey(spec);
            Optional<String> own = clusterKey.isEmpty() ? data.ownKey(spec, Optional.empty()) : Optional.empty();
            String used = own.orElse(clusterKey);
            List<RpcSecurity> all = new ArrayList<>(List.of(RpcSecurity.of(tls, used)));
            if (tls.isPresent() && !used.isEmpty()) {
                all.add(RpcSecurity.of(Optional.empty(), used));
            } else if (own.isPresent()) { // it may be the key of another server than the one that is called
                all.add(RpcSecurity.NONE);
            }
            return all;
        } catch (UncheckedIOException | IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private String clusterKey(CommandSpec spec) {
        String given = given(encrypt, "DKRON_ENCRYPT").orElse("");
        if (AgentKey.isMeant(given)) {
            throw new ParameterException(
                    spec.commandLine(), "--encrypt: is an agent key, and this command needs the cluster key");
        }
        try {
            int bytes = Base64.getDecoder().decode(given).length;
            if (bytes == 0 || bytes == 16 || bytes == 24 || bytes == 32) {
                return given;
            }
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), WRONG_KEY, e);
        }
        throw new ParameterException(spec.commandLine(), WRONG_KEY);
    }

    private static Optional<Path> file(String flag, String variable) {
        return given(flag, variable).map(Path::of);
    }

    private static Optional<String> given(String flag, String variable) {
        return Optional.of(flag).filter(f -> !f.isEmpty()).or(() -> Optional.ofNullable(System.getenv(variable)));
    }

    private List<HostPort> addresses(CommandSpec spec) {
        List<NetAddress> machine = Interfaces.ofThisMachine();
        if (!address.isEmpty()) {
            return List.of(address(spec, address, machine));
        }
        return List.of(new HostPort("127.0.0.1", PORT), address(spec, "{{ GetPrivateIP }}:" + PORT, machine)).stream()
                .distinct()
                .toList();
    }

    private static HostPort address(CommandSpec spec, String text, List<NetAddress> machine) {
        String filled;
        try {
            filled = AddressTemplate.fill(text, machine, warning -> {});
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--rpc-addr: " + e.getMessage(), e);
        }
        return HostPort.parse(filled, PORT)
                .orElseThrow(() -> new ParameterException(
                        spec.commandLine(), "--rpc-addr: must be host:port, not \"" + text + "\""));
    }

    private static boolean listens(InetSocketAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(address, CONNECT_MS);
            return true;
        } catch (IOException e) {
            return false; // refused, filtered or unknown host; the caller reports the address
        }
    }

    private int asked(CommandSpec spec, Asking asking, HostPort node, List<RpcSecurity> securities) {
        try (RpcClients clients = new RpcClients(ForkJoinPool.commonPool(), securities.get(0))) {
            return asking.ask(clients.channel(new InetSocketAddress(node.host(), node.port())), node);
        } catch (StatusRuntimeException e) {
            if (securities.size() == 1 || !(isUntrusted(e) || RpcSecurity.foundNoTls(e))) {
                spec.commandLine()
                        .getErr()
                        .println("dkron: the node at " + node + " " + reason(e.getStatus(), spec.qualifiedName()));
                return 1;
            }
        }
        return asked(spec, asking, node, securities.subList(1, securities.size()));
    }

    /** Whether this side refused the node's certificate: nothing was sent then. */
    private static boolean isUntrusted(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return true;
            }
        }
        return false;
    }

    private String reason(Status status, String command) {
        if (status.getCode() == Status.Code.UNAVAILABLE && isUntrusted(status.getCause())) {
            return "has no certificate of these authorities (--trusted-ca-file); if the cluster has a key, set --encrypt";
        }
        String detail = status.getDescription() == null
                ? ""
                : ": " + status.getDescription().lines().findFirst().orElse("");
        String keyAdvice = given(encrypt, "DKRON_ENCRYPT").isPresent()
                ? ""
                : "; set the cluster's key with --encrypt or DKRON_ENCRYPT, or run this as the server's user: "
                        + command + " --data-dir DIRECTORY";
        return switch (status.getCode()) {
            case UNAUTHENTICATED, PERMISSION_DENIED -> "refused the call" + detail + keyAdvice;
            case UNIMPLEMENTED -> "does not support this call; it is an agent";
            case DEADLINE_EXCEEDED -> "did not answer in time";
            // A node with a key or a certificate closes a connection that does not begin with TLS.
            case UNAVAILABLE ->
                "closed the connection" + detail + keyAdvice + "; if the node has a certificate, set --trusted-ca-file";
            default -> "failed" + detail;
        };
    }
}
