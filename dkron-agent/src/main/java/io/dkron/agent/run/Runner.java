package io.dkron.agent.run;

import io.dkron.agent.disk.PrivateFiles;
import io.dkron.agent.journal.AcceptedRun;
import io.dkron.agent.journal.Journal;
import io.dkron.agent.journal.JournalException;
import io.dkron.agent.telemetry.TracedExecutor;
import io.dkron.core.cluster.Fence;
import io.dkron.core.execution.LocatedRuns;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.executor.Executor;
import io.dkron.core.executor.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Predicate;

/**
 * Takes orders from leaders. An order is refused under a lower fence than one seen (protocol P1), after its deadline,
 * when the node stops, when the disk is nearly full, and when as many runs are open as may be; a key that is known is
 * not run again (P2, P19). What is accepted ends as a result in the journal, whatever happens to this process. Safe for
 * many threads.
 */
public final class Runner implements Agent {
    private static final Logger LOG = System.getLogger(Runner.class.getName());

    private final Journal journal;
    private final Map<String, Executor> executors;
    private final RunnerSettings settings;
    private final ScheduledExecutorService runWorkers;
    private final InstantSource clock;
    private final ActiveRuns active;
    private final RunOutputs outputs;
    private final Optional<TransferableExecutor> transferable;
    private final Optional<CommandExecutor> shell;
    private final Object accepting = new Object();
    private boolean stopping;

    /**
     * @param executors by name; those that are AutoCloseable are closed by {@link #stop}
     * @param workers may block; at least four threads
     * @param runWorkers start the runs and do their executors' work; may be the same. Results are written by {@code
     *     workers}, so that runs end while these are all busy
     * @param onResults called after results were written
     */
    public Runner(
            Journal journal,
            Map<String, Executor> executors,
            RunnerSettings settings,
            ScheduledExecutorService workers,
            ScheduledExecutorService runWorkers,
            InstantSource clock,
            Runnable onResults) {
        this.journal = Objects.requireNonNull(journal, "journal");
        this.executors = Map.copyOf(executors);
        this.settings = Objects.requireNonNull(settings, "settings");
        this.runWorkers = Objects.requireNonNull(runWorkers, "runWorkers");
        this.clock = Objects.requireNonNull(clock, "clock");
        this.active = new ActiveRuns(journal, executors, settings, workers, runWorkers, clock, onResults);
        this.outputs = active.outputs();
        this.transferable = executors.values().stream()
                .map(TracedExecutor::unwrap)
                .filter(TransferableExecutor.class::isInstance)
                .map(TransferableExecutor.class::cast)
                .findFirst();
        this.shell = Optional.ofNullable(executors.get("shell"))
                .map(TracedExecutor::unwrap)
                .filter(CommandExecutor.class::isInstance)
                .map(CommandExecutor.class::cast);
    }

