package io.dkron.agent.executor;

import io.dkron.agent.disk.PrivateFiles;
import io.dkron.agent.supervisor.RunFile;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.executor.RunContext;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The directory of the files that a job opens by name: its script, its task's payload, its result and its retry file.
 *
 * <p>Usually that is the run's directory. A user given by {@code su} cannot enter it, so such a run gets a directory of its own, in
 * which the user owns these files and can create no others. A link in the run's directory names it, also after a restart of the node.
 * When the job has ended, the supervisor copies the result and the retry file to the run's directory, since this one does not
 * survive a restart of the machine. Stateless.
 */
final class JobDirectory {
    private static final Logger LOG = System.getLogger(JobDirectory.class.getName());
    private static final String SCRIPT = "script";
    private static final String PAYLOAD = "payload";
    private static final String RESULT = RunFile.RESULT.fileName();
    private static final String RETRY = RunFile.RETRY.fileName();
    private static final String LINK = RunFile.JOB_DIRECTORY.fileName();
    private static final String PREFIX = "dkron-job-";

    /** Better than /tmp, where anybody could place a node_modules that the script would load. */
    private static final Path RUNTIME = Path.of("/run");

    private JobDirectory() {}

    /** Writes the files that the command needs, and returns it with their paths and the other variables of its run. */
    static ShellCommand prepare(ShellCommand command, RunContext context) throws IOException {
        Path directory = context.directory().toAbsolutePath();
        if (!Files.isDirectory(directory)) {
            PrivateFiles.folder(directory);
        }
        if (command.user().isPresent()) {
            directory = createReachable(directory);
            RunFiles.writeForUser(directory.resolve(RESULT), new byte[0], command.user());
            RunFiles.writeForUser(directory.resolve(RETRY), new byte[0], command.user());
        }
        Map<String, String> variables =
                new HashMap<>(context.order().variables().environment());
        context.traceParent().ifPresent(span -> variables.put("TRACEPARENT", span));
        variables.put(RunVariables.RESULT, directory.resolve(RESULT).toString());
        variables.put(RunVariables.RETRY, directory.resolve(RETRY).toString());
        Optional<byte[]> payload = context.order().variables().payloadFile();
        if (payload.isPresent()) {
            RunFiles.writeForUser(directory.resolve(PAYLOAD), payload.get(), command.user());
            variables.put(RunVariables.PAYLOAD, directory.resolve(PAYLOAD).toString());
        }
        if (command.scriptFile().isEmpty()) {
            return command.withVariables(variables);
        }
        Path script = directory.resolve(SCRIPT);
        RunFiles.writeForUser(script, command.scriptFile().get().getBytes(StandardCharsets.UTF_8), command.user());
        return command.withVariables(variables).withScriptPath(script);
    }

    private static Path createReachable(Path runDirectory) throws IOException {
        delete(runDirectory); // of a node that ended before the run began
        Path directory = Files.isWritable(RUNTIME)
                ? Files.createTempDirectory(RUNTIME, PREFIX)
                : Files.createTempDirectory(PREFIX).toAbsolutePath();
        try {
            Files.createSymbolicLink(runDirectory.resolve(LINK), directory);
        } catch (IOException e) {
            Files.delete(directory);
            throw e;
        }
        return Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
    }

    /** Deletes what {@link #prepare} has created outside the run's directory. */
    static void delete(Path runDirectory) {
        Path link = runDirectory.resolve(LINK);
        try {
            if (Files.isSymbolicLink(link)) {
                Path directory = Files.readSymbolicLink(link);
                // After a restart of the machine, another user could have put a link in its place.
                if (!Files.isSymbolicLink(directory)) {
                    for (String name : List.of(SCRIPT, PAYLOAD, RESULT, RETRY)) {
                        Files.deleteIfExists(directory.resolve(name));
                    }
                    Files.deleteIfExists(directory);
                }
                Files.delete(link);
            }
        } catch (IOException e) { // the run must end all the same
            LOG.log(Level.WARNING, "files of a run not deleted directory=" + runDirectory, e);
        }
    }
}
