package io.dkron.core.engine.dispatch;

import io.dkron.core.cluster.Fence;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.placement.RunsByNode;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.Members;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunKey;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The orders that are not known to have arrived, and the questions to agents about them. Keeps {@link RunsByNode} and
 * {@link Cancellations} up to date, too: they cover a run from its order to its end.
 */
public final class OpenOrders {
    private final Fence fence;
    private final Jobs jobs;
    private final Members members;
    private final Writes writes;
    private final RunsByNode runs;
    private final Cancellations cancellations;
    private final Map<RunKey, OpenOrder> orders = new LinkedHashMap<>();
    private final Set<String> asked = new HashSet<>(); // nodes that owe an answer
    private long questions;

    public OpenOrders(
            Fence fence, Jobs jobs, Members members, Writes writes, RunsByNode runs, Cancellations cancellations) {
        this.fence = fence;
        this.jobs = jobs;
        this.members = members;
        this.writes = writes;
        this.runs = runs;
        this.cancellations = cancellations;
    }

    void add(OpenOrder order, Execution execution) {
        orders.put(order.key(), order);
        runs.add(execution);
        cancellations.resume(execution);
    }

    /** Nothing more is expected of this order. */
    void remove(RunKey key) {
        orders.remove(key);
    }

    /** The agent has the run. */
    void arrived(RunKey key, Instant now) {
        find(key)
                .flatMap(this::execution)
                .ifPresent(run ->
                        jobs.find(run.job()).ifPresent(entry -> new RunWatch(jobs, writes).started(entry, run, now)));
        orders.remove(key);
        cancellations.arrived(key);
    }

    /** The run has ended, or its result is no longer needed. */
    public void forget(Execution execution) {
        orders.remove(execution.key());
        cancellations.forget(execution.key());
        runs.remove(execution);
    }

    Optional<OpenOrder> find(RunKey key) {
        return Optional.ofNullable(orders.get(key));
    }

    boolean contains(RunKey key) {
        return orders.containsKey(key);
    }

    /** Whether this very order is still open: neither settled nor replaced by another of the same key. */
    boolean contains(OpenOrder order) {
        return orders.get(order.key()) == order;
    }

    /** The execution that the order is for, unless it has a result by now. */
    Optional<Execution> execution(OpenOrder order) {
        return jobs.find(order.order.job())
                .flatMap(e -> e.find(order.order.id()))
                .filter(e -> e.key().equals(order.key()) && !e.state().settled());
    }

    /** Asks the agent what became of the order, now or as soon as its node is a member again. */
    void ask(OpenOrder unclear, Instant now) {
        unclear.askingSince = unclear.askingSince.or(() -> Optional.of(now));
        unclear.question = ++questions;
        String node = unclear.key().node();
        if (members.present(node).isPresent()) {
            ask(node);
        }
    }

    /** Asks the agent for all runs that it knows, unless it owes an answer already. */
    public void ask(String node) {
        if (asked.add(node)) {
            writes.afterCommit(new Effect.AskAgent(fence, node, questions));
        }
    }

    /** Repeats what the agent has not answered: questions and cancellations. */
    void askAgain(String node) {
        if (!unclear(node).isEmpty()) {
            ask(node);
        }
        cancellations.repeat(node, key -> !contains(key));
    }

    /** The agent answered, or could not be reached. */
    void answered(String node) {
        asked.remove(node);
    }

    /** The orders that this agent is asked about. */
    List<OpenOrder> unclear(String node) {
        return orders.values().stream()
                .filter(o -> o.asking() && o.key().node().equals(node))
                .toList();
    }
}
