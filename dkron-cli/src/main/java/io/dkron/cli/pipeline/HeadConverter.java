package io.dkron.cli.pipeline;

import io.dkron.cli.file.JobSource;
import io.dkron.cli.file.SourceValue;
import io.dkron.cli.importing.CrontabConverter;
import io.dkron.core.job.OverlapScope;
import io.dkron.core.job.PipelineHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Turns the top of a pipeline file into the fields of its {@link PipelineHead head}.
 *
 * @param top with its variables replaced
 * @param pipelines the steps of all pipelines in the files, by name
 */
record HeadConverter(String name, SourceValue top, Map<String, StepGraph> pipelines) {
    /** They say who may start the pipeline and who hears of a missed run, and how its runs wait and are kept. */
    private static final Set<String> FROM_FIRST_STEP =
            Set.of("metadata", "owner", "owner_email", "keep", "queue_limit", "queue_timeout");

    /** An empty map under these keys is not the same as none. */
    private static final Set<String> KEPT_IF_EMPTY = Set.of("hook", "tasks");

    SourceValue convert() {
        List<PipelineStep> first = pipelines.get(name).steps().stream()
                .filter(step -> step.needs().isEmpty())
                .toList();
        SourceValue head = top.filter(PipelineKeys.HEAD::contains)
                .over(first.getFirst().fields().filter(FROM_FIRST_STEP::contains));
        SourceValue params = top.section("params");
        for (PipelineStep step : first) {
            params = step.fields().section("params").over(params);
        }
        head = head.with("executor", PipelineHead.EXECUTOR)
                .with("params", params)
                .with("metadata", head.section("metadata").with(PipelineHead.KEY, name));
        SourceValue whole = top.map().containsKey("after") ? following(head) : starting(head);
        return whole.filter(key -> whole.find(key)
                        .filter(value -> !value.isMap() || !value.map().isEmpty() || KEPT_IF_EMPTY.contains(key))
                        .isPresent())
                .over(top.replacedBy(Map.of()).with("name", name));
    }

    private SourceValue starting(SourceValue head) {
        head.find("overlap_scope")
                .filter(scope -> scope.text().equals(OverlapScope.JOB.text()))
                .ifPresent(scope -> {
                    throw scope.error(
                            "has no effect, since overlap covers the whole chain run; give overlap to a step to cover only that");
                });
        SourceValue scheduled = head.with("schedule", schedule());
        return Stream.of("overlap", "concurrency", "tasks")
                        .anyMatch(key -> head.find(key).isPresent())
                ? scheduled
                : scheduled.with("overlap", "queue");
    }

    private SourceValue schedule() {
        Optional<SourceValue> cron = top.find("cron");
        if (cron.isEmpty()) {
            // A key without a value is a mistake, and would give a pipeline that never starts.
            Stream.of("cron", "schedule").filter(top.map()::containsKey).forEach(top::require);
            return top.find("schedule").orElse(top.replacedBy("@manually"));
        }
        if (top.find("schedule").isPresent()) {
            throw cron.get().error("cannot be combined with schedule; keep one of them");
        }
        try {
            return cron.get().replacedBy(CrontabConverter.schedule(cron.get().text(), name.hashCode()));
        } catch (IllegalArgumentException e) {
            throw cron.get().error(e.getMessage());
        }
    }

    private SourceValue following(SourceValue head) {
        PipelineKeys.OWN_START.stream()
                .flatMap(key -> top.find(key).stream())
                .findFirst()
                .ifPresent(value -> {
                    throw value.error(
                            "cannot be combined with after, since the pipeline then runs in the chain runs of those jobs");
                });
        SourceValue after = top.require("after");
        List<SourceValue> parents = after.isList() ? after.list() : List.of(after);
        if (parents.isEmpty()) {
            throw after.error("must name a job or a pipeline");
        }
        List<SourceValue> needs = new ArrayList<>();
        parents.forEach(parent -> needs.addAll(needsOf(parent)));
        List<String> followed = parents.stream()
                .map(SourceValue::text)
                .filter(pipelines::containsKey)
                .toList();
        SourceValue follower = head.with("needs", after.replacedBy(needs))
                .with("params", StepConverter.inherited(head.section("params")));
        return followed.isEmpty()
                ? follower
                : follower.with(
                        "metadata", head.section("metadata").with(JobSource.AFTER_KEY, String.join(",", followed)));
    }

    /** A pipeline stands for its last steps. */
    private List<SourceValue> needsOf(SourceValue parent) {
        SourceValue need = parent.replacedBy(Map.of());
        StepGraph graph = pipelines.get(parent.text());
        return graph == null
                ? List.of(need.with("job", parent))
                : new BranchJoiner(graph)
                        .join(graph.lastSteps().stream()
                                .map(step -> need.with("job", step))
                                .toList());
    }
}
