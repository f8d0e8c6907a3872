package io.dkron.core.execution;

import io.dkron.core.json.Json;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The items of one run of a step with {@code for_each}. Pure.
 *
 * @param items each as JSON
 */
public record ItemList(List<String> items) {
    public static final int MAX_ITEMS = 1_000;

    public ItemList {
        items = List.copyOf(items);
    }

    /** Reads the value of a parent's result. A problem's message completes "the list ...", and quotes nothing of it. */
    public static Validated<ItemList> parse(String text) {
        Problems problems = new Problems();
        List<?> values = List.of();
        try {
            Object value = Json.read(text);
            problems.unless(value instanceof List, "", "is " + Json.kind(value) + ", and must be a JSON array");
            values = value instanceof List<?> list ? list : values;
        } catch (MalformedInputException e) {
            problems.add(
                    "",
                    "must be a JSON array, such as [\"a\",\"b\"]: "
                            + e.problems().getFirst().message());
        }
        List<String> items = values.stream()
                .map(item -> new String(Json.write(item), StandardCharsets.UTF_8))
                .toList();
        return problems.unless(
                        items.size() <= MAX_ITEMS, "", "has " + items.size() + " items; the limit is " + MAX_ITEMS)
                .unless(
                        values.stream().noneMatch(item -> item instanceof String each && each.indexOf('\0') >= 0),
                        "",
                        "has an item with NUL, which no variable can hold")
                .orValue(() -> new ItemList(items));
    }

    /** An item as a process gets it: a string without its quotes, and any other value as JSON. */
    public static String asText(String item) {
        return Json.read(item) instanceof String text ? text : item;
    }

    @Override
    public String toString() {
        return "ItemList[" + items.size() + " items]";
    }
}
