package io.dkron.agent.run;

import io.dkron.agent.platform.Platform;
import io.dkron.agent.supervisor.RunFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the processes that have outputs open, from {@code /proc}. Only root sees those of other users. */
final class OpenOutputs {
    private static final Path PROC = Path.of("/proc");
    private static final String SELF = Long.toString(ProcessHandle.current().pid());
    private static final Set<String> FILES = Stream.concat(Stream.of(RunFile.OUTPUT), RunFile.PIPES.stream())
            .map(RunFile::fileName)
            .collect(Collectors.toUnmodifiableSet());
    private static final int MOST_PASSES = 5;

    private OpenOutputs() {}

    /**
     * Directories of outputs that are open, each with the id of one process that prints into it.
     *
     * @param parents the directories that hold them
     */
    static Map<Path, String> find(List<Path> parents) throws IOException {
        if (!Platform.hasProcFileSystem()) {
            return Map.of(); // only the node writes to the files there
        }
        Map<String, Path> roots = new HashMap<>();
        for (Path parent : parents) {
            roots.put(parent.toRealPath() + "/", parent);
        }
        Map<Path, String> found = new HashMap<>();
        Map<Path, String> printing = new HashMap<>();
        Set<String> seen = new HashSet<>(Set.of(SELF));
        // A process that started during a pass may have got the file from one that ended before the pass reached it.
        boolean fresh = true;
        for (int pass = 0; fresh && pass < MOST_PASSES; pass++) {
            fresh = false;
            for (String process : names(PROC)) {
                if (Character.isDigit(process.charAt(0)) && seen.add(process)) {
                    fresh = true;
                    look(process, roots, found, printing);
                }
            }
        }
        found.putAll(printing); // the supervisor has it open too, but the operator needs the other process
        return found;
    }

    private static void look(
            String process, Map<String, Path> roots, Map<Path, String> found, Map<Path, String> printing)
            throws IOException {
        Path open = PROC.resolve(process).resolve("fd");
        for (String number : names(open)) {
            String target = target(open.resolve(number));
            int slash = target.lastIndexOf('/');
            for (Map.Entry<String, Path> root : roots.entrySet()) {
                if (slash > root.getKey().length()
                        && target.startsWith(root.getKey())
                        && FILES.contains(target.substring(slash + 1))) {
                    Path directory = root.getValue()
                            .resolve(target.substring(root.getKey().length(), slash));
                    (number.equals("1") || number.equals("2") ? printing : found).putIfAbsent(directory, process);
                }
            }
        }
    }

    private static String[] names(Path directory) {
        String[] names = directory.toFile().list();
        return names == null ? new String[0] : names; // it ended, or is another user's
    }

    private static String target(Path link) throws IOException {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (NoSuchFileException e) {
            return ""; // closed meanwhile
        } catch (java.nio.file.FileSystemException e) {
            return ""; // the process ended or became another user's meanwhile
        }
    }
}
