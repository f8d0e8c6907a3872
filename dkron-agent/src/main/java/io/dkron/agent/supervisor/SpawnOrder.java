package io.dkron.agent.supervisor;

import io.dkron.agent.libc.CStrings;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A command for the supervisor to start. It has secrets, and so travels only through a pipe.
 *
 * @param directory the run's own
 * @param hasInput whether its standard input is the file {@link RunFile#INPUT}
 * @param hasOtherUser whether it changes its user, and so has a {@link RunFile#JOB_DIRECTORY}
 * @param masked the texts to mask, longest first; present if it has secrets
 */
public record SpawnOrder(
        Path directory,
        Path program,
        Path cwd,
        CStrings arguments,
        CStrings environment,
        boolean hasInput,
        boolean hasOtherUser,
        Optional<CStrings> masked) {
    /** The name by which events refer to the run. */
    public String run() {
        return directory.getFileName().toString();
    }

    public void write(DataOutput out) throws IOException {
        CStrings.of(List.of(directory.toString(), program.toString(), cwd.toString()))
                .write(out);
        arguments.write(out);
        environment.write(out);
        out.writeBoolean(hasInput);
        out.writeBoolean(hasOtherUser);
        out.writeBoolean(masked.isPresent());
        if (masked.isPresent()) {
            masked.get().write(out);
        }
    }

    static SpawnOrder read(DataInput in) throws IOException {
        List<String> paths = CStrings.read(in).texts();
        return new SpawnOrder(
                Path.of(paths.get(0)),
                Path.of(paths.get(1)),
                Path.of(paths.get(2)),
                CStrings.read(in),
                CStrings.read(in),
                in.readBoolean(),
                in.readBoolean(),
                in.readBoolean() ? Optional.of(CStrings.read(in)) : Optional.empty());
    }
}
