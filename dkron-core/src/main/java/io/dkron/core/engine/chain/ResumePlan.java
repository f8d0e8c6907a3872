package io.dkron.core.engine.chain;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.Lineage;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What a resume does with the steps of a chain run. The plan stays the same while it is applied, if the steps to reset go
 * first, so the next leader can finish it.
 *
 * @param restart the topmost steps that failed, were cancelled or were skipped
 * @param reset all that follow them; they wait for their parents again
 */
record ResumePlan(List<ChainStep> restart, List<ChainStep> reset) {
    private static final Set<StepState> RESUMABLE =
            EnumSet.of(StepState.FAILED, StepState.CANCELLED, StepState.SKIPPED, StepState.READY);

    /** @param caller only the jobs that it may run are restarted */
    static ResumePlan of(Collection<ChainStep> steps, Jobs jobs, Caller caller) {
        Map<JobName, ChainStep> byJob = steps.stream().collect(Collectors.toMap(ChainStep::job, Function.identity()));
        List<ChainStep> broken = steps.stream()
                .filter(step -> RESUMABLE.contains(step.state()))
                .filter(step -> jobOf(step, jobs)
                        .filter(entry -> !entry.definition().disabled() && caller.may(Role.RUN, entry.definition()))
                        .isPresent())
                .toList();
        Function<JobName, Collection<JobName>> followers = parent -> jobs.childrenOf(parent).stream()
                .filter(child -> byJob.containsKey(child) && !isServed(byJob.get(child), jobs))
                .toList();
        Set<JobName> below = Lineage.reachable(
                broken.stream()
                        .flatMap(step -> followers.apply(step.job()).stream())
                        .toList(),
                followers);
        return new ResumePlan(
                broken.stream().filter(step -> !below.contains(step.job())).toList(),
                below.stream().map(byJob::get).toList());
    }

    /** A job that needs any one parent, and has succeeded, has no use for another. */
    private static boolean isServed(ChainStep step, Jobs jobs) {
        return step.state() == StepState.SUCCESS
                && jobOf(step, jobs)
                        .filter(entry -> entry.definition().get(JobFields.JOIN) == Join.ANY)
                        .filter(entry -> entry.definition().needs().size() > 1)
                        .isPresent();
    }

    /** Empty if the job was deleted since. */
    static Optional<JobEntry> jobOf(ChainStep step, Jobs jobs) {
        return jobs.find(step.job()).filter(entry -> entry.state().uid().equals(step.uid()));
    }
}
