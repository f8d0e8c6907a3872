package io.dkron.cli.pipeline;

import io.dkron.cli.file.SourceValue;
import io.dkron.core.access.Glob;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.Need;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Turns the short names and patterns in {@code needs}, {@code for_each} and {@code on_failure} of one file into the names of jobs. Immutable. */
final class NeedsResolver {
    private static final int MAX_NEEDS =
            JobFields.NEEDS.schema().limits().get("maxItems").intValue();

    /**
     * One copy of an entry of {@code steps}: a step, or all steps of a used file.
     *
     * @param name without the prefix of the file
     * @param source the entry
     * @param needs as written; empty if it follows the entry before
     * @param forEach as written; only a single step can have it
     * @param lastSteps the jobs that a follower of this block waits for
     */
    record Block(
            String name,
            SourceValue source,
            Optional<SourceValue> needs,
            Optional<SourceValue> forEach,
            List<PipelineStep> steps,
            List<String> lastSteps) {}

    private final String prefix;

    /** The step that {@code on_failure} names. It has no place in the order, so it is in neither of the lists. */
    private final Optional<Block> failureStep;

    private final List<List<Block>> entries;
    private final List<Block> blocks;

    /** @param entries for each entry of {@code steps}, the copies that {@code repeat} made of it */
    NeedsResolver(String prefix, List<List<Block>> entries, Optional<SourceValue> onFailure) {
        this.prefix = prefix;
        List<Block> all = entries.stream().flatMap(List::stream).toList();
        checkNames(all);
        this.failureStep = onFailure.map(name -> failureStep(name, all));
        this.entries = entries.stream()
                .filter(copies -> failureStep.filter(copies::contains).isEmpty())
                .toList();
        this.blocks = this.entries.stream().flatMap(List::stream).toList();
    }

    private Block failureStep(SourceValue name, List<Block> all) {
        List<String> known = all.stream().map(Block::name).toList();
        if (!known.contains(name.text())) {
            throw name.error("must name a step of this file" + SourceValue.suggestion(name.text(), known));
        }
        if (all.size() == 1) {
            throw name.error("names the only step, so there is none whose failure it could handle");
        }
        Block block = all.get(known.indexOf(name.text()));
        for (String key : List.of("needs", "for_each", "repeat", "use")) {
            block.source().find(key).ifPresent(value -> {
                throw value.error(
                        "is not allowed in the step that on_failure names, which runs once, after all others");
            });
        }
        return block;
    }

    StepGraph resolve() {
        Map<String, List<List<SourceValue>>> needs = new HashMap<>();
        List<Block> before = List.of();
        for (List<Block> copies : entries) {
            for (Block block : copies) {
                needs.put(block.name(), block.needs().isPresent() ? written(block) : implied(block, before));
            }
            before = copies;
        }
        StepGraph graph = graph(needs, new BranchJoiner(graph(needs, UnaryOperator.identity()))::join);
        return failureStep.map(block -> withFailureStep(graph, block)).orElse(graph);
    }

    /** It also follows handlers, since the failure of a clean-up is a failure of the pipeline. */
    private static StepGraph withFailureStep(StepGraph graph, Block block) {
        SourceValue need = block.source().replacedBy(Map.of()).with("on", Need.Outcome.FAILURE.text());
        List<SourceValue> needs = StepGraph.unfollowed(graph.steps()).stream()
                .map(job -> need.with("job", job))
                .toList();
        if (needs.size() > MAX_NEEDS) {
            throw block.source()
                    .error("is named by on_failure, and would wait for " + needs.size()
                            + " last steps; join them in groups, so that at most " + MAX_NEEDS + " are left");
        }
        PipelineStep step = block.steps().getFirst().after(needs).with("on_failure", need.replacedBy(true));
        return new StepGraph(
                Stream.concat(graph.steps().stream(), Stream.of(step)).toList());
    }

    /** @param needs for each block and each of its written entries, the entries that this stands for */
    private StepGraph graph(Map<String, List<List<SourceValue>>> needs, UnaryOperator<List<SourceValue>> joiner) {
        List<PipelineStep> steps = new ArrayList<>();
        for (Block block : blocks) {
            List<SourceValue> own = needs.get(block.name()).stream()
                    .map(joiner)
                    .flatMap(List::stream)
                    .toList();
            for (PipelineStep written : block.steps()) {
                PipelineStep step = listSource(block)
                        .map(job -> written.with(
                                "for_each", block.forEach().orElseThrow().with("job", job)))
                        .orElse(written);
                steps.add(step.needs().isEmpty() ? step.after(own) : step);
            }
        }
        return new StepGraph(steps);
    }

