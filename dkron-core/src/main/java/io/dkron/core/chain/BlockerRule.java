package io.dkron.core.chain;

import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Says which jobs kept a step of a chain run from being reached. Pure. */
public record BlockerRule(Map<JobName, ChainStep> steps) {
    public static BlockerRule of(Collection<ChainStep> steps) {
        return new BlockerRule(steps.stream().collect(Collectors.toMap(ChainStep::job, Function.identity())));
    }

    /** Whether a parent did not meet its condition, or was cancelled. */
    public static boolean isBlocked(ChainStep step) {
        return step.state() == StepState.NOT_REACHED
                && Set.of(StepReason.CONDITION, StepReason.CANCELLED, StepReason.WHEN)
                        .contains(step.reason().code());
    }

    /** Whether the step is a handler of failures, or on a branch that was not taken, so that nothing is missing. */
    public boolean isNotNeeded(ChainStep step) {
        return isBlocked(step) && blockers(step).isEmpty();
    }

    /** Whether it lacks the success of a parent that ended in another chain run. The state of this one does not show that. */
    public boolean isBlockedElsewhere(ChainStep step) {
        return isBlocked(step)
                && blockers(step).stream()
                        .anyMatch(job -> find(job)
                                .filter(own -> own.state() != StepState.DEFERRED)
                                .isEmpty());
    }

    /** The jobs at which the chain run broke, however far above the step they are. */
    public List<JobName> blockers(ChainStep step) {
        return Lineage.reachable(
                        List.of(step.job()),
                        job -> find(job)
                                .filter(own -> isBlocked(own) && !own.status().isNotNeeded())
                                .map(BlockerRule::unmetParents)
                                .orElse(List.of()))
                .stream()
                .filter(job -> find(job)
                        .filter(own -> isBlocked(own) || own.status().countsAsSuccess())
                        .isEmpty())
                .toList();
    }

    /** Only those whose success would have met the condition. */
    private static List<JobName> unmetParents(ChainStep step) {
        return step.needs().stream()
                .filter(need -> need.on().isMetBySuccess())
                .map(Need::job)
                .filter(step.reason().parents()::contains)
                .toList();
    }

    private Optional<ChainStep> find(JobName job) {
        return Optional.ofNullable(steps.get(job));
    }
}
