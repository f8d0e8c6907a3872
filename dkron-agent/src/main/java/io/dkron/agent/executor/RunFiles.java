package io.dkron.agent.executor;

import io.dkron.agent.disk.PrivateFiles;
import io.dkron.core.execution.Termination.Reason;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The files by which a node and a run's supervisor communicate, in the run's directory: {@code order}, what to execute;
 * {@code input}; {@code claim}, which only the one that starts the run can create; {@code status}, how it ended,
 * preallocated; {@code pipe}, for output with secrets; {@code copier}, the pid of the process that writes the output,
 * and {@code lost} if that has failed;
 * {@code stop}, once the node has signalled the run;
 * {@code result} and {@code retry}, see {@link JobDirectory};
 * {@code result-masked}, the supervisor's copy of the result without secrets. They outlive both.
 */
final class RunFiles {
    private static final Logger LOG = System.getLogger(RunFiles.class.getName());
    private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Pattern STATUS = Pattern.compile("(?s)(.*?)exit (\\d+) (\\d+)\n.*");
    private static final Pattern STOP =
            Pattern.compile("(?s)(CANCELLED|TIMEOUT|NODE_STOPPED|MEMORY_LIMIT)\n([\\d: ]*)\n(.*)");
    private static final Pattern PROCESS = Pattern.compile("(\\d{1,9}):(\\d{1,18})");
    private static final byte[] NO_STATUS = new byte[256];

    static {
        Arrays.fill(NO_STATUS, (byte) ' ');
    }

    /** Who started the run; {@code process} is empty if the claim was made so that nobody can start it. */
    record Claim(String boot, Optional<ProcessTable.Entry> process, Instant at) {}

    /** How the command ended: its exit status, or the number of the signal that ended it. */
    record Status(int code, OptionalInt signal) {}

    /**
     * Why the run was signalled.
     *
     * @param remark the last line of its output; may be empty
     * @param processes those that got the signal and still live
     */
    record Stop(Reason reason, String remark, List<ProcessTable.Entry> processes) {
        @Override
        public String toString() {
            return "Stop[" + reason + "]"; // the remark has the command
        }
    }

    private final Path directory;
    private volatile String secrets = "";

    RunFiles(Path directory) {
        this.directory = directory;
    }

    Path directory() {
        return directory;
    }

    static String bootId() throws IOException {
        return Files.readString(BOOT).strip();
    }

    /**
     * Writes everything that the supervisor reads. The files are written in place, so no supervisor may be able to
     * start the run meanwhile: either none knows of it yet, or the caller holds the claim.
     */
    void prepare(ShellCommand command, OrderScript script, SecretScript secret) throws IOException {
        if (secret.isPresent()) {
            script.checkFilter();
            secrets = secret.lines();
        }
        if (command.payload().isPresent()) { // the job may open it again, as /dev/stdin
            writeForUser(directory.resolve("input"), command.payload().get(), command.user());
        }
        PrivateFiles.write(directory.resolve("status"), NO_STATUS);
        if (secret.isPresent()) {
            Path pipe = directory.resolve("pipe");
            Files.deleteIfExists(pipe); // of a node that ended before the run began
            SystemPrograms.mkfifo(pipe, "622"); // the job may run as any user; others cannot get into the directory
        }
        PrivateFiles.write(
                directory.resolve("order"), script.of(command, secret.wrapped()).getBytes(StandardCharsets.UTF_8));
    }

