package io.dkron.agent.platform;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;

/** Operations on files that differ between operating systems. Thread-safe. */
public interface FileOperations {
    /** For creating a file that only this user can access. */
    FileAttribute<?> privateFile() throws IOException;

    /** For creating a directory that only this user can access. */
    FileAttribute<?> privateDirectory() throws IOException;

    boolean isOpenToOthers(Path path) throws IOException;

    /** Removes the permissions of other users from this path, but not from what is below it. */
    void closeToOthers(Path path) throws IOException;

    /** The command by which an operator closes this path to other users. */
    String closeCommand(Path path);

    /** Makes the names in the directory survive a power failure, where the system offers that. */
    void forceDirectory(Path directory) throws IOException;

    /** Renames atomically, replacing a file at the target. On Windows the caller must not have the target open. */
    void replace(Path source, Path target) throws IOException;
}
