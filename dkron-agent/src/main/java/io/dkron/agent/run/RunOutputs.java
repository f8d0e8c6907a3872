package io.dkron.agent.run;

import io.dkron.agent.journal.AcceptedRun;
import io.dkron.agent.journal.Journal;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunReport;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The outputs of this node's runs: limits them while they grow, and deletes them once neither the leader, nor their
 * job, nor a process needs them. Safe for many threads.
 */
final class RunOutputs {
    private static final Logger LOG = System.getLogger(Runner.class.getName());
    private static final int CLEANUP_SECONDS = 10;
    private static final long LEAST_OUTPUT = 1 << 20;
    private static final Duration SETTLE = Duration.ofSeconds(2);
    /** Pause between two searches for processes, in multiples of what one took: half a percent of a core. */
    private static final int SETTLE_PAUSE = 200;

    private final Journal journal;
    private final RunnerSettings settings;
    private final ScheduledExecutorService workers;
    private final InstantSource clock;
    private final Supplier<Collection<OutputFile>> active;
    private final EndedRunOutputs ended;
    private final OutputArchive archive;
    private volatile Optional<OutputLimiter> limiter = Optional.empty();
    private volatile Optional<Future<?>> cleanup = Optional.empty();
    private volatile boolean stopped;

    /** @param active outputs of open runs */
    RunOutputs(
            Journal journal,
            RunnerSettings settings,
            ScheduledExecutorService workers,
            InstantSource clock,
            Supplier<Collection<OutputFile>> active) {
        this.journal = journal;
        this.settings = settings;
        this.workers = workers;
        this.clock = clock;
        this.active = active;
        this.ended = new EndedRunOutputs(settings.outputMax());
        this.archive =
                new OutputArchive(settings.kept(), settings.keptMax(), settings.outputMax(), clock, ended::release);
    }

    /** Finds the outputs of runs that ended before this start of the node. Call once, before all else. */
    void find() throws IOException {
        Set<Long> known = new HashSet<>();
        journal.open().forEach(run -> known.add(run.number()));
        journal.unreported().forEach(run -> known.add(run.number()));
        ended.find(settings.directory(), known);
        archive.load();
        for (AcceptedRun run : journal.unreported()) {
            Path directory = ActiveRun.directory(settings, run);
            RunReport report = journal.result(run.order().key()).orElseThrow();
            ended.ended(directory, new OutputFile(directory, settings.outputMax()), metadata(run, report));
        }
        limiter = Optional.of(new OutputLimiter(
                this::growing,
                OutputDisk.of(settings.directory()),
                Math.max(LEAST_OUTPUT, settings.outputLimit()),
                ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime));
        settle();
    }

    /** Begins to limit outputs and to delete old ones. */
    void start() {
        limiter.orElseThrow().start();
        settleLater(SETTLE);
        cleanup = Optional.of(
                workers.scheduleWithFixedDelay(this::cleanUp, CLEANUP_SECONDS, CLEANUP_SECONDS, TimeUnit.SECONDS));
    }

    private static OutputMetadata metadata(AcceptedRun run, RunReport report) {
        return OutputMetadata.of(run.order(), report.finishedAt(), report.error());
    }

    private Collection<OutputFile> growing() {
        List<OutputFile> all = ended.growing();
        all.addAll(archive.growing());
        all.addAll(active.get());
        return all;
    }

    // ---- the life of a run

    /** There is a run whose output may grow. */
    void begun() {
        limiter.ifPresent(OutputLimiter::wake);
    }

    /** A run ended; its result is not in the journal yet. */
    void ended(ActiveRun run) {
        run.printed().onDisk().ifPresent(file -> limiter.ifPresent(l -> l.ended(file)));
    }

    /** The result of a run is in the journal. */
    void reported(ActiveRun run, RunReport report) {
        run.printed().onDisk().ifPresent(file -> ended.ended(run.directory(), file, metadata(run.accepted(), report)));
    }