    /** The full name of the job in the block's {@code for_each}. */
    private Optional<SourceValue> listSource(Block block) {
        return block.forEach().map(forEach -> {
            SourceValue written = forEach.require("job");
            List<String> jobs = jobs(written, block);
            if (jobs.size() > 1) {
                throw written.error("stands for " + jobs.size() + " steps; name the one whose result has the list");
            }
            return written.replacedBy(jobs.getFirst());
        });
    }

    private void checkNames(List<Block> all) {
        Map<String, Block> owners = new HashMap<>();
        for (Block block : all) {
            for (String name : names(block)) {
                Block other = owners.putIfAbsent(name, block);
                if (other != null) {
                    String advice = other.source().equals(block.source())
                            ? "; the name must contain each variable of repeat, and their values must differ"
                            : ", here and in " + other.source().place();
                    throw block.source().require("name").error("two steps are named " + name + advice);
                }
            }
        }
    }

    /** The name of the block, and those of the steps that it has from a used file. */
    private List<String> names(Block block) {
        return Stream.concat(Stream.of(block.name()), block.steps().stream().map(this::shortName))
                .distinct()
                .toList();
    }

    private String shortName(PipelineStep step) {
        return step.name().substring(prefix.length() + 1);
    }

    /** The entry before the block, and the step that has its list. */
    private List<List<SourceValue>> implied(Block block, List<Block> before) {
        SourceValue need = block.source().replacedBy(Map.of());
        List<SourceValue> needs = before.stream()
                .flatMap(other -> other.lastSteps().stream())
                .map(job -> need.with("job", job))
                .toList();
        List<SourceValue> further = listSource(block).stream()
                .filter(job -> needs.stream().map(PipelineStep::parent).noneMatch(job.text()::equals))
                .map(job -> need.with("job", job))
                .toList();
        checkCount(needs.size() + further.size(), block.source());
        return List.of(needs, further);
    }

    private List<List<SourceValue>> written(Block block) {
        SourceValue written = block.needs().orElseThrow();
        List<List<SourceValue>> needs = new ArrayList<>();
        for (SourceValue entry : written.isList() ? written.list() : List.of(written)) {
            SourceValue need = entry.isMap() ? entry : entry.replacedBy(Map.of("job", entry));
            need.checkKeys(PipelineKeys.NEED, "an entry of needs");
            SourceValue pattern = need.require("job");
            needs.add(jobs(pattern, block).stream()
                    .map(job -> need.with("job", pattern.replacedBy(job)))
                    .toList());
            checkCount(needs.stream().mapToInt(List::size).sum(), written);
        }
        return needs;
    }

    private static void checkCount(int needs, SourceValue at) {
        if (needs > MAX_NEEDS) {
            throw at.error("waits for more than " + MAX_NEEDS + " steps; join them in groups first");
        }
    }

    private List<String> jobs(SourceValue written, Block follower) {
        String pattern = written.text();
        if (failureStep.filter(block -> block.name().equals(pattern)).isPresent()) {
            throw written.error(
                    pattern + " is named by on_failure and runs after all other steps, so none can follow it");
        }
        List<String> jobs = new ArrayList<>();
        for (Block block : blocks) {
            if (block.name().equals(follower.name()) && pattern.contains("*")) {
                continue; // so that export-all can follow export-*
            }
            if (Glob.matches(pattern, block.name())) {
                jobs.addAll(block.lastSteps());
            } else {
                block.steps().stream()
                        .filter(step -> Glob.matches(pattern, shortName(step)))
                        .forEach(step -> jobs.add(step.name()));
            }
        }
        if (jobs.isEmpty()) {
            List<String> known =
                    blocks.stream().flatMap(block -> names(block).stream()).toList();
            throw written.error(
                    "no step of this file matches \"" + pattern + "\"" + SourceValue.suggestion(pattern, known));
        }
        return jobs;
    }
}
