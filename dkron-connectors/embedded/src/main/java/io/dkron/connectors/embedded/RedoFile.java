package io.dkron.connectors.embedded;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;

/**
 * Reads the changes that a killed server made after the last commit of its {@link MvStoreFile}. They were never forced:
 * after a power failure the Raft log supplies what is missing.
 *
 * <p>A record has its length and checksum, index and hash of the store before and after it, and its changes. It counts only
 * if it continues the state before it, so the remains of earlier records do no harm.
 */
final class RedoFile {
    private static final System.Logger LOG = System.getLogger(RedoFile.class.getName());
    private static final int HEADER = 2 * Integer.BYTES;
    private static final int POSITIONS = 4 * Long.BYTES;

    private RedoFile() {}

    /**
     * Passes on each put and delete that follows the given state.
     *
     * @param path need not exist
     * @return the state after them
     */
    static Applied replay(Path path, Applied from, BiConsumer<byte[], Optional<StoredValue>> each) throws IOException {
        if (Files.notExists(path)) {
            return from;
        }
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            Applied now = from;
            for (Optional<ByteBuffer> next = read(path, file, now); next.isPresent(); next = read(path, file, now)) {
                ByteBuffer in = next.get();
                now = new Applied(from.storeId(), in.getLong(), in.getLong());
                while (in.hasRemaining()) {
                    byte[] key = KeyType.INSTANCE.read(in);
                    each.accept(key, in.get() == 0 ? Optional.empty() : Optional.of(ValueType.INSTANCE.read(in)));
                }
            }
            return now;
        }
    }

    /** The next record, if it is whole and follows that state. */
    private static Optional<ByteBuffer> read(Path path, RandomAccessFile file, Applied before) throws IOException {
        long start = file.getFilePointer() + HEADER;
        long left = file.length() - start;
        if (left < POSITIONS) {
            return Optional.empty();
        }
        int length = file.readInt();
        int checksum = file.readInt();
        // Where a record has ended, any bytes of an older one can stand. They must not decide how much is allocated.
        if (file.readLong() != before.index() || file.readLong() != before.hash()) {
            return Optional.empty();
        }
        if (length >= POSITIONS && length <= left) {
            byte[] bytes = new byte[length];
            file.seek(start);
            file.readFully(bytes);
            CRC32C crc = new CRC32C();
            crc.update(bytes);
            if ((int) crc.getValue() == checksum) {
                return Optional.of(ByteBuffer.wrap(bytes).position(2 * Long.BYTES));
            }
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "redo file damaged file={0} applied={1}; later batches are only in the Raft log, from which a server takes them",
                path,
                Long.toString(before.index()));
        return Optional.empty();
    }
}
