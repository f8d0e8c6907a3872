package io.dkron.server.rpc;

import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.rpc.proto.ForwardRequest;
import io.dkron.agent.time.LeaderClock;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.server.rpc.ForwardClient.Tried;
import io.dkron.server.service.model.AppliedIndex;
import io.dkron.server.service.route.LaggingAnswers;
import io.dkron.server.service.route.LeaderRoute;
import io.grpc.Channel;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Takes requests to the leader: to this node's engine while it leads, otherwise over the network. If there is no
 * leader, or it cannot be reached, the request is repeated for {@link #PATIENCE}. If an answer was lost, the request is
 * repeated too, and by its id the leader returns the first answer (protocol P16). An answer from another server waits
 * until this node's copy shows the change (protocol P25).
 *
 * <p>A busy leader gets the time that it needs. A leader that was stopped or cut off does not answer, and does not
 * close its connections either. So the next leader is asked as soon as there is one. A request that has waited for
 * {@link #PATIENCE} ends with an unknown outcome once there was no heartbeat from the leader for {@link #SILENT}.
 *
 * <p>After its deadline ({@link Request#until}) a request is late, and the leader decides by its receipt. Without a
 * receipt, the leader is only asked whether an attempt whose answer was lost was done in time. No thread waits, and
 * {@link WaitLimit} bounds the number of requests that do. Safe for many threads.
 */
public final class RemoteRoute implements LeaderRoute {
    private static final Logger LOG = System.getLogger(RemoteRoute.class.getName());

    /** How long a request waits for a leader. */
    public static final Duration PATIENCE = Duration.ofSeconds(10);

    /** The same while this node stops: long enough for a leadership transfer. */
    public static final Duration PATIENCE_AT_STOP = Duration.ofSeconds(2);

    /** How long an answer waits for this node's copy. */
    static final Duration COPYING = Duration.ofMillis(500);

    /** Longest time without a heartbeat from a working leader: three heartbeat intervals. */
    static final Duration SILENT = Duration.ofMillis(1500);

    private static final Duration LOOK_EACH = Duration.ofMillis(200);
    private static final Duration AGAIN = Duration.ofSeconds(1);
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(15); // the engine's limit, and the network
    private static final Duration SHORTEST = Duration.ofMillis(500);

    /** A request that waits longer is logged; one a minute, since thousands may wait. */
    private static final Duration SLOW = Duration.ofSeconds(5);

    private final Parts parts;
    private final ForwardClient client;
    private final WaitLimit limit = new WaitLimit();
    private final RateLimitedLog slowRequests;

    /**
     * What the route needs.
     *
     * @param leads whether this node leads
     * @param engine the engine of this node; answers {@link Outcome.NoLeader} while it does not lead
     * @param leader the connection to the leader, if another server leads
     * @param answers executor on which the answers of another server are completed
     * @param silence how long there was no heartbeat from the leader, see {@link
     *     io.dkron.server.leader.Election#silence}
     * @param storeTrouble why the store does not answer, which explains that there is no leader; empty if it answers
     * @param time the leader's time, as this node knows it
     * @param patience how long a request waits for a leader; may change while it does
     */
    public record Parts(
            BooleanSupplier leads,
            LeaderRoute engine,
            Supplier<Optional<Channel>> leader,
            AppliedIndex applied,
            LaggingAnswers lagging,
            Executor answers,
            ScheduledExecutorService later,
            LongSupplier nanoTime,
            Supplier<Duration> silence,
            Supplier<Optional<String>> storeTrouble,
            LeaderClock time,
            Supplier<Duration> patience) {
        public Parts {
            Objects.requireNonNull(leads, "leads");
            Objects.requireNonNull(engine, "engine");
            Objects.requireNonNull(leader, "leader");
            Objects.requireNonNull(applied, "applied");
            Objects.requireNonNull(lagging, "lagging");
            Objects.requireNonNull(answers, "answers");
            Objects.requireNonNull(later, "later");
            Objects.requireNonNull(nanoTime, "nanoTime");
            Objects.requireNonNull(silence, "silence");
            Objects.requireNonNull(storeTrouble, "storeTrouble");
            Objects.requireNonNull(time, "time");
            Objects.requireNonNull(patience, "patience");
        }
    }

    public RemoteRoute(Parts parts) {
        this.parts = parts;
        client = new ForwardClient(parts.later());
        slowRequests = new RateLimitedLog(parts.nanoTime());
    }

    @Override
    public CompletionStage<Outcome> ask(Request request, Function<Instant, ? extends Event.Command> event) {
        Asking asking = new Asking(request, event);
        if (!limit.tryOpen()) {
            return CompletableFuture.completedStage(new Outcome.NoLeader(Duration.ofSeconds(1)));
        }
        asking.answer.whenComplete((outcome, error) -> limit.close());
        asking.begin(asking.answer);
        asking.watch();
        return asking.answer;
    }

    /** An attempt under way; without a channel it goes to this node's engine. */
    private record Attempt(Optional<Channel> to, CompletableFuture<Tried> tried) {}

    /** A request under way. Its stages follow each other; only {@link #look} may run at the same time. */
    private final class Asking {
        private final Request request;
        private final Function<Instant, ? extends Event.Command> event;
        private final CompletableFuture<Outcome> answer = new CompletableFuture<>();
        private volatile Optional<Attempt> attempt = Optional.empty();
        private volatile Optional<String> lost = Optional.empty();
        private final long begun = parts.nanoTime().getAsLong();
        private final long late; // the request's deadline by the monotonic clock
        private boolean waits; // it has a share of the limit
        private long extended = begun; // the first attempt after a lost answer may take until then

        Asking(Request request, Function<Instant, ? extends Event.Command> event) {
            this.request = request;
            this.event = event;
            Instant now = parts.time().instant();
            Duration left = Duration.between(now, request.until());
            late = request.isLate(now)
                    ? begun
                    : begun + (left.compareTo(ANSWER_WITHIN) > 0 ? ANSWER_WITHIN : left).toNanos();
        }

        /**
         * Makes an attempt and those that follow it. An exception ends the request too, so that no client waits
         * forever.
         */
        private void begin(CompletableFuture<Outcome> outcome) {
            try {
                attempt().whenComplete((found, error) -> {
                    if (error == null) {
                        outcome.complete(found);
                    } else {
                        outcome.complete(failed(error));
                    }
                });
            } catch (RuntimeException e) {
                outcome.complete(failed(e));
            }
        }

        private Outcome failed(Throwable error) {
            LOG.log(Level.ERROR, "request failed unexpectedly id=" + request.id(), error);
            return new Outcome.Unavailable(request.id(), "internal error: " + error);
        }

        private CompletionStage<Outcome> attempt() {
            Optional<Channel> elsewhere = parts.leads().getAsBoolean()
                    ? Optional.empty()
                    : parts.leader().get();
            TimeLeft toDo = toDo();
            if (toDo.isOver() && lost.isEmpty() && request.receipt().isEmpty()) { // no server has it
                boolean led = elsewhere.isPresent() || parts.leads().getAsBoolean();
                return CompletableFuture.completedStage(led ? new Outcome.TooLate() : givenUp());
            }
            if (toDo.isOver()
                    && elsewhere.isEmpty()
                    && !request.isLate(parts.time().instant())) {
                return after(new Tried.NotDone("the clock was set back, so the engine would take it for punctual"));
            }
            Duration left = left();
            CompletionStage<Tried> tried = elsewhere
                    .map(channel -> client.ask(
                            channel,
                            message(
                                    toDo,
                                    lost.isEmpty()
                                            ? ANSWER_WITHIN.minusNanos(
                                                    parts.nanoTime().getAsLong() - begun)
                                            : left),
                            lost.isEmpty() ? ANSWER_WITHIN : left,
                            left))
                    .orElseGet(this::here);
            CompletableFuture<Tried> waiting = tried.toCompletableFuture();
            attempt = Optional.of(new Attempt(elsewhere, waiting));
            CompletionStage<Outcome> after = waiting.thenCompose(this::after);
            return elsewhere.isPresent() ? after.thenApplyAsync(Function.identity(), parts.answers()) : after;
        }

        private ForwardRequest message(TimeLeft toDo, Duration patience) {
            ForwardRequest message = RequestMessages.of(event.apply(Instant.EPOCH));
            return request.receipt()
                    .map(receipt -> toDo.with(message, receipt, patience))
                    .orElseGet(() -> toDo.with(message));
        }

        private TimeLeft toDo() {
            Duration left = Duration.ofNanos(late - parts.nanoTime().getAsLong());
            boolean measured = parts.time().follows();
            return new TimeLeft(
                    left, measured ? Optional.of(parts.time().instant().plus(left)) : Optional.empty());
        }

        /** Checks regularly whether the server that was asked can still answer. */
        private void watch() {
            try {
                Future<?> look = parts.later().schedule(this::look, LOOK_EACH.toMillis(), TimeUnit.MILLISECONDS);
                answer.whenComplete((outcome, error) -> look.cancel(false));
            } catch (RejectedExecutionException e) {
                answer.complete(givenUp()); // the node stops
            }
        }

        private void look() {
            if (answer.isDone()) {
                return;
            }
            Optional<Attempt> waiting = attempt.filter(a -> !a.tried().isDone());
            if (waiting.filter(this::isElsewhere).isPresent()) {
                waiting.get().tried().complete(new Tried.Lost("another server became leader before it was confirmed"));
            } else if (waiting.isPresent() && parts.nanoTime().getAsLong() - begun >= ANSWER_WITHIN.toNanos()) {
                answer.complete(new Outcome.Unavailable(
                        request.id(), "not confirmed within " + ANSWER_WITHIN.toSeconds() + " s"));
            } else if (waiting.isPresent()
                    && parts.nanoTime().getAsLong() - begun
                            >= parts.patience().get().toNanos()
                    && parts.silence().get().compareTo(SILENT) > 0) {
                answer.complete(new Outcome.Unavailable(
                        request.id(), "no heartbeat from the leader for at least " + SILENT.toMillis() + " ms"));
            }
            if (parts.nanoTime().getAsLong() - begun > SLOW.toNanos() && slowRequests.allows("slow")) {
                LOG.log(
                        Level.WARNING,
                        "request still waits id={0} for={1}ms asked={2} last-error=\"{3}\" leads={4} silence={5}ms",
                        request.id(),
                        Long.toString(SLOW.toMillis()),
                        waiting.map(this::asked).orElse("nobody"),
                        lost.orElse(""),
                        Boolean.toString(parts.leads().getAsBoolean()),
                        // Saturates: the silence is endless before this server has joined.
                        Long.toString(
                                TimeUnit.MILLISECONDS.convert(parts.silence().get())));
            }
            watch();
        }

        /** When no further attempt is made. */
        private long until() {
            long usual = begun + parts.patience().get().toNanos();
            return extended - usual > 0 ? extended : usual;
        }

        /** Whether there is time and room for another attempt. */
        private boolean mayRetry() {
            if (answer.isDone() || parts.nanoTime().getAsLong() - until() >= 0) {
                return false;
            }
            if (!waits) {
                int weight = WaitLimit.weight(event.apply(Instant.EPOCH));
                waits = limit.tryWait(weight);
                if (waits) {
                    answer.whenComplete((outcome, error) -> limit.release(weight));
                }
            }
            return waits;
        }

        private String asked(Attempt waiting) {
            return waiting.to().map(Channel::authority).orElse("this server");
        }

        /** Whether a server leads now that is not the one that was asked. */
        private boolean isElsewhere(Attempt asked) {
            boolean here = parts.leads().getAsBoolean();
            Optional<Channel> now = here ? Optional.empty() : parts.leader().get();
            return (here || now.isPresent()) && !asked.to().equals(now);
        }

        private CompletionStage<Tried> here() {
            CompletionStage<Tried> answer = parts.engine().ask(request, event).thenApply(RemoteRoute::local);
            return lost.isEmpty()
                    ? answer
                    : answer.toCompletableFuture()
                            .completeOnTimeout(
                                    new Tried.Lost("this server did not confirm it in time"),
                                    left().toMillis(),
                                    TimeUnit.MILLISECONDS);
        }

        private CompletionStage<Outcome> after(Tried tried) {
            if (tried instanceof Tried.Answered answered) {
                return answered(answered);
            }
            if (tried instanceof Tried.Unsupported && lost.isEmpty()) { // else an earlier leader may have done it
                return CompletableFuture.completedStage(new Outcome.NeedsUpgrade(
                        "The leader has an older version that does not support this request. Upgrade all servers."
                                + " Nothing was changed."));
            }
            if (tried instanceof Tried.Lost why) {
                if (lost.isEmpty()) { // the next attempt gets time of its own if this one used up all
                    extended = parts.nanoTime().getAsLong() + AGAIN.toNanos();
                }
                lost = Optional.of(why.reason());
            }
            return mayRetry() ? later() : CompletableFuture.completedStage(givenUp());
        }

        private CompletionStage<Outcome> answered(Tried.Answered answered) {
            Outcome outcome = lost.isPresent()
                    ? Repetition.first(event.apply(Instant.EPOCH), answered.outcome())
                    : answered.outcome();
            if (outcome instanceof Outcome.Unavailable u && mayRetry()) {
                lost = Optional.of(u.reason());
                return later();
            }
            if (outcome instanceof Outcome.AccessRevoked && lost.isPresent()) {
                return CompletableFuture.completedStage(givenUp()); // the attempt that was lost may have been done
            }
            if (outcome instanceof Outcome.TooLate && !toDo().isOver() && mayRetry()) {
                return later(); // the leader was paused, and does not know how old the request is
            }
            if (!outcome.done()) {
                return CompletableFuture.completedStage(outcome);
            }
            if (answered.index() <= parts.applied().get()) {
                return CompletableFuture.completedStage(outcome);
            }
            return parts.applied().reach(answered.index(), COPYING).thenApply(reached -> {
                if (!reached) {
                    parts.lagging().add(request.id());
                }
                return outcome;
            });
        }

        private Outcome givenUp() {
            Optional<String> why = lost.or(parts.storeTrouble());
            return why.<Outcome>map(reason -> new Outcome.Unavailable(request.id(), reason))
                    .orElseGet(() -> new Outcome.NoLeader(Duration.ofSeconds(1)));
        }

        private CompletionStage<Outcome> later() {
            CompletableFuture<Outcome> answer = new CompletableFuture<>();
            try {
                parts.later().schedule(() -> begin(answer), limit.pause().toMillis(), TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                answer.complete(givenUp()); // the node stops
            }
            return answer;
        }

        private Duration left() {
            Duration left = Duration.ofNanos(until() - parts.nanoTime().getAsLong());
            return left.compareTo(SHORTEST) < 0 ? SHORTEST : left;
        }
    }

    /** An answer of this node's engine, whose changes are in this node's copy already. */
    private static Tried local(Outcome outcome) {
        return outcome instanceof Outcome.NoLeader
                ? new Tried.NotDone("no leader is known")
                : new Tried.Answered(outcome, 0);
    }
}
