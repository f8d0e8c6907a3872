package io.dkron.agent.disk;

import io.dkron.agent.platform.FileOperations;
import io.dkron.agent.platform.Platform;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.EnumSet;
import java.util.Set;

/**
 * Files and folders for the node's own user alone, whatever the folder above them and the umask allow: they hold
 * configurations of jobs and what jobs print. Stateless.
 */
public final class PrivateFiles {
    private static final Logger LOG = System.getLogger(PrivateFiles.class.getName());
    private static final FileOperations FILES = Platform.files();
    private static final Set<StandardOpenOption> WHOLE =
            EnumSet.of(StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);

    private PrivateFiles() {}

    /**
     * Makes a folder, and those above it that are missing. If it is there and open to others, it is closed to them, and
     * so is everything in it; where that is not permitted, a warning says so, and the folder is used as it is.
     */
    public static void folder(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(folder, FILES.privateDirectory());
        } else if (FILES.isOpenToOthers(folder)) {
            closeAll(folder);
        }
    }

    /** Makes an empty file, or closes the one that is there to others. @return the same path, to be written in any way */
    public static Path file(Path file) throws IOException {
        if (!Files.exists(file)) {
            try {
                create(file);
            } catch (FileAlreadyExistsException e) {
                return file; // somebody was faster
            }
        } else if (FILES.isOpenToOthers(file)) {
            closeAll(file);
        }
        return file;
    }

    /** Writes a whole file, also on a thread that is interrupted. */
    public static void write(Path file, byte[] bytes) throws IOException {
        try (SeekableByteChannel out = Files.newByteChannel(file, WHOLE, FILES.privateFile())) {
            for (ByteBuffer left = ByteBuffer.wrap(bytes); left.hasRemaining(); ) {
                out.write(left);
            }
        } catch (ClosedByInterruptException e) {
            Files.write(file, bytes); // an interrupt does not close what this opens
        }
    }

    /** Makes an empty file. @throws FileAlreadyExistsException if it is there */
    public static void create(Path file) throws IOException {
        // Only in a sparse file does NTFS free the part of an output that was cut.
        Files.newByteChannel(
                        file,
                        EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.SPARSE),
                        FILES.privateFile())
                .close();
    }

    /** Makes an empty file with a name of its own. */
    public static Path temporary(Path folder, String prefix, String suffix) throws IOException {
        return Files.createTempFile(folder, prefix, suffix, FILES.privateFile());
    }

    /** As the other method, in the system's folder for temporary files. */
    public static Path temporary(String prefix, String suffix) throws IOException {
        return temporary(TemporaryFolder.ensure(), prefix, suffix);
    }

    /** The folder itself comes last: if this ends in the middle, the next start goes on. */
    private static void closeAll(Path top) throws IOException {
        try {
            Files.walkFileTree(top, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes found) throws IOException {
                    if (found.isRegularFile()) { // jobs of other users write into pipes
                        close(file);
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                    if (e instanceof NoSuchFileException) { // a run that ends deletes its files
                        return FileVisitResult.CONTINUE;
                    }
                    throw e;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path folder, IOException e) throws IOException {
                    if (e != null) {
                        throw e;
                    }
                    close(folder);
                    return FileVisitResult.CONTINUE;
                }
            });
            LOG.log(
                    Files.isDirectory(top) ? Level.INFO : Level.DEBUG,
                    "closed to other users, who could read it path={0}",
                    top);
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "other users may read secrets of jobs here, and this node may not change that; run "
                            + FILES.closeCommand(top),
                    e);
        }
    }

    private static void close(Path path) throws IOException {
        try {
            FILES.closeToOthers(path);
        } catch (NoSuchFileException e) {
            return; // as above
        }
    }
}