    /**
     * The results of these runs were acknowledged: the journal forgets them, and their outputs go, but for those kept.
     */
    void acknowledged(Collection<RunKey> keys) {
        keys.forEach(this::keep); // first, so that no output is lost in between
        for (AcceptedRun run : journal.forget(keys)) {
            ended.release(
                    ActiveRun.directory(settings, run),
                    OutputMetadata.of(run.order(), clock.instant(), "")); // the result held more, unless it comes late
        }
    }

    private void keep(RunKey key) {
        journal.unreported(key)
                .filter(run -> run.order().keep().isPresent())
                .ifPresent(run -> journal.result(key).ifPresent(report -> {
                    Path directory = ActiveRun.directory(settings, run);
                    if (archive.keep(directory, metadata(run, report), ended.isShared(directory))) {
                        ended.forget(directory);
                    }
                }));
    }

    /** Deletes the kept outputs of some jobs. @return uids of the jobs that have kept outputs left */
    Set<String> keptJobs(Collection<String> drop) {
        archive.drop(drop);
        return archive.jobs();
    }

    /** A part of the output of a run that ended; see {@link Agent#output}. */
    Optional<OutputSlice> read(RunKey key, long from, int limit) {
        return archive.read(key, from, limit)
                .or(() -> journal.unreported(key).flatMap(run -> readUnreported(run, from, limit)))
                .or(() -> ended.read(key, from, limit));
    }

    private Optional<OutputSlice> readUnreported(AcceptedRun run, long from, int limit) {
        OutputFile file = new OutputFile(ActiveRun.directory(settings, run), settings.outputMax());
        return journal.result(run.order().key()).map(report -> {
            boolean inResult = file.size() == 0 && !report.output().truncated();
            OutputSlice part = inResult
                    ? OutputSlice.of(report.output().bytes(), from, limit, true)
                    : file.read(from, limit, true);
            return part.endedBy(report.error());
        });
    }

    // ---- now and then

    private void cleanUp() {
        try {
            archive.sweep();
        } catch (RuntimeException | Error e) { // the next turn tries again
            LOG.log(Level.WARNING, "output cleanup failed", e);
        }
    }

    private void settleLater(Duration delay) {
        if (stopped) {
            return;
        }
        try {
            workers.schedule(this::settleAgain, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            return; // the node stops
        }
    }

    private void settleAgain() {
        Duration searched = Duration.ZERO;
        try {
            searched = settle();
        } catch (IOException | RuntimeException | Error e) { // the next turn tries again
            logSearchFailed(e);
        }
        Duration pause = searched.multipliedBy(SETTLE_PAUSE);
        settleLater(pause.compareTo(SETTLE) > 0 ? pause : SETTLE);
    }

    private static void logSearchFailed(Throwable cause) {
        LOG.log(Level.WARNING, "search for processes that runs left behind failed", cause);
    }

    /**
     * Finds out which outputs of ended runs processes still have open, and deletes the others where nobody needs them.
     *
     * @return processor time that looking for processes took. Deleting is left out: it costs the same for each run
     *     however often this is called, and a pause that grew with it would let a busy node's runs pile up.
     */
    Duration settle() throws IOException {
        Set<Path> directories = ended.unsure();
        Set<Path> kept = archive.unsure();
        if (directories.isEmpty() && kept.isEmpty()) {
            return Duration.ZERO;
        }
        begun(); // the limiter can miss an output that changes hands
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        Map<Path, String> holders = kept.isEmpty() && directories.stream().noneMatch(ended::isShared)
                ? Map.of()
                : OpenOutputs.find(List.of(settings.directory(), settings.kept()));
        long searched = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
        archive.settle(kept, holders);
        ended.settle(directories, holders).forEach((directory, metadata) -> {
            if (archive.keep(directory, metadata, true)) { // when its run ended there was nothing to keep
                ended.forget(directory);
            }
        });
        return Duration.ofNanos(searched);
    }

    /** From now on outputs grow as they like. Those that processes have open are marked for the next start. */
    void stop() {
        cleanup.ifPresent(task -> task.cancel(false));
        stopped = true;
        try {
            settle();
        } catch (IOException e) {
            logSearchFailed(e);
        }
        limiter.ifPresent(OutputLimiter::close);
    }
}
