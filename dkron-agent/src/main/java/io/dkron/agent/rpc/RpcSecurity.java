package io.dkron.agent.rpc;

import io.dkron.agent.config.OwnKey;
import io.dkron.agent.gossip.Encryption;
import io.dkron.agent.gossip.Peer;
import io.dkron.core.config.AgentKey;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * How nodes authenticate each other when they call: what this node presents, and what it demands of others. Certificates
 * from files come first; with the cluster's key alone, that key serves as certificate.
 */
public final class RpcSecurity {
    /** No encryption, and every call is accepted. */
    public static final RpcSecurity NONE = new RpcSecurity(Optional.empty(), "", false);

    /** Separates the token from what else is derived from the same key. */
    private static final String TOKEN = "dkron rpc token 1";

    private final Optional<TlsFiles> files;
    private final boolean mayAdopt;
    private final List<Consumer<ClusterTls>> waiting = new ArrayList<>();
    private volatile Optional<ClusterTls> byKey = Optional.empty();
    private volatile Optional<String> token = Optional.empty();

    private RpcSecurity(Optional<TlsFiles> files, String encrypt, boolean mayAdopt) {
        this.files = Objects.requireNonNull(files, "files");
        this.mayAdopt = mayAdopt && encrypt.isEmpty();
        if (!encrypt.isEmpty()) {
            use(encrypt);
        }
    }

    private void use(String key) {
        if (files.isEmpty()) {
            ClusterTls tls = new ClusterTls(key);
            waiting.forEach(callback -> callback.accept(tls));
            byKey = Optional.of(tls);
        } else if (!AgentKey.isMeant(key)) {
            token = Optional.of(token(key));
        }
    }

    /** Begins to use the key that a server has made for itself, also on connections that are open already. */
    public synchronized void adopt(String key) {
        if (!mayAdopt || hasKey()) {
            throw new IllegalStateException("only a server without a key can get one");
        }
        use(key);
    }

    /** Whether callers have to prove a key. */
    boolean hasKey() {
        return token.isPresent() || byKey.isPresent();
    }

    /** Whether {@link #byKey} is present, or may be later. */
    boolean mayUseTlsByKey() {
        return byKey.isPresent() || (mayAdopt && files.isEmpty());
    }

    /** Calls back as soon as {@link #byKey} is present. */
    synchronized void onTlsByKey(Consumer<ClusterTls> callback) {
        if (byKey.isPresent()) {
            callback.accept(byKey.get());
        } else if (mayAdopt) {
            waiting.add(callback);
        }
    }

    /** Certificates and keys from files. */
    Optional<TlsFiles> files() {
        return files;
    }

    /** TLS by the cluster's key or an agent key; empty without one, and with files. */
    Optional<ClusterTls> byKey() {
        return byKey;
    }

    /**
     * Proves the cluster key in each call if TLS uses certificates from files, which say nothing about that key. Empty without
     * such files, so it is never sent in clear text.
     */
    Optional<String> token() {
        return token;
    }

    /**
     * What a node with these settings tells others by gossip: {@link Peer#RPC_TLS}, if it speaks TLS. Nodes of 1.0.0 call a member
     * without this attribute in clear text.
     */
    public static Map<String, String> attributes(Settings settings) {
        if (settings.path(Setting.CERT_FILE).isPresent()) {
            return Map.of(Peer.RPC_TLS, "certificate");
        }
        String encrypt = OwnKey.orEncrypt(settings);
        if (encrypt.isEmpty()) {
            return Map.of();
        }
        return Map.of(Peer.RPC_TLS, AgentKey.isMeant(encrypt) ? Peer.AGENT_KEY : "key");
    }

    /**
     * For a node, from {@code cert-file} and {@code encrypt}.
     *
     * @throws java.io.UncheckedIOException when a file cannot be used
     */
    public static RpcSecurity from(Settings settings) {
        Optional<TlsFiles> tls = settings.path(Setting.CERT_FILE)
                .map(certificate -> TlsFiles.read(new TlsFiles.Paths(
                        Optional.of(certificate),
                        settings.path(Setting.KEY_FILE),
                        settings.path(Setting.TRUSTED_CA_FILE),
                        settings.bool(Setting.CLIENT_CERT_AUTH))));
        return new RpcSecurity(tls, OwnKey.orEncrypt(settings), OwnKey.appliesTo(settings));
    }

    /** @param encrypt the cluster's key in base64, or an agent key; empty for none */
    public static RpcSecurity of(Optional<TlsFiles> tls, String encrypt) {
        return new RpcSecurity(tls, encrypt, false);
    }

    /** Whether a call failed because the other node does not speak TLS; nothing was sent then. */
    public static boolean foundNoTls(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(NotSslRecordException.class::isInstance);
    }

    /** Reads the files again. @return what is wrong with them; empty when they are in use, or there are none */
    public Optional<String> reload() {
        return files.flatMap(TlsFiles::reload);
    }

    private static String token(String encrypt) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(KeyCertificates.derive(encrypt, TOKEN));
    }

    /**
     * What agents can have in place of the cluster's key; always the same for the same key.
     *
     * @param encrypt the cluster's key: 16, 24 or 32 bytes in base64
     * @throws IllegalArgumentException for anything else
     */
    public static AgentKey agentKey(String encrypt) {
        return KeyCertificates.agentKey(
                encrypt,
                Encryption.of(encrypt)
                        .derive(Encryption.GOSSIP)
                        .orElseThrow(() -> new IllegalArgumentException("there is no key")));
    }

    /** Without the secret. */
    @Override
    public String toString() {
        return "RpcSecurity[files=" + files.isPresent() + ", key=" + (hasKey() ? "***" : "none") + "]";
    }
}
