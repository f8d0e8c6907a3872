package io.dkron.raft.log;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

/** Discards all writes, so that a log is opened by the usual rules, but repaired only in memory. */
final class ReadOnlyDisk implements Disk {
    @Override
    public Handle open(Path file) throws IOException {
        return new ReadOnlyHandle(new RealHandle(new RandomAccessFile(file.toFile(), "r")));
    }

    @Override
    public void replace(Path from, Path to) {}

    @Override
    public void delete(Path file) {}

    @Override
    public void forceFolder(Path folder) {}

    private record ReadOnlyHandle(Handle file) implements Handle {
        @Override
        public void write(byte[] bytes, int length, long position) {}

        @Override
        public void read(byte[] into, long position) throws IOException {
            file.read(into, position);
        }

        @Override
        public void force() {}

        @Override
        public void truncate(long size) {}

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
