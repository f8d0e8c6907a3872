package io.dkron.agent.rpc;

import io.dkron.agent.pem.Pem;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A certificate that whoever has a key can make, and nobody else. It is the same on all nodes with that key and never ends:
 * what counts is its public key, and that the other side of a connection can sign with the private one. So it needs no
 * files, no authority and no clock.
 */
final class ClusterCertificate {
    /** Bytes of a secret from which a pair of Ed25519 keys follows. */
    static final int SECRET_BYTES = 32;

    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;
    private static final int INTEGER = 0x02;
    private static final int BITS = 0x03;
    private static final int TEXT = 0x0c;
    private static final int TIME = 0x18;
    private static final int VERSION = 0xa0;
    private static final byte[] ED25519 = der(SEQUENCE, new byte[] {0x06, 3, 0x2b, 0x65, 0x70});
    private static final int PUBLIC_BYTES = 32;
    /** RFC 8410: a sequence of the algorithm and a bit string. */
    private static final byte[] PUBLIC_HEAD = {SEQUENCE, 42, SEQUENCE, 5, 0x06, 3, 0x2b, 0x65, 0x70, BITS, 33, 0};

    private static final byte[] COMMON_NAME = {0x06, 3, 0x55, 0x04, 0x03};

    private final KeyPair keys;
    private final X509Certificate certificate;

    private ClusterCertificate(KeyPair keys, X509Certificate certificate) {
        this.keys = keys;
        this.certificate = certificate;
    }

    /** @param secret derived from a key for this purpose alone */
    static ClusterCertificate of(byte[] secret) {
        try {
            KeyPair keys = keys(secret);
            return new ClusterCertificate(keys, certificate(keys));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot make an Ed25519 certificate: " + e.getMessage(), e);
        }
    }

    /** Presents it to the other side of a connection. */
    X509ExtendedKeyManager identity() {
        try {
            return Pem.identity(keys.getPrivate(), certificate);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot use an Ed25519 certificate: " + e.getMessage(), e);
        }
    }

    /** The 32 bytes of its public key. */
    byte[] publicKey() {
        return publicKey(certificate);
    }

    /** The 32 bytes of a certificate's public key; empty if it is not of this kind. */
    static byte[] publicKey(X509Certificate shown) {
        byte[] encoded = shown.getPublicKey().getEncoded(); // of this kind: the key alone behind what says its kind
        boolean ours = encoded.length == PUBLIC_HEAD.length + PUBLIC_BYTES
                && Arrays.equals(encoded, 0, PUBLIC_HEAD.length, PUBLIC_HEAD, 0, PUBLIC_HEAD.length);
        return ours ? Arrays.copyOfRange(encoded, PUBLIC_HEAD.length, encoded.length) : new byte[0];
    }

    private static KeyPair keys(byte[] secret) throws GeneralSecurityException {
        if (secret.length != SECRET_BYTES) {
            throw new IllegalArgumentException("a secret has 32 bytes, not " + secret.length);
        }
        KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
        generator.initialize(NamedParameterSpec.ED25519, new Given(secret));
        KeyPair keys = generator.generateKeyPair();
        // A private key of Ed25519 is nothing but 32 random bytes. Were that not so here, nodes would not agree.
        if (!(keys.getPrivate() instanceof EdECPrivateKey made)
                || !Arrays.equals(made.getBytes().orElse(new byte[0]), secret)) {
            throw new GeneralSecurityException("its keys do not follow from their random bytes");
        }
        return keys;
    }

    /**
     * RFC 5280 and RFC 8410, as short as they allow. Bouncy Castle's builder would add 0.4 s to an agent's start of
     * 1.7 s, since the JVM verifies its signed jars and cannot keep their classes in the class-data archive.
     */
    private static X509Certificate certificate(KeyPair keys) throws GeneralSecurityException {
        byte[] name = der(SEQUENCE, der(SET, der(SEQUENCE, COMMON_NAME, der(TEXT, ascii("dkron cluster key")))));
        byte[] always = der(SEQUENCE, der(TIME, ascii("20000101000000Z")), der(TIME, ascii("99991231235959Z")));
        byte[] content = der(
                SEQUENCE,
                der(VERSION, der(INTEGER, new byte[] {2})),
                der(INTEGER, new byte[] {1}),
                ED25519,
                name,
                always,
                name,
                keys.getPublic().getEncoded());
        Signature signature = Signature.getInstance("Ed25519");
        signature.initSign(keys.getPrivate());
        signature.update(content);
        byte[] whole = der(SEQUENCE, content, ED25519, der(BITS, new byte[] {0}, signature.sign()));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(whole));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** One element of DER, with less than 64 kB in it. */
    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 255) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length > 127) {
            out.write(0x81);
        }
        out.write(length);
        List.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    /** The other side has another cluster key. */
    static final class OtherKeyException extends CertificateException {
        private static final long serialVersionUID = 1L;

        OtherKeyException() {
            super("the other node has another value of encrypt");
        }
    }

    /** Gives out bytes that are known before. */
    private static final class Given extends SecureRandom {
        private static final long serialVersionUID = 1L;

        private final byte[] bytes;

        Given(byte[] bytes) {
            this.bytes = bytes.clone();
        }

        @Override
        public void nextBytes(byte[] wanted) {
            if (wanted.length != bytes.length) {
                throw new IllegalStateException("asked for " + wanted.length + " random bytes, not 32");
            }
            System.arraycopy(bytes, 0, wanted, 0, bytes.length);
        }
    }
}
