package io.dkron.cli.pipeline;

import io.dkron.cli.file.SourceValue;
import io.dkron.cli.pipeline.NeedsResolver.Block;
import io.dkron.cli.pipeline.VariableScope.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Applies {@code repeat}, {@code use}, {@code defaults} and variables to the steps of one pipeline. For one use. */
final class StepExpander {
    private static final Pattern NAME = Pattern.compile("(?!-)[\\p{Ll}0-9_-]{1," + ExpansionLimits.MAX_NAME + "}");

    /**
     * A file at one place of the expansion.
     *
     * @param prefix what the names of its jobs begin with
     * @param inherited the defaults of the files that use it, with their variables replaced
     */
    record Context(SourceValue document, String prefix, VariableScope variables, SourceValue inherited) {}

    private final StepsFileReader files;
    private final ExpansionLimits limits;
    private final Deque<SourceValue> openFiles = new ArrayDeque<>();
    private int stepCount;

    StepExpander(StepsFileReader files, ExpansionLimits limits) {
        this.files = files;
        this.limits = limits;
    }

    /** The name of a pipeline or a step. It is a plain word whatever the variables are, so commands may contain it. */
    static String name(SourceValue owner, VariableScope variables) {
        SourceValue written = owner.require("name");
        String name = variables.evaluate(written).text();
        if (!NAME.matcher(name).matches()) {
            throw written.error("must have 1 to " + ExpansionLimits.MAX_NAME
                    + " lowercase letters, digits, _ and -, and not begin with -"
                    + (name.length() > ExpansionLimits.MAX_NAME ? "" : "; it is \"" + name + "\""));
        }
        return name;
    }

    /** @param onFailure the name of the step that runs after any failure */
    StepGraph expand(Context file, Optional<SourceValue> onFailure) {
        PipelineKeys.check(file.document().section("defaults"), PipelineKeys.DEFAULTS, "defaults");
        SourceValue steps = file.document().require("steps");
        if (steps.list().isEmpty()) {
            throw steps.error("must have at least one step");
        }
        List<List<Block>> entries = new ArrayList<>();
        for (SourceValue entry : steps.list()) {
            boolean uses = entry.map().containsKey("use");
            PipelineKeys.check(entry, uses ? PipelineKeys.USE : PipelineKeys.STEP, uses ? "a step with use" : "a step");
            List<Block> copies = new ArrayList<>();
            for (VariableScope variables : repetitions(entry.section("repeat"), file.variables())) {
                copies.add(uses ? used(entry, file, variables) : step(entry, file, variables));
            }
            entries.add(copies);
        }
        return new NeedsResolver(file.prefix(), entries, onFailure).resolve();
    }

    /** A scope for each combination of the values. */
    private static List<VariableScope> repetitions(SourceValue repeat, VariableScope outer) {
        if (repeat.map().size() > ExpansionLimits.MAX_REPEATED_VARIABLES) {
            throw repeat.error("has more than " + ExpansionLimits.MAX_REPEATED_VARIABLES + " variables");
        }
        List<VariableScope> scopes = List.of(outer);
        for (Map.Entry<String, SourceValue> variable : repeat.map().entrySet()) {
            SourceValue list = variable.getValue();
            VariableScope.checkName(variable.getKey(), list);
            if (list.list().isEmpty()) {
                throw list.error("must have at least one value");
            }
            ExpansionLimits.checkSteps((long) scopes.size() * list.list().size(), repeat);
            List<Value> values = list.list().stream().map(outer::evaluate).toList();
            scopes = scopes.stream()
                    .flatMap(scope -> values.stream().map(value -> scope.with(Map.of(variable.getKey(), value))))
                    .toList();
        }
        return scopes;
    }

    private Block step(SourceValue entry, Context file, VariableScope variables) {
        ExpansionLimits.checkSteps(++stepCount, entry);
        String name = name(entry, variables);
        SourceValue own = entry.filter(key -> PipelineKeys.DEFAULTS.contains(key) || key.equals("for_each"));
        SourceValue fields = variables.fill(own).over(defaults(file, variables));
        limits.addCopy(fields);
        BareVariableChecker.check(fields, variables);
        PipelineStep step = new PipelineStep(file.prefix() + "-" + name, fields, List.of());
        return new Block(
                name, entry, needs(entry, variables), fields.find("for_each"), List.of(step), List.of(step.name()));
    }

    private Block used(SourceValue entry, Context file, VariableScope variables) {
        String name = name(entry, variables);
        SourceValue use = entry.require("use");
        SourceValue document = files.read(use, variables.evaluate(use).text());
        if (openFiles.contains(document)) {
            throw use.error(document.place().file() + " uses itself, directly or through other files");
        }
        if (openFiles.size() == ExpansionLimits.MAX_USE_DEPTH) {
            throw use.error("is nested more than " + ExpansionLimits.MAX_USE_DEPTH + " files deep");
        }
        String prefix = file.prefix() + "-" + name;
        VariableScope inner = passed(entry, document, variables).named(prefix);
        openFiles.push(document);
        StepGraph graph = expand(new Context(document, prefix, inner, defaults(file, variables)), Optional.empty());
        openFiles.pop();
        return new Block(name, entry, needs(entry, variables), Optional.empty(), graph.steps(), graph.lastSteps());
    }

    /** A used file sees only its own variables, so that it means the same wherever it is used. */
    private VariableScope passed(SourceValue entry, SourceValue document, VariableScope outer) {
        SourceValue declared = document.section("vars");
        SourceValue passed = entry.section("vars");
        passed.checkKeys(declared.map().keySet(), "vars in " + document.place().file());
        Map<String, Value> given = new HashMap<>();
        passed.map().forEach((name, value) -> given.put(name, outer.evaluate(value)));
        return VariableScope.of(declared, given, "give it one in the vars of " + entry.place(), limits);
    }

    private static SourceValue defaults(Context file, VariableScope variables) {
        return variables.fill(file.document().section("defaults")).over(file.inherited());
    }

    private static Optional<SourceValue> needs(SourceValue entry, VariableScope variables) {
        // An empty "needs:" could mean no parent as well as the step before, so it is refused.
        return entry.map().containsKey("needs")
                ? Optional.of(variables.fill(entry.require("needs")))
                : Optional.empty();
    }
}
