package io.dkron.agent.report;

import io.dkron.agent.journal.AcceptedRun;
import io.dkron.agent.journal.Journal;
import io.dkron.agent.log.VisibleText;
import io.dkron.core.execution.RunReport;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Reports results until the journal is told to forget them, also after a restart of the node, the oldest first. One
 * call is under way at a time; results that come meanwhile go with the next. A result that arrived but is not
 * acknowledged is sent again after {@link #REPEAT}. While no leader takes results, the pause between two calls grows
 * from {@link #FIRST_PAUSE} to {@link #LONGEST_PAUSE}. Safe for many threads.
 */
public final class Reporter {
    public static final Duration REPEAT = Duration.ofSeconds(10);
    public static final Duration FIRST_PAUSE = Duration.ofMillis(200);
    public static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);
    private static final Logger LOG = System.getLogger(Reporter.class.getName());
    private static final int MOST_REPORTS = 500;
    private static final int MOST_BYTES = 2 << 20;

    private final Journal journal;
    private final ReportChannel channel;
    private final ScheduledExecutorService workers;
    private final InstantSource clock;
    private final Map<Long, Instant> sent = new HashMap<>(); // by the number of the run
    private Duration pause = Duration.ZERO;
    private boolean sending;
    private boolean woken;
    private boolean scheduled;
    private boolean stopped;

    public Reporter(Journal journal, ReportChannel channel, ScheduledExecutorService workers, InstantSource clock) {
        this.journal = Objects.requireNonNull(journal, "journal");
        this.channel = Objects.requireNonNull(channel, "channel");
        this.workers = Objects.requireNonNull(workers, "workers");
        this.clock = Objects.requireNonNull(clock, "clock");
    }

    /** There may be results to report. Returns at once. */
    public void wake() {
        synchronized (this) {
            woken = true;
            if (sending || stopped || scheduled && !pause.isZero()) {
                return; // goes with the next call
            }
            sending = true;
        }
        submit(this::send);
    }

    /** The leader changed, or is reachable again: everything is offered at once. */
    public void restart() {
        synchronized (this) {
            sent.clear();
            pause = Duration.ZERO;
        }
        wake();
    }

    /** Reports nothing more; the journal keeps what is left. */
    public synchronized void stop() {
        stopped = true;
    }

    private void submit(Runnable work) {
        try {
            workers.execute(work);
        } catch (RejectedExecutionException e) {
            synchronized (this) {
                sending = false; // the node stops
            }
        }
    }

    private void send() {
        Batch batch;
        try {
            batch = batch();
        } catch (RuntimeException | Error e) { // whatever it was, results must not stay here for ever
            LOG.log(Level.ERROR, "results not reported, retrying", e);
            finished(Optional.of(String.valueOf(e.getMessage())), List.of());
            return;
        }
        if (batch.reports().isEmpty()) {
            idle();
            return;
        }
        delivery(batch.reports())
                .whenComplete((failure, error) ->
                        finished(error == null ? failure : Optional.of(error.toString()), batch.runs()));
    }

    private CompletionStage<Optional<String>> delivery(List<RunReport> batch) {
        try {
            return channel.deliver(batch);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedStage(e);
        }
    }

    /** @param runs the numbers of the runs reported */
    private record Batch(List<RunReport> reports, List<Long> runs) {}

    private Batch batch() {
        Instant now = clock.instant();
        List<AcceptedRun> due = new ArrayList<>();
        List<AcceptedRun> unreported = journal.unreported();
        synchronized (this) {
            woken = false;
            if (stopped) {
                return new Batch(List.of(), List.of());
            }
            for (AcceptedRun accepted : unreported) {
                Instant before = sent.get(accepted.number());
                // The distance counts in both directions, since the clock may have been set back.
                if (before == null || Duration.between(before, now).abs().compareTo(REPEAT) >= 0) {
                    due.add(accepted);
                }
                if (due.size() == MOST_REPORTS) {
                    break;
                }
            }
            if (sent.size() > 2 * unreported.size()) {
                sent.keySet()
                        .retainAll(unreported.stream().map(AcceptedRun::number).collect(Collectors.toSet()));
            }
        }
        Batch batch = new Batch(new ArrayList<>(), new ArrayList<>());
        long bytes = 0;
        for (AcceptedRun run : due) {
            Optional<RunReport> report = journal.result(run.order().key()); // empty: acknowledged meanwhile
            bytes += report.map(RunReport::size).orElse(0);
            if (bytes > MOST_BYTES && !batch.reports().isEmpty()) {
                break;
            }
            report.ifPresent(found -> {
                batch.reports().add(found);
                batch.runs().add(run.number());
            });
        }
        return batch;
    }

    private void finished(Optional<String> failure, List<Long> runs) {
        boolean again;
        synchronized (this) {
            sending = false;
            if (failure.isEmpty()) {
                Instant now = clock.instant();
                runs.forEach(run -> sent.put(run, now));
                pause = Duration.ZERO;
            } else {
                if (pause.isZero()) {
                    LOG.log(
                            Level.INFO,
                            VisibleText.of("results not accepted, retrying results=" + runs.size() + " reason="
                                    + failure.get()));
                }
                pause = pause.isZero() ? FIRST_PAUSE : min(pause.multipliedBy(2), LONGEST_PAUSE);
            }
            again = failure.isEmpty() && !stopped;
        }
        if (again) {
            wake();
        } else {
            later(pause);
        }
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    private void idle() {
        boolean more;
        boolean waits;
        synchronized (this) {
            sending = false;
            more = woken && !stopped;
            waits = !stopped && !sent.isEmpty();
        }
        if (more) {
            wake();
        } else if (waits) {
            later(REPEAT);
        }
    }

    private void later(Duration delay) {
        synchronized (this) {
            if (stopped || scheduled) {
                return;
            }
            scheduled = true;
        }
        try {
            workers.schedule(this::onTime, delay.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            synchronized (this) {
                scheduled = false; // the node stops
            }
        }
    }

    private void onTime() {
        synchronized (this) {
            scheduled = false;
            if (sending || stopped) {
                return;
            }
            sending = true;
        }
        send();
    }
}
