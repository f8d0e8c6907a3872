package io.dkron.connectors.dynamodb;

import io.dkron.core.pem.PemParser;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * Sets which certificates the client trusts. DynamoDB identifies callers by their credentials, so there are no client
 * certificates.
 */
final class Tls {
    private Tls() {}

    /** @throws StoreException if the file of certificates cannot be read */
    static void apply(StoreRequest.Tls tls, UrlConnectionHttpClient.Builder http) {
        if (!tls.certFile().isEmpty()) {
            throw new StoreException(
                    "cert-file: DynamoDB takes no client certificates; use backend-username and" + " backend-password");
        }
        if (!tls.caFile().isEmpty()) {
            TrustManagerFactory trusted = trusted(Path.of(tls.caFile()));
            http.tlsTrustManagersProvider(trusted::getTrustManagers);
        }
    }

    private static TrustManagerFactory trusted(Path file) {
        try {
            List<X509Certificate> authorities = PemParser.certificates(Files.readAllBytes(file));
            if (authorities.isEmpty()) {
                throw new StoreException("trusted-ca-file: " + file + " contains no certificate");
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(PemParser.trustStore(authorities));
            return factory;
        } catch (IOException | GeneralSecurityException e) {
            throw new StoreException("trusted-ca-file: " + file + " cannot be read: " + e.getMessage(), e);
        }
    }
}
