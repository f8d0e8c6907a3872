package io.dkron.server.leader;

import io.dkron.agent.log.VisibleText;
import io.dkron.agent.telemetry.Span;
import io.dkron.agent.telemetry.Traces;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.execution.RunOrder;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/**
 * Performs the effects that call agents, and sends the engine their outcome. Never blocks the engine: calls are made on
 * worker threads, and an agent that hangs delays only its own calls.
 */
public final class Dispatcher {
    private static final Logger LOG = System.getLogger(Dispatcher.class.getName());
    private static final long RETRY_CONFIRMING = Duration.ofMillis(50).toNanos();

    private final AgentCalls agents;
    private final UnaryOperator<RunOrder> secrets;
    private final Authority authority;
    private final Executor workers;
    private final InstantSource clock;
    private final Consumer<Function<Instant, Event>> engine;
    private final LongConsumer delayNanos;
    private final Traces traces;
    private volatile boolean quiet;

    /**
     * @param secrets adds to an order the secrets that it refers to, just before it is sent
     * @param authority checked before orders are sent
     * @param engine receives events; never refuses one
     * @param delayNanos receives, for each firing, the time from its due instant until its node accepted it
     */
    public Dispatcher(
            AgentCalls agents,
            UnaryOperator<RunOrder> secrets,
            Authority authority,
            Executor workers,
            InstantSource clock,
            Consumer<Function<Instant, Event>> engine,
            LongConsumer delayNanos,
            Traces traces) {
        this.traces = Objects.requireNonNull(traces, "traces");
        this.agents = Objects.requireNonNull(agents, "agents");
        this.secrets = Objects.requireNonNull(secrets, "secrets");
        this.authority = Objects.requireNonNull(authority, "authority");
        this.workers = Objects.requireNonNull(workers, "workers");
        this.clock = Objects.requireNonNull(clock, "clock");
        this.engine = Objects.requireNonNull(engine, "engine");
        this.delayNanos = Objects.requireNonNull(delayNanos, "delayNanos");
    }

    /**
     * Sends no more orders. They stay recorded as if this node had crashed before it sent them, so the next leader
     * sends them.
     */
    public void quiet() {
        quiet = true;
    }

    /** Sends orders to their member. */
    public void dispatch(Effect.Dispatch effect) {
        if (quiet) {
            return;
        }
        work(() -> hand(effect), why -> notSent(effect, why));
    }

    private void hand(Effect.Dispatch effect) {
        if (!authorized(effect.orders())) {
            if (!quiet && !authority.lost()) {
                notSent(effect, "this server could not confirm its leadership in time");
            } // otherwise the next leader sends the orders
            return;
        }
        List<RunOrder> orders = effect.orders().stream().map(secrets).toList();
        Instant sent = clock.instant();
        agents.run(effect.fence(), effect.node(), orders).thenAccept(handovers -> {
            measure(effect.orders(), handovers, sent);
            tell(now -> new Event.Dispatched(now, effect.fence().term(), effect.node(), handovers));
        });
    }

    /** Blocks until the leadership is confirmed or lost, or all orders have passed their deadline. */
    private boolean authorized(List<RunOrder> orders) {
        while (!authority.holds() && !authority.confirm()) {
            Instant now = clock.instant();
            if (quiet || authority.lost() || orders.stream().allMatch(o -> now.isAfter(o.deadline()))) {
                return false;
            }
            LockSupport.parkNanos(RETRY_CONFIRMING);
        }
        return true;
    }

    /** Tells the engine that the orders were not sent, so it may send them again. */
    private void notSent(Effect.Dispatch effect, String why) {
        List<Event.Handover> handovers = effect.orders().stream()
                .map(o -> new Event.Handover(o.key(), Event.Handover.Result.NOT_SENT, why))
                .toList();
        tell(now -> new Event.Dispatched(now, effect.fence().term(), effect.node(), handovers));
    }

    /** Asks a member what it runs. */
    public void ask(Effect.AskAgent effect) {
        String node = effect.node();
        work(
                () -> agents.list(effect.fence(), node).thenAccept(listing -> listed(effect, listing)),
                why -> tell(now -> new Event.AgentUnreachable(now, node, why)));
    }

    private void listed(Effect.AskAgent effect, AgentCalls.Listing listing) {
        String node = effect.node();
        listing.ahead().ifPresent(seen -> tell(now -> new Event.AgentAhead(now, node, seen)));
        listing.failure()
                .ifPresentOrElse(
                        why -> tell(now -> new Event.AgentUnreachable(now, node, why)),
                        () -> tell(now -> new Event.AgentListed(
                                now,
                                effect.fence().term(),
                                node,
                                effect.question(),
                                listing.journals(),
                                listing.runs())));
    }

    /** Asks a member which runs it could take over. The engine repeats a question that gets no response. */
    public void locate(Effect.LocateRuns effect) {
        work(
                () -> agents.locate(effect.fence(), effect.node(), effect.keys())
                        .thenAccept(runs -> tell(
                                now -> new Event.RunsLocated(now, effect.fence().term(), effect.node(), runs))),
                why -> {});
    }

    /** Tells a member to end runs. */
    public void cancel(Effect.Cancel effect) {
        String node = effect.node();
        work(
                () -> agents.cancel(effect.fence(), node, effect.keys())
                        .thenAccept(failure ->
                                failure.ifPresent(why -> tell(now -> new Event.AgentUnreachable(now, node, why)))),
                why -> tell(now -> new Event.AgentUnreachable(now, node, why)));
    }

    /** Tells a member to delete a workspace. It is not told again. */
    public void deleteWorkspace(Effect.DeleteWorkspace effect) {
        Consumer<String> failed = why -> LOG.log(
                Level.INFO,
                "workspace left to expire id={0} node={1} cause={2}",
                effect.id(),
                effect.node(),
                VisibleText.quoted(why));
        work(
                () -> agents.deleteWorkspace(effect.fence(), effect.node(), effect.id())
                        .thenAccept(failure -> failure.ifPresent(failed)),
                failed);
    }

    /** Tells a member that it may delete runs. */
    public void acknowledge(Effect.Acknowledge effect) {
        work(() -> agents.acknowledge(effect.node(), effect.keys()), why -> {});
    }

    private void work(Runnable call, Consumer<String> notStarted) {
        try {
            workers.execute(call);
        } catch (RejectedExecutionException e) {
            notStarted.accept("the node stops");
        }
    }

    private void tell(Function<Instant, Event> event) {
        engine.accept(event);
    }

    private void measure(List<RunOrder> orders, List<Event.Handover> handovers, Instant sent) {
        Map<Object, Event.Handover> byKey = new HashMap<>();
        handovers.forEach(h -> byKey.put(h.key(), h));
        Instant now = clock.instant();
        for (RunOrder order : orders) {
            Event.Handover handover = byKey.get(order.key());
            boolean accepted = handover != null && handover.result() == Event.Handover.Result.ACCEPTED;
            if (traces.on()) {
                traces.add(Span.dispatch(order, sent, now, accepted ? "" : "not accepted"));
            }
            if (accepted && order.key().attempt() == 1) {
                order.key()
                        .due()
                        .ifPresent(due ->
                                delayNanos.accept(Duration.between(due, now).toNanos()));
            }
        }
    }
}
