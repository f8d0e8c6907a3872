package io.dkron.agent.processor;

import io.dkron.core.executor.ConfigKey;
import io.dkron.core.job.LogFileMode;
import io.dkron.core.processor.Processor;
import io.dkron.core.processor.ProcessorContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Writes each output to a file of its own, {@code log_dir/ID.log}; the directory is made. */
public final class FilesProcessor implements Processor {
    private static final int DEFAULT_MODE = 0644;
    private static final String MODE = "unix:mode";

    @Override
    public String name() {
        return "files";
    }

    @Override
    public List<ConfigKey> keys() {
        return List.of(
                new ConfigKey("log_dir", false, false, "Where the files go; /var/log/dkron if not set."),
                new ConfigKey(LogFileMode.KEY, false, false, "Octal permissions of the files; 0644 if not set."));
    }

    @Override
    public Optional<String> process(ProcessorContext context) throws IOException {
        String configured = context.config().getOrDefault("log_dir", "");
        Path directory = Path.of(configured.isEmpty() ? "/var/log/dkron" : configured);
        Path file = directory.resolve(context.execution().id() + ".log");
        Path unfinished = directory.resolve(context.execution().id() + ".log.new");
        OptionalInt mode = mode(context);
        try {
            if (mode.isPresent()) {
                createDirectories(directory.toAbsolutePath(), mode.getAsInt());
            } else {
                Files.createDirectories(directory);
            }
            writePrivately(context, unfinished);
            Files.setAttribute(unfinished, MODE, mode.orElse(DEFAULT_MODE));
            Files.move(unfinished, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new IOException("files: cannot write " + file + ": " + e, e);
        }
        return Optional.of(file.toString());
    }

    private static OptionalInt mode(ProcessorContext context) throws IOException {
        String text = context.config().getOrDefault(LogFileMode.KEY, "");
        OptionalInt mode = LogFileMode.parse(text);
        if (mode.isEmpty() && !text.isEmpty()) {
            throw new IOException("files: " + LogFileMode.KEY + " " + LogFileMode.RULE);
        }
        return mode;
    }

    /** Whoever opened the file before it has its mode could go on reading it. */
    private static void writePrivately(ProcessorContext context, Path file) throws IOException {
        Files.deleteIfExists(file);
        try (InputStream output = context.output();
                OutputStream out = Channels.newOutputStream(Files.newByteChannel(
                        file,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))))) {
            output.transferTo(out);
        }
    }

    /** Those who may read the files may list and enter a new directory. Existing ones stay as they are. */
    private static void createDirectories(Path directory, int fileMode) throws IOException {
        Path parent = directory.getParent();
        if (parent == null || Files.isDirectory(directory)) {
            return;
        }
        createDirectories(parent, fileMode);
        try {
            Files.createDirectory(directory);
        } catch (FileAlreadyExistsException e) {
            if (Files.isDirectory(directory)) {
                return; // another execution was faster
            }
            throw e;
        }
        int readers = fileMode & 0044;
        int setGroupId = (int) Files.getAttribute(directory, MODE) & 02000; // inherited; it decides the files' group
        Files.setAttribute(directory, MODE, setGroupId | 0700 | readers | (readers >> 2));
    }
}
