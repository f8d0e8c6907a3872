package io.dkron.core.chain;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides what a job means for a chain run that began without it (protocol P31). Pure. */
public final class AddedJobRule {
    private final Map<JobName, ChainStep> steps;
    private final ResumePlan.JobLookup jobs;

    public AddedJobRule(Collection<ChainStep> steps, ResumePlan.JobLookup jobs) {
        this.steps = steps.stream().collect(Collectors.toMap(ChainStep::job, Function.identity()));
        this.jobs = jobs;
    }

    /** Whether the chain run lacks the job's work, and could make up for it without repeating any other. */
    public boolean isMissing(Job added) {
        return Lineage.reachable(jobs.dependents().apply(added.name()), jobs.dependents()).stream()
                .flatMap(this::stepOf)
                .allMatch(step -> step.state() == StepState.NOT_REACHED);
    }

    /** The job's parents of today that a restart of its step neither waits for nor gets the results of. */
    public List<JobName> newParents(ChainStep step) {
        Set<JobName> known = parentsOf(step).collect(Collectors.toSet());
        return jobs.parents(step.job()).stream()
                .filter(parent -> !known.contains(parent))
                .toList();
    }

    private Stream<ChainStep> stepOf(JobName job) {
        return Stream.ofNullable(steps.get(job));
    }

    private static Stream<JobName> parentsOf(ChainStep step) {
        return step.needs().stream().map(Need::job);
    }
}
