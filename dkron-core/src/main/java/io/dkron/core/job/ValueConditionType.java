package io.dkron.core.job;

import io.dkron.core.job.ValueCondition.Values;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import io.dkron.core.text.StepBudget;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The type of the job field {@code when}, and of that key in {@code needs} and {@code hook}. */
final class ValueConditionType extends FieldType<ValueCondition> {
    private static final int MAX_KEYS = 10;
    private static final int MAX_VALUES = 20;
    private static final int MAX_LENGTH = 200;
    private static final Pattern RESULT_KEY = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,127}");

    /** A single value may stand for a list of one, and {@code {"not": …}} takes both forms. */
    static final ValueSchema VALUES = ValueSchema.arrayOf(ValueSchema.SCALAR)
            .format(ValueSchema.CONDITION_VALUES)
            .limit("maxItems", MAX_VALUES);

    static final ValueSchema SCHEMA = ValueSchema.mapOf(VALUES).limit("maxProperties", MAX_KEYS);

    ValueConditionType() {
        super(SCHEMA, ValueCondition.NONE);
    }

    @Override
    ValueCondition read(Input in, String name, ValueCondition fallback) {
        return read(in.fields(), name);
    }

    static ValueCondition read(JsonFields fields, String name) {
        return read(fields, name, MAX_KEYS);
    }

    /** Reads one entry more than each limit, which is enough for the check to refuse it. */
    static ValueCondition read(JsonFields fields, String name, int maxKeys) {
        SortedMap<String, Values> allowed = new TreeMap<>();
        fields.object(name).orElse(Map.of()).entrySet().stream()
                .limit(maxKeys + 1L)
                .forEach(entry -> allowed.put(
                        entry.getKey(),
                        values(entry.getValue(), why -> fields.wrong(name + "." + entry.getKey(), why))));
        return new ValueCondition(allowed);
    }

    private static Values values(Object written, Consumer<String> complain) {
        if (!(written instanceof Map<?, ?> object)) {
            return new Values(texts(written, complain), false);
        } else if (object.keySet().equals(Set.of(ValueCondition.NOT))) {
            return new Values(texts(object.get(ValueCondition.NOT), complain), true);
        }
        complain.accept("must have either values that are allowed, or only the key not with values that are not");
        return new Values(List.of(), false);
    }

    private static List<String> texts(Object written, Consumer<String> complain) {
        List<?> values = written instanceof List<?> list ? list : List.of(written);
        return values.stream()
                .limit(MAX_VALUES + 1)
                .flatMap(value -> ParameterValues.text(value, complain).stream())
                .toList();
    }

    @Override
    void check(String name, ValueCondition condition, Problems problems) {
        checkLimits(name, condition, problems);
    }

    private static void checkLimits(String name, ValueCondition condition, Problems problems) {
        problems.unless(condition.allowed().size() <= MAX_KEYS, name, "must have at most " + MAX_KEYS + " keys");
        checkValues(name, condition, MAX_LENGTH, problems);
    }

    static void checkValues(String name, ValueCondition condition, int maxLength, Problems problems) {
        condition.allowed().forEach((key, values) -> {
            problems.unless(
                    !values.listed().isEmpty() && values.listed().size() <= MAX_VALUES,
                    name + "." + key,
                    "must have 1 to " + MAX_VALUES + " values");
            values.listed().forEach(value -> ScalarTypes.checkLength(name + "." + key, value, maxLength, problems));
        });
    }

    /** For a condition on a parent's result. */
    static void checkOnResult(String name, ValueCondition condition, Problems problems) {
        checkLimits(name, condition, problems);
        condition
                .allowed()
                .keySet()
                .forEach(key -> problems.unless(
                        RESULT_KEY.matcher(key).matches(),
                        name + "." + key,
                        "is no key of a result, which has letters, digits and _"));
    }

    /** A value that the parameter can never have would leave the job out every day, or never, without a failure. */
    static void checkOnParameters(JobDefinition job, Problems problems) {
        if (!job.isSet(JobFields.WHEN)) {
            return;
        }
        problems.unless(
                job.hasParents(), "when", "is only for a job with parents; put a job that checks before this one");
        StepBudget budget = new StepBudget(JobParameter.MAX_PATTERN_STEPS);
        job.get(JobFields.WHEN)
                .allowed()
                .forEach((key, values) -> job.get(JobFields.PARAMS).stream()
                        .filter(parameter -> parameter.name().equals(key))
                        .findFirst()
                        .ifPresentOrElse(
                                parameter -> values.listed().stream()
                                        .filter(any -> problems.isEmpty()) // only a valid declaration can judge values
                                        .flatMap(value -> parameter.fault(value, budget).stream())
                                        .findFirst()
                                        .ifPresent(why -> problems.add("when." + key, why)),
                                () -> problems.add(
                                        "when." + key,
                                        "is not among the job's params; a condition on a result belongs into needs")));
    }

    @Override
    void write(JsonOut json, ValueCondition condition, Profile profile) {
        write(json, condition);
    }

    static void write(JsonOut json, ValueCondition condition) {
        if (condition.isEmpty()) {
            json.nothing();
            return;
        }
        json.value(condition.json());
    }

    @Override
    long footprint(ValueCondition condition) {
        return footprintOf(condition);
    }

    static long footprintOf(ValueCondition condition) {
        return condition.allowed().entrySet().stream()
                .mapToLong(entry -> Footprint.MAP
                        + Footprint.text(entry.getKey())
                        + entry.getValue().listed().stream()
                                .mapToLong(Footprint::text)
                                .sum())
                .sum();
    }
}
