package io.dkron.core.engine.dispatch;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Event.KnownRun;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.engine.state.Unreadable;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Jitter;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Finds out from agents what became of runs whose fate is unknown. A node gets the same run key again only while it still has
 * the journal that it had (protocol P11). After a restart an agent is asked for all that it had: it may have come back with an
 * old disk.
 */
public final class Reconciliation {
    private static final Duration AGAIN = Duration.ofSeconds(1);

    private final LeaderContext context;
    private final Jobs jobs;
    private final Members members;
    private final Timers timers;
    private final Writes writes;
    private final OpenOrders orders;
    private final Delivery delivery;
    private final Predicate<RunKey> processing;
    private final ExecutionFinisher finisher;
    private final BiConsumer<Execution, Instant> onRunning;
    private final BiPredicate<Execution, Instant> release;

    /**
     * @param processing whether the result of a run is in, and its processors are at work
     * @param onRunning gets an execution that was in doubt, and that its agent still runs
     * @param release gets one that its agent has forgotten, and returns whether another agent may take it over
     */
    public Reconciliation(
            LeaderContext context,
            Jobs jobs,
            Members members,
            Timers timers,
            Writes writes,
            OpenOrders orders,
            Delivery delivery,
            Predicate<RunKey> processing,
            ExecutionFinisher finisher,
            BiConsumer<Execution, Instant> onRunning,
            BiPredicate<Execution, Instant> release) {
        this.context = context;
        this.jobs = jobs;
        this.members = members;
        this.timers = timers;
        this.writes = writes;
        this.orders = orders;
        this.delivery = delivery;
        this.processing = processing;
        this.finisher = finisher;
        this.onRunning = onRunning;
        this.release = release;
    }

    /** An execution of an earlier leader: its agent is asked before anything is decided (protocol P1). */
    public void recover(JobEntry entry, Execution execution, Instant now) {
        ask(open(entry, execution, now), execution, now);
    }

    /** An execution of this leader that its agent may have forgotten, or whose agent is out of reach. */
    public void doubt(JobEntry entry, Execution execution, Instant now) {
        OpenOrder order = open(entry, execution, now);
        Optional<OpenOrder> before = orders.find(execution.key());
        order.arrived = before.map(o -> o.arrived).orElse(true);
        order.sent = before.map(o -> o.sent).orElse(true);
        before.ifPresent(o -> order.underWayUntil = o.underWayUntil);
        ask(order, execution, now);
    }

    private OpenOrder open(JobEntry entry, Execution execution, Instant now) {
        Instant deadline = now.plus(context.settings().dispatchFor());
        return Orders.of(execution, entry, now, deadline);
    }

    private void ask(OpenOrder order, Execution execution, Instant now) {
        orders.add(order, execution);
        orders.ask(order, now);
    }

    /** The node is a member again, perhaps after a restart: it is asked for these runs of it, and for all that it left open. */
    public void returned(String node, List<Execution> runs, Instant now) {
        for (Execution execution : runs) {
            if (!orders.contains(execution.key()) && members.journalReplaced(execution)) {
                jobs.find(execution.job())
                        .ifPresent(entry -> jobs.quarantine().guard(entry.name(), () -> doubt(entry, execution, now)));
            }
        }
        orders.askAgain(node);
    }

    /**
     * A question or a cancellation did not arrive. Both are repeated while the node is a member.
     *
     * @return executions that the agent has been asked about for so long that they count as lost
     */
    public List<Execution> unreachable(String node, Instant now) {
        orders.answered(node);
        timers.at(now.plus(AGAIN), later -> {
            if (members.present(node).isPresent()) {
                orders.askAgain(node);
            }
        });
        return orders.unclear(node).stream()
                .filter(o -> !now.isBefore(
                        o.askingSince.orElse(now).plus(context.settings().lostAfter())))
                .flatMap(o -> orders.execution(o).stream())
                .toList();
    }

    /** The agent said what it knows: each run in question goes on, is ordered again, or has failed. */
    public void listed(Event.AgentListed event) {
        if (event.term() != context.fence().term()) {
            return;
        }
        orders.answered(event.node());
        Set<RunKey> known = new HashSet<>();
        Set<RunKey> running = new HashSet<>();
        for (KnownRun run : event.runs()) {
            known.add(run.key());
            if (run.ended()) {
                expectReport(run.key(), event.now());
            } else {
                running.add(run.key());
            }
        }
        for (OpenOrder order : orders.unclear(event.node())) {
            if (order.question > event.question()) {
                orders.ask(event.node()); // it became unclear only after the agent had been asked
                continue;
            }
            jobs.quarantine().guard(order.order.job(), () -> {
                if (Unreadable.is(order.key())) {
                    decideUnreadable(order, known, event);
                } else {
                    decide(order, known.contains(order.key()), event);
                    orders.execution(order)
                            .filter(e -> running.contains(e.key()) && !e.isReleased())
                            .ifPresent(e -> onRunning.accept(e, event.now()));
                }
            });
            writes.endStep();
        }
    }

