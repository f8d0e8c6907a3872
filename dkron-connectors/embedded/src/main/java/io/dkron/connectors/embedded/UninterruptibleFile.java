package io.dkron.connectors.embedded;

import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.util.function.Consumer;
import org.h2.store.fs.FileBase;

/**
 * A file that an interrupt cannot close. MVStore reads and writes on its callers' threads, and Java closes a file
 * channel for all threads if one of them is interrupted in it. {@link RandomAccessFile} is not affected. Reading and
 * writing use separate ones, so that neither waits for the other.
 */
final class UninterruptibleFile extends FileBase {
    private final RandomAccessFile reader;
    private final RandomAccessFile writer;
    private final FileChannel locks;
    private final FileOverlay view;
    private final Consumer<ByteBuffer> beforeWrite;
    private long position;

    /** @param beforeWrite may change the bytes that are about to be written */
    UninterruptibleFile(String name, String mode, FileOverlay view, Consumer<ByteBuffer> beforeWrite)
            throws IOException {
        this.view = view;
        this.beforeWrite = beforeWrite;
        writer = new RandomAccessFile(name, mode);
        locks = writer.getChannel();
        reader = new RandomAccessFile(name, "r");
    }

    @Override
    public int read(ByteBuffer dst, long at) throws IOException {
        synchronized (reader) {
            reader.seek(at);
            int count = reader.read(dst.array(), dst.arrayOffset() + dst.position(), dst.remaining());
            if (count > 0) {
                view.show(dst.array(), dst.arrayOffset() + dst.position(), count, at);
                dst.position(dst.position() + count);
            }
            return count;
        }
    }

    @Override
    public int write(ByteBuffer src, long at) throws IOException {
        beforeWrite.accept(src);
        synchronized (writer) {
            int count = src.remaining();
            writer.seek(at);
            writer.write(src.array(), src.arrayOffset() + src.position(), count);
            view.written(at, count);
            src.position(src.limit());
            return count;
        }
    }

    @Override
    public synchronized int read(ByteBuffer dst) throws IOException {
        int count = read(dst, position);
        position += Math.max(0, count);
        return count;
    }

    @Override
    public synchronized int write(ByteBuffer src) throws IOException {
        int count = write(src, position);
        position += count;
        return count;
    }

    @Override
    public synchronized long position() {
        return position;
    }

    @Override
    public synchronized FileChannel position(long newPosition) {
        position = newPosition;
        return this;
    }

    @Override
    public long size() throws IOException {
        return writer.length();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        synchronized (writer) {
            if (size > writer.length()) {
                throw new EOFException("a file cannot be truncated to more than its size");
            }
            writer.setLength(size);
        }
        return this;
    }

    @Override
    public void force(boolean metaData) throws IOException {
        writer.getFD().sync();
    }

    @Override
    public FileLock tryLock(long at, long size, boolean shared) throws IOException {
        return locks.tryLock(at, size, shared);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        try (reader;
                writer) {
            position = 0;
        }
    }
}
