package io.dkron.agent.run;

import io.dkron.agent.disk.DurableText;
import io.dkron.agent.disk.PrivateFiles;
import io.dkron.agent.platform.Platform;
import io.dkron.core.execution.LogLimits;
import io.dkron.core.execution.RunKey;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Whole outputs that stay on this node after their results were stored, each in a directory of its own. Two limits
 * apply: the {@link LogLimits} of each job, as its newest run had them, and the disk space of the node for all of them
 * together, in which each counts as at least {@link #LEAST} bytes. The oldest are deleted first; of an output that is
 * larger than its limit the last part stays. A process that a run left behind may go on printing into the same file, so
 * that file is measured again and again until no process has it open. An output that is deleted before that is handed
 * to the {@link Heir}.
 *
 * <p>A directory counts only with its mark, a file that is written last and deleted first. A directory without one was
 * made or deleted in part, and is deleted. Safe for many threads.
 */
final class OutputArchive {
    /** For a file, a directory, and what is kept of it in memory. */
    static final long LEAST = 16 << 10;

    private static final Logger LOG = System.getLogger(OutputArchive.class.getName());
    private static final String MARK = "log.properties";

    /** Takes directories that are no longer kept here, but whose output a process may still have open. */
    interface Heir {
        /** @param most how many bytes the output may have */
        void release(Path directory, Optional<OutputMetadata> mark, long most);
    }

    /** @param kept bytes at the end of its file that are kept and counted */
    private record Log(Path directory, OutputMetadata mark, long kept) {
        private long space() {
            return Math.max(LEAST, kept);
        }

        private RunKey key() {
            return mark.key();
        }

        private Instant ended() {
            return mark.ended();
        }

        private LogLimits limits() {
            return mark.keep().orElseThrow();
        }

        private String job() {
            return key().jobUid();
        }
    }

    private final Path directory;
    private final long most;
    private final long mostOfOne;
    private final InstantSource clock;
    private final Heir heir;
    private final Map<Path, OutputFile> growing = new ConcurrentHashMap<>(); // by directory; a process may have them
    private final Set<Path> logged = new HashSet<>();
    private final Map<RunKey, Log> logs = new LinkedHashMap<>(); // oldest first
    private final Map<String, LogLimits> limits = new HashMap<>(); // by job, of its newest run
    private final Map<String, Long> bytes = new HashMap<>(); // by job
    private long space;

    /**
     * @param most bytes of all; 0 keeps nothing
     * @param mostOfOne bytes of one output
     */
    OutputArchive(Path directory, long most, long mostOfOne, InstantSource clock, Heir heir) {
        this.directory = directory;
        this.most = most;
        this.mostOfOne = mostOfOne;
        this.clock = clock;
        this.heir = heir;
    }

    /** Finds what was kept before; call once, before all else. */
    synchronized void load() throws IOException {
        PrivateFiles.folder(directory);
        List<Log> found = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory)) {
            for (Path each : all) {
                read(each).ifPresentOrElse(found::add, () -> heir.release(each, Optional.empty(), mostOfOne));
            }
        }
        found.sort(Comparator.comparing(Log::ended));
        for (Log log : found) {
            add(log);
            growing.put(log.directory(), new OutputFile(log.directory(), mostOf(log.limits())));
        }
        sweep();
    }

    /**
     * Takes over the output of a run that ended.
     *
     * @param run its directory
     * @param mark it holds the limits
     * @param isShared see {@link OutputFile#isShared}
     * @return whether it is kept here now; if not, since it is empty or that failed, the directory is unchanged
     */
    synchronized boolean keep(Path run, OutputMetadata mark, boolean isShared) {
        if (logs.containsKey(mark.key())) {
            return true; // the node ended before its journal had forgotten the run
        }
        OutputFile file = new OutputFile(run, mostOf(mark.keep().orElseThrow()));
        if (most == 0 || file.size() == 0) {
            return false;
        }
        try {
            file.cut(Long.MAX_VALUE);
            String number = mark.execution().substring(0, mark.execution().indexOf('-'));
            Log log = new Log(directory.resolve(run.getFileName() + "-" + number), mark, file.kept());
            RunDirectories.deleteAllButOutput(run, MARK);
            DurableText.replace(run.resolve(MARK), mark.text(log.kept()));
            Platform.files().replace(run, log.directory());
            if (isShared) {
                growing.put(log.directory(), new OutputFile(log.directory(), mostOf(log.limits())));
            }
            add(log);
            shrink(log.job());
            return true;
        } catch (IOException e) {
            LOG.log(Level.WARNING, "output not kept execution=" + mark.execution(), e);
            return false;
        }
    }

    private long mostOf(LogLimits wanted) {
        return Math.min(Math.min(most, mostOfOne), wanted.size().orElse(Long.MAX_VALUE));
    }

    /** The outputs that may still grow. */
    Collection<OutputFile> growing() {
        return growing.values();
    }

    /** Directories whose output a process may have open. */
    Set<Path> unsure() {
        return Set.copyOf(growing.keySet());
    }

    /**
     * Notes which outputs processes still have open.
     *
     * @param asked directories that were here before the search for processes began
     * @param holders the process that has the output open, by directory
     */
    synchronized void settle(Collection<Path> asked, Map<Path, String> holders) {
        measure();
        for (Log log : logs.values()) {
            String holder = holders.get(log.directory());
            if (asked.contains(log.directory()) && holder == null) {
                growing.remove(log.directory());
                logged.remove(log.directory());
            } else if (holder != null && logged.add(log.directory())) {
                EndedRunOutputs.tell(log.directory(), Optional.of(log.mark()), holder);
            }
        }
    }

    /** A part of a kept output; empty when it is not kept. */
    Optional<OutputSlice> read(RunKey key, long from, int limit) {
        Log log;
        synchronized (this) {
            log = logs.get(key);
        }
        if (log == null) {
            return Optional.empty();
        }
        OutputFile grows = growing.get(log.directory());
        OutputFile file = grows == null ? new OutputFile(log.directory(), log.kept()) : grows;
        OutputSlice slice = file.read(from, limit, true);
        return slice.size() == 0 // it was deleted this moment
                ? Optional.empty()
                : Optional.of(slice.endedBy(log.mark().error()));
    }

    /** Deletes outputs that are too old, and the oldest ones where there is too much. */
    synchronized void sweep() {
        measure();
        Instant now = clock.instant();
        removeIf(log -> limits.get(log.job())
                .age()
                .filter(age -> log.ended().plus(age).isBefore(now))
                .isPresent());
        shrink("");
    }

    /** Uids of the jobs that have outputs here. */
    synchronized Set<String> jobs() {
        return Set.copyOf(bytes.keySet());
    }

    /** Deletes all outputs of these jobs. */
    synchronized void drop(Collection<String> jobs) {
        removeIf(log -> jobs.contains(log.job()));
    }

    /** Measures the outputs that may grow, and deletes the oldest ones where there is too much now. */
    private void measure() {
        Set<String> grown = new HashSet<>();
        for (Log log : List.copyOf(logs.values())) {
            if (growing.containsKey(log.directory()) && measure(log)) {
                grown.add(log.job());
            }
        }
        grown.forEach(this::shrink);
    }

    /** Measures an output. @return whether its size changed */
    private boolean measure(Log log) {
        long kept = Math.max(1, growing.get(log.directory()).kept()); // it counts as long as it is there
        if (kept == log.kept()) {
            return false;
        }
        Log now = new Log(log.directory(), log.mark(), kept);
        logs.replace(log.key(), now);
        bytes.merge(log.job(), kept - log.kept(), Long::sum);
        space += now.space() - log.space();
        return true;
    }

    private void add(Log log) {
        logs.put(log.key(), log);
        limits.put(log.job(), log.limits());
        bytes.merge(log.job(), log.kept(), Long::sum);
        space += log.space();
    }

    /** Deletes the oldest outputs of a job until it is within its limit, then the oldest of all until the node is. */
    private void shrink(String job) {
        Optional<Long> size = Optional.ofNullable(limits.get(job)).flatMap(LogLimits::size);
        if (size.isPresent()) {
            removeIf(log -> log.job().equals(job) && bytes.get(job) > size.get());
        }
        removeIf(log -> space > most);
    }

    private void removeIf(Predicate<Log> goes) {
        logs.values().removeIf(log -> {
            if (!goes.test(log)) {
                return false;
            }
            space -= log.space();
            long left = bytes.merge(log.job(), -log.kept(), Long::sum);
            if (left == 0) {
                bytes.remove(log.job());
                limits.remove(log.job());
            }
            delete(log);
            return true;
        });
    }

    private void delete(Log log) {
        try {
            Files.deleteIfExists(log.directory().resolve(MARK));
        } catch (IOException e) { // then its files stay too, and the next start finds it whole
            LOG.log(Level.WARNING, "kept output not deleted directory=" + log.directory(), e);
            return;
        }
        logged.remove(log.directory());
        if (growing.remove(log.directory()) == null) {
            RunDirectories.delete(log.directory());
        } else {
            heir.release(log.directory(), Optional.of(log.mark().notKept()), mostOf(log.limits()));
        }
    }

    /** The output in a directory; empty when the directory is not whole. */
    private static Optional<Log> read(Path directory) {
        Path mark = directory.resolve(MARK);
        if (!Files.isRegularFile(mark)) {
            return Optional.empty();
        }
        try {
            OutputMetadata.Found found = OutputMetadata.read(mark);
            return Optional.of(new Log(directory, found.mark(), found.kept()));
        } catch (IOException e) { // the disk damaged it: what is left is deleted
            LOG.log(Level.WARNING, "kept output cannot be read, deleted directory=" + directory, e);
            return Optional.empty();
        }
    }
}
