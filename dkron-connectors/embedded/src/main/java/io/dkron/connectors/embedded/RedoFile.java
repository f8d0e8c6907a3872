package io.dkron.connectors.embedded;

import io.dkron.core.store.Batch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import org.h2.mvstore.WriteBuffer;

/**
 * The changes since the last commit of the store file. Appending them costs a small part of a commit, which writes every
 * changed page again. With this file a killed process loses nothing, even for tools that read a store without its log.
 * It is never forced: after a power failure the Raft log supplies what is missing.
 *
 * <p>A record has its length and checksum, index and hash of the store before and after it, and its changes. It counts only
 * if it continues the state before it, so the remains of earlier records do no harm. One thread at a time writes.
 */
final class RedoFile implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(RedoFile.class.getName());
    private static final int HEADER = 2 * Integer.BYTES;
    private static final int POSITIONS = 4 * Long.BYTES;
    private static final int USUAL_BYTES = 64 << 10;

    private final Path path;
    private final RandomAccessFile file; // a channel would be closed by an interrupt
    private final WriteBuffer record = new WriteBuffer(USUAL_BYTES);
    private long end;

    /** A batch that was not refused, and the version that its keys got. */
    record Change(long version, Batch batch) {}

    /** Creates the file if it is missing. */
    RedoFile(Path path) throws IOException {
        this.path = path;
        file = new RandomAccessFile(path.toFile(), "rw");
    }

    /**
     * Passes on each put and delete that follows the given state. Call it once, before the first append.
     *
     * @return the state after them
     */
    Applied replay(Applied from, BiConsumer<String, Optional<StoredValue>> each) throws IOException {
        Applied now = from;
        for (Optional<ByteBuffer> next = read(now); next.isPresent(); next = read(now)) {
            ByteBuffer in = next.get();
            now = new Applied(from.storeId(), in.getLong(), in.getLong());
            while (in.hasRemaining()) {
                String key = KeyType.text(KeyType.INSTANCE.read(in));
                each.accept(key, in.get() == 0 ? Optional.empty() : Optional.of(ValueType.INSTANCE.read(in)));
            }
            end += HEADER + in.capacity();
        }
        return now;
    }

    /** The next record, if it is whole and follows that state. */
    private Optional<ByteBuffer> read(Applied before) throws IOException {
        long left = file.length() - end - HEADER;
        if (left < POSITIONS) {
            return Optional.empty();
        }
        file.seek(end);
        int length = file.readInt();
        int checksum = file.readInt();
        // Where a record has ended, any bytes of an older one can stand. They must not decide how much is allocated.
        if (file.readLong() != before.index() || file.readLong() != before.hash()) {
            return Optional.empty();
        }
        if (length >= POSITIONS && length <= left) {
            byte[] bytes = new byte[length];
            file.seek(end + HEADER);
            file.readFully(bytes);
            if (checksum(bytes, 0, length) == checksum) {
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

    /** @throws UncheckedIOException if the disk fails; the record may be there or not */
    void append(Applied before, Applied after, List<Change> changes) {
        record.clear().putLong(0); // room for the header
        record.putLong(before.index())
                .putLong(before.hash())
                .putLong(after.index())
                .putLong(after.hash());
        for (Change change : changes) {
            change.batch().writes().forEach((key, value) -> {
                KeyType.INSTANCE.write(record, KeyType.bytes(key));
                record.put((byte) (value.isPresent() ? 1 : 0));
                if (value.isPresent()) {
                    ValueType.INSTANCE.write(record, new StoredValue(change.version(), value.get()));
                }
            });
        }
        int size = record.position();
        byte[] bytes = record.getBuffer().array();
        record.putInt(0, size - HEADER).putInt(Integer.BYTES, checksum(bytes, HEADER, size - HEADER));
        try {
            file.seek(end);
            file.write(bytes, 0, size);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        end += size;
    }

    /** The bytes of the records that count. */
    long size() {
        return end;
    }

    /** The store file has all changes now. The next record overwrites the first, which needs no new space on the disk. */
    void rewind() {
        end = 0;
    }

    private static int checksum(byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, length);
        return (int) crc.getValue();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
