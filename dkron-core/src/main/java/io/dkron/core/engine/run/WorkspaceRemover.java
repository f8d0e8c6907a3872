package io.dkron.core.engine.run;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.WorkerDispatch;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.Members;
import io.dkron.core.execution.Workspace;
import java.time.Instant;
import java.util.Collection;

/**
 * Has the workspaces of a chain run deleted once it has succeeded. Nothing of this is stored: if the request is lost, the folder expires
 * after {@link Workspace#RETENTION}, like that of a failure.
 */
public record WorkspaceRemover(LeaderContext context, Members members, Writes writes, WorkerDispatch workers)
        implements RunListener {
    @Override
    public void ended(RunOutcome outcome, Instant now) {}

    @Override
    public void chainClosed(ChainRun chain, Collection<ChainStep> steps, Instant now) {
        if (chain.state() == ChainRun.State.SUCCESS) {
            steps.forEach(step -> step.workspace().ifPresent(place -> remove(ChainRunIds.workspace(step), place)));
        }
    }

    private void remove(String id, String place) {
        members.all().stream()
                .filter(member -> member.alive() && member.workspacePlace().equals(place))
                .findFirst()
                .ifPresentOrElse(
                        node -> writes.afterCommit(new Effect.DeleteWorkspace(context.fence(), node.name(), id)),
                        () -> workers.deleteWorkspace(id, place));
    }
}
