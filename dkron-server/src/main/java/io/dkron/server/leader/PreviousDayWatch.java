package io.dkron.server.leader;

import io.dkron.core.engine.Event;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.UnreadableException;
import io.dkron.core.verdict.PreviousDayRule;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.server.service.model.NotLoadedException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tells the engine which queued runs with {@code after_previous} may start, and which need a person, since the engine reads no verdicts. Run it every
 * {@link #INTERVAL}. It reads the store only while this server leads and such runs wait, and then on a worker thread. It remembers
 * nothing about them, so the next pass, or the next leader, repeats an event that was lost.
 */
public final class PreviousDayWatch implements Runnable {
    public static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Logger LOG = System.getLogger(PreviousDayWatch.class.getName());

    /** Runs can wait for days, and a pass reads all outcomes of their pipelines. So it rests this many times as long as it took. */
    private static final int REST_FACTOR = 10;

    private static final Duration MAX_REST = Duration.ofSeconds(30);

    /** @param verdicts gives a new reader for each call */
    public record Source(BooleanSupplier leads, Supplier<QueueSnapshot> queue, Supplier<VerdictReader> verdicts) {}

    private final Source source;
    private final Executor workers;
    private final Consumer<Function<Instant, Event>> engine;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile long restsUntil = System.nanoTime();
    private volatile boolean reportedStuck;

    public PreviousDayWatch(Source source, Executor workers, Consumer<Function<Instant, Event>> engine) {
        this.source = source;
        this.workers = workers;
        this.engine = engine;
    }

    @Override
    public void run() {
        if (source.leads().getAsBoolean() && System.nanoTime() - restsUntil >= 0 && busy.compareAndSet(false, true)) {
            try {
                workers.execute(this::pass);
            } catch (RejectedExecutionException e) {
                busy.set(false);
                LOG.log(Level.DEBUG, "previous days not checked, the node is shutting down");
            }
        }
    }

    private void pass() {
        long began = System.nanoTime();
        try {
            release(source.queue().get());
        } catch (StoreException | NotLoadedException e) { // the store's own failure is logged where it is noticed
            LOG.log(Level.DEBUG, "previous days not checked, trying again", e);
        } finally {
            long now = System.nanoTime();
            restsUntil = now + Math.min((now - began) * REST_FACTOR, MAX_REST.toNanos());
            busy.set(false);
        }
    }

    private void release(QueueSnapshot queue) {
        List<QueuedRun> held = queue.runs().stream()
                .filter(run -> queue.jobOf(run)
                        .flatMap(job -> run.awaitedInstant(job.definition()))
                        .isPresent())
                .toList();
        if (held.isEmpty() && !reportedStuck) {
            return;
        }
        PreviousDayRule rule = new PreviousDayRule(source.verdicts().get());
        Map<JobName, String> stuck = new HashMap<>();
        for (QueuedRun run : held) {
            Job head = queue.jobOf(run).orElseThrow();
            try {
                rule.awaitedBy(run, head)
                        .ifPresentOrElse(
                                day -> day.stall().ifPresent(text -> stuck.putIfAbsent(head.name(), text)),
                                () -> engine.accept(now -> new Event.PreviousDayDone(now, run.id())));
            } catch (UnreadableException e) { // a damaged record of one pipeline must not hold the others
                LOG.log(Level.WARNING, "previous day not checked job={0}: {1}", head.name(), e.getMessage());
                stuck.put(head.name(), "has days that cannot start: a record of an earlier day cannot be read");
            }
        }
        reportedStuck = !stuck.isEmpty();
        engine.accept(now -> new Event.PreviousDaysStuck(now, stuck));
    }
}
