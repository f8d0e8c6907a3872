package io.dkron.server.leader;

import io.dkron.core.cluster.Progress;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.TimeKeeper;
import io.dkron.core.engine.WorkFailedException;
import io.dkron.core.worker.WorkerCall;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs the engine on one thread: takes the events that wait in the mailbox, steps the engine, performs the effects in
 * their order, and sleeps until the engine wants to be woken. If too many events wait, requests are refused; outcomes
 * of effects never are.
 *
 * <p>A step that throws is a bug of ours. The engine then reads the store again, and open requests are answered as
 * unavailable. It contains a failure of one job or request itself ({@link WorkFailedException}); after any other, a new
 * engine replaces it. Events on which it fails are not tried forever ({@link Suspects}). If failures that it cannot contain
 * keep coming, or after an error that makes the process unreliable, {@link #run} throws, and the process must end.
 */
public final class EngineLoop implements Runnable {
    /** Maximum number of waiting requests and reports. */
    public static final int MOST_WAITING = 10_000;

    /** How long a request may stay without an answer. */
    public static final Duration ANSWER_WITHIN = Duration.ofSeconds(10);

    private static final int TURN = 1_000;
    private static final long LONGEST_SLEEP = Duration.ofSeconds(1).toNanos();
    private static final Logger LOG = System.getLogger(EngineLoop.class.getName());

    /** The decisions: an event in, effects out. */
    @FunctionalInterface
    public interface Brain {
        List<Effect> step(Event event);
    }

    private record Letter(Function<Instant, ? extends Event> event, Pending pending) {}

    private final Supplier<? extends Brain> brains;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final Performers performers;
    private final java.util.concurrent.Executor answers;
    private final Requests requests;
    private final Mailbox<Letter> mailbox;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean stopping;
    private volatile boolean quiet;
    private volatile long lastTurn;

    private final Suspects suspects = new Suspects();
    private final Failures failures = new Failures();
    private Brain brain;
    private Instant wakeAt = Instant.MAX;
    private Instant lastTime = Instant.MIN;
    private Event.Members members;

    /**
     * @param brains creates an engine with an empty state
     * @param clock the engine's time
     * @param performers perform the effects; must be complete when the loop runs, except for {@link Effect.Answer},
     *     {@link Effect.WakeAt} and {@link Effect.Log}, which are performed here
     * @param answers executor on which answers are completed if the request names none
     */
    public EngineLoop(
            Supplier<? extends Brain> brains,
            InstantSource clock,
            LongSupplier nanoTime,
            Performers performers,
            java.util.concurrent.Executor answers) {
        this.brains = Objects.requireNonNull(brains, "brains");
        this.clock = Objects.requireNonNull(clock, "clock");
        this.nanoTime = Objects.requireNonNull(nanoTime, "nanoTime");
        this.answers = Objects.requireNonNull(answers, "answers");
        requests = new Requests(ANSWER_WITHIN.toNanos());
        mailbox = new Mailbox<>(MOST_WAITING, nanoTime);
        brain = brains.get();
        lastTurn = nanoTime.getAsLong();
        this.performers = performers
                .on(Effect.Answer.class, a -> requests.answer(a.requestId(), a.outcome()))
                .on(Effect.WakeAt.class, w -> wakeAt = w.at())
                .on(Effect.Log.class, l -> LOG.log(l.level(), "{0}", l.message()));
    }

    /** Sends the engine the outcome of an effect, or a change of members. Never refused. */
    public void tell(Function<Instant, ? extends Event> event) {
        mailbox.put(new Letter(event, Pending.NONE));
    }

    /**
     * Sends the engine an event that is no outcome of its effects. Returns false if too many events wait; then try
     * again later.
     */
    public boolean offer(Function<Instant, ? extends Event> event) {
        return mailbox.offer(new Letter(event, Pending.NONE));
    }

    /**
     * Asks the engine. The answer is completed on the answers' executor, never exceptionally: {@link
     * Outcome.Unavailable} after {@link #ANSWER_WITHIN}, {@link Outcome.NoLeader} at once if too many events wait.
     */
    public CompletionStage<Outcome> ask(Request request, Function<Instant, ? extends Event.Command> event) {
        return ask(request, event, answers);
    }

    /** The same, with the answer completed on the given executor. */
    public CompletionStage<Outcome> ask(
            Request request, Function<Instant, ? extends Event.Command> event, java.util.concurrent.Executor answered) {
        Pending pending = new Pending(request.id(), answered, nanoTime.getAsLong() + ANSWER_WITHIN.toNanos());
        if (stopping || quiet || !mailbox.offer(new Letter(event, pending))) {
            pending.answer().complete(new Outcome.NoLeader(Duration.ofSeconds(1)));
        }
        return pending.answer();
    }

    /** Starts nothing new from now on: no firings, no requests. Results of running jobs are still stored. */
    public void quiet() {
        quiet = true;
    }

    /** Whether the engine made progress within this time. Even an idle engine does so each second. */
    public boolean turnedWithin(Duration time) {
        return ended.getCount() > 0 && nanoTime.getAsLong() - lastTurn <= time.toNanos();
    }

    /** How many events wait. */
    public int waiting() {
        return mailbox.size();
    }

    /**
     * Runs until {@link #stop}; to be called once, on a thread of its own.
     *
     * @throws IllegalStateException if the engine keeps failing
     * @throws Error if it makes the process unreliable, for instance when memory runs out
     */
    @Override
    public void run() {
        performers.complete();
        List<Letter> letters = new ArrayList<>();
        try {
            while (!stopping && mailbox.drain(letters, TURN, deadline())) {
                turn(letters);
                letters.clear();
            }
        } finally {
            stopping = true;
            mailbox.drain(letters, Integer.MAX_VALUE, nanoTime.getAsLong());
            letters.forEach(l -> requests.register(l.pending()));
            requests.answerAll("the node stops");
            ended.countDown();
        }
    }

    /** Ends the loop after its current turn and waits for that; open requests are answered as unavailable. */
    public void stop(Duration atMost) throws InterruptedException {
        stopping = true;
        tell(Event.Tick::new);
        if (!ended.await(atMost.toNanos(), TimeUnit.NANOSECONDS)) {
            LOG.log(Level.WARNING, "engine still busy when the server stopped waited={0}", atMost);
        }
    }

    private void turn(List<Letter> letters) {
        for (Letter letter : letters) {
            requests.register(letter.pending());
            take(letter);
        }
        lastTurn = nanoTime.getAsLong();
        Instant now = now();
        if (!quiet && !now.isBefore(wakeAt)) {
            wakeAt = Instant.MAX;
            step(new Event.Tick(now));
        }
        requests.expire(nanoTime.getAsLong());
    }

    /**
     * The engine's time. An idle engine gets no events, so if the clock was set back, two ticks show it both times.
     * Otherwise it would sleep until the old time has come again (protocol P17).
     */
    private Instant now() {
        Instant now = clock.instant();
        if (!quiet && now.plus(TimeKeeper.STEP).isBefore(lastTime)) {
            step(new Event.Tick(lastTime));
            step(new Event.Tick(now));
        }
        lastTime = now;
        return now;
    }

    private void take(Letter letter) {
        Event event;
        try {
            event = letter.event().apply(now());
        } catch (RuntimeException | Error e) {
            failed("the creation of an event", e);
            return;
        }
        if (event instanceof Event.Members m) {
            members = m;
        } else if (event instanceof Event.Work work && work.work().call() instanceof WorkerCall.Poll) {
            requests.exempt(letter.pending());
        }
        List<Event> toTry = suspects.toTry(event);
        if (toTry.isEmpty() && event instanceof Event.Command asked) {
            String id = asked.request().id();
            requests.answer(
                    id,
                    new Outcome.Unavailable(id, "this request caused an internal error before; see this server's log"));
        }
        toTry.forEach(this::step);
    }

    private void step(Event event) {
        try {
            brain.step(event).forEach(performers::perform);
        } catch (WorkFailedException e) {
            if (event instanceof Event.Command asked) {
                suspects.failedOn(asked, e.owner().isEmpty());
            }
            LOG.log(Level.ERROR, "engine failed on " + e.getMessage() + "; it reads the store again", e.getCause());
            reload(e.getCause(), true);
        } catch (RuntimeException | Error e) {
            suspects.failedOn(event);
            if (event instanceof Event.Reported reported) {
                reported.reports().stream()
                        .filter(report -> suspects.isGivenUp(report.key()))
                        .forEach(report -> LOG.log(
                                Level.ERROR,
                                "result not processed, the engine fails on it; its agent keeps it job={0} execution={1} node={2}",
                                report.job(),
                                report.id(),
                                reported.node()));
            }
            failed(event.getClass().getSimpleName(), e);
        }
    }

    private void failed(String on, Throwable failure) {
        if (!failures.again(failure, nanoTime.getAsLong())) {
            if (failure instanceof Error error && !Failures.isHarmless(failure)) {
                throw error;
            }
            throw new IllegalStateException(
                    "the engine failed " + failures.count() + " times in a row, the last time on " + on + ": "
                            + failure,
                    failure);
        }
        LOG.log(Level.ERROR, "engine failed on " + on + "; it restarts and reads the store again", failure);
        brain = brains.get();
        reload(failure, false);
        if (members != null) {
            Event.Members known = members;
            tell(now -> new Event.Members(now, known.members()));
        }
    }

    /** All open requests get the reason, so it omits the message, which may be about another caller's job. */
    private void reload(Throwable failure, boolean atOnce) {
        requests.answerAll("internal error: " + failure.getClass().getName());
        wakeAt = Instant.MAX;
        performers.perform(new Effect.Reload(failure.toString(), Progress.NONE, false, atOnce));
    }

    private long deadline() {
        long now = nanoTime.getAsLong();
        if (quiet || wakeAt.equals(Instant.MAX)) {
            return now + LONGEST_SLEEP;
        }
        // The clock is asked again after a second at most, since it may have been corrected meanwhile.
        Duration left = Duration.between(clock.instant(), wakeAt);
        return now + (left.compareTo(Duration.ofNanos(LONGEST_SLEEP)) > 0 ? LONGEST_SLEEP : left.toNanos());
    }
}
