package io.dkron.raft.log;

import io.dkron.agent.disk.PrivateFiles;
import io.dkron.agent.platform.Platform;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file operations that the log needs. There are few, so that a test can make each of them fail. */
interface Disk {
    /** A file open for reading and writing. */
    interface Handle extends AutoCloseable {
        /** Writes {@code length} bytes at that position. */
        void write(byte[] bytes, int length, long position) throws IOException;

        /** Fills the buffer from that position; fails if the file is too short. */
        void read(byte[] into, long position) throws IOException;

        /** Forces all writes to disk. */
        void force() throws IOException;

        void truncate(long size) throws IOException;

        long size() throws IOException;

        @Override
        void close() throws IOException;
    }

    /** Opens a file; creates it if it does not exist. */
    Handle open(Path file) throws IOException;

    /** Replaces a file by renaming another one, and forces the folder to disk. */
    void replace(Path from, Path to) throws IOException;

    void delete(Path file) throws IOException;

    /** Forces created and deleted names in that folder to disk. */
    void forceFolder(Path folder) throws IOException;

    /** The file system of this machine. Does not use channels, since an interrupt would close them during a write. */
    Disk REAL = new Disk() {
        @Override
        public Handle open(Path file) throws IOException {
            return new RealHandle(new RandomAccessFile(PrivateFiles.file(file).toFile(), "rw"));
        }

        @Override
        public void replace(Path from, Path to) throws IOException {
            Platform.files().replace(from, to);
            forceFolder(to.getParent());
        }

        @Override
        public void delete(Path file) throws IOException {
            Files.deleteIfExists(file);
        }

        @Override
        public void forceFolder(Path folder) throws IOException {
            Platform.files().forceDirectory(folder);
        }
    };

    /** An open file. */
    record RealHandle(RandomAccessFile file) implements Handle {
        @Override
        public void write(byte[] bytes, int length, long position) throws IOException {
            file.seek(position);
            file.write(bytes, 0, length);
        }

        @Override
        public void read(byte[] into, long position) throws IOException {
            file.seek(position);
            file.readFully(into);
        }

        @Override
        public void force() throws IOException {
            file.getFD().sync();
        }

        @Override
        public void truncate(long size) throws IOException {
            file.setLength(size);
        }

        @Override
        public long size() throws IOException {
            return file.length();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
