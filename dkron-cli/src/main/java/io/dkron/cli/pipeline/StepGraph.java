package io.dkron.cli.pipeline;

import io.dkron.cli.file.SourceValue;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The steps of one file with the dependencies between them. It has no cycle. Immutable. */
final class StepGraph {
    /** Parents come before their followers. */
    private final List<PipelineStep> steps;

    private final Set<String> handlers = new HashSet<>();

    /** @throws io.dkron.cli.file.JobFileException if the steps form a cycle */
    StepGraph(List<PipelineStep> written) {
        Lineage lineage = new Lineage(written.stream().map(StepGraph::member).toList(), name -> List.of());
        Map<JobName, Lineage.Cycle> cycles = lineage.cycles();
        for (PipelineStep step : written) {
            Lineage.Cycle cycle = cycles.get(new JobName(step.name()));
            if (cycle != null) {
                throw step.needs()
                        .get(step.parents().indexOf(cycle.parent().value()))
                        .error("the steps form a cycle, in which each needs the next: "
                                + cycle.text().replace(" -> ", ", ") + "; a step without needs follows the one before");
            }
        }
        steps = IntStream.of(lineage.parentsFirst()).mapToObj(written::get).toList();
        for (PipelineStep step : steps) {
            if (step.needs().stream().anyMatch(StepGraph::isMetByFailure) || runsOnlyBelowHandler(step)) {
                handlers.add(step.name());
            }
        }
    }

    private static Lineage.Member member(PipelineStep step) {
        return new Lineage.Member(
                new JobName(step.name()),
                step.parents().stream().map(JobName::new).toList());
    }

    List<PipelineStep> steps() {
        return steps;
    }

    /** Whether the step handles a failure, always runs, or can only run below such a step. */
    boolean isHandler(PipelineStep step) {
        return handlers.contains(step.name());
    }

    /**
     * The steps whose success means that the work is done. A handler is none of them: it may never run, or may succeed
     * although the work has failed.
     */
    List<String> lastSteps() {
        return unfollowed(steps.stream().filter(step -> !isHandler(step)).toList());
    }

    /** The names of those of these steps that none of the others needs. */
    static List<String> unfollowed(List<PipelineStep> steps) {
        Set<String> followed =
                steps.stream().flatMap(step -> step.parents().stream()).collect(Collectors.toSet());
        return steps.stream()
                .map(PipelineStep::name)
                .filter(name -> !followed.contains(name))
                .toList();
    }

    private static boolean isMetByFailure(SourceValue need) {
        return need.find("on")
                .flatMap(on -> Need.Condition.parse(on.text().strip()))
                .filter(on -> on == Need.Outcome.ALWAYS || !on.isMetBySuccess())
                .isPresent();
    }

    private boolean runsOnlyBelowHandler(PipelineStep step) {
        List<SourceValue> onHandlers = step.needs().stream()
                .filter(need -> handlers.contains(PipelineStep.parent(need)))
                .toList();
        boolean needsOne = !has(step.fields(), "join", "any")
                && onHandlers.stream().anyMatch(need -> !has(need, "optional", "true"));
        return needsOne
                || (!onHandlers.isEmpty() && onHandlers.size() == step.needs().size());
    }

    private static boolean has(SourceValue map, String key, String text) {
        return map.find(key)
                .filter(value -> value.text().equalsIgnoreCase(text))
                .isPresent();
    }
}
