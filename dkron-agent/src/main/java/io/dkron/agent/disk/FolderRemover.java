package io.dkron.agent.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

/**
 * Deletes a folder that a job has filled, with read-only parts too, and follows no link. Where the system allows, it works relative to
 * open folders: a process of the job could otherwise swap a folder for a link, and have root delete what that points to. Stateless.
 */
public final class FolderRemover {
    private static final Set<PosixFilePermission> OWNER = PosixFilePermissions.fromString("rwx------");
    /** Each level holds open files. */
    private static final int MAX_DEPTH = 200;

    private FolderRemover() {}

    /** @throws IOException the first failure, after it has deleted all that it can */
    public static void remove(Path folder) throws IOException {
        try (DirectoryStream<Path> parent =
                Files.newDirectoryStream(folder.toAbsolutePath().getParent())) {
            remove(parent, folder, 0);
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    private static void remove(DirectoryStream<Path> parent, Path path, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new IOException("its folders are nested more than " + MAX_DEPTH + " deep");
        }
        if (!(parent instanceof SecureDirectoryStream<Path> secure)) {
            removeByPath(path, depth);
            return;
        }
        Path name = path.getFileName();
        PosixFileAttributeView view = secure.getFileAttributeView(name, PosixFileAttributeView.class, NOFOLLOW_LINKS);
        PosixFileAttributes found = view.readAttributes();
        if (!found.isDirectory()) {
            secure.deleteFile(name);
            return;
        }
        if (!found.permissions().containsAll(OWNER)) {
            try {
                view.setPermissions(OWNER);
            } catch (AccessDeniedException _) { // the view must open the folder, which root always can
                Files.setPosixFilePermissions(path, OWNER);
            }
        }
        removeEntries(secure.newDirectoryStream(name, NOFOLLOW_LINKS), depth);
        secure.deleteDirectory(name);
    }

    private static void removeByPath(Path path, int depth) throws IOException {
        BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
        if (!found.isSymbolicLink() && !found.isOther()) { // a junction of Windows is "other"
            var _ = path.toFile().setWritable(true); // if this fails, deleting tells why
            if (found.isDirectory()) {
                removeEntries(Files.newDirectoryStream(path), depth);
            }
        }
        Files.delete(path);
    }

    private static void removeEntries(DirectoryStream<Path> folder, int depth) throws IOException {
        Optional<IOException> failure = Optional.empty();
        try (folder) {
            for (Path entry : folder) {
                try {
                    remove(folder, entry, depth + 1);
                } catch (IOException e) {
                    failure = failure.or(() -> Optional.of(e));
                }
            }
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
    }
}
