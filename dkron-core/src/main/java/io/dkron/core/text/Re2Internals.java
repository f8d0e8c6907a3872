package io.dkron.core.text;

import com.google.re2j.Pattern;
import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;

/**
 * The two things that we need from RE2/J and that its API lacks. Without reflection they would take a parser and a
 * matcher of our own. {@code Re2Test} fails if another version of the library changes these fields.
 */
final class Re2Internals {
    private static final Field COMPILED = field("Pattern", "re2");
    private static final Field MACHINES = field("RE2", "pooled");
    private static final Field FIRST_QUEUE = field("Machine", "q0");
    private static final Field SECOND_QUEUE = field("Machine", "q1");
    private static final Field QUEUE_SIZE = field("Machine$Queue", "size");

    private Re2Internals() {}

    /**
     * For {@code (?i)}, RE2/J steps from a letter through its other cases until it is back, by its own table or else by
     * the JDK's. Its table lacks the Cyrillic variants U+1C80 to U+1C88, which the JDK maps to ordinary capitals. Nothing
     * leads back from those, so the loop never ends. This gives them no other case, as the table does for U+0130.
     */
    static void repairCaseFolding() {
        char[] nextCase = (char[]) read(field("UnicodeTables", "CASE_ORBIT"), null);
        for (char letter = 0x1C80; letter <= 0x1C88; letter++) {
            if (nextCase[letter] == 0) {
                nextCase[letter] = letter;
            }
        }
    }

    /** Tells, during the pattern's next match, how many states of its automaton are active. */
    static IntSupplier activeStates(Pattern pattern) {
        var unused = pattern.matches(""); // leaves the machine in the pool from which the next match takes it
        Object machine = ((AtomicReference<?>) read(MACHINES, read(COMPILED, pattern))).get();
        Object first = read(FIRST_QUEUE, machine);
        Object second = read(SECOND_QUEUE, machine);
        return () -> (int) read(QUEUE_SIZE, first) + (int) read(QUEUE_SIZE, second);
    }

    private static Field field(String type, String name) {
        try {
            Field field = Class.forName("com.google.re2j." + type).getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of RE2/J lacks " + type + "." + name, e);
        }
    }

    private static Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read " + field, e);
        }
    }
}
