package io.dkron.connectors.embedded;

import io.dkron.core.store.StoreException;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/** Copies an MVStore file into RocksDB, and verifies the copy. */
final class StoreConverter {
    private static final System.Logger LOG = System.getLogger(StoreConverter.class.getName());

    /** Covers the version of an entry, its lengths, and its share of index and filter. */
    private static final int BYTES_PER_ENTRY = 32;

    /** Lets the server write its logs afterwards. */
    private static final long RESERVE = 16L << 20;

    private StoreConverter() {}

    /**
     * Creates the {@linkplain StoreDirectory#fetched fetched} store of the directory.
     *
     * @param freeBytes the space on its disk
     * @throws StoreException if that is too little; nothing is written then
     * @throws IOException if the copy cannot be written, or does not read back as the source
     */
    static void copy(StoreEngine source, StoreDirectory directory, long freeBytes) throws IOException {
        AtomicLong needed = new AtomicLong(RESERVE); // compression is not counted on
        source.visit(_ -> {}, (key, value) -> needed.addAndGet(BYTES_PER_ENTRY + key.length() + value.bytes().length));
        if (freeBytes < needed.get()) {
            throw new StoreException(directory.file() + ": converting it to RocksDB needs "
                    + Math.ceilDiv(needed.get(), 1 << 20) + " MB, but only " + (freeBytes >> 20)
                    + " MB are free; make room on its disk. The store is unchanged");
        }
        try (RocksLoader loader = directory.loadFetched()) {
            LOG.log(System.Logger.Level.INFO, "store conversion started file={0}", directory.file());
            source.visit(_ -> {}, loader::put);
            loader.end(source.applied());
        }
        RocksEngine copy = RocksEngine.open(directory.fetched());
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
