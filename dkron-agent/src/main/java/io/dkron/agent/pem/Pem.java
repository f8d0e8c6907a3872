package io.dkron.agent.pem;

import io.dkron.core.pem.PemParser;
import io.dkron.core.pem.TlsManagers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.util.List;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Certificates and keys from PEM files, and the TLS managers that use them. {@link PemParser} knows the format. */
public final class Pem {
    private Pem() {}

    /**
     * The certificates of a file, at least one, in its order.
     *
     * @throws IOException saying what is wrong with the file
     */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        return certificates(file, false);
    }

    /** Like {@link #certificates(Path)}, for the authorities of clients. */
    public static List<X509Certificate> clientAuthorities(Path file) throws IOException {
        return certificates(file, true);
    }

    private static List<X509Certificate> certificates(Path file, boolean ofClients) throws IOException {
        try {
            byte[] pem = Files.readAllBytes(file);
            List<X509Certificate> found = ofClients ? PemParser.clientAuthorities(pem) : PemParser.certificates(pem);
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
        return TlsManagers.belong(certificate, key);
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
        return TlsManagers.identity(key, List.of(chain));
    }

    /** Trusts certificates that these authorities signed. @throws IOException saying what is wrong with the file */
    public static X509ExtendedTrustManager trust(Path authorities) throws IOException {
        try {
            return TlsManagers.trust(certificates(authorities));
        } catch (GeneralSecurityException e) {
            throw new IOException(authorities + ": " + e.getMessage(), e);
        }
    }
}
