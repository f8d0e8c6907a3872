package io.dkron.agent.run;

import io.dkron.agent.disk.DurableText;
import io.dkron.agent.log.VisibleText;
import io.dkron.core.execution.RunKey;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Directories of runs that ended. One is deleted once neither the leader nor a process needs it: a process that a run
 * left behind may go on printing, and until it ends the output stays, and can be read. Safe for many threads.
 *
 * <p>A directory whose output a process has open gets a mark, so that the next start of the node knows which run it
 * belongs to.
 */
final class EndedRunOutputs {
    /** The name of the mark. */
    static final String MARK = "left.properties";

    private static final Logger LOG = System.getLogger(EndedRunOutputs.class.getName());

    /** Whether a process has the output of a directory open. */
    private enum Held {
        /** Nobody looked since its run ended. */
        UNKNOWN,
        YES,
        NO
    }

    /** @param needed whether it stays in any case, since its result is not acknowledged */
    private record Left(Path directory, OutputFile file, Optional<OutputMetadata> mark, boolean needed, Held held) {
        private Left with(boolean nowNeeded, Held nowHeld) {
            return new Left(directory, file, mark, nowNeeded, nowHeld);
        }
    }

    private final Map<Path, Left> all = new ConcurrentHashMap<>();
    private final long max;

    /** @param max how many bytes an output may have */
    EndedRunOutputs(long max) {
        this.max = max;
    }

    /** Takes over directories from before this start of the node, of runs that the journal no longer knows. */
    void find(Path runs, Set<Long> known) throws IOException {
        try (Stream<Path> directories = Files.list(runs)) {
            directories
                    .filter(run -> run.getFileName().toString().matches("\\d{1,18}"))
                    .filter(run ->
                            !known.contains(Long.valueOf(run.getFileName().toString())))
                    .forEach(this::found);
        }
    }

    private void found(Path directory) {
        release(directory, Optional.empty(), max);
    }

    private static Optional<OutputMetadata> readMark(Path directory) {
        Path mark = directory.resolve(MARK);
        try {
            return Files.exists(mark) ? Optional.of(OutputMetadata.read(mark).mark()) : Optional.empty();
        } catch (IOException e) { // the output is still deleted in time, but cannot be read
            LOG.log(
                    Level.WARNING,
                    "output of an ended run cannot be assigned to that run, its mark is damaged file=" + mark,
                    e);
            return Optional.empty();
        }
    }

    /** A run ended; its result is written down, and perhaps acknowledged already. */
    synchronized void ended(Path directory, OutputFile file, OutputMetadata mark) {
        Left before = all.get(directory);
        boolean needed = before == null || before.needed();
        all.put(directory, new Left(directory, file, Optional.of(mark), needed, Held.UNKNOWN));
    }

    /** Its result was acknowledged. */
    synchronized void release(Path directory, OutputMetadata mark) {
        Left left = all.get(directory);
        if (left == null) {
            if (directory.toFile().isDirectory()) { // else it is in the archive now
                release(directory, Optional.of(mark), max);
            }
        } else if (left.held() == Held.NO) {
            all.remove(directory);
            RunDirectories.delete(directory);
        } else {
            all.put(directory, left.with(false, left.held()));
            if (left.held() == Held.YES) {
                mark(left);
            }
        }
    }

    /**
     * Takes over a directory that only a process may still need.
     *
     * @param mark the run that it belongs to; if empty, the mark in the directory counts
     * @param most how many bytes its output may have
     */
    synchronized void release(Path directory, Optional<OutputMetadata> mark, long most) {
        Optional<OutputMetadata> whose = mark.or(() -> readMark(directory));
        all.put(directory, new Left(directory, new OutputFile(directory, most), whose, false, Held.UNKNOWN));
    }

    /** See {@link OutputFile#isShared}. */
    boolean isShared(Path directory) {
        Left left = all.get(directory);
        return left == null || left.file().isShared();
    }

    /** The archive has its files now. */
    void forget(Path directory) {
        all.remove(directory);
    }

    /** The outputs that may still grow. */
    List<OutputFile> growing() {
        List<OutputFile> files = new ArrayList<>(all.size());
        for (Left left : all.values()) {
            if (left.held() != Held.NO && left.file().isShared()) {
                files.add(left.file());
            }
        }
        return files;
    }

    /** Directories whose output a process may have open. */
    Set<Path> unsure() {
        Set<Path> unsure = ConcurrentHashMap.newKeySet();
        all.values().stream()
                .filter(l -> l.held() != Held.NO)
                .map(Left::directory)
                .forEach(unsure::add);
        return unsure;
    }

    /**
     * Deletes directories that neither a process nor the leader needs.
     *
     * @param asked directories whose runs had ended before the search for processes began
     * @param holders the process that has the output open, by directory
     * @return what a process has open and the job keeps, by directory
     */
    Map<Path, OutputMetadata> settle(Collection<Path> asked, Map<Path, String> holders) {
        Map<Path, OutputMetadata> keep = new ConcurrentHashMap<>();
        for (Path directory : asked) {
            settle(directory, Optional.ofNullable(holders.get(directory)))
                    .filter(mark -> mark.keep().isPresent())
                    .ifPresent(mark -> keep.put(directory, mark));
        }
        return keep;
    }

    private synchronized Optional<OutputMetadata> settle(Path directory, Optional<String> holder) {
        Left left = all.get(directory);
        if (left == null) {
            return Optional.empty();
        }
        if (holder.isEmpty()) {
            if (left.needed() && directory.toFile().isDirectory()) {
                all.put(directory, left.with(true, Held.NO));
            } else {
                all.remove(directory);
                RunDirectories.delete(directory);
            }
            return Optional.empty();
        }
        if (left.held() != Held.YES) {
            tell(directory, left.mark(), holder.get());
            all.put(directory, left.with(left.needed(), Held.YES));
            if (!left.needed()) {
                mark(left);
            }
        }
        return left.needed() ? Optional.empty() : left.mark();
    }

    /** Logs that a process goes on printing. */
    static void tell(Path directory, Optional<OutputMetadata> mark, String process) {
        LOG.log(
                Level.INFO,
                "process left behind by a run has its output open, which stays until that process ends job={0}"
                        + " execution={1} process={2} directory={3}",
                VisibleText.of(mark.map(OutputMetadata::job).orElse("unknown")),
                mark.map(OutputMetadata::execution).orElse("unknown"),
                VisibleText.of(process),
                directory);
    }

    private static void mark(Left left) {
        try {
            if (left.mark().isPresent()) {
                DurableText.replace(
                        left.directory().resolve(MARK), left.mark().get().text(0));
            }
            RunDirectories.deleteAllButOutput(left.directory(), MARK);
        } catch (IOException e) { // the next start of the node finds it, but cannot assign it
            LOG.log(
                    Level.WARNING,
                    "output of a process left behind by a run not marked directory=" + left.directory(),
                    e);
        }
    }

    /** A part of an output that a process has open; empty when no process has that one open. */
    Optional<OutputSlice> read(RunKey key, long from, int limit) {
        for (Left left : all.values()) {
            if (left.held() == Held.YES
                    && left.mark().filter(m -> m.key().equals(key)).isPresent()) {
                OutputSlice part = left.file().read(from, limit, false);
                return Optional.of(new OutputSlice(
                        part.from(),
                        part.bytes(),
                        part.size(),
                        false,
                        left.mark().get().error()));
            }
        }
        return Optional.empty();
    }
}
