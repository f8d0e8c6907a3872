package io.dkron.kubernetes.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.agent.pem.Pem;
import io.dkron.core.pem.PemParser;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;

/** Creates the TLS context of a login. The client's own takes EC keys in PKCS #8 for RSA keys. Stateless. */
final class TlsFactory {
    private TlsFactory() {}

    static SSLContext create(ClientLogin login) throws LoginException {
        ApiEndpoint endpoint = login.endpoint();
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(identity(login), trust(endpoint), null);
            return endpoint.serverName().isEmpty() ? context : new ServerNameContext(context, endpoint.serverName());
        } catch (GeneralSecurityException | IOException e) {
            throw new LoginException("the certificates or the key for the API server cannot be used: " + e);
        }
    }

    private static TrustManager[] trust(ApiEndpoint endpoint)
            throws LoginException, GeneralSecurityException, IOException {
        if (endpoint.authorities().isEmpty()) {
            return SSLUtils.trustManagers(null, null, endpoint.insecure(), null, null);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(PemParser.trustStore(certificates(endpoint.authorities(), "the certificate-authority")));
        return factory.getTrustManagers();
    }

    private static KeyManager[] identity(ClientLogin login) throws LoginException, GeneralSecurityException {
        if (login.certificate().isEmpty()) {
            return new KeyManager[0];
        }
        List<X509Certificate> chain = certificates(login.certificate(), "the client-certificate");
        PrivateKey key;
        try {
            key = PemParser.privateKey(login.key().getBytes(UTF_8));
        } catch (InvalidKeySpecException e) {
            throw new LoginException("the client-key " + e.getMessage());
        }
        if (!Pem.belong(chain.get(0), key)) {
            throw new LoginException("the client-key does not belong to the client-certificate");
        }
        return new KeyManager[] {new FixedKeyManager(chain, key)};
    }

    private static List<X509Certificate> certificates(String pem, String source) throws LoginException {
        try {
            List<X509Certificate> found = PemParser.certificates(pem.getBytes(UTF_8));
            if (found.isEmpty()) {
                throw new LoginException(source + " holds no certificate");
            }
            return found;
        } catch (CertificateException e) {
            throw new LoginException(source + " is not in PEM form: " + e.getMessage());
        }
    }

    /** The JDK's managers withhold a certificate whose issuer the server does not name, which makes the call anonymous. */
    private static final class FixedKeyManager extends X509ExtendedKeyManager {
        private static final String ALIAS = "client";

        private final List<X509Certificate> chain;
        private final PrivateKey key;

        FixedKeyManager(List<X509Certificate> chain, PrivateKey key) {
            this.chain = chain;
            this.key = key;
        }

        @Override
        public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
            return ALIAS; // the JDK skips the key types that do not fit
        }

        @Override
        public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return ALIAS;
        }

        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return chain.toArray(X509Certificate[]::new);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return key;
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            throw new UnsupportedOperationException("only for clients");
        }

        @Override
        public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            throw new UnsupportedOperationException("only for clients");
        }
    }
}
