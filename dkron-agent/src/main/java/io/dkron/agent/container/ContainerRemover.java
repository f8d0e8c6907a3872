package io.dkron.agent.container;

import io.dkron.agent.log.VisibleText;
import io.dkron.agent.process.DaemonThreads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Removes the containers of runs whose results are in the journal: each at once, and those that a kill or an absent engine
 * left behind by their label. Safe for many threads.
 */
final class ContainerRemover implements AutoCloseable {
    private static final Logger LOG = System.getLogger(ContainerRemover.class.getName());
    private static final int RETRY_SECONDS = 2;
    /** Finds a container that the engine created after its run had given up. */
    private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(5);

    private final ContainerHost host;
    private final Predicate<String> isOpen;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("dkron-container-sweep"));
    private final AtomicBoolean sweepWanted = new AtomicBoolean(true);
    private long sweptAt = System.nanoTime();
    private boolean failing;

    /** @param isOpen whether the container with this name belongs to a run without a result in the journal */
    ContainerRemover(ContainerHost host, Predicate<String> isOpen) {
        this.host = host;
        this.isOpen = isOpen;
    }

    /** Begins to look for leftovers. Only once all open runs are known. */
    void start() {
        var unused = timer.scheduleWithFixedDelay(this::sweepIfDue, 0, RETRY_SECONDS, TimeUnit.SECONDS);
    }

    /** Blocks. */
    void remove(String name) {
        try {
            engine().remove(name);
        } catch (EngineException e) {
            LOG.log(Level.DEBUG, "container left to the next sweep name=" + name, e);
            sweepWanted.set(true);
        }
    }

    private void sweepIfDue() {
        if (!sweepWanted.getAndSet(false) && System.nanoTime() - sweptAt < SWEEP_INTERVAL.toNanos()) {
            return;
        }
        sweptAt = System.nanoTime();
        Optional<String> trouble = sweep();
        if (trouble.isPresent()) {
            sweepWanted.set(true);
            if (!failing && !timer.isShutdown()) {
                LOG.log(
                        Level.WARNING,
                        "leftover containers not removed, retrying cause={0}",
                        VisibleText.quoted(trouble.get()));
            }
        }
        failing = trouble.isPresent();
    }

    /** @return what went wrong. One container that cannot be removed does not keep the others */
    private Optional<String> sweep() {
        EngineApi engine = engine();
        Optional<String> trouble = Optional.empty();
        try {
            for (EngineJson container : engine.list(ContainerLabels.NODE + "=" + host.node())) {
                Optional<String> name = ContainerLabels.nameOf(container).filter(isOpen.negate());
                if (name.isPresent()) {
                    Optional<String> refusal = removeLeftover(engine, name.get());
                    trouble = trouble.or(() -> refusal);
                }
            }
            return trouble;
        } catch (EngineException | RuntimeException e) { // anything thrown would end the timer
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static Optional<String> removeLeftover(EngineApi engine, String name) {
        try {
            engine.remove(name);
            LOG.log(Level.INFO, "leftover container removed name={0}", name);
            return Optional.empty();
        } catch (EngineException e) {
            return Optional.of(e.getMessage());
        }
    }

    private EngineApi engine() {
        return new EngineApi(host.transport(), ContainerSupervisor.CALL_TIMEOUT);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
