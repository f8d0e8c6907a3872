package io.dkron.cli.file;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The file that a command line names. Stateless. */
public final class NamedInput {
    private NamedInput() {}

    /** @param name {@code -} for standard input */
    public static byte[] read(String name, InputStream in) {
        try {
            return name.equals("-") ? in.readAllBytes() : Files.readAllBytes(Path.of(name));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    name + ": "
                            + (e instanceof NoSuchFileException
                                    ? "there is no such file"
                                    : e instanceof AccessDeniedException ? "permission denied" : e.getMessage()),
                    e);
        }
    }
}
