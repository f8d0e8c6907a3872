package io.dkron.agent.pem;

import io.dkron.core.pem.PemParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Certificates and keys from PEM files, and the TLS managers that use them. {@link PemParser} knows the format. */
public final class Pem {
    private static final byte[] SAMPLE = {1, 2, 3};

    private Pem() {}

    /**
     * The certificates of a file, at least one, in its order.
     *
     * @throws IOException saying what is wrong with the file
     */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        try {
            List<X509Certificate> found = PemParser.certificates(Files.readAllBytes(file));
            if (found.isEmpty()) {
                throw new IOException(file + ": holds no certificate");
            }
            return found;
        } catch (GeneralSecurityException e) {
            throw new IOException(file + ": is not a PEM file with certificates: " + e.getMessage(), e);
        }
    }

    /**
     * The private key of a file: PKCS #8, PKCS #1 or SEC 1, not encrypted.
     *
     * @throws IOException saying what is wrong, never with the key
     */
    public static PrivateKey key(Path file) throws IOException {
        try {
            return PemParser.privateKey(Files.readAllBytes(file));
        } catch (InvalidKeySpecException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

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
        return signature.verify(signed);
    }

    /** Presents these certificates, with their key. @throws IOException saying what is wrong with a file */
    public static X509ExtendedKeyManager identity(Path certificate, Path key) throws IOException {
        X509Certificate[] chain = certificates(certificate).toArray(X509Certificate[]::new);
        PrivateKey secret = key(key);
        try {
            return identity(secret, chain);
        } catch (GeneralSecurityException e) {
            throw new IOException(certificate + " with " + key + ": " + e.getMessage(), e);
        }
    }

    /** Presents these certificates. @throws GeneralSecurityException when the JDK cannot use them with that key */
    public static X509ExtendedKeyManager identity(PrivateKey key, X509Certificate... chain)
            throws IOException, GeneralSecurityException {
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(PemParser.keyStore(key, List.of(chain)), new char[0]);
        for (KeyManager each : factory.getKeyManagers()) {
            if (each instanceof X509ExtendedKeyManager found) {
                return found;
            }
        }
        throw new IOException("this JDK has no X.509 key manager");
    }

    /** Trusts certificates that these authorities signed. @throws IOException saying what is wrong with the file */
    public static X509ExtendedTrustManager trust(Path authorities) throws IOException {
        List<X509Certificate> certificates = certificates(authorities);
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(PemParser.trustStore(certificates));
            for (TrustManager each : factory.getTrustManagers()) {
                if (each instanceof X509ExtendedTrustManager found) {
                    return found;
                }
            }
        } catch (GeneralSecurityException e) {
            throw new IOException(authorities + ": " + e.getMessage(), e);
        }
        throw new IOException("this JDK has no X.509 trust manager");
    }
}
