package io.dkron.cli.pipeline;

import io.dkron.cli.file.SourceValue;
import io.dkron.core.access.Glob;
import io.dkron.core.job.JobFields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Turns the short names and patterns in the {@code needs} of one file into the names of jobs. Immutable. */
final class NeedsResolver {
    private static final int MAX_NEEDS =
            JobFields.NEEDS.schema().limits().get("maxItems").intValue();

    /**
     * One copy of an entry of {@code steps}: a step, or all steps of a used file.
     *
     * @param name without the prefix of the file
     * @param source the entry
     * @param needs as written; empty if it follows the entry before
     * @param lastSteps the jobs that a follower of this block waits for
     */
    record Block(
            String name,
            SourceValue source,
            Optional<SourceValue> needs,
            List<PipelineStep> steps,
            List<String> lastSteps) {}

    private final String prefix;
    private final List<List<Block>> entries;
    private final List<Block> blocks;

    /** @param entries for each entry of {@code steps}, the copies that {@code repeat} made of it */
    NeedsResolver(String prefix, List<List<Block>> entries) {
        this.prefix = prefix;
        this.entries = entries;
        this.blocks = entries.stream().flatMap(List::stream).toList();
    }

    StepGraph resolve() {
        checkNames();
        Map<String, List<List<SourceValue>>> needs = new HashMap<>();
        List<Block> before = List.of();
        for (List<Block> copies : entries) {
            for (Block block : copies) {
                needs.put(block.name(), block.needs().isPresent() ? written(block) : List.of(implied(block, before)));
            }
            before = copies;
        }
        return graph(needs, new BranchJoiner(graph(needs, UnaryOperator.identity()))::join);
    }

    /** @param needs for each block and each of its written entries, the entries that this stands for */
    private StepGraph graph(Map<String, List<List<SourceValue>>> needs, UnaryOperator<List<SourceValue>> joiner) {
        List<PipelineStep> steps = new ArrayList<>();
        for (Block block : blocks) {
            List<SourceValue> own = needs.get(block.name()).stream()
                    .map(joiner)
                    .flatMap(List::stream)
                    .toList();
            block.steps().forEach(step -> steps.add(step.needs().isEmpty() ? step.after(own) : step));
        }
        return new StepGraph(steps);
    }

    private void checkNames() {
        Map<String, Block> owners = new HashMap<>();
        for (Block block : blocks) {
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

    private List<SourceValue> implied(Block block, List<Block> before) {
        SourceValue need = block.source().replacedBy(Map.of());
        List<SourceValue> needs = before.stream()
                .flatMap(other -> other.lastSteps().stream())
                .map(job -> need.with("job", job))
                .toList();
        checkCount(needs.size(), block.source());
        return needs;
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
