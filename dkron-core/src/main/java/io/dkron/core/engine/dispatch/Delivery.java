package io.dkron.core.engine.dispatch;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Event.Handover;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.NotificationPolicy;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.execution.WorkerClaim;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Delivers orders to members. If nobody knows whether an order arrived, it stays with its node, and the agent is asked
 * ({@link Reconciliation}). If it certainly did not arrive, and cannot any more, another member gets the run, or it has
 * failed (protocol P11).
 */
public final class Delivery {
    private static final Duration AGAIN = Duration.ofSeconds(1);
    public static final Duration CLOCKS = Duration.ofSeconds(5); // an agent's clock may be behind by as much

    private final LeaderContext context;
    private final Jobs jobs;
    private final Members members;
    private final Placement placement;
    private final Timers timers;
    private final Writes writes;
    private final OpenOrders orders;
    private final WorkerDispatch workers;
    private final NotificationPolicy notifications;
    private final SubstitutionHandler substitutes;
    private final ExecutionFinisher finisher;
    private final Consumer<Execution> defer;

    /** @param defer lets an execution whose order cannot arrive wait for its node */
    public Delivery(
            LeaderContext context,
            Jobs jobs,
            Members members,
            Placement placement,
            Timers timers,
            Writes writes,
            OpenOrders orders,
            WorkerDispatch workers,
            NotificationPolicy notifications,
            SubstitutionHandler substitutes,
            ExecutionFinisher finisher,
            Consumer<Execution> defer) {
        this.context = context;
        this.jobs = jobs;
        this.members = members;
        this.placement = placement;
        this.timers = timers;
        this.writes = writes;
        this.orders = orders;
        this.workers = workers;
        this.notifications = notifications;
        this.substitutes = substitutes;
        this.finisher = finisher;
        this.defer = defer;
    }

    /** Sends the order for a recorded execution, and notifies of its start, once the record is stored. */
    public void start(JobEntry entry, Execution execution, Instant now) {
        notifications.started(entry, execution, now);
        jobs.lookAgain(entry);
        if (CompositeRun.is(execution)) { // no node will take it
            new RunWatch(jobs, writes).started(entry, execution, now);
            return;
        }
        if (WorkerClaim.isForWorker(execution)) {
            workers.offer(entry, execution, now);
            return;
        }
        OpenOrder order = Orders.of(execution, entry, now, deadline(now));
        orders.add(order, execution);
        if (order.fault.isEmpty()) {
            send(order);
        } else { // in a step of its own, since the caller may still be recording the group
            timers.at(now, later -> {
                if (orders.contains(order)) {
                    jobs.quarantine().guard(entry.name(), () -> resend(order, later));
                }
            });
        }
    }

    /** Tells the new owner of a running execution to follow it, once the change is stored (protocol P48). */
    public void transfer(JobEntry entry, Execution execution, Instant now) {
        OpenOrder order = Orders.of(execution, entry, now, deadline(now));
        orders.add(order, execution);
        send(order);
    }

    /** As {@link #transfer}, for an execution that has ended. Nothing checks that the order arrives. */
    public void sendOnce(JobEntry entry, Execution transferred, Instant now) {
        send(Orders.of(transferred, entry, now, deadline(now)));
    }

    private Instant deadline(Instant now) {
        return now.plus(context.settings().dispatchFor());
    }

    /** The execution has ended, or its job is gone: nothing more is sent about it. */
    public void forget(Execution execution) {
        orders.forget(execution);
        if (WorkerClaim.isForWorker(execution)) {
            workers.forget(execution);
        }
    }

    /** The orders of one call have arrived, or not. */
    public void dispatched(Event.Dispatched event) {
        for (Handover handover : event.handovers()) {
            Optional<OpenOrder> sent = orders.find(handover.key()).filter(o -> !o.asking());
            if (event.term() == context.fence().term() && sent.isPresent()) {
                jobs.quarantine().guard(sent.get().order.job(), () -> handed(sent.get(), handover, event.now()));
                writes.endStep();
            }
        }
    }

    private void handed(OpenOrder sent, Handover handover, Instant now) {
        if (sent.key().isTransferred() && handover.result() != Handover.Result.ACCEPTED) {
            orders.ask(sent, now); // the work has started, so it must neither fail as not started nor get a substitute
            return;
        }
        switch (handover.result()) {
            case ACCEPTED -> {
                if (orders.execution(sent).filter(members::journalReplaced).isPresent()) {
                    sent.arrived = true;
                    orders.ask(sent, now); // nobody knows which journal accepted it
                } else {
                    orders.arrived(sent.key(), now);
                }
            }
            case REFUSED -> refused(sent, handover, now);
            case OTHER_JOURNAL -> orders.ask(sent, now); // an earlier journal may have had it
            case NOT_SENT -> notSent(sent, handover, now);
            case UNKNOWN -> {
                sent.underWayUntil = deadline(now).plus(CLOCKS);
                orders.ask(sent, now);
            }
        }
    }

