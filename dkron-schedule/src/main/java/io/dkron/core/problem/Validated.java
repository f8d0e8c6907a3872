package io.dkron.core.problem;

import java.util.List;
import java.util.function.Function;

/** The result of checking an input: the value, or all its problems. Immutable. */
public sealed interface Validated<T> {
    /** The input is valid. */
    record Valid<T>(T value) implements Validated<T> {
        @Override
        public T orThrow() {
            return value;
        }

        @Override
        public List<Problem> problems() {
            return List.of();
        }

        @Override
        public <R> R match(Function<T, R> valid, Function<List<Problem>, R> invalid) {
            return valid.apply(value);
        }
    }

    /** The input is invalid; at least one problem, in the order of the fields. */
    record Invalid<T>(List<Problem> problems) implements Validated<T> {
        public Invalid {
            problems = List.copyOf(problems);
            if (problems.isEmpty()) {
                throw new IllegalArgumentException("invalid without a problem");
            }
        }

        @Override
        public T orThrow() {
            throw new InvalidInputException(problems);
        }

        @Override
        public <R> R match(Function<T, R> valid, Function<List<Problem>, R> invalid) {
            return invalid.apply(problems);
        }
    }

    /** @throws InvalidInputException if the input is invalid, with all problems */
    T orThrow();

    /** The problems; empty if the input is valid. */
    List<Problem> problems();

    <R> R match(Function<T, R> valid, Function<List<Problem>, R> invalid);
}
