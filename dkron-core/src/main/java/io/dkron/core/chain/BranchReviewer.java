package io.dkron.core.chain;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps a resume from judging one branch by today's condition and the others by those before an edit, which could leave all of
 * them out (protocol P52). Pure.
 */
record BranchReviewer(ChainRunRecords chain, ResumePlan.JobLookup jobs) {

    /** The untaken branches whose conditions hold today, if one of these steps is no longer needed. */
    List<ChainStep> takenInsteadOf(List<ChainStep> restarted) {
        List<ChainStep> untaken = chain.steps().stream()
                .filter(step ->
                        step.status().isNotNeeded() && step.reason().code().equals(StepReason.WHEN))
                .toList();
        if (untaken.isEmpty() || restarted.stream().noneMatch(this::isLeftOut)) {
            return List.of();
        }
        return untaken.stream().filter(this::wouldStart).toList();
    }

    private boolean isLeftOut(ChainStep step) {
        return jobs.of(step)
                .flatMap(job -> whyNot(job.definition(), step))
                .filter(reason -> reason.code().equals(StepReason.WHEN))
                .isPresent();
    }

    private boolean wouldStart(ChainStep step) {
        return jobs.of(step)
                .map(Job::definition)
                .filter(job -> JoinRule.elsewhere(job.needs(), endsFor(job, step))
                                .judge(job.get(JobFields.JOIN), Map.of())
                                .state()
                        == StepState.READY)
                .filter(job -> whyNot(job, step).isEmpty())
                .isPresent();
    }

    private Optional<StepReason> whyNot(JobDefinition job, ChainStep step) {
        Map<String, String> inherited = new TreeMap<>(chain.run().origin().params());
        inherited
                .keySet()
                .removeIf(name -> job.get(JobFields.PARAMS).stream()
                        .noneMatch(own -> own.inherit() && own.name().equals(name)));
        return new BranchRule(job, endsFor(job, step)).whyNot(inherited);
    }

    private Map<JobName, ParentEnd> endsFor(JobDefinition job, ChainStep step) {
        Map<JobName, ParentEnd> ends = new TreeMap<>(step.joined());
        job.parents()
                .forEach(parent -> chain.step(parent)
                        .filter(own -> own.state().ended() && own.state() != StepState.DEFERRED)
                        .ifPresent(own -> ends.putIfAbsent(parent, own.end())));
        return ends;
    }
}
