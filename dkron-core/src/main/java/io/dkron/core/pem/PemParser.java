package io.dkron.core.pem;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A parser for the content of PEM files. The message of an exception about a key reads on from the file's name ("holds
 * no ...") and never contains the key. Stateless.
 */
public final class PemParser {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\\s]+)-----END \\1-----");
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN (.+)-----");
    private static final String TRUSTED = "TRUSTED CERTIFICATE";
    private static final Set<String> CERTIFICATES = Set.of("CERTIFICATE", "X509 CERTIFICATE", TRUSTED, "PKCS7");
    private static final String PKCS8 = "PRIVATE KEY";

    private PemParser() {}

    /**
     * The certificates in their order; empty if there are none. As in OpenSSL, other blocks and the text between blocks
     * are skipped, and so is a certificate whose trust settings exclude TLS servers.
     */
    public static List<X509Certificate> certificates(byte[] pem) throws CertificateException {
        return certificates(pem, TrustSettings.SERVER_AUTH);
    }

    /** Like {@link #certificates(byte[])}, but without those whose trust settings exclude TLS clients. */
    public static List<X509Certificate> clientAuthorities(byte[] pem) throws CertificateException {
        return certificates(pem, TrustSettings.CLIENT_AUTH);
    }

    private static List<X509Certificate> certificates(byte[] pem, String purpose) throws CertificateException {
        String text = text(pem);
        if (!text.contains("-----BEGIN ")) {
            return fromDer(pem);
        }
        List<X509Certificate> found = new ArrayList<>();
        List<String> lines = text.lines().toList();
        int at = 0;
        while (at < lines.size()) {
            Matcher begin = BEGIN.matcher(lines.get(at));
            if (begin.matches()) {
                int end = endOfBlock(lines, at, begin.group(1));
                if (CERTIFICATES.contains(begin.group(1))) {
                    String base64 = String.join("", lines.subList(at + 1, end));
                    found.addAll(fromBlock(begin.group(1), base64, at + 1, purpose));
                }
                at = end;
            } else if (at == lines.size() - 1 && lines.get(at).startsWith("-----B")) {
                throw incomplete(at);
            }
            at++;
        }
        return List.copyOf(found);
    }

    private static int endOfBlock(List<String> lines, int begin, String label) throws CertificateException {
        for (int at = begin + 1; at < lines.size() && !lines.get(at).contains("-----BEGIN "); at++) {
            if (lines.get(at).equals("-----END " + label + "-----")) {
                return at;
            }
        }
        throw incomplete(begin);
    }

    private static CertificateException incomplete(int begin) {
        return new CertificateException(
                "the block in line " + (begin + 1) + " has no END line, so the file is incomplete");
    }

    private static List<X509Certificate> fromBlock(String label, String base64, int line, String purpose)
            throws CertificateException {
        try {
            byte[] der = Base64.getMimeDecoder().decode(base64);
            if (label.equals("PKCS7")) {
                return fromDer(der);
            }
            X509Certificate certificate = (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
            return !label.equals(TRUSTED) || TrustSettings.allow(der, purpose) ? List.of(certificate) : List.of();
        } catch (IllegalArgumentException | CertificateException e) {
            throw new CertificateException("the certificate in line " + line + " is damaged: " + e.getMessage(), e);
        }
    }

    private static List<X509Certificate> fromDer(byte[] der) throws CertificateException {
        return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der)).stream()
                .map(X509Certificate.class::cast)
                .toList();
    }

    /** The first private key: PKCS #8, PKCS #1 or SEC 1, not encrypted. */
    public static PrivateKey privateKey(byte[] pem) throws InvalidKeySpecException {
        MatchResult block = blocks(pem)
                .filter(each -> each.group(1).endsWith(PKCS8))
                .findFirst()
                .orElseThrow(
                        () -> new InvalidKeySpecException("holds no private key in PEM form, or an encrypted one"));
        String label = block.group(1);
        try {
            return decode(
                    switch (label) {
                        case PKCS8 -> content(block);
                        case "RSA PRIVATE KEY" -> LegacyKeys.rsa(content(block));
                        case "EC PRIVATE KEY" -> LegacyKeys.curve(content(block));
                        default -> throw unusable(label, "which cannot be read");
                    });
        } catch (IOException e) {
            throw unusable(label, e.getMessage());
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

    private static Stream<MatchResult> blocks(byte[] pem) {
        return BLOCK.matcher(text(pem)).results();
    }

    /** Undoes what editors and {@code cat} do to PEM files. The JDK would refuse them. */
    private static String text(byte[] pem) {
        // PEM is ASCII, so this drops only byte-order marks, the zero bytes of UTF-16, and letters in comments.
        return new String(pem, StandardCharsets.US_ASCII)
                .replaceAll("[\0\uFFFD]", "")
                .replace("----------BEGIN ", "-----\n-----BEGIN ")
                .lines()
                .map(String::stripTrailing)
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static byte[] content(MatchResult block) throws InvalidKeySpecException {
        try {
            return Base64.getMimeDecoder().decode(block.group(2));
        } catch (IllegalArgumentException e) {
            throw new InvalidKeySpecException("holds a private key that is not valid base64", e);
        }
    }

    private static PrivateKey decode(byte[] pkcs8) throws InvalidKeySpecException {
        PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(pkcs8);
        for (String algorithm : List.of("RSA", "EC", "EdDSA")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(spec);
            } catch (GeneralSecurityException e) {
                // The label does not name the algorithm: try the next one.
            }
        }
        throw new InvalidKeySpecException("holds a private key of an unknown kind; RSA, EC and EdDSA are known");
    }

    private static InvalidKeySpecException unusable(String label, String why) {
        return new InvalidKeySpecException(
                "holds \"" + label + "\", " + why + "; change it by: openssl pkcs8 -topk8 -nocrypt -in OLD -out NEW");
    }
}
