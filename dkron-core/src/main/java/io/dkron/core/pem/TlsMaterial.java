package io.dkron.core.pem;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** One version of a node's certificate, key and authorities, in the forms that client libraries accept. Immutable. */
public final class TlsMaterial {
    private final Optional<PrivateKey> key;
    private final List<X509Certificate> chain;
    private final List<X509Certificate> serverAuthorities;
    private final Optional<KeyManager> keyManager;
    private final TrustManager trustManager;
    private final SSLContext context = SSLContext.getInstance("TLS");

    TlsMaterial(
            Optional<PrivateKey> key,
            List<X509Certificate> chain,
            List<X509Certificate> serverAuthorities,
            List<X509Certificate> clientAuthorities)
            throws IOException, GeneralSecurityException {
        this.key = key;
        this.chain = chain;
        this.serverAuthorities = serverAuthorities;
        keyManager = key.isEmpty() ? Optional.empty() : Optional.of(TlsManagers.identity(key.get(), chain));
        trustManager = new PeerTrustManager(TlsManagers.trust(serverAuthorities), TlsManagers.trust(clientAuthorities));
        context.init(keyManagers(), new TrustManager[] {trustManager}, null);
    }

    /** One, or none if there is no certificate. */
    public KeyManager[] keyManagers() {
        return keyManager.stream().toArray(KeyManager[]::new);
    }

    public TrustManager trustManager() {
        return trustManager;
    }

    public SSLContext context() {
        return context;
    }

    /** A new PKCS #12 store with the authorities for servers, and with the key under an empty password. */
    public KeyStore keyStore() throws IOException, GeneralSecurityException {
        KeyStore store = PemParser.trustStore(serverAuthorities);
        if (key.isPresent()) {
            store.setKeyEntry("node", key.get(), new char[0], chain.toArray(X509Certificate[]::new));
        }
        return store;
    }
}
