package io.dkron.jaxrs.api.validation;

import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.chain.RoundRule;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Problems;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Warnings about a valid job that depend on the jobs above and below it.
 *
 * @param graph with the job as it is being saved
 */
record PipelineWarnings(PipelineGraph graph, Predicate<Job> visible) {
    /** @param chain the job and all below it */
    List<Problem> of(Job job, Set<JobName> chain) {
        Problems warnings = new Problems();
        List<Job> roots = dependsOnRoots(job.definition()) ? graph.roots(job.name()) : List.of();
        if (!roots.isEmpty() && roots.stream().allMatch(visible)) {
            if (roots.size() > 1
                    && joinsWithoutPeriod(job.definition())
                    && !job.definition().isSet(JobFields.ROUND_STARTS_WITH)
                    && RoundRule.of(graph, roots).isPresent()) {
                warnings.add(
                        "join_period",
                        "the parents have independent schedules with equal intervals, so they join in rounds;"
                                + " set join_period if they should join by hour, day, week or month");
            }
            job.definition().get(JobFields.PARAMS).stream()
                    .filter(parameter -> parameter.inherit() && !declares(roots, parameter.name()))
                    .forEach(parameter -> warnings.add(
                            "params",
                            "params." + parameter.name()
                                    + " has inherit, but no first job of the pipeline declares it: "
                                    + (parameter.defaultValue().isPresent()
                                            ? "it gets its default"
                                            : "runs as a follower fail")));
        }
        chain.stream()
                .flatMap(name -> graph.jobs().apply(name).stream())
                .filter(each -> each.definition().isSet(JobFields.JOIN_PERIOD)
                        && !each.name().equals(job.name()))
                .filter(each -> visible.test(each) && graph.periodZone(each).isEmpty())
                .forEach(
                        each -> warnings.add(
                                "timezone",
                                each.name()
                                        + " has join_period, but its parents share no time zone: it is skipped until it has a timezone"));
        job.definition().parents().stream()
                .flatMap(name -> readable(name).stream())
                .filter(parent -> hasOnlyTasks(parent)
                        && !(parent.isHead() && PipelineHead.isStepOf(job.definition(), parent.name())))
                .forEach(parent -> warnings.add(
                        job.definition().parent().equals(Optional.of(parent.name())) ? "parent_job" : "needs",
                        "the parent " + parent.name()
                                + " only has tasks, and a task starts no followers: only a manual run of it does"));
        warnings.addAll(new BranchWarnings(this::readable).of(job.definition()));
        return warnings.list();
    }

    /** Finding the roots takes a walk through all steps above, which most steps can be spared. */
    private static boolean dependsOnRoots(JobDefinition job) {
        return job.parents().size() > 1 || job.isSet(JobFields.PARAMS);
    }

    private Optional<JobDefinition> readable(JobName name) {
        return graph.jobs().apply(name).filter(visible).map(Job::definition);
    }

    private static boolean hasOnlyTasks(JobDefinition job) {
        return job.takesTasks() && !job.startsByItself() && !job.isSet(JobFields.HOOK);
    }

    /** Parents with the same roots always end in the same chain run. */
    private boolean joinsWithoutPeriod(JobDefinition job) {
        Stream<Set<JobName>> roots = job.parents().stream()
                .map(parent -> graph.roots(parent).stream().map(Job::name).collect(Collectors.toSet()));
        return job.get(JobFields.JOIN) == Join.ALL
                && !job.isSet(JobFields.JOIN_PERIOD)
                && roots.distinct().count() > 1;
    }

    private static boolean declares(List<Job> roots, String name) {
        return roots.stream()
                .flatMap(root -> root.definition().get(JobFields.PARAMS).stream())
                .anyMatch(parameter -> parameter.name().equals(name));
    }
}
