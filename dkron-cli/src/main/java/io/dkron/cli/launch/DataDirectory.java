package io.dkron.cli.launch;

import io.dkron.agent.disk.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The data directory of a node, locked by this process. */
final class DataDirectory implements AutoCloseable {
    /** The directory cannot be used; the message says why. */
    static final class Unusable extends Exception {
        private static final long serialVersionUID = 1L;

        Unusable(String message) {
            super(message);
        }
    }

    private static final String LOCK = "node.lock";

    private final Path path;
    private final FileChannel channel;

    private DataDirectory(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    /**
     * Creates the directory if it does not exist, accessible only to its owner, and locks it. The kernel releases the
     * lock when the process ends for any reason. The lock file contains the process id, for the error message of
     * another process.
     */
    static DataDirectory open(Path path) throws Unusable {
        Path lockFile = path.resolve(LOCK);
        try {
            if (!Files.isDirectory(path)) {
                PrivateFiles.folder(path);
            }
            FileChannel channel =
                    FileChannel.open(PrivateFiles.file(lockFile), StandardOpenOption.READ, StandardOpenOption.WRITE);
            FileLock lock = tryLock(channel);
            if (lock == null) {
                String holder = Files.readString(lockFile).strip();
                channel.close();
                throw new Unusable("--data-dir " + path + ": in use by process " + (holder.isEmpty() ? "?" : holder)
                        + "; stop it or choose another");
            }
            channel.truncate(0);
            channel.write(ByteBuffer.wrap((ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII)));
            return new DataDirectory(path, channel);
        } catch (FileSystemException e) {
            String reason = e.getReason() == null ? e.getClass().getSimpleName() : e.getReason();
            throw new Unusable("--data-dir " + path + ": cannot be used: " + e.getFile() + ": " + reason);
        } catch (IOException e) {
            throw new Unusable("--data-dir " + path + ": cannot be used: " + e.getMessage());
        }
    }

    private static FileLock tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException e) {
            return null;
        }
    }

    Path path() {
        return path;
    }

    /** Releases the lock. */
    @Override
    public void close() throws IOException {
        channel.close();
    }
}
