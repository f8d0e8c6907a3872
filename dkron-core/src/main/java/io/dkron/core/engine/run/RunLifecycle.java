package io.dkron.core.engine.run;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/** The one way in which parts of the engine learn that a run has started or ended (protocol P38). */
public final class RunLifecycle {
    private List<RunListener> listeners = List.of();

    /** Call it once, before the first decision. The listeners need the parts that report here, so they exist only later. */
    public void connect(List<RunListener> ordered) {
        listeners = List.copyOf(ordered);
    }

    /** Returns the group as it is to be recorded. */
    RemainingWork.Start starting(JobEntry entry, RemainingWork.Start planned) {
        RemainingWork.Start group = planned;
        for (RunListener listener : listeners) {
            RunInput input = listener.starting(entry, group);
            group = input.equals(group.input()) ? group : group.withInput(input);
        }
        return group;
    }

    public void queued(PendingRun run) {
        listeners.forEach(listener -> listener.queued(run));
    }

    public void ended(RunOutcome outcome, Instant now) {
        listeners.forEach(listener -> listener.ended(outcome, now));
    }

    public void chainEnding(ChainRun chain, Collection<ChainStep> steps, Instant now) {
        listeners.forEach(listener -> listener.chainEnding(chain, steps, now));
    }

    public void chainEnded(ChainRun chain, Collection<ChainStep> steps) {
        listeners.forEach(listener -> listener.chainEnded(chain, steps));
    }

    public void chainClosed(ChainRun chain, Collection<ChainStep> steps, Instant now) {
        listeners.forEach(listener -> listener.chainClosed(chain, steps, now));
    }

    public void jobDeleted(JobEntry entry) {
        listeners.forEach(listener -> listener.jobDeleted(entry));
    }
}
