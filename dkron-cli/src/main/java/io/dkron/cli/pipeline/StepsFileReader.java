package io.dkron.cli.pipeline;

import io.dkron.cli.file.DocumentReader;
import io.dkron.cli.file.PipelineSource;
import io.dkron.cli.file.SourceValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Reads the files that one pipeline names in {@code use}, each only once. Not thread-safe. */
final class StepsFileReader {
    private final Optional<Path> tree;
    private final Map<Path, SourceValue> documents = new HashMap<>();

    /** @param tree the directory that the files must be in; empty if there is none */
    StepsFileReader(Optional<Path> tree) {
        this.tree = tree;
    }

    /**
     * The document of the file; the same instance by whatever path it is reached.
     *
     * @param name relative to the file that contains {@code use}
     */
    SourceValue read(SourceValue use, String name) {
        Path root = tree.orElseThrow(() -> use.error("does not work on standard input; apply the file by its name"));
        try {
            if (Path.of(name).isAbsolute()) {
                throw use.error("must be a path relative to this file");
            }
            Path file = Path.of(use.place().file()).resolveSibling(name);
            Path real = file.toRealPath();
            if (!real.startsWith(root.toRealPath())) {
                throw use.error(name + " is outside of " + root + "; apply a directory that contains both files");
            }
            if (!Files.isRegularFile(real)) {
                throw use.error(name + " is not a file");
            }
            return documents.computeIfAbsent(real, unread -> steps(DocumentReader.read(file.toString()), use));
        } catch (NoSuchFileException e) {
            throw use.error("there is no file " + name);
        } catch (IOException | InvalidPathException e) {
            throw use.error("cannot be read: " + e.getMessage());
        }
    }

    private static SourceValue steps(SourceValue document, SourceValue use) {
        if (!document.find("kind").map(SourceValue::text).orElse("").equalsIgnoreCase(PipelineSource.STEPS)) {
            throw use.error(document.place().file() + " must have kind: steps");
        }
        PipelineKeys.check(document, PipelineKeys.STEPS_FILE, "a file of steps");
        return document;
    }
}