    /** Finds the runs again that were open when the node ended; call once, before the first order. */
    public void start() {
        try {
            PrivateFiles.folder(settings.directory());
            outputs.find();
            if (shell.isPresent()) {
                shell.get().attach(settings, runWorkers, clock);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("runs " + settings.directory() + ": " + e.getMessage(), e);
        }
        journal.open().forEach(active::adopt);
        executors.values().forEach(Executor::recovered);
        outputs.start();
        active.workspaces().start();
    }

    /** See {@link CommandExecutor#prepare}. */
    public void prepareCommands() {
        shell.filter(any -> settings.mostRuns() > 0).ifPresent(CommandExecutor::prepare);
    }

    // ---- orders

    @Override
    public List<RunAnswer> run(Fence fence, List<RunOrder> orders) {
        List<RunAnswer> answers = new ArrayList<>(orders.size());
        List<ActiveRun> begin = new ArrayList<>();
        synchronized (accepting) {
            Optional<String> refusal = refusal(fence);
            if (refusal.isPresent()) {
                orders.forEach(o -> answers.add(RunAnswer.refused(o.key(), refusal.get())));
                return answers;
            }
            List<RunOrder> fresh = new ArrayList<>();
            Set<RunKey> keys = new HashSet<>();
            int room = settings.mostRuns() - active.size();
            for (RunOrder order : orders) {
                Optional<RunAnswer> known = known(order, keys)
                        .or(() -> cannotStart(order))
                        .or(() -> fresh.size() < room ? Optional.empty() : Optional.of(full(order)));
                answers.add(known.orElse(RunAnswer.accepted(order.key())));
                if (known.isEmpty()) {
                    keys.add(order.key());
                    fresh.add(order);
                }
            }
            try {
                for (AcceptedRun accepted : journal.accept(fresh)) {
                    begin.add(active.add(accepted));
                }
            } catch (JournalException e) {
                LOG.log(Level.ERROR, "runs refused, the journal cannot be written", e);
                answers.replaceAll(a -> keys.contains(a.key()) ? RunAnswer.refused(a.key(), e.getMessage()) : a);
            }
        }
        if (!begin.isEmpty()) {
            runWorkers.execute(() -> begin.forEach(active::begin));
        }
        return answers;
    }

    /** Why commands are refused at present; empty if they are not. */
    public Optional<String> commandTrouble() {
        return shell.flatMap(CommandExecutor::trouble);
    }

    private Optional<RunAnswer> cannotStart(RunOrder order) {
        return order.executor().equals("shell")
                ? commandTrouble().map(why -> RunAnswer.refused(order.key(), why))
                : Optional.empty();
    }

    /** More open runs than a machine can start would take memory without end, here and on the leader. */
    private RunAnswer full(RunOrder order) {
        if (settings.mostRuns() == 0) {
            return RunAnswer.refused(order.key(), "it runs no jobs (setting run-jobs)");
        }
        return RunAnswer.refused(
                order.key(),
                "it has " + settings.mostRuns() + " runs under way already, and takes no more (setting max-runs)");
    }

    private Optional<String> refusal(Fence fence) {
        if (stopping) {
            return Optional.of(RunAnswer.STOPPING);
        }
        Optional<String> stale = stale(fence);
        return stale.isPresent() ? stale : journal.full();
    }

    private Optional<String> stale(Fence fence) {
        return journal.admit(fence)
                ? Optional.empty()
                : Optional.of(
                        "stale fence " + fence + ", seen " + journal.fence().orElseThrow());
    }

    /** The answer to an order that must not be run, or runs already; empty for a new one. */
    private Optional<RunAnswer> known(RunOrder order, Set<RunKey> ofThisCall) {
        if (ofThisCall.contains(order.key())) {
            return Optional.of(RunAnswer.accepted(order.key()));
        }
        return switch (journal.knows(order.key())) {
            case OPEN, UNREPORTED -> Optional.of(RunAnswer.accepted(order.key()));
            // Leaders recognise this refusal by its first words.
            case OVER -> Optional.of(RunAnswer.refused(order.key(), "it ran already, and its result was acknowledged"));
            case UNKNOWN -> misdirected(order).or(() -> late(order));
        };
    }

    private Optional<RunAnswer> misdirected(RunOrder order) {
        return order.journal().isEmpty() || order.journal().equals(journal.id())
                ? Optional.empty()
                : Optional.of(new RunAnswer(
                        order.key(),
                        RunAnswer.Kind.OTHER_JOURNAL,
                        "the order is for the journal " + order.journal() + ", this node's is " + journal.id()));
    }

    private Optional<RunAnswer> late(RunOrder order) {
        return clock.instant().isAfter(order.deadline())
                ? Optional.of(RunAnswer.refused(order.key(), "the order came after its deadline " + order.deadline()))
                : Optional.empty();
    }

    @Override
    public Optional<String> cancel(Fence fence, Collection<RunKey> keys) {
        synchronized (accepting) {
            Optional<String> stale = stale(fence);
            if (stale.isPresent()) {
                return stale;
            }
        }
        keys.forEach(key -> active.find(key).ifPresent(run -> run.stop(Run.StopReason.CANCEL)));
        return Optional.empty();
    }

    @Override
    public Optional<String> deleteWorkspace(Fence fence, String id) {
        synchronized (accepting) {
            return stale(fence).or(() -> active.workspaces().delete(id));
        }
    }

    // ---- questions

    @Override
    public Listing list(Fence fence) {
        synchronized (accepting) {
            Optional<String> stale = stale(fence);
            if (stale.isPresent()) {
                return new Listing(stale.get(), journal.fence(), journal.ids(), List.of());
            }
            List<Listing.Known> runs = new ArrayList<>();
            journal.open().forEach(a -> runs.add(new Listing.Known(a.order().key(), false)));
            journal.unreported()
                    .forEach(a -> runs.add(new Listing.Known(a.order().key(), true)));
            return new Listing("", Optional.empty(), journal.ids(), runs);
        }
    }

    @Override
    public CompletionStage<LocatedRuns> locate(Fence fence, List<RunKey> keys) {
        synchronized (accepting) {
            if (transferable.isEmpty() || refusal(fence).isPresent()) {
                return CompletableFuture.completedStage(LocatedRuns.UNKNOWN);
            }
        }
        return transferable
                .get()
                .locate(keys)
                .thenApply(runs -> new LocatedRuns(
                        runs.found().stream()
                                .limit(Math.max(0, settings.mostRuns() - active.size()))
                                .toList(),
                        runs.missing()));
    }

    private boolean isTransferable(RunOrder order) {
        return transferable
                .filter(executor -> executor.name().equals(order.executor()))
                .isPresent();
    }

    @Override
    public void acknowledge(Collection<RunKey> keys) {
        transferable.ifPresent(executor -> keys.stream()
                .filter(key -> journal.unreported(key)
                        .filter(run -> isTransferable(run.order()))
                        .isPresent())
                .flatMap(key -> journal.result(key).stream())
                .forEach(executor::acknowledged));
        outputs.acknowledged(keys);
    }

    @Override
    public KeptJobs keptLogs(Fence fence, Collection<String> drop) {
        synchronized (accepting) {
            Optional<String> stale = stale(fence);
            if (stale.isPresent()) {
                return new KeptJobs(stale.get(), Set.of());
            }
        }
        return new KeptJobs("", outputs.keptJobs(drop));
    }

    @Override
    public Optional<OutputSlice> output(RunKey key, long from, int limit) {
        return active.find(key)
                .map(run -> run.printed().read(from, limit).with(run.details()))
                .or(() -> outputs.read(key, from, limit));
    }

    /** How many runs are open. */
    public int running() {
        return active.size();
    }

    // ---- the end

    /** What a stop does with runs in progress. */
    public enum StopMode {
        /** Processes go on and are found again; what runs inside the node is waited for. */
        LEAVE,
        /** All are waited for, except those that another node can take over. */
        WAIT
    }

    /**
     * Accepts no more runs and ends. Blocks at most for the mode's timeout, {@code kill-grace} and some seconds.
     *
     * @return whether a run was killed
     */
    public boolean stop(StopMode mode) {
        synchronized (accepting) {
            stopping = true;
        }
        Predicate<ActiveRun> bound =
                run -> !run.outlivesNode() || (mode == StopMode.WAIT && !isTransferable(run.order()));
        Duration patience = mode == StopMode.WAIT ? settings.drainTimeout() : settings.stopTimeout();
        boolean ended = active.end(bound, patience);
        outputs.stop();
        active.workspaces().stop();
        executors.values().forEach(Runner::close);
        return !ended;
    }

    private static void close(Executor executor) {
        if (executor instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Exception e) { // declared so by AutoCloseable; the others are still closed
                LOG.log(Level.WARNING, "executor not closed name=" + executor.name(), e);
            }
        }
    }

    /** See {@link RunOutputs#settle}. */
    Duration settle() throws IOException {
        return outputs.settle();
    }
}
