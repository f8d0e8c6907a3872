package io.dkron.cli.backup;

import io.dkron.agent.disk.PrivateFiles;
import io.dkron.agent.platform.Platform;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file that is written beside its target, for its owner alone, and replaces the target only when it is committed.
 * Failures are {@link UncheckedIOException}s with a message for the user.
 */
final class PendingFile implements AutoCloseable {
    private final Path target;
    private final Path partial;
    private final FileChannel channel;
    private long size;

    private PendingFile(Path target) throws IOException {
        this.target = target;
        partial = PrivateFiles.temporary(target.getParent(), ".dkron-backup-", ".partial");
        partial.toFile().deleteOnExit(); // for Ctrl-C
        channel = FileChannel.open(partial, StandardOpenOption.WRITE);
    }

    static PendingFile replacing(Path file) {
        try {
            if (!Files.exists(file)) {
                return new PendingFile(file.toAbsolutePath());
            }
            if (!Files.isRegularFile(file)) { // the rename would replace a device or pipe
                throw new IOException("it is not a regular file; name one, or - for standard output");
            }
            return new PendingFile(file.toRealPath());
        } catch (IOException e) {
            throw failure(file, e);
        }
    }

    void append(byte[] bytes) {
        try {
            for (ByteBuffer left = ByteBuffer.wrap(bytes); left.hasRemaining(); ) {
                size += channel.write(left);
            }
        } catch (IOException e) {
            throw failure(target, e);
        }
    }

    long size() {
        return size;
    }

    /** Puts the file in place, so that it survives a power failure. */
    void commit() {
        try {
            channel.force(true);
            Platform.files().replace(partial, target);
            Platform.files().forceDirectory(target.getParent());
        } catch (IOException e) {
            throw failure(target, e);
        }
    }

    @Override
    public void close() {
        try (channel) {
            Files.deleteIfExists(partial);
        } catch (IOException e) {
            throw failure(partial, e);
        }
    }

    private static UncheckedIOException failure(Path file, IOException cause) {
        String why = cause instanceof NoSuchFileException ? "there is no such folder" : cause.getMessage();
        return new UncheckedIOException(
                "cannot write " + file + ": " + (cause instanceof AccessDeniedException ? "permission denied" : why),
                cause);
    }
}
