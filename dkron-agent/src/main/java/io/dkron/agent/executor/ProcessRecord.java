package io.dkron.agent.executor;

import io.dkron.agent.disk.PrivateFiles;
import io.dkron.agent.platform.Platform;
import io.dkron.agent.platform.ProcessTree;
import io.dkron.core.executor.Run;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a restarted node needs to find a run of the portable executor. It is not forced to disk, since no process survives the
 * machine.
 *
 * @param processes see {@link ProcessTree#ids}
 * @param stop present once the node has begun to end the run
 * @param group see {@link ProcessTree#groupId}; older nodes wrote none
 */
record ProcessRecord(Instant startedAt, String processes, Optional<Run.StopReason> stop, String group) {
    private static final String FILE = "processes";
    private static final Pattern FORMAT =
            Pattern.compile("(\\d{1,15})\n([\\d: ]*)\n(CANCEL|TIMEOUT|NODE_STOP)?\n([\\w-]*)");

    /** Empty if the file is missing or incomplete. */
    static Optional<ProcessRecord> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        Matcher fields = FORMAT.matcher(Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
        return fields.matches()
                ? Optional.of(new ProcessRecord(
                        Instant.ofEpochMilli(Long.parseLong(fields.group(1))),
                        fields.group(2),
                        Optional.ofNullable(fields.group(3)).map(Run.StopReason::valueOf),
                        fields.group(4)))
                : Optional.empty();
    }

    void write(Path directory) throws IOException {
        String text = startedAt.toEpochMilli() + "\n" + processes + "\n"
                + stop.map(Enum::name).orElse("") + "\n" + group;
        Path fresh = directory.resolve(FILE + ".new");
        PrivateFiles.write(fresh, text.getBytes(StandardCharsets.US_ASCII));
        Platform.files().replace(fresh, directory.resolve(FILE));
    }
}
