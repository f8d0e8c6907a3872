package io.dkron.cli.pipeline;

import io.dkron.cli.file.SourceValue;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Marks parents as optional where one entry of {@code needs} stands for several steps on different branches. Otherwise one
 * untaken branch among the copies of a step would leave out the follower of all, and the chain run would still succeed.
 */
final class BranchJoiner {
    /** Numbers the conditions, so that each step's set of them stays small. */
    private final Map<Object, Integer> numbers = new HashMap<>();

    /** For each step, the {@code when} conditions on it and above it. */
    private final Map<String, BitSet> conditions = new HashMap<>();

    BranchJoiner(StepGraph graph) {
        for (PipelineStep step : graph.steps()) {
            BitSet own = new BitSet();
            SourceValue fields = step.fields();
            number(fields, plain(fields.section("params"))).ifPresent(own::set);
            for (SourceValue need : step.needs()) {
                own.or(conditions.get(PipelineStep.parent(need)));
                number(need, PipelineStep.parent(need)).ifPresent(own::set);
            }
            conditions.put(step.name(), own);
        }
    }

    /** @param subject what the owner's condition tests */
    private Optional<Integer> number(SourceValue owner, Object subject) {
        return owner.find("when")
                .map(when -> numbers.computeIfAbsent(List.of(subject, plain(when)), unknown -> numbers.size()));
    }

    /** @param needs the entries that one written entry stands for */
    List<SourceValue> join(List<SourceValue> needs) {
        BitSet shared = new BitSet();
        shared.set(0, numbers.size());
        needs.forEach(need -> shared.and(conditionsOf(need)));
        return needs.stream()
                .map(need -> conditionsOf(need).equals(shared)
                                || need.find("optional").isPresent()
                        ? need
                        : need.with("optional", need.replacedBy(true)))
                .toList();
    }

    private BitSet conditionsOf(SourceValue need) {
        return conditions.get(PipelineStep.parent(need));
    }

    /** Without places, so that equal values are equal. */
    private static Object plain(SourceValue value) {
        if (value.isMap()) {
            Map<String, Object> map = new TreeMap<>();
            value.map().forEach((key, each) -> map.put(key, plain(each)));
            return map;
        }
        if (value.isList()) {
            return value.list().stream().map(BranchJoiner::plain).toList();
        }
        return value.isNull() ? "" : value.text();
    }
}
