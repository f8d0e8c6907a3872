package io.dkron.connectors.embedded;

import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** Copies a store into another engine, and verifies the copy. */
final class StoreConverter {
    private StoreConverter() {}

    /**
     * @param source must not change meanwhile
     * @throws IOException if the copy cannot be written, or does not read back as the source
     */
    static void copy(StoreEngine source, EngineType type, StoreDirectory directory) throws IOException {
        try (StoreEngine.Loader loader = directory.loadFetched(type)) {
            source.visit(applied -> {}, loader::put);
            loader.end(source.applied());
        }
        StoreEngine copy = type.open(directory.fetched(), true);
        try {
            if (!copy.applied().equals(source.applied()) || !Arrays.equals(digest(copy), digest(source))) {
                throw new IOException("the copy differs from the store");
            }
        } finally {
            copy.abandon();
        }
    }

    /** Of the index, the hash, and all keys with their versions and values. */
    private static byte[] digest(StoreEngine engine) throws IOException {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            StoreImage.write(engine, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            return digest.digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JDK has it
        }
    }
}
