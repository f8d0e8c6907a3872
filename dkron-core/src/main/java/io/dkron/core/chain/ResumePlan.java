package io.dkron.core.chain;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.Lineage;
import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitPolicy;
import io.dkron.core.queue.WaitReason;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a resume does with the steps of a chain run. The plan stays the same while it is applied, if the steps to reset go
 * first, so the next leader can finish it. Pure.
 *
 * @param restart the step that the caller chose, or else the topmost ones that failed, were cancelled or were left out
 * @param reset all that follow them; they wait for their parents again
 */
public record ResumePlan(List<ChainStep> restart, List<ChainStep> reset) {
    private static final Set<StepState> RESUMABLE =
            EnumSet.of(StepState.FAILED, StepState.CANCELLED, StepState.SKIPPED, StepState.READY);

    /** The jobs as they are now, in the engine or in a server's copy. */
    public record JobLookup(
            Function<JobName, Optional<Job>> byName,
            Function<JobName, Collection<JobName>> dependents,
            Predicate<Job> suspended) {

        /** Empty if the job was deleted since. */
        public Optional<Job> of(ChainStep step) {
            return byName.apply(step.job()).filter(job -> job.state().uid().equals(step.uid()));
        }

        public List<JobName> parents(JobName name) {
            return byName.apply(name).map(job -> job.definition().parents()).orElse(List.of());
        }
    }

    /** @param caller only the jobs that it may run are restarted */
    public static ResumePlan of(ChainRunRecords chain, Optional<JobName> from, JobLookup jobs, Caller caller) {
        List<ChainStep> broken = wanted(chain, from, jobs)
                .filter(step -> jobs.of(step)
                        .filter(job -> !job.definition().disabled()
                                && !isSuspended(chain.run(), job, jobs)
                                && caller.may(Role.RUN, job.definition()))
                        .isPresent())
                .toList();
        Map<JobName, ChainStep> byJob =
                chain.steps().stream().collect(Collectors.toMap(ChainStep::job, Function.identity()));
        Function<JobName, Collection<JobName>> followers = parent -> jobs.dependents().apply(parent).stream()
                .filter(child -> from.isPresent() || !byJob.containsKey(child) || !isServed(byJob.get(child), jobs))
                .filter(child -> !isTooLate(parent, child, name -> Optional.ofNullable(byJob.get(name))))
                .toList();
        Set<JobName> below = Lineage.reachable(
                broken.stream()
                        .flatMap(step -> followers.apply(step.job()).stream())
                        .toList(),
                followers);
        return new ResumePlan(
                broken.stream().filter(step -> !below.contains(step.job())).toList(),
                below.stream().filter(byJob::containsKey).map(byJob::get).toList());
    }

    /** The steps that wait for their parents again when this job counts as done. */
    public static List<ChainStep> below(ChainRunRecords chain, JobName job, JobLookup jobs) {
        Function<JobName, Collection<JobName>> followers = parent -> jobs.dependents().apply(parent).stream()
                .filter(child ->
                        chain.step(child).filter(step -> isServed(step, jobs)).isEmpty())
                .filter(child -> !isTooLate(parent, child, chain::step))
                .toList();
        return Lineage.reachable(followers.apply(job), followers).stream()
                .flatMap(name -> chain.step(name).stream())
                .toList();
    }

    /** The jobs that a resume would start if they were not suspended. */
    public static List<Job> suspended(ChainRunRecords chain, Optional<JobName> from, JobLookup jobs) {
        return wanted(chain, from, jobs)
                .flatMap(step -> jobs.of(step).stream())
                .filter(job -> !job.definition().disabled() && isSuspended(chain.run(), job, jobs))
                .toList();
    }

    /** Whether a resume that names no job starts it, unless it starts a job above it. */
    public static boolean isResumable(ChainStep step) {
        return RESUMABLE.contains(step.state()) && !step.status().isTolerated();
    }

    private static Stream<ChainStep> wanted(ChainRunRecords chain, Optional<JobName> from, JobLookup jobs) {
        if (from.isEmpty()) {
            return chain.steps().stream().filter(ResumePlan::isResumable);
        }
        return from
                .flatMap(jobs.byName())
                .map(job -> chain.steps().stream()
                        .filter(step -> step.job().equals(job.name()))
                        .findFirst()
                        .orElseGet(() -> ChainStep.of(job, StepState.SKIPPED, StepReason.of(StepReason.ADDED))))
                .stream();
    }

    /** Whether a suspension would drop the job's run again. */
    private static boolean isSuspended(ChainRun run, Job job, JobLookup jobs) {
        return WaitPolicy.drops(kindOf(run, job), WaitReason.SUSPENSION)
                && jobs.suspended().test(job);
    }

    private static RunKind kindOf(ChainRun run, Job job) {
        if (run.backfill().isPresent()) {
            return RunKind.BACKFILL;
        }
        return job.definition().hasParents() && !job.name().equals(run.root()) ? RunKind.RERUN : RunKind.RESUME;
    }

    /**
     * Where a chain run goes on that has no step to restart, but a join that lacked parents: at a root that they share with it,
     * since they need its results. If that took part, at the topmost job below it that did not, or at the join itself.
     */
    public static Optional<JobName> completion(ChainRunRecords chain, JobLookup jobs) {
        if (!of(chain, Optional.empty(), jobs, Caller.SYSTEM).restart().isEmpty()) {
            return Optional.empty();
        }
        Set<JobName> present = chain.steps().stream().map(ChainStep::job).collect(Collectors.toSet());
        Set<JobName> related =
                Lineage.reachable(Lineage.reachable(List.of(chain.run().root()), jobs::parents), jobs.dependents());
        return chain.steps().stream()
                .filter(step -> step.lacksParents()
                        && jobs.of(step)
                                .filter(job -> !job.definition().disabled())
                                .isPresent())
                .findFirst()
                .map(join -> Lineage.reachable(jobs.parents(join.job()), jobs::parents).stream()
                        .filter(job -> related.contains(job) && !present.contains(job))
                        .findFirst()
                        .orElse(join.job()));
    }

    private static boolean isTooLate(JobName parent, JobName child, Function<JobName, Optional<ChainStep>> steps) {
        return steps.apply(child)
                .flatMap(step -> steps.apply(parent).filter(above -> above.isTooLateFor(step)))
                .isPresent();
    }

    /** A job that needs any one parent, and has succeeded, has no use for another. */
    private static boolean isServed(ChainStep step, JobLookup jobs) {
        return step.status().countsAsSuccess()
                && jobs.of(step)
                        .filter(job -> job.definition().get(JobFields.JOIN) == Join.ANY)
                        .filter(job -> job.definition().needs().size() > 1)
                        .isPresent();
    }
}
