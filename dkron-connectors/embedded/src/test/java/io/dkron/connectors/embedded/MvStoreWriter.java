package io.dkron.connectors.embedded;

import io.dkron.core.store.Batch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.SFChunk;
import org.h2.mvstore.SingleFileStore;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.StringDataType;

/** Writes a new store as release 1.0.0 did with MVStore. Closing it writes nothing, like a kill. */
final class MvStoreWriter implements AutoCloseable {
    static final BasicDataType<byte[]> KEYS = new Checksummed<>(
            KeyType.INSTANCE, (buffer, key) -> buffer.putVarInt(key.length).put(key));
    static final BasicDataType<StoredValue> VALUES = new Checksummed<>(
            ValueType.INSTANCE,
            (buffer, value) -> buffer.putVarLong(value.version())
                    .putVarInt(value.bytes().length)
                    .put(value.bytes()));

    private final MVStore store;
    private final MVMap<byte[], StoredValue> data;
    private final MVMap<String, byte[]> state;
    private final RandomAccessFile redo;
    private final Mark mark;
    private Applied applied = Applied.none(UUID.randomUUID());

    /** Keeps the last forced version from being overwritten. */
    private MVStore.TxCounter forced;

    MvStoreWriter(Path folder) throws IOException {
        this(folder, new DiskRecorder());
    }

    MvStoreWriter(Path folder, DiskRecorder disk) throws IOException {
        Files.createDirectories(folder);
        SingleFileStore file = new RecordedFile(disk);
        file.open(folder.resolve("dkron.store").toString(), false, null);
        store = new MVStore.Builder()
                .adoptFileStore(file)
                .autoCommitDisabled()
                .autoCommitBufferSize(0)
                .open();
        store.setRetentionTime(0);
        data = store.openMap(
                "data", new MVMap.Builder<byte[], StoredValue>().keyType(KEYS).valueType(VALUES));
        state = store.openMap(
                "state",
                new MVMap.Builder<String, byte[]>()
                        .keyType(StringDataType.INSTANCE)
                        .valueType(ByteArrayDataType.INSTANCE));
        redo = new RandomAccessFile(folder.resolve("dkron.redo").toFile(), "rw");
        mark = new Mark(folder.resolve("dkron.mark"));
        forced = store.registerVersionUsage();
        commit();
        force();
    }

    Applied applied() {
        return applied;
    }

    /** Applies a batch in memory, and appends it to the redo file. */
    void defer(Batch batch) throws IOException {
        Applied before = applied;
        applied = applied.after(batch, false);
        WriteBuffer record = new WriteBuffer(1_000);
        record.putLong(before.index())
                .putLong(before.hash())
                .putLong(applied.index())
                .putLong(applied.hash());
        batch.writes().forEach((name, bytes) -> {
            byte[] key = KeyType.bytes(name);
            KEYS.write(record, key);
            record.put((byte) (bytes.isPresent() ? 1 : 0));
            if (bytes.isPresent()) {
                StoredValue value = new StoredValue(applied.index(), bytes.get());
                VALUES.write(record, value);
                data.put(key, value);
            } else {
                data.remove(key);
            }
        });
        ByteBuffer written = record.getBuffer().flip();
        redo.writeInt(written.limit());
        redo.writeInt((int) crc(written.duplicate()));
        redo.write(written.array(), 0, written.limit());
    }

    /** Commits the deferred batches, without a force. The next redo record overwrites the first. */
    void commit() throws IOException {
        state.put("applied", applied.toBytes());
        store.getStoreHeader().put("clean", 1); // MVStore writes its header to remove this field
        store.commit();
        redo.seek(0);
    }

    void commit(Batch batch) throws IOException {
        defer(batch);
        commit();
    }

    /** Call it after a commit. */
    void force() {
        store.sync();
        store.getStoreHeader().put("forced", store.getStoreHeader().get("chunk"));
        store.deregisterVersionUsage(forced);
        forced = store.registerVersionUsage();
        mark.write(applied);
    }

    /** Moves the pages of sparse commits into a new one. */
    void compact() throws IOException {
        store.compact(75, 4 << 20);
        commit();
    }

    @Override
    public void close() throws IOException {
        store.closeImmediately();
        mark.close();
        redo.close();
    }

    private static long crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return crc.getValue();
    }

    /** Adds the {@link PageChecksum} to the keys or values of a page. */
    private static final class Checksummed<T> extends BasicDataType<T> {
        private final BasicDataType<T> reader;
        private final BiConsumer<WriteBuffer, T> writer;

        Checksummed(BasicDataType<T> reader, BiConsumer<WriteBuffer, T> writer) {
            this.reader = reader;
            this.writer = writer;
        }

        @Override
        public void write(WriteBuffer buffer, T value) {
            writer.accept(buffer, value);
        }

        @Override
        public void write(WriteBuffer buffer, Object storage, int count) {
            int start = buffer.position();
            super.write(buffer, storage, count);
            buffer.putInt((int) crc(buffer.getBuffer().duplicate().flip().position(start)));
        }

        @Override
        public T read(ByteBuffer buffer) {
            return reader.read(buffer);
        }

        @Override
        public void read(ByteBuffer buffer, Object storage, int count) {
            reader.read(buffer, storage, count);
        }

        @Override
        public int compare(T a, T b) {
            return reader.compare(a, b);
        }

        @Override
        public int getMemory(T value) {
            return reader.getMemory(value);
        }

        @Override
        public T[] createStorage(int size) {
            return reader.createStorage(size);
        }
    }

    /** Adds the {@link CommitChecksum} to each commit, which MVStore writes in one call. */
    private static final class RecordedFile extends SingleFileStore {
        private final DiskRecorder disk;

        RecordedFile(DiskRecorder disk) {
            super(Map.of());
            this.disk = disk;
        }

        @Override
        protected void writeFully(SFChunk chunk, long at, ByteBuffer source) {
            byte[] bytes = new byte[source.remaining()];
            source.get(bytes);
            if (new String(Arrays.copyOf(bytes, 6), StandardCharsets.ISO_8859_1).equals("chunk:")) {
                int foot = bytes.length - FoundChunk.FOOT;
                byte[] line = ChunkLine.of(bytes, foot, FoundChunk.FOOT)
                        .with(Map.of("crc", crc(ByteBuffer.wrap(bytes, 0, foot))))
                        .toBytes();
                System.arraycopy(line, 0, bytes, foot, line.length - 1); // blanks and the end of the line follow
            }
            super.writeFully(chunk, at, ByteBuffer.wrap(bytes));
            disk.wrote(at, bytes);
        }

        @Override
        public void truncate(long size) {
            super.truncate(size);
            disk.cut(size);
        }

        @Override
        public void sync() {
            disk.forced();
        }
    }
}
