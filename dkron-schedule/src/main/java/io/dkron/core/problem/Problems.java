package io.dkron.core.problem;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Collects the problems of an input, in the order of its fields. Not thread-safe. */
public final class Problems {
    private final List<Problem> found = new ArrayList<>();

    /** Adds a problem. */
    public Problems add(String field, String message) {
        found.add(new Problem(field, message));
        return this;
    }

    /** Adds a problem. */
    public Problems add(Problem problem) {
        found.add(problem);
        return this;
    }

    /** Adds all of these problems. */
    public Problems addAll(List<Problem> problems) {
        found.addAll(problems);
        return this;
    }

    /** Adds a problem unless the condition is true. */
    public Problems unless(boolean condition, String field, String message) {
        return condition ? this : add(field, message);
    }

    public boolean isEmpty() {
        return found.isEmpty();
    }

    /** An immutable copy of the problems so far. */
    public List<Problem> list() {
        return List.copyOf(found);
    }

    /** @throws InvalidInputException if there is a problem */
    public void orThrow() {
        if (!found.isEmpty()) {
            throw new InvalidInputException(list());
        }
    }

    /** The value if there are no problems, else the problems. Calls {@code value} only in the first case. */
    public <T> Validated<T> orValue(Supplier<T> value) {
        return found.isEmpty() ? new Validated.Valid<>(value.get()) : new Validated.Invalid<>(list());
    }
}
