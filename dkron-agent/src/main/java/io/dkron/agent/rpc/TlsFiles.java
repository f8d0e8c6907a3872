package io.dkron.agent.rpc;

import io.dkron.agent.pem.Pem;
import io.dkron.core.pem.ReloadingTls;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2SecurityUtil;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** TLS for gRPC with certificates and keys from files, which {@link ReloadingTls} follows. Safe for many threads. */
public final class TlsFiles {
    private static final Logger LOG = System.getLogger(TlsFiles.class.getName());

    /**
     * The files.
     *
     * @param certificate with its chain, and its key; a server has both, a client may
     * @param trusted the authorities to trust; the JDK's own when there is none
     * @param clientsToo whether a server asks clients for a certificate of such an authority
     */
    public record Paths(Optional<Path> certificate, Optional<Path> key, Optional<Path> trusted, boolean clientsToo) {
        public Paths {
            if (certificate.isPresent() != key.isPresent()) {
                throw new IllegalArgumentException("cert-file and key-file belong together");
            }
            if (clientsToo && trusted.isEmpty()) {
                throw new IllegalArgumentException("client-cert-auth needs trusted-ca-file");
            }
        }
    }

    private final Paths paths;
    private final ReloadingTls tls;

    private TlsFiles(Paths paths) throws IOException {
        this.paths = paths;
        this.tls = new ReloadingTls(
                text(paths.certificate()), text(paths.key()), text(paths.trusted()), Files::readAllBytes, LOG);
    }

    private static String text(Optional<Path> file) {
        return file.map(Path::toString).orElse("");
    }

    /**
     * Reads the files.
     *
     * @throws UncheckedIOException naming the file, and what is wrong with it
     */
    public static TlsFiles read(Paths paths) {
        try {
            return new TlsFiles(paths);
        } catch (IOException e) {
            throw new UncheckedIOException("TLS: " + e.getMessage(), e);
        }
    }

    /**
     * Makes sockets to servers whose certificates authorities of that file have signed.
     *
     * @throws IOException naming the file, and what is wrong with it
     */
    public static SSLSocketFactory trusting(Path authorities) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {Pem.trust(authorities)}, null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Reads the files again. @return what is wrong with them, nothing is changed then; empty when they are in use */
    public Optional<String> reload() {
        return tls.reload();
    }

    /** For a server's socket. */
    SslContext server() {
        return forGrpc(tls.context(), false, paths.clientsToo() ? ClientAuth.REQUIRE : ClientAuth.NONE);
    }

    /** For connections to servers. */
    SslContext client() {
        return forGrpc(tls.context(), true, ClientAuth.NONE);
    }

    /** @param protocols the versions of TLS; Netty's default if there are none */
    static SslContext forGrpc(SSLContext context, boolean client, ClientAuth clientAuth, String... protocols) {
        ApplicationProtocolConfig http2 = new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                ApplicationProtocolNames.HTTP_2);
        return new JdkSslContext(
                context,
                client,
                Http2SecurityUtil.CIPHERS,
                SupportedCipherSuiteFilter.INSTANCE,
                http2,
                clientAuth,
                protocols.length == 0 ? null : protocols,
                false);
    }
}
