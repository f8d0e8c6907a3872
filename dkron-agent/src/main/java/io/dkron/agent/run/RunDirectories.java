package io.dkron.agent.run;

import io.dkron.agent.supervisor.RunFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** Deletes files of runs that ended. */
final class RunDirectories {
    private static final Logger LOG = System.getLogger(RunDirectories.class.getName());
    private static final int MOST_PASSES = 100;

    private RunDirectories() {}

    /** Keeps this file, and those that a process needs to go on printing. The claim stays, since a supervisor may still have the order. */
    static void deleteAllButOutput(Path directory, String mark) throws IOException {
        Set<String> stay = new HashSet<>(Set.of(mark, OutputFile.CUT));
        Stream.concat(Stream.of(RunFile.OUTPUT, RunFile.CLAIM), RunFile.PIPES.stream())
                .forEach(file -> stay.add(file.fileName()));
        deleteAllBut(directory, stay);
    }

    private static void deleteAllBut(Path directory, Set<String> stay) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                if (!stay.contains(file.getFileName().toString())) {
                    deleteEntry(file);
                }
            }
        }
    }

    /** A job can create folders beside its result file. Links are deleted, not followed. */
    private static void deleteEntry(Path path) throws IOException {
        try {
            deleteIfExists(path);
        } catch (DirectoryNotEmptyException e) {
            deleteAllBut(path, Set.of());
            deleteIfExists(path);
        }
    }

    /** {@link Files} looks at each file before it deletes it, so it is called only to learn why deleting failed. */
    private static void deleteIfExists(Path path) throws IOException {
        if (!path.toFile().delete()) {
            Files.deleteIfExists(path);
        }
    }

    /**
     * Deletes a run's directory. If that fails, it is logged, and the directory stays. Whoever
     * cuts the output at this moment may write a file once more: that one is deleted too.
     */
    static void delete(Path directory) {
        try {
            for (int pass = 1; !removed(directory, pass == MOST_PASSES); pass++) {}
        } catch (NoSuchFileException e) {
            return; // a run that never began has none
        } catch (IOException e) {
            LOG.log(Level.WARNING, "directory of a run not deleted directory=" + directory, e);
        }
    }

    /** @return whether it is deleted; false if a file came meanwhile, which is an error in the last pass */
    private static boolean removed(Path directory, boolean last) throws IOException {
        deleteAllBut(directory, Set.of());
        try {
            deleteIfExists(directory);
            return true;
        } catch (DirectoryNotEmptyException e) {
            if (last) {
                throw e;
            }
            return false;
        }
    }
}
