package io.dkron.core.job;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonNumber;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import io.dkron.core.text.StepBudget;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Checks the values that a run is given against the parameters of its job. Stateless. */
public final class ParameterValues {
    /** Of all names and values of a run, as JSON. They are stored with each of its executions. */
    public static final int MAX_BYTES = 16 << 10;

    private static final String FIELD = "params";
    private static final int MAX_UNKNOWN_REPORTED = 20;

    private ParameterValues() {}

    /**
     * The value of each of the job's parameters, with defaults for those that are not given.
     *
     * @param given strings, or values as {@link Json#read} returns them; JSON's null counts as not given
     * @return or all problems, each of the field {@code params.NAME}
     */
    public static Validated<SortedMap<String, String>> resolve(JobDefinition job, Map<String, ?> given) {
        List<JobParameter> declared = job.get(JobFields.PARAMS);
        Problems problems = new Problems();
        SortedMap<String, String> values = new TreeMap<>();
        for (JobParameter parameter : declared) {
            Consumer<String> complain = why -> problems.add(FIELD + "." + parameter.name(), why);
            Object sent = given.get(parameter.name());
            Optional<String> value;
            if (sent != null && sent != Json.NULL) {
                value = text(sent, complain);
            } else {
                value = parameter.defaultValue();
                if (value.isEmpty()) {
                    complain.accept("is required: it has no default");
                }
            }
            value.ifPresent(text -> values.put(parameter.name(), text));
        }
        if (fits(values, problems)) { // first, since it bounds the time for patterns
            StepBudget budget = new StepBudget(JobParameter.MAX_PATTERN_STEPS);
            declared.stream()
                    .filter(parameter -> values.containsKey(parameter.name()))
                    .forEach(parameter -> fault(job, parameter, values.get(parameter.name()), budget)
                            .ifPresent(why -> problems.add(FIELD + "." + parameter.name(), why)));
        }
        reportUnknown(given, names(job), problems);
        return problems.orValue(() -> values);
    }

    /**
     * The values with which an attempt starts. The job may have changed since its run was requested: values of parameters that
     * are gone are left out, new parameters get their defaults, and all must obey the present rules.
     */
    public static Validated<SortedMap<String, String>> forAttempt(JobDefinition job, Map<String, String> fixed) {
        Map<String, String> declared = new HashMap<>(fixed);
        declared.keySet().retainAll(names(job));
        return resolve(job, declared);
    }

    /** The values, and the defaults of the other parameters. Nothing is checked. */
    public static SortedMap<String, String> withDefaults(JobDefinition job, SortedMap<String, String> values) {
        SortedMap<String, String> all = new TreeMap<>(values);
        job.get(JobFields.PARAMS)
                .forEach(each -> each.defaultValue().ifPresent(value -> all.putIfAbsent(each.name(), value)));
        return all;
    }

    /** The text of a string, number or boolean. Empty for other values, after one call of {@code complain}. */
    public static Optional<String> text(Object value, Consumer<String> complain) {
        if (value instanceof String || value instanceof JsonNumber || value instanceof Boolean) {
            return Optional.of(value.toString());
        }
        complain.accept("must be a string, a number or a boolean, not " + Json.kind(value));
        return Optional.empty();
    }

    static boolean fits(SortedMap<String, String> values, Problems problems) {
        int bytes = values.isEmpty() ? 0 : Json.write(values).length;
        problems.unless(bytes <= MAX_BYTES, FIELD, "must have at most " + MAX_BYTES + " bytes together, not " + bytes);
        return bytes <= MAX_BYTES;
    }

    static List<String> names(JobDefinition job) {
        return job.get(JobFields.PARAMS).stream().map(JobParameter::name).toList();
    }

    private static Optional<String> fault(JobDefinition job, JobParameter parameter, String value, StepBudget budget) {
        // A default was checked when the job was saved, so scheduled runs need no pattern on the engine's thread.
        boolean isDefault = parameter.defaultValue().equals(Optional.of(value));
        Optional<String> fault = isDefault ? Optional.empty() : parameter.fault(value, budget);
        return fault.or(() -> ParameterUse.fault(job, parameter, value));
    }

    private static void reportUnknown(Map<String, ?> given, List<String> names, Problems problems) {
        given.keySet().stream()
                .filter(name -> !names.contains(name))
                .limit(MAX_UNKNOWN_REPORTED)
                .forEach(name -> problems.add(
                        FIELD + "." + name,
                        "is unknown; the job has " + (names.isEmpty() ? "no parameters" : String.join(", ", names))));
    }
}
