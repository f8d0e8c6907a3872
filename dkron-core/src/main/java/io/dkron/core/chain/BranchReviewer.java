package io.dkron.core.chain;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Judges the steps of a chain run by today's {@code when}. If one branch were judged after an edit and the others before it, all
 * could be left out, and the chain run would succeed without its work (protocol P52). Pure.
 *
 * @param jobs empty for a step whose job was deleted
 */
public record BranchReviewer(
        ChainRun run, Function<JobName, Optional<ChainStep>> steps, Function<ChainStep, Optional<Job>> jobs) {

    /**
     * The untaken branches of the same fork whose conditions no longer leave them out.
     *
     * @param reason why {@code when} leaves this step out
     * @param all the steps of the chain run
     */
    public List<ChainStep> takenInsteadOf(ChainStep leftOut, StepReason reason, Collection<ChainStep> all) {
        return all.stream()
                .filter(BranchReviewer::isUntaken)
                .filter(step -> definition(step)
                        .filter(job -> isOfFork(job, reason) && isNeeded(job, step))
                        .isPresent())
                .filter(step -> !Lineage.reachable(List.of(leftOut.job()), this::parents)
                        .contains(step.job()))
                .toList();
    }

    /** Why {@code when} would keep the step from starting now. */
    public Optional<StepReason> whyNot(ChainStep step) {
        return definition(step).flatMap(job -> whyNot(job, step));
    }

    /**
     * Why the step has to fail instead of being left out: the chain run's guard names it, and all values that rule it out are
     * among those that it was needed for. Only an edit can have that effect.
     *
     * @param leftOut as it would be stored
     */
    public Optional<StepReason> lostBranch(ChainStep leftOut) {
        return run.guard().valuesOf(leftOut.job()).flatMap(needed -> lostBranch(leftOut, needed));
    }

    private Optional<StepReason> lostBranch(ChainStep leftOut, Set<String> needed) {
        Function<JobName, Optional<ChainStep>> current =
                job -> job.equals(leftOut.job()) ? Optional.of(leftOut) : steps.apply(job);
        Set<JobName> causes = Lineage.reachable(
                List.of(leftOut.job()),
                job -> current.apply(job)
                        .filter(step -> step.status().isNotNeeded() && !isUntaken(step))
                        .map(step -> step.reason().parents())
                        .orElse(List.of()));
        List<BranchRule.TestedValue> differing = new ArrayList<>();
        for (JobName job : causes) {
            Optional<ChainStep> cause =
                    current.apply(job).filter(step -> step.status().isNotNeeded());
            if (cause.isEmpty()) {
                return Optional.empty(); // the end of a run or another chain run has a part in it
            }
            cause.filter(BranchReviewer::isUntaken).ifPresent(step -> differing.addAll(differingValues(step)));
        }
        // Whoever may read this step may not be allowed to see the parameters of a job above it.
        return differing.stream()
                .findFirst()
                .filter(any -> differing.stream()
                        .allMatch(value -> needed.contains(value.digest()) || needed.contains(value.keyDigest())))
                .map(value -> value.source().isEmpty() && !isUntaken(leftOut)
                        ? StepReason.of(StepReason.NO_BRANCH)
                        : value.asReason(StepReason.NO_BRANCH));
    }

    private List<BranchRule.TestedValue> differingValues(ChainStep step) {
        return definition(step).stream()
                .flatMap(job -> new BranchRule(job, endsFor(job, step))
                        .testedValues(run.origin().params()).stream())
                .filter(value -> !value.allowed())
                .toList();
    }

    private static boolean isUntaken(ChainStep step) {
        return step.status().isNotNeeded() && step.reason().code().equals(StepReason.WHEN);
    }

    private static boolean isOfFork(JobDefinition job, StepReason reason) {
        return reason.parents().isEmpty()
                ? job.isSet(JobFields.WHEN)
                : job.parents().containsAll(reason.parents());
    }

    /** A step whose key is missing is needed too, since it has to fail. */
    private boolean isNeeded(JobDefinition job, ChainStep step) {
        return whyNot(job, step)
                        .filter(why -> why.code().equals(StepReason.WHEN))
                        .isEmpty()
                && JoinRule.elsewhere(job.needs(), endsFor(job, step))
                                .judge(job.get(JobFields.JOIN), Map.of())
                                .state()
                        == StepState.READY;
    }

    private Optional<StepReason> whyNot(JobDefinition job, ChainStep step) {
        return new BranchRule(job, endsFor(job, step)).whyNotAfter(run.origin().params());
    }

    private Map<JobName, ParentEnd> endsFor(JobDefinition job, ChainStep step) {
        Map<JobName, ParentEnd> ends = new TreeMap<>(step.joined());
        job.parents()
                .forEach(parent -> steps.apply(parent)
                        .filter(own -> own.state().ended() && own.state() != StepState.DEFERRED)
                        .ifPresent(own -> ends.putIfAbsent(parent, own.end())));
        return ends;
    }

    private List<JobName> parents(JobName job) {
        return steps.apply(job)
                .flatMap(this::definition)
                .map(JobDefinition::parents)
                .orElse(List.of());
    }

    private Optional<JobDefinition> definition(ChainStep step) {
        return jobs.apply(step).map(Job::definition);
    }
}
