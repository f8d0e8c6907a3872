package io.dkron.core.engine.dispatch;

import io.dkron.core.cluster.Fence;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.WorkerClaim;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The runs that agents have to cancel. The request is repeated until the run has ended. */
public final class Cancellations {
    private final Fence fence;
    private final Writes writes;
    private final WorkerDispatch workers;
    private final Set<RunKey> wanted = new LinkedHashSet<>();

    private Consumer<Execution> onComposite = execution -> {};

    public Cancellations(Fence fence, Writes writes, WorkerDispatch workers) {
        this.fence = fence;
        this.writes = writes;
        this.workers = workers;
    }

    /** The listener gets a {@link CompositeRun} whose parts have to be stopped. It is called in the middle of a step. */
    public void onComposite(Consumer<Execution> listener) {
        onComposite = onComposite.andThen(listener);
    }

    /** Ends a running execution. */
    public void cancel(Execution execution) {
        if (CompositeRun.is(execution)) {
            onComposite.accept(execution);
            return;
        }
        if (WorkerClaim.isForWorker(execution)) {
            workers.cancel(execution);
            return;
        }
        wanted.add(execution.key());
        send(execution.node(), List.of(execution.key()));
    }

    /**
     * An earlier leader was asked to cancel this execution. The agent gets the request once it is known to have the
     * run.
     */
    void resume(Execution execution) {
        if (execution.cancelAsked()) {
            wanted.add(execution.key());
        }
    }

    /** The agent has the run. Repeats a cancellation, which may have arrived before the order. */
    void arrived(RunKey key) {
        if (wanted.contains(key)) {
            send(key.node(), List.of(key));
        }
    }

    /** The run has ended. */
    public void forget(RunKey key) {
        wanted.remove(key);
    }

    /** Repeats the cancellations of all runs that the agent is known to have. */
    void repeat(String node, Predicate<RunKey> arrived) {
        List<RunKey> keys = wanted.stream()
                .filter(k -> k.node().equals(node) && arrived.test(k))
                .toList();
        if (!keys.isEmpty()) {
            send(node, keys);
        }
    }

    private void send(String node, List<RunKey> keys) {
        writes.afterCommit(new Effect.Cancel(fence, node, keys));
    }
}