    private void decide(OpenOrder order, boolean known, Event.AgentListed event) {
        Optional<Execution> found = orders.execution(order);
        if (found.isEmpty()) {
            orders.remove(order.key());
            return;
        }
        Execution execution = found.get();
        boolean forgotten = order.arrived || !event.journals().contains(execution.journal());
        boolean rolledBack =
                context.mayHaveLost(execution.startedAt()) && context.beforeElection(execution.startedAt());
        if (known) {
            orders.arrived(order.key(), event.now());
        } else if ((forgotten || rolledBack || order.key().isTransferred()) && release.test(execution, event.now())) {
            orders.remove(order.key());
        } else if (forgotten) {
            // Nobody can say whether that attempt has ended, so only on_lost lets another follow (protocol P12).
            fail(
                    order,
                    Reason.OUTCOME_UNKNOWN,
                    "outcome unknown: the journal of node " + event.node() + " was replaced or is an old copy",
                    false,
                    event.now());
        } else if (rolledBack) {
            // It may have ended, and its node may have forgotten it, in what the store lost (protocol P14).
            fail(
                    order,
                    Reason.OUTCOME_UNKNOWN,
                    "outcome unknown: the store went back in time, and node " + event.node()
                            + " no longer knows the run",
                    false,
                    event.now());
        } else if (order.refusal.isPresent()) {
            delivery.giveUp(order, order.refusal.get(), event.now());
        } else if (execution.state() == ExecutionState.LOST) {
            delivery.giveUp(order, "never started: it did not reach node " + event.node(), event.now());
        } else if (!order.sent && tooLate(execution, event.now())) {
            String reason = "never started: recorded at " + execution.startedAt() + ", and no server led until "
                    + context.electedAt();
            fail(order, Reason.NOT_STARTED, reason, true, event.now());
        } else {
            order.askingSince = Optional.empty();
            renew(order, execution, event.journals().get(0));
            delivery.resend(order, event.now());
        }
    }

    private void fail(OpenOrder order, Reason reason, String message, boolean mayRetry, Instant now) {
        orders.remove(order.key());
        orders.execution(order).ifPresent(e -> finisher.end(e, ExecutionState.FAILED, reason, message, mayRetry, now));
    }

    /**
     * Orders the run for the agent's present journal. An agent takes no order for an earlier one, so a run that it took before a
     * restart is never mistaken for one that did not arrive, whatever old copy of its disk it comes back with.
     */
    private void renew(OpenOrder order, Execution execution, String journal) {
        if (!execution.journal().equals(journal)) {
            Execution renewed = execution.with().journal(journal).build();
            jobs.find(execution.job()).ifPresent(entry -> {
                entry.update(renewed);
                writes.put(renewed);
                writes.guard(entry.name());
            });
            order.order = order.order.forJournal(journal);
        }
    }

    /**
     * The run has ended, but the store says that it runs. If its result was acknowledged before the store went back in time, the
     * agent does not report it again (protocol P14).
     */
    private void expectReport(RunKey key, Instant now) {
        Optional<OpenOrder> order = orders.find(key);
        if (order.flatMap(orders::execution)
                .filter(e -> context.mayHaveLost(e.startedAt()))
                .isPresent()) {
            timers.at(
                    now.plus(context.settings().lostAfter()),
                    later -> orders.execution(order.get())
                            .filter(e -> !processing.test(e.key()))
                            .ifPresent(e -> finisher.end(
                                    e,
                                    ExecutionState.FAILED,
                                    Reason.OUTCOME_UNKNOWN,
                                    "outcome unknown: it ended before the store went back in time",
                                    false,
                                    later)));
        }
    }

    /** A run that no other execution accounts for may be the one whose record is unreadable: then its report is waited for. */
    private void decideUnreadable(OpenOrder order, Set<RunKey> known, Event.AgentListed event) {
        Set<RunKey> others = new HashSet<>();
        jobs.find(order.order.job())
                .ifPresent(e -> e.groups().values().forEach(g -> g.executions().forEach(x -> others.add(x.key()))));
        if (known.stream().noneMatch(run -> Unreadable.maybe(order.key(), run) && !others.contains(run))) {
            fail(
                    order,
                    Reason.OUTCOME_UNKNOWN,
                    Unreadable.REASON,
                    false,
                    event.now()); // no retry: the attempt's number is a guess
            return;
        }
        timers.at(event.now().plus(AGAIN), later -> {
            if (orders.contains(order)) {
                orders.ask(event.node());
            }
        });
    }

    /**
     * A firing that never arrived may run as late as its job's grace says, like one that was missed. That it never arrives is
     * certain only for copies of earlier leaders: the question has raised the agent's fence.
     */
    private boolean tooLate(Execution execution, Instant now) {
        if (execution.trigger() != Trigger.SCHEDULE || !context.beforeElection(execution.startedAt())) {
            return false;
        }
        if (jobs.find(execution.job())
                .filter(entry -> entry.mayStartLate(execution, now))
                .isPresent()) {
            return false;
        }
        Duration grace = jobs.find(execution.job())
                .map(entry -> context.grace(entry.definition()))
                .orElse(context.settings().misfireGrace());
        return execution
                .scheduledAt()
                .filter(due -> !mayHaveWaited(execution))
                .orElse(execution.startedAt())
                .isBefore(now.minus(grace));
    }

    /** The time that a run waits for its turn does not count against the grace. */
    private boolean mayHaveWaited(Execution execution) {
        return execution.wave() > 0
                || jobs.find(execution.job())
                        .filter(entry -> !Jitter.delay(entry.definition()).isZero())
                        .isPresent()
                || execution.input().ticket().queuedAt().isPresent()
                || members.find(execution.node())
                        .filter(member -> member.slots() > 0)
                        .isPresent();
    }
}
