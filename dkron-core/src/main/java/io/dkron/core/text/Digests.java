package io.dkron.core.text;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;

/** SHA-256 for ids that follow from their content. Pure. */
public final class Digests {
    private Digests() {}

    public static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** The first {@code length} bytes of the digest, in hexadecimal. */
    public static String hex(byte[] bytes, int length) {
        return HexFormat.of().formatHex(sha256(bytes), 0, length);
    }
}
