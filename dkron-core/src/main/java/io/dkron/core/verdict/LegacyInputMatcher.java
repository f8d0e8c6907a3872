package io.dkron.core.verdict;

import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.UsedRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.Need;
import io.dkron.core.outcome.OutcomeRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds out which runs of its parents a run of an older version has used: by its chain run, else by the results that it got,
 * else by time.
 *
 * @param input empty if its executions are gone
 * @param chain empty if that no longer has this run
 */
record LegacyInputMatcher(
        OutcomeIndex index, Job job, OutcomeRecord run, Optional<RunInput> input, Optional<ChainRunSteps> chain) {
    /** Nodes report their own times. */
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(5);

    List<UsedRun> used() {
        // An edit may have given it other parents since.
        List<Need> needs = chain.flatMap(steps -> steps.stepOf(job))
                .map(ChainStep::needs)
                .orElse(job.definition().needs());
        return needs.stream()
                .filter(need -> need.on().isMetBySuccess())
                .flatMap(need -> index.source.graph().jobs().apply(need.job()).stream()
                        .flatMap(parent -> used(need, parent).stream()))
                .toList();
    }

    private Optional<UsedRun> used(Need need, Job parent) {
        List<List<OutcomeRecord>> byUnit = runsOf(parent);
        List<OutcomeRecord> last = byUnit.isEmpty() ? List.of() : byUnit.get(byUnit.size() - 1);
        long through = byUnit.stream()
                .filter(runs -> runs.size() > 1)
                .flatMap(List::stream)
                .filter(this::endedAfterTheStart)
                .mapToLong(other -> other.group() - 1)
                .reduce(run.group(), Math::min);
        Optional<ChainStep> step = chain.flatMap(steps -> steps.stepOf(job));
        Optional<ParentEnd> variant = step.map(own -> own.joined().get(parent.name()))
                .filter(end -> end.variant().isPresent());
        if (variant.isPresent()
                && run.unit().variant().isEmpty()
                && variant.get().group() != 0) {
            return Optional.of(new UsedRun(
                    parent.name(), UsedRun.Kind.VARIANT, variant.get().group(), through));
        } else if (input.filter(own -> own.upstream().isEmpty() && isByItself()).isPresent()) {
            return Optional.of(new UsedRun(parent.name(), UsedRun.Kind.NOTHING, through, through));
        }
        boolean needsAny = ParentVerdicts.needsAny(job);
        if (needsAny && last.stream().noneMatch(other -> other.group() < run.group())) {
            return Optional.empty();
        }
        long group =
                writerOfResult(parent, last).or(() -> inChain(parent, needsAny)).orElse(through);
        boolean followsFailure = need.on() == Need.Outcome.SUCCESS
                && !needsAny
                && !isByItself()
                && last.stream()
                        .findFirst()
                        .filter(newest -> newest.state() != StepState.SUCCESS
                                && !newest.reason().code().equals(Verdict.EXPIRED))
                        .isPresent();
        return Optional.of(new UsedRun(parent.name(), UsedRun.Kind.RESULT, followsFailure ? 0 : group, through));
    }

    /** The parent's runs that have ended, for each unit that belongs to this one. */
    private List<List<OutcomeRecord>> runsOf(Job parent) {
        JobOutcomes theirs = index.of(parent);
        Stream<JobOutcomes.UnitRecords> units = theirs.find(run.unit())
                .filter(same ->
                        same.unit().span().isPresent() == run.unit().span().isPresent())
                .map(Stream::of)
                .orElseGet(() -> run.unit().span().stream()
                        .flatMap(range ->
                                theirs.between(range.from(), range.until().minusNanos(1)))
                        .filter(each -> UnitFinder.isListed(each.unit())));
        return units.map(each -> each.runs.stream()
                        .filter(other -> other.state().ended())
                        .toList())
                .toList();
    }

    private boolean isByItself() {
        return run.chain().isEmpty()
                || run.chain().startsWith(ChainRunIds.prefixOf(job.state().uid()));
    }

    private boolean endedAfterTheStart(OutcomeRecord other) {
        Instant start = run.run().orElseThrow().times().startedAt();
        return other.run()
                .flatMap(its -> its.times().finishedAt())
                .filter(start.plus(CLOCK_SKEW)::isBefore)
                .isPresent();
    }

    /** That is more certain than times and numbers, since a clock may have been set back in between. */
    private Optional<Long> writerOfResult(Job parent, List<OutcomeRecord> runs) {
        return input.map(own -> own.upstream().get(parent.name().value())).flatMap(got -> {
            List<OutcomeRecord> writers = runs.stream()
                    .filter(other -> other.end().isResultOmitted()
                            || other.end().result().equals(got))
                    .toList();
            if (writers.isEmpty() && runs.size() > 1) {
                return Optional.of(0L);
            }
            return writers.size() == 1 && !writers.get(0).end().isResultOmitted()
                    ? Optional.of(writers.get(0).group())
                    : Optional.empty();
        });
    }

    /** A join by period or round starts with the newest results, whichever runs its chain run has. */
    private Optional<Long> inChain(Job parent, boolean needsAny) {
        return chain.filter(any -> run.unit().span().isEmpty() || UnitNamer.inherits(job))
                .map(steps -> steps.steps().get(parent.name()))
                .filter(step -> !step.reason().code().equals(StepReason.RAN_ELSEWHERE))
                .flatMap(ChainStep::run)
                // A clean-up can have run before a parent that was reached late.
                .map(its -> needsAny ? its.group() : Math.min(its.group(), run.group()));
    }
}
