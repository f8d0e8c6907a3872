package io.dkron.core.pem;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Makes the JDK's key and trust managers from certificates and keys. Stateless. */
public final class TlsManagers {
    private static final byte[] SAMPLE = {1, 2, 3};

    private TlsManagers() {}

    /** Whether this is the key of that certificate. @throws GeneralSecurityException when the JDK cannot use them */
    public static boolean belong(X509Certificate certificate, PrivateKey key) throws GeneralSecurityException {
        String kind = certificate.getPublicKey().getAlgorithm();
        if (!kind.equals(key.getAlgorithm())) {
            return false;
        }
        Signature signature = Signature.getInstance(
                switch (kind) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> kind;
                });
        signature.initSign(key);
        signature.update(SAMPLE);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update(SAMPLE);
        try {
            return signature.verify(signed);
        } catch (SignatureException e) {
            return false; // the keys differ in length
        }
    }

    /** Presents this chain. */
    public static X509ExtendedKeyManager identity(PrivateKey key, List<X509Certificate> chain)
            throws IOException, GeneralSecurityException {
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(PemParser.keyStore(key, chain), new char[0]);
        return (X509ExtendedKeyManager) factory.getKeyManagers()[0];
    }

    /** Trusts certificates that these authorities signed. */
    public static X509ExtendedTrustManager trust(List<X509Certificate> authorities)
            throws IOException, GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(PemParser.trustStore(authorities));
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    /** The authorities that the JDK trusts by default. */
    public static List<X509Certificate> jdkAuthorities() throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init((KeyStore) null);
        return List.of(((X509ExtendedTrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
    }
}