    /** If the agent has run it, the store has lost its result, and neither a retry nor another node may repeat it (protocol P14). */
    private void refused(OpenOrder sent, Handover handover, Instant now) {
        String reason = "node " + handover.key().node() + " refused the run: " + handover.detail();
        if (!handover.detail().startsWith(Handover.RAN_ALREADY)) {
            giveUp(sent, reason, now);
            return;
        }
        orders.remove(sent.key());
        orders.execution(sent)
                .ifPresent(execution -> finisher.end(
                        execution,
                        ExecutionState.FAILED,
                        Reason.OUTCOME_UNKNOWN,
                        "outcome unknown: the store may have gone back in time; " + reason,
                        false,
                        now));
    }

    private void notSent(OpenOrder sent, Handover handover, Instant now) {
        if (deferred(sent, now)) {
            return;
        }
        boolean again = now.isBefore(sent.since.plus(offerTimeout(handover.key().node())));
        if (!again || replaceable(sent, now)) {
            giveUp(sent, "node " + handover.key().node() + " could not be reached: " + handover.detail(), now);
            return;
        }
        timers.at(now.plus(AGAIN), later -> {
            if (orders.contains(sent) && !sent.asking()) {
                jobs.quarantine().guard(sent.order.job(), () -> resend(sent, later));
            }
        });
    }

    /**
     * How long an order is offered to the node. A node that is restarting gets almost the time after which its
     * executions count as lost; an order that did not arrive must not be lost.
     */
    private Duration offerTimeout(String node) {
        Duration usual = context.settings().dispatchFor();
        Duration restart = context.settings().lostAfter().minus(AGAIN.multipliedBy(2));
        boolean away = members.find(node).filter(Member::away).isPresent();
        return away && restart.compareTo(usual) > 0 ? restart : usual;
    }

    /** Takes the order back if no copy of it can arrive, no other member can run it, and its node or a successor is expected. */
    private boolean deferred(OpenOrder sent, Instant now) {
        if (now.isBefore(sent.underWayUntil) || replaceable(sent, now)) {
            return false;
        }
        Optional<Execution> waiting = orders.execution(sent)
                .filter(e -> e.state() == ExecutionState.RUNNING && !e.cancelAsked())
                .filter(e -> placement.isExpectedBack(e.node()) || placement.awaitsSuccessor(entry(e), e));
        waiting.ifPresent(defer);
        return waiting.isPresent();
    }

    private boolean replaceable(OpenOrder sent, Instant now) {
        return !now.isBefore(sent.underWayUntil)
                && orders.execution(sent)
                        .filter(e -> placement.hasSubstitute(entry(e), e))
                        .isPresent();
    }

    private JobEntry entry(Execution execution) {
        return jobs.find(execution.job()).orElseThrow();
    }

    /**
     * The node did not take the order: another member gets the run, or it has failed. As long as an earlier copy may
     * still arrive, this is not certain; the node is then asked after that time.
     */
    void giveUp(OpenOrder sent, String reason, Instant now) {
        sent.refusal = Optional.of(reason);
        if (now.isBefore(sent.underWayUntil)) {
            sent.askingSince = sent.askingSince.or(() -> Optional.of(now));
            timers.at(sent.underWayUntil, later -> {
                if (orders.contains(sent)) {
                    orders.ask(sent, later);
                }
            });
            return;
        }
        orders.remove(sent.key());
        orders.execution(sent).ifPresent(e -> undelivered(e, reason, sent.fault.isEmpty(), now));
    }

    /** @param sound whether the order itself can be run, so that another node or attempt may succeed */
    private void undelivered(Execution execution, String reason, boolean sound, Instant now) {
        if (execution.cancelAsked()) {
            finisher.end(
                    execution, ExecutionState.CANCELLED, Reason.CANCELLED, "cancelled before it started", false, now);
            return;
        }
        JobEntry entry = entry(execution);
        Optional<Execution> instead = execution.state() == ExecutionState.LOST || !sound
                ? Optional.empty()
                : substitutes.replace(entry, execution, reason, false, now);
        if (instead.isPresent()) {
            instead.filter(e -> e.state() == ExecutionState.RUNNING) // else it waits for slots
                    .ifPresent(e -> start(entry, e, now));
        } else {
            finisher.end(execution, ExecutionState.FAILED, Reason.NOT_STARTED, reason, sound, now);
        }
    }

    /** Sends the order again, unless its execution has ended or is to be cancelled. */
    void resend(OpenOrder sent, Instant now) {
        Optional<Execution> execution = orders.execution(sent);
        if (execution.isEmpty()) {
            orders.remove(sent.key());
        } else if (execution.get().cancelAsked()) {
            giveUp(sent, "cancelled before it started", now);
        } else if (sent.fault.isPresent()) {
            giveUp(sent, sent.fault.get(), now);
        } else if (placement.excludes(
                entry(execution.get()).definition(), sent.key().node())) {
            giveUp(sent, "node " + sent.key().node() + " no longer matches the job", now);
        } else if (placement.isCordoned(sent.key().node())) {
            if (!deferred(sent, now)) {
                giveUp(sent, "node " + sent.key().node() + " is cordoned", now);
            }
        } else {
            send(sent);
        }
    }

    private void send(OpenOrder open) {
        open.sent = true;
        writes.afterCommit(new Effect.Dispatch(context.fence(), open.key().node(), List.of(open.order)));
    }
}
