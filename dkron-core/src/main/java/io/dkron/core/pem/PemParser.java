package io.dkron.core.pem;

import io.dkron.core.text.SavedText;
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
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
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
    private static final Pattern KEY_BLOCK =
            Pattern.compile("(?s)-----BEGIN ([A-Z ]*PRIVATE KEY|EC PARAMETERS)-----.*?-----END \\1-----");
    private static final Pattern BLOCK_END = Pattern.compile("-----END [A-Z0-9 ]+-----");
    private static final String PKCS8 = "PRIVATE KEY";

    private PemParser() {}

    /** The certificates in their order; empty if there are none. */
    public static List<X509Certificate> certificates(byte[] pem) throws CertificateException {
        String text = text(pem);
        // The JDK also reads DER, but fails at a key, and takes a text that begins with "0" for DER.
        byte[] input = text.contains("-----BEGIN ") ? certificateBlocks(text) : pem;
        return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(input)).stream()
                .map(X509Certificate.class::cast)
                .toList();
    }

    private static byte[] certificateBlocks(String text) throws CertificateException {
        String blocks = KEY_BLOCK.matcher(text).replaceAll("");
        int last = blocks.lastIndexOf("-----BEGIN ");
        // Java 25 would leave that block out without an error.
        if (last >= 0 && !BLOCK_END.matcher(blocks).find(last)) {
            throw new CertificateException("the last block has no END line, so the file is incomplete");
        }
        return ("\n" + blocks).getBytes(StandardCharsets.ISO_8859_1);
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

    /**
     * The first unencrypted PKCS #8 key, the only form that the clients of all stores read; empty if there is none.
     *
     * @throws InvalidKeySpecException if it is damaged, or not an RSA, EC or EdDSA key
     */
    public static Optional<PrivateKey> pkcs8Key(byte[] pem) throws InvalidKeySpecException {
        Optional<MatchResult> block =
                blocks(pem).filter(each -> each.group(1).equals(PKCS8)).findFirst();
        return block.isEmpty() ? Optional.empty() : Optional.of(decode(content(block.get())));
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
        String text = SavedText.decode(pem)
                .match(decoded -> decoded, problems -> new String(pem, StandardCharsets.ISO_8859_1));
        return text.replace("\uFEFF", "")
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
