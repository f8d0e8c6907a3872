package io.dkron.cli.pipeline;

import io.dkron.cli.file.SourceValue;
import io.dkron.core.job.UpstreamPrefix;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The variables that one part of a pipeline file sees. A value remembers which inputs from the command line it contains,
 * so that the {@link InputRule} also holds for one that arrives through {@code vars}, {@code repeat} or {@code use}.
 */
final class VariableScope {
    private static final String BEGIN = "${var:";
    private static final String NAME = "[A-Za-z_][A-Za-z0-9_-]*";
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{var:(?:(" + NAME + ")})?");
    private static final String PIPELINE = "pipeline";
    private static final String PIPELINE_IN_ENV = "PIPELINE";

    /** @param inputs the values from the command line that are part of the text, by their names */
    record Value(String text, Map<String, String> inputs) {
        static Value input(String name, String text) {
            return new Value(text, Map.of(name, text));
        }

        @Override
        public String toString() {
            return "Value" + inputs.keySet();
        }
    }

    private final Map<String, Value> values;
    private final ExpansionLimits limits;

    private VariableScope(Map<String, Value> values, ExpansionLimits limits) {
        this.values = values;
        this.limits = limits;
    }

    /**
     * The scope of a file. Each of its {@code vars} can refer to those above it.
     *
     * @param given they override the file's values
     * @param advice how to give a value that the file leaves open
     */
    static VariableScope of(SourceValue vars, Map<String, Value> given, String advice, ExpansionLimits limits) {
        if (vars.map().size() + given.size() > ExpansionLimits.MAX_VARIABLES) {
            throw vars.error(
                    "has more than " + ExpansionLimits.MAX_VARIABLES + " variables, with those that are given");
        }
        VariableScope scope = new VariableScope(new HashMap<>(given), limits);
        vars.map().forEach((name, value) -> {
            checkName(name, value);
            if (!given.containsKey(name)) {
                if (value.isNull()) {
                    throw value.error("has no value; " + advice);
                }
                scope.values.put(name, scope.evaluate(value));
            }
        });
        return scope;
    }

    static void checkName(String name, SourceValue value) {
        if (!name.matches(NAME)) {
            throw value.error("is not a valid name of a variable, which has letters, digits, _ and -");
        }
        if (name.equals(PIPELINE) || name.equals(PIPELINE_IN_ENV)) {
            throw value.error("is a built-in variable; choose another name");
        }
    }

    boolean declares(String name) {
        return values.containsKey(name);
    }

    VariableScope with(Map<String, Value> more) {
        Map<String, Value> all = new HashMap<>(values);
        all.putAll(more);
        return new VariableScope(all, limits);
    }

    /** Adds the built-in variables: what the names of the file's jobs begin with, also as in {@code DKRON_FROM_…}. */
    VariableScope named(String prefix) {
        String variable = UpstreamPrefix.of(prefix);
        String inEnv = variable.substring(UpstreamPrefix.COMMON.length(), variable.length() - 1);
        return with(Map.of(PIPELINE, new Value(prefix, Map.of()), PIPELINE_IN_ENV, new Value(inEnv, Map.of())));
    }

    /** The scalar with its references replaced. Replaced text is not read again. */
    Value evaluate(SourceValue scalar) {
        Map<String, String> inputs = new TreeMap<>();
        limits.addText(scalar, scalar.text());
        String text = REFERENCE.matcher(scalar.text()).replaceAll(reference -> {
            Value value = lookUp(reference.group(1), scalar);
            limits.addText(scalar, value.text());
            inputs.putAll(value.inputs());
            return Matcher.quoteReplacement(value.text());
        });
        return new Value(text, inputs);
    }

    private Value lookUp(String name, SourceValue scalar) {
        if (name == null) {
            throw scalar.error(
                    "has " + BEGIN + " without a name and }; if it means a variable of the shell, rename that");
        }
        if (!values.containsKey(name)) {
            throw scalar.error("there is no variable " + name + SourceValue.suggestion(name, values.keySet()));
        }
        return values.get(name);
    }

    /** The fields of a step with the references in all their values replaced. */
    SourceValue fill(SourceValue fields) {
        return fill(fields, List.of());
    }

    private SourceValue fill(SourceValue value, List<String> field) {
        limits.addText(value, "");
        if (value.isList()) {
            return value.replacedBy(
                    value.list().stream().map(each -> fill(each, field)).toList());
        }
        if (value.isMap()) {
            Map<String, SourceValue> filled = new LinkedHashMap<>();
            value.map().forEach((key, each) -> {
                if (key.contains(BEGIN)) {
                    throw each.error("has a variable in a key; only values can have one");
                }
                filled.put(
                        key,
                        fill(each, Stream.concat(field.stream(), Stream.of(key)).toList()));
            });
            return value.replacedBy(filled);
        }
        if (value.isNull() || !value.text().contains(BEGIN)) {
            return value;
        }
        Value filled = evaluate(value);
        filled.inputs()
                .forEach((name, input) -> InputRule.refusal(field, input).ifPresent(why -> {
                    throw value.error("the value of " + name + " comes from --var or --var-file and " + why);
                }));
        return value.replacedBy(filled.text());
    }
}
