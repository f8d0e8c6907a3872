package io.dkron.agent.rpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * TLS without files: both sides prove that they have the cluster's key or an agent key, and never send it, nor anything that
 * others could use again. Safe for many threads.
 */
final class ClusterTls {

    private final KeyCertificates certificates;
    private final ServerClaims claims = new ServerClaims();

    /** @param encrypt the cluster's key or an agent key */
    ClusterTls(String encrypt) {
        this.certificates = KeyCertificates.of(encrypt);
    }

    /** What members say of themselves, compared with their certificates. */
    ServerClaims claims() {
        return claims;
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