    /** What the supervisor reads from its pipe: secrets, which stand in no file, then the directory. */
    byte[] order() {
        return (secrets + directory.toAbsolutePath() + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Writes a private file that belongs to the job's user. */
    static void writeForUser(Path file, byte[] content, Optional<Accounts.Account> user) throws IOException {
        PrivateFiles.write(file, content);
        if (user.isPresent()) {
            try {
                Files.setAttribute(
                        file, "unix:uid", (int) Long.parseLong(user.get().uid()));
            } catch (FileSystemException e) { // only root may do this; else chroot fails too, and the output says so
                LOG.log(Level.DEBUG, "file of a run stays with the user of the node file=" + file, e);
            }
        }
    }

    /** Takes the claim, so that no supervisor can start the run; false when one has it. */
    boolean claim() throws IOException {
        try {
            PrivateFiles.create(directory.resolve("claim"));
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        }
    }

    /** Gives up a claim of our own: the run may be started. */
    void unclaim() throws IOException {
        Files.deleteIfExists(directory.resolve("claim"));
    }

    /** After its supervisor has failed to fork: lets another start the run, unless the claim names a process. */
    void releaseUnusedClaim() {
        try {
            if (textOrEmpty("claim").equals(bootId() + "\n")) {
                unclaim();
            }
        } catch (IOException e) { // the run ends with an unknown outcome
            LOG.log(Level.WARNING, "claim of a run not released directory=" + directory, e);
        }
    }

    boolean isClaimed() {
        return Files.exists(directory.resolve("claim"));
    }

    /** When the claim was written. @throws NoSuchFileException if there is none */
    Instant claimedAt() throws IOException {
        return Files.getLastModifiedTime(directory.resolve("claim")).toInstant();
    }

    Optional<Claim> readClaim() throws IOException {
        Path path = directory.resolve("claim");
        try {
            Instant at = claimedAt();
            String text = new String(Files.readAllBytes(path), StandardCharsets.ISO_8859_1);
            int line = text.indexOf('\n');
            Optional<ProcessTable.Entry> process =
                    line < 0 || !text.endsWith("\n") ? Optional.empty() : ProcessTable.parse(text.substring(line + 1));
            return Optional.of(new Claim(line < 0 ? "" : text.substring(0, line), process, at));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** The status, when it was written whole. */
    Optional<Status> readStatus() throws IOException {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(directory.resolve("status"));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        Matcher line = STATUS.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
        if (!line.matches() || line.group(2).length() > 3) {
            return Optional.empty();
        }
        int code = Integer.parseInt(line.group(2));
        if (!line.group(3).equals(Integer.toString((code * 31 + 7) % 9973))) {
            return Optional.empty();
        }
        return Optional.of(new Status(code, signal(code, !line.group(1).isBlank())));
    }

    /**
     * A shell gives a status above 128 both for a signal and for that exit status; but it writes a word on a signal.
     * Not on INT and PIPE: these are reported as exit status, as in any shell.
     */
    private static OptionalInt signal(int code, boolean worded) {
        int signal = code - 128;
        return worded && signal > 0 && signal < 65 ? OptionalInt.of(signal) : OptionalInt.empty();
    }

    /** When the status was written. */
    Instant endedAt() throws IOException {
        return Files.getLastModifiedTime(directory.resolve("status")).toInstant();
    }

    /** Not forced to disk: it only matters while the machine stays up. */
    void writeStop(Stop stop) {
        String processes = stop.processes().stream()
                .map(process -> process.pid() + ":" + process.start())
                .collect(Collectors.joining(" "));
        String text = stop.reason().name() + "\n" + processes + "\n" + stop.remark();
        try {
            PrivateFiles.write(directory.resolve("stop"), text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) { // a full disk must not keep a run from ending
            LOG.log(Level.WARNING, "reason of a stop not recorded directory=" + directory, e);
        }
    }

    Optional<Stop> readStop() throws IOException {
        Matcher stop = STOP.matcher(textOrEmpty("stop"));
        if (!stop.matches()) {
            return Optional.empty();
        }
        List<ProcessTable.Entry> alive = PROCESS.matcher(stop.group(2))
                .results()
                .flatMap(id -> ProcessTable.find(Long.parseLong(id.group(1))).stream()
                        .filter(process -> process.start() == Long.parseLong(id.group(2))))
                .toList();
        return Optional.of(new Stop(Reason.valueOf(stop.group(1)), stop.group(3), alive));
    }

    /** Whether output is on its way from the pipe to the file. Once the pipe is empty, its reader sleeps or ends. */
    boolean isCopyingOutput() throws IOException {
        String pid = textOrEmpty("copier").strip();
        return pid.matches("\\d{1,9}")
                && ProcessTable.find(Long.parseLong(pid))
                        .filter(copier -> copier.state() == 'R' || copier.state() == 'D')
                        .isPresent();
    }

    boolean hasLostOutput() {
        return directory.resolve("lost").toFile().exists();
    }

    private String textOrEmpty(String name) throws IOException {
        try {
            return new String(Files.readAllBytes(directory.resolve(name)), StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    /** Appends a line that the job did not print. */
    static void append(Path output, String line) throws IOException {
        try (FileChannel channel = FileChannel.open(PrivateFiles.file(output), StandardOpenOption.APPEND)) {
            for (ByteBuffer bytes = ByteBuffer.wrap(line.getBytes(StandardCharsets.UTF_8)); bytes.hasRemaining(); ) {
                channel.write(bytes);
            }
        }
    }
}
