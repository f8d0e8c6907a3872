package io.dkron.connectors.embedded;

import io.dkron.core.store.LocalStore;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * A whole store as a stream of bytes: magic number and format, index and hash, then each entry (length of the key, key,
 * version, length of the value, value) in order of keys, a length of 0, the number of entries and a CRC-32C of all
 * before it.
 */
final class StoreImage {
    private static final int MAGIC = 0x444b494d;
    private static final int FORM = 1;
    private static final int BUFFER = 64 << 10;
    private static final int LONGEST = 1 << 30;

    private StoreImage() {}

    static LocalStore.Position write(StoreEngine file, OutputStream out) throws IOException {
        CheckedOutputStream checked = new CheckedOutputStream(new BufferedOutputStream(out, BUFFER), new CRC32C());
        DataOutputStream data = new DataOutputStream(new BufferedOutputStream(checked, BUFFER));
        AtomicReference<Applied> moment = new AtomicReference<>();
        long[] count = {0};
        file.visit(
                applied -> {
                    moment.set(applied);
                    data.writeInt(MAGIC);
                    data.writeInt(FORM);
                    data.writeLong(applied.index());
                    data.writeLong(applied.hash());
                },
                (key, value) -> {
                    byte[] name = key.getBytes(StandardCharsets.UTF_8);
                    data.writeInt(name.length);
                    data.write(name);
                    data.writeLong(value.version());
                    data.writeInt(value.bytes().length);
                    data.write(value.bytes());
                    count[0]++;
                });
        data.writeInt(0);
        data.writeLong(count[0]);
        data.flush();
        data.writeLong(checked.getChecksum().getValue());
        data.flush();
        return new LocalStore.Position(moment.get().index(), moment.get().hash());
    }

    /**
     * Creates the {@linkplain StoreDirectory#fetched fetched} store of a directory from an image.
     *
     * @param storeId id of the new store
     * @throws IOException if the image is damaged or truncated, or the file cannot be written
     */
    static LocalStore.Position read(InputStream in, StoreDirectory directory, UUID storeId) throws IOException {
        // The checksum covers exactly the bytes that were read, so nothing above it may read ahead.
        CheckedInputStream checked = new CheckedInputStream(new BufferedInputStream(in, BUFFER), new CRC32C());
        DataInputStream data = new DataInputStream(checked);
        try (RocksLoader filling = directory.loadFetched()) {
            if (data.readInt() != MAGIC || data.readInt() != FORM) {
                throw new IOException("store image: unknown format");
            }
            LocalStore.Position position = new LocalStore.Position(data.readLong(), data.readLong());
            long count = entries(data, filling);
            long sum = checked.getChecksum().getValue();
            if (count < 0 || data.readLong() != sum) {
                throw new IOException("store image: damaged during transfer");
            }
            filling.end(new Applied(storeId, position.index(), position.hash()));
            return position;
        } catch (EOFException e) {
            throw new IOException("store image: truncated", e);
        } catch (RuntimeException e) { // the engine's
            throw new IOException(directory.fetched() + ": cannot be written: " + e.getMessage(), e);
        }
    }

    /** @return how many there are; -1 if that differs from the number at the end */
    private static long entries(DataInputStream data, RocksLoader filling) throws IOException {
        long count = 0;
        for (int length = data.readInt(); length != 0; length = data.readInt()) {
            String key = new String(bytes(data, length), StandardCharsets.UTF_8);
            long version = data.readLong();
            filling.put(key, new StoredValue(version, bytes(data, data.readInt())));
            count++;
        }
        return data.readLong() == count ? count : -1;
    }

    private static byte[] bytes(DataInputStream data, int length) throws IOException {
        if (length < 0 || length > LONGEST) {
            throw new IOException("store image: damaged during transfer");
        }
        byte[] bytes = data.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return bytes;
    }
}
