package io.dkron.agent.pem;

import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.pem.TlsManagers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * What a node trusts when it calls the operator's services: the JDK's authorities, and those of {@code outbound-ca-file}.
 * The JVM's default stays as it is, so that jobs, logins and stores do not trust them too. Immutable.
 */
public final class OutboundTls {
    /** Only the JDK's authorities, which are loaded at the first use. */
    public static final OutboundTls JDK = new OutboundTls(List.of(), Optional.empty());

    private final List<X509Certificate> certificates;
    private final Optional<SSLContext> context;

    private OutboundTls(List<X509Certificate> certificates, Optional<SSLContext> context) {
        this.certificates = List.copyOf(certificates);
        this.context = context;
    }

    /**
     * Reads the file, if one is set.
     *
     * @throws IllegalStateException naming the setting, and what is wrong with its file
     */
    public static OutboundTls of(Settings settings) {
        return settings.path(Setting.OUTBOUND_CA_FILE).map(OutboundTls::read).orElse(JDK);
    }

    private static OutboundTls read(Path file) {
        String setting = Setting.OUTBOUND_CA_FILE.key() + ": ";
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IllegalStateException(setting + file + ": is not a readable file");
        }
        try {
            return trusting(Pem.certificates(file));
        } catch (IOException e) {
            throw new IllegalStateException(setting + e.getMessage(), e);
        }
    }

    /** Trusts these besides the JDK's authorities. */
    public static OutboundTls trusting(List<X509Certificate> certificates) throws IOException {
        if (certificates.isEmpty()) {
            return JDK;
        }
        try {
            TrustManager trust = TlsManagers.trust(withJdkAuthorities(certificates));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {trust}, null);
            return new OutboundTls(certificates, Optional.of(context));
        } catch (GeneralSecurityException e) {
            throw new IOException("TLS is not available: " + e.getMessage(), e);
        }
    }

    static List<X509Certificate> withJdkAuthorities(List<X509Certificate> certificates)
            throws GeneralSecurityException {
        List<X509Certificate> all = new ArrayList<>(certificates);
        all.addAll(TlsManagers.jdkAuthorities());
        return all;
    }

    /** Those that are trusted besides the JDK's. */
    public List<X509Certificate> certificates() {
        return certificates;
    }

    /** @throws IOException if the JVM's own TLS configuration is broken */
    public SSLContext context() throws IOException {
        try {
            return context.isPresent() ? context.get() : SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
