package io.dkron.core.pem;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.openssl.CertificateTrustBlock;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.X509TrustedCertificateBlock;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/**
 * Reads PEM files with Bouncy Castle, into the JDK's own certificates and keys. The message of an exception about a key
 * reads on from the file's name ("holds no ...") and never contains the key. Stateless.
 */
public final class PemParser {
    /**
     * Where a block begins, also right after the previous one and in a last line that is cut off. Bouncy Castle would
     * skip both in silence, so it gets one block at a time.
     */
    private static final Pattern BEGIN = Pattern.compile("(?m)(?<=^|-----)(?=-----BEGIN .+-----|-----B.*\\z)");

    private static final Pattern KEY = Pattern.compile("-----BEGIN ([A-Z0-9 ]*PRIVATE KEY)-----[^#]*-----END \\1-----");

    private PemParser() {}

    /**
     * The certificates in their order; empty if there are none. As in OpenSSL, other blocks and the text between blocks
     * are skipped, and so is a certificate whose trust settings exclude TLS servers.
     */
    public static List<X509Certificate> certificates(byte[] pem) throws CertificateException {
        return certificates(pem, KeyPurposeId.id_kp_serverAuth);
    }

    /** Like {@link #certificates(byte[])}, but without those whose trust settings exclude TLS clients. */
    public static List<X509Certificate> clientAuthorities(byte[] pem) throws CertificateException {
        return certificates(pem, KeyPurposeId.id_kp_clientAuth);
    }

    private static List<X509Certificate> certificates(byte[] pem, KeyPurposeId purpose) throws CertificateException {
        String text = text(pem);
        if (!text.contains("-----BEGIN ")) {
            return fromDer(pem);
        }
        List<X509Certificate> found = new ArrayList<>();
        long line = 1;
        for (String part : BEGIN.split(text, -1)) {
            try {
                found.addAll(BEGIN.matcher(part).lookingAt() ? fromBlock(part, purpose) : List.of());
            } catch (IOException | CertificateException | IllegalArgumentException | IllegalStateException e) {
                throw new CertificateException(
                        "the block in line " + line + " is damaged or incomplete: " + e.getMessage(), e);
            }
            line += part.chars().filter(c -> c == '\n').count();
        }
        return List.copyOf(found);
    }

    private static List<X509Certificate> fromBlock(String text, KeyPurposeId purpose)
            throws IOException, CertificateException {
        PemObject block = new PemReader(new StringReader(text)).readPemObject();
        if (block == null) {
            throw new IOException("its BEGIN line is not valid");
        }
        return switch (block.getType()) {
            case "CERTIFICATE", "X509 CERTIFICATE" -> List.of(certificate(block));
            case "TRUSTED CERTIFICATE" -> isTrusted(block, purpose) ? List.of(certificate(block)) : List.of();
            case "PKCS7" -> fromDer(block.getContent());
            default -> List.of();
        };
    }

    /** System bundles list distrusted authorities too. The rule is {@code obj_trust} in OpenSSL's x509_trust.c. */
    private static boolean isTrusted(PemObject block, KeyPurposeId purpose) throws IOException {
        CertificateTrustBlock trust = new X509TrustedCertificateBlock(block.getContent()).getTrustBlock();
        if (trust == null) {
            return true;
        }
        Set<ASN1ObjectIdentifier> purposes = Set.of(purpose.toOID(), KeyPurposeId.anyExtendedKeyUsage.toOID());
        return Collections.disjoint(trust.getProhibitions(), purposes)
                && (trust.getUses().isEmpty() || !Collections.disjoint(trust.getUses(), purposes));
    }

    private static X509Certificate certificate(PemObject block) throws CertificateException {
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(block.getContent()));
    }

    private static List<X509Certificate> fromDer(byte[] der) throws CertificateException {
        return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der)).stream()
                .map(X509Certificate.class::cast)
                .toList();
    }

    /** The first private key: PKCS #8, PKCS #1 or SEC 1, not encrypted. */
    public static PrivateKey privateKey(byte[] pem) throws InvalidKeySpecException {
        Matcher block = KEY.matcher(text(pem));
        if (!block.find()) {
            throw new InvalidKeySpecException("holds no private key in PEM form");
        }
        try (PEMParser parser = new PEMParser(new StringReader(block.group()))) {
            return new JcaPEMKeyConverter()
                    .getPrivateKey(
                            switch (parser.readObject()) {
                                case PrivateKeyInfo key -> key;
                                case PEMKeyPair pair -> pair.getPrivateKeyInfo();
                                case null, default -> throw new IOException("no unencrypted key");
                            });
        } catch (IOException | IllegalArgumentException | IllegalStateException e) {
            throw new InvalidKeySpecException(
                    "holds \"" + block.group(1) + "\", which is encrypted, damaged or of an unknown kind; "
                            + "change it by: openssl pkcs8 -topk8 -nocrypt -in OLD -out NEW",
                    e);
        }
    }

    /** A key store in memory that trusts these certificates. */
    public static KeyStore trustStore(List<X509Certificate> authorities) throws IOException, GeneralSecurityException {
        KeyStore store = emptyStore();
        for (int i = 0; i < authorities.size(); i++) {
            store.setCertificateEntry("ca" + i, authorities.get(i));
        }
        return store;
    }

    /** A key store in memory with this key and its chain, under an empty password. */
    public static KeyStore keyStore(PrivateKey key, List<X509Certificate> chain)
            throws IOException, GeneralSecurityException {
        KeyStore store = emptyStore();
        store.setKeyEntry("node", key, new char[0], chain.toArray(X509Certificate[]::new));
        return store;
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    /** PEM is ASCII, so this drops only byte-order marks, the zero bytes of UTF-16, and letters in comments. */
    private static String text(byte[] pem) {
        return new String(pem, StandardCharsets.US_ASCII).replaceAll("[\0\uFFFD]", "");
    }
}
