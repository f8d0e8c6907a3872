package io.dkron.agent.executor;

import io.dkron.agent.disk.PrivateFiles;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * The file from which an interpreter reads a script with a {@code #!} line. It is in the run's directory, and is deleted
 * with that. A user given by {@code su} cannot enter that directory, and a path through /proc fails for interpreters that
 * resolve it. So that user's file is in a directory of its own, which a link in the run's directory names for {@link
 * #delete}, also after a restart of the node. Stateless.
 */
final class ScriptFile {
    private static final Logger LOG = System.getLogger(ScriptFile.class.getName());
    private static final String NAME = "script";
    private static final String LINK = "script-directory";
    private static final String PREFIX = "dkron-script-";

    /** Better than /tmp, where anybody could place a node_modules that the script would load. */
    private static final Path RUNTIME = Path.of("/run");

    private ScriptFile() {}

    /** Writes the file if the command needs one, and returns the command with the file's path. */
    static ShellCommand write(ShellCommand command, Path runDirectory) throws IOException {
        if (command.scriptFile().isEmpty()) {
            return command;
        }
        if (!Files.isDirectory(runDirectory)) {
            PrivateFiles.folder(runDirectory);
        }
        Path directory = command.user().isPresent() ? reachableDirectory(runDirectory) : runDirectory;
        Path file = directory.resolve(NAME).toAbsolutePath();
        RunFiles.writeForUser(file, command.scriptFile().get().getBytes(StandardCharsets.UTF_8), command.user());
        return command.withScriptPath(file);
    }

    private static Path reachableDirectory(Path runDirectory) throws IOException {
        delete(runDirectory); // of a node that ended before the run began
        Path directory = Files.isWritable(RUNTIME)
                ? Files.createTempDirectory(RUNTIME, PREFIX)
                : Files.createTempDirectory(PREFIX);
        try {
            Files.createSymbolicLink(runDirectory.resolve(LINK), directory.toAbsolutePath());
        } catch (IOException e) {
            Files.delete(directory);
            throw e;
        }
        return Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
    }

    /** Deletes what {@link #write} has created outside the run's directory. */
    static void delete(Path runDirectory) {
        Path link = runDirectory.resolve(LINK);
        try {
            if (Files.isSymbolicLink(link)) {
                Path directory = Files.readSymbolicLink(link);
                // After a restart of the machine, another user could have put a link in its place.
                if (!Files.isSymbolicLink(directory)) {
                    Files.deleteIfExists(directory.resolve(NAME));
                    Files.deleteIfExists(directory);
                }
                Files.delete(link);
            }
        } catch (IOException e) { // the run must end all the same
            LOG.log(Level.WARNING, "script of a run not deleted directory=" + runDirectory, e);
        }
    }
}
