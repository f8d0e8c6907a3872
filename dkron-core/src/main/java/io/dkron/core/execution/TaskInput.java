package io.dkron.core.execution;

import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.Problems;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * What a run knows of the task that it is an attempt of.
 *
 * @param sequence tells the task from an earlier or later one with the same key
 * @param attempt from 1. Each attempt is a run group of its own, so that a pause takes no memory
 * @param payload JSON; empty if the task has none
 */
public record TaskInput(String key, long sequence, int attempt, String payload) {
    private static final Set<String> FIELDS = Set.of("key", "sequence", "attempt", "payload");

    /** No key of a caller's task has this character. */
    private static final char ITEM_MARK = '#';

    /** The key of the task for an item. Its sequence is the group of the step's run, and its payload is the item. */
    public static String keyOfItem(long group, int index) {
        return Long.toString(group) + ITEM_MARK + index;
    }

    /** The position in its list, from 0, if this is the key of an item. */
    public static OptionalInt itemIndex(String key) {
        int mark = key.indexOf(ITEM_MARK);
        return mark < 0 ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(key.substring(mark + 1)));
    }

    public static boolean isItem(String key) {
        return key.indexOf(ITEM_MARK) >= 0;
    }

    public boolean isItem() {
        return isItem(key);
    }

    public TaskInput withoutPayload() {
        return new TaskInput(key, sequence, attempt, "");
    }

    /** Writes a field of this name into an open object. */
    public void write(JsonOut json, String name) {
        json.name(name)
                .startObject()
                .text("key", key)
                .number("sequence", sequence)
                .number("attempt", attempt)
                .text("payload", payload)
                .endObject();
    }

    /** @throws io.dkron.core.problem.InvalidInputException if the field is damaged */
    public static Optional<TaskInput> read(JsonFields record, String name) {
        return record.object(name).map(object -> {
            Problems problems = new Problems();
            JsonFields in = new JsonFields(object, FIELDS, name + ".", problems);
            TaskInput task = new TaskInput(
                    in.text("key", ""),
                    in.integer("sequence", 0, Long.MAX_VALUE, 0),
                    (int) in.integer("attempt", 1, Integer.MAX_VALUE, 1),
                    in.text("payload", ""));
            problems.orThrow();
            return task;
        });
    }

    @Override
    public String toString() {
        return "TaskInput[" + sequence + ", attempt " + attempt + "]";
    }
}
