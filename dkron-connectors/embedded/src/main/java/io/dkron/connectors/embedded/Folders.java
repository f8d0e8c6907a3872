package io.dkron.connectors.embedded;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Stream;

/** Operations on whole folders. */
final class Folders {
    private static final System.Logger LOG = System.getLogger(Folders.class.getName());

    /** Java has no codes for these. */
    private static final Set<String> DISK_FAILURES = Set.of("Input/output error", "No space left on device");

    private Folders() {}

    /** Accessible only to its owner, if it does not exist yet. */
    static void createPrivate(Path folder) throws IOException {
        try {
            Files.createDirectories(
                    folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } catch (UnsupportedOperationException e) { // no such permissions on this system
            Files.createDirectories(folder);
        }
    }

    /** Throws only if the disk fails, since Windows opens no folder, and some file systems refuse to sync one. */
    static void force(Path folder) throws IOException {
        try (FileChannel directory = FileChannel.open(folder, StandardOpenOption.READ)) {
            directory.force(true);
        } catch (IOException e) {
            if (DISK_FAILURES.contains(String.valueOf(e.getMessage()))) {
                throw e;
            }
            LOG.log(System.Logger.Level.DEBUG, "directory cannot be synced on this system", e);
        }
    }

    /** With all that it contains, if it exists. */
    static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
