package io.dkron.agent.rpc;

import io.dkron.agent.disk.DurableText;
import io.dkron.agent.gossip.Peer;
import io.dkron.agent.log.VisibleText;
import io.dkron.core.config.AgentKey;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * TLS without files: both sides prove that they have the cluster's key or an agent key, and never send it, nor anything that
 * others could use again. Nodes of versions before this one show a token in the clear instead; gossip tells which they are.
 * Safe for many threads.
 */
final class ClusterTls {
    private static final Logger LOG = System.getLogger(ClusterTls.class.getName());

    private final KeyCertificates certificates;
    private final ServerClaims claims = new ServerClaims();
    private volatile Set<InetSocketAddress> older = Set.of();
    private volatile boolean clearAnswered;
    private final Optional<Path> mark;
    private volatile boolean agentKeys;

    /**
     * @param encrypt the cluster's key or an agent key
     * @param mark file that is made once an agent key was seen, and counts at later starts; empty for none
     */
    ClusterTls(String encrypt, Optional<Path> mark) {
        this.certificates = KeyCertificates.of(encrypt);
        this.mark = mark;
        this.agentKeys = AgentKey.isMeant(encrypt) || mark.filter(Files::exists).isPresent();
        this.clearAnswered = !agentKeys;
    }

    /** Takes over who is in the cluster now. */
    void follow(Peer self, Collection<Peer> members) {
        List<Peer> others = members.stream()
                .filter(peer -> !peer.member().id().equals(self.member().id()) && peer.expectedBack())
                .toList();
        claims.follow(members);
        if (!agentKeys) {
            lookForAgentKeys(members);
        }
        if (agentKeys) {
            older = Set.of();
            clearAnswered = false;
            return;
        }
        List<Peer> before = others.stream()
                .filter(peer -> peer.attribute(Peer.RPC_TLS).isEmpty())
                .toList();
        older = before.stream()
                .filter(peer -> peer.member().present()) // another node may have the address of one that is gone
                .map(peer -> RpcClients.address(peer.member()))
                .collect(Collectors.toUnmodifiableSet());
        clearAnswered = others.isEmpty() || !before.isEmpty();
    }

    /** What members say of themselves, compared with their certificates. */
    ServerClaims claims() {
        return claims;
    }

    /**
     * Whoever has an agent key could say in gossip that it is of an older version, and so be shown the token, with which it could
     * act as a server. So the first node with such a key ends the use of the token.
     */
    private void lookForAgentKeys(Collection<Peer> members) {
        Optional<Peer> first = members.stream()
                .filter(peer -> peer.attribute(Peer.RPC_TLS).equals(Optional.of(Peer.AGENT_KEY)))
                .findFirst();
        if (first.isPresent()) {
            agentKeys = true;
            List<String> cutOff = members.stream()
                    .filter(peer ->
                            peer.expectedBack() && peer.attribute(Peer.RPC_TLS).isEmpty())
                    .map(peer -> VisibleText.of(peer.member().name()))
                    .toList();
            if (!cutOff.isEmpty()) {
                LOG.log(
                        Level.WARNING,
                        "members that do not encrypt RPC are cut off, since node={0} has an agent key; upgrade nodes={1}",
                        VisibleText.of(first.get().member().name()),
                        cutOff);
            }
            mark.ifPresent(ClusterTls::make);
        }
    }

    private static void make(Path mark) {
        try {
            DurableText.replace(mark, "A member has an agent key: RPC is only used with encryption.\n");
        } catch (IOException e) { // the next start learns it from the members
            LOG.log(Level.WARNING, "cannot write file={0} reason=\"{1}\"", mark, e);
        }
    }

    /** Whether the caller's key suffices for this call. @param session of the connection on which it came */
    boolean mayCall(SSLSession session, MethodDescriptor<?, ?> method) {
        return kind(session).filter(key -> CallRules.mayCall(key, method)).isPresent();
    }

    /** Whether the node at this address may get this call. */
    boolean mayAnswer(InetSocketAddress address, Attributes connection, MethodDescriptor<?, ?> method) {
        Optional<KeyKind> key = Optional.ofNullable(connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                .flatMap(this::kind);
        boolean may = key.filter(shown -> CallRules.mayAnswer(shown, method))
                .filter(shown -> shown == KeyKind.CLUSTER || !claims.madeAt(address))
                .isPresent();
        if (!may) {
            claims.disprove(address);
        }
        return may;
    }

    private Optional<KeyKind> kind(SSLSession session) {
        try {
            return certificates.kind((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty(); // both sides of our connections show one
        }
    }

    /** Whether the member there is of a version that only knows the token. */
    boolean isOlder(InetSocketAddress address) {
        return older.contains(address);
    }

    /**
     * Whether calls in the clear are answered if they have the token: while a member is of an older version, or none is
     * known yet.
     */
    boolean answersClear() {
        return clearAnswered;
    }

    /** For a server's socket. */
    SslContext server() {
        return context(false, ClientAuth.REQUIRE);
    }

    /** For connections to servers. */
    SslContext client() {
        return context(true, ClientAuth.NONE);
    }

    /** Netty's builder would load Bouncy Castle's whole provider, which costs each start half a second. */
    private SslContext context(boolean client, ClientAuth clientAuth) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    new KeyManager[] {certificates.identity()},
                    new TrustManager[] {new SameCluster(certificates)},
                    null);
            // Only version 1.3 hides the certificates from those who listen.
            return TlsFiles.forGrpc(context, client, clientAuth, "TLSv1.3");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("TLS with the cluster's key: " + e.getMessage(), e);
        }
    }

    /** Trusts whoever has a key of this cluster, at any address. */
    private static final class SameCluster extends X509ExtendedTrustManager {
        private final KeyCertificates certificates;

        SameCluster(KeyCertificates certificates) {
            this.certificates = Objects.requireNonNull(certificates, "certificates");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            certificates.check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            certificates.check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            certificates.check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            certificates.check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            certificates.check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            certificates.check(chain);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
