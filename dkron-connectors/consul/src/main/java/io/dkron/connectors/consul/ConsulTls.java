package io.dkron.connectors.consul;

import io.dkron.core.pem.PemParser;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Sets up TLS with the files of a request. */
final class ConsulTls {
    private ConsulTls() {}

    /** @throws StoreException if a file cannot be used; the message names it */
    static SSLContext context(StoreRequest.Tls tls) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(own(tls), trusted(tls), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new StoreException("consul: TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    /** Trusts the certificates in the CA file, or those of the platform if there is none. */
    private static TrustManager[] trusted(StoreRequest.Tls tls) throws IOException, GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        if (tls.caFile().isEmpty()) {
            factory.init((KeyStore) null); // means the platform's
            return factory.getTrustManagers();
        }
        factory.init(PemParser.trustStore(certificates(Path.of(tls.caFile()))));
        return factory.getTrustManagers();
    }

    private static KeyManager[] own(StoreRequest.Tls tls) throws IOException, GeneralSecurityException {
        if (tls.certFile().isEmpty()) {
            return new KeyManager[0];
        }
        KeyStore store = PemParser.keyStore(key(Path.of(tls.keyFile())), certificates(Path.of(tls.certFile())));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, new char[0]);
        return factory.getKeyManagers();
    }

    private static List<X509Certificate> certificates(Path file) throws IOException {
        try {
            List<X509Certificate> found = PemParser.certificates(Files.readAllBytes(file));
            if (found.isEmpty()) {
                throw new IOException(file + " contains no certificate");
            }
            return found;
        } catch (IOException | GeneralSecurityException e) {
            throw new IOException(file + " is not a readable PEM file of certificates (" + e.getMessage() + ")", e);
        }
    }

    private static PrivateKey key(Path file) throws IOException {
        try {
            return PemParser.pkcs8Key(Files.readAllBytes(file)).orElseThrow(InvalidKeySpecException::new);
        } catch (IOException e) {
            throw new IOException(file + " cannot be read (" + e.getMessage() + ")", e);
        } catch (InvalidKeySpecException e) {
            throw new IOException(
                    file + " contains no private key as PEM, in PKCS #8 without a password; convert it with: openssl"
                            + " pkcs8 -topk8 -nocrypt -in OLD -out NEW",
                    e);
        }
    }
}
