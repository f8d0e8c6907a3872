package io.dkron.server.backup;

import io.dkron.core.backup.BackupArchive;
import io.dkron.core.backup.BackupException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A received backup in a temporary file, which is deleted when it is closed or the process ends. Failures of the disk
 * are {@link BackupException}s. Not thread-safe.
 */
public final class UploadedBackup implements BackupArchive.Source, AutoCloseable {
    private final Path directory;
    private final FileChannel channel;

    UploadedBackup(Path directory) {
        this.directory = directory;
        try {
            channel = FileChannel.open(
                    Files.createTempFile(directory, "restore-", ".tmp"),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Call only before the first {@link #open}. */
    public void append(ByteBuffer bytes) {
        try {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** {@inheritDoc} Ends the previous stream. */
    @Override
    public InputStream open() throws IOException {
        return new FilterInputStream(Channels.newInputStream(channel.position(0))) {
            @Override
            public void close() {
                // Closing the channel would delete the file.
            }
        };
    }

    BackupException failure(IOException cause) {
        return new BackupException(
                BackupException.Reason.UNAVAILABLE,
                "cannot use a temporary file for the backup in " + directory + ": " + cause,
                cause);
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw failure(e);
        }
    }
}
