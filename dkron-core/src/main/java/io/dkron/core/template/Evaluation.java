package io.dkron.core.template;

import io.dkron.core.template.Functions.ArgumentException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Computes the values of expressions. For one use. */
final class Evaluation {
    private static final int MAX_RESULT = 4 << 20;

    private final Source source;
    private final Map<String, ?> fields;
    private final boolean whole;

    /** @param whole whether to evaluate all arguments of {@code and} and {@code or}, to find errors in any of them */
    Evaluation(Source source, Map<String, ?> fields, boolean whole) {
        this.source = source;
        this.fields = fields;
        this.whole = whole;
    }

    Object value(Expression expression) {
        return switch (expression) {
            case Expression.Literal literal -> literal.value();
            case Expression.Field field -> field(field);
            case Expression.Method method -> method(method);
            case Expression.Call call -> call(call);
        };
    }

    private Object call(Expression.Call call) {
        if (call.function().equals(Functions.AND) || call.function().equals(Functions.OR)) {
            return chosen(call);
        }
        try {
            Object result = Functions.call(call.function(), values(call.arguments()));
            // Each escaping function in a pipe can double the backslashes.
            if (result.toString().length() > MAX_RESULT) {
                throw source.wrong(
                        call.at(), call.function() + ": the result has more than " + MAX_RESULT + " characters");
            }
            return result;
        } catch (ArgumentException e) {
            throw source.wrong(call.at(), call.function() + ": " + e.getMessage());
        }
    }

    private List<Object> values(List<Expression> expressions) {
        List<Object> values = new ArrayList<>();
        expressions.forEach(e -> values.add(value(e)));
        return values;
    }

    private Object field(Expression.Field field) {
        Object value = fields.get(field.name());
        if (value == null) {
            throw source.wrong(
                    field.at(),
                    "unknown field ." + field.name() + "; the fields are ." + String.join(", .", fields.keySet()));
        }
        return value;
    }

    private Object method(Expression.Method method) {
        Object of = value(method.of());
        List<Object> arguments = values(method.arguments());
        if (!(of instanceof GoTime time)) {
            throw source.wrong(method.at(), "." + method.name() + " works only on times");
        }
        return switch (method.name()) {
            case "Unix" -> {
                expect(0, arguments, method);
                yield time.unix();
            }
            case "Format" -> {
                expect(1, arguments, method);
                yield time.format(arguments.get(0).toString());
            }
            default ->
                throw source.wrong(method.at(), "unknown method ." + method.name() + "; a time has .Format and .Unix");
        };
    }

    private void expect(int count, List<Object> arguments, Expression.Method method) {
        if (arguments.size() != count) {
            throw source.wrong(
                    method.at(),
                    "." + method.name() + " needs " + count + " argument" + (count == 1 ? "" : "s") + ", not "
                            + arguments.size());
        }
    }

    /** The value of {@code and} or {@code or}: the first argument that decides the result, else the last one. */
    private Object chosen(Expression.Call call) {
        if (call.arguments().isEmpty()) {
            throw source.wrong(call.at(), call.function() + " needs an argument");
        }
        boolean until = call.function().equals(Functions.OR);
        Object value = value(call.arguments().get(0));
        for (Expression next : call.arguments().subList(1, call.arguments().size())) {
            if (Functions.truth(value) == until) {
                if (!whole) {
                    return value;
                }
                value(next);
            } else {
                value = value(next);
            }
        }
        return value;
    }
}
