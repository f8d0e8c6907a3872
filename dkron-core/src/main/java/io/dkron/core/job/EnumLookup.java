package io.dkron.core.job;

import java.util.Optional;
import java.util.function.Function;

/** Finds a constant of an enumeration by its text in JSON, ignoring case. */
final class EnumLookup {
    private EnumLookup() {}

    static <E> Optional<E> find(E[] all, Function<E, String> text, String word) {
        String plain = word.strip();
        for (E each : all) {
            if (text.apply(each).equalsIgnoreCase(plain)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }
}
