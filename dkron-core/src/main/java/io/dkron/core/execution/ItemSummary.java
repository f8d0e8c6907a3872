package io.dkron.core.execution;

import io.dkron.core.job.ForEach;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.text.Digests;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How the items of a step have ended. It stays with the step and its outcome, so that a repair repeats only the others.
 *
 * @param undone the positions, from 0, of the items that did not succeed
 * @param source digests of the parents' runs and of the list. The positions hold for another run of the step only if it has the same
 * @param origin the group of the run that began these items, which later runs have continued
 */
public record ItemSummary(int count, List<Integer> undone, String source, long origin) {
    /** The key of the step's result: a JSON array with the result of each item, or null. It is absent if that is too large. */
    public static final String RESULTS = "items";

    private static final String COUNT = "count";
    private static final String UNDONE = "failed";
    private static final String ORIGIN = "first_run";

    public ItemSummary {
        undone = List.copyOf(undone);
    }

    /** The {@link #source} of this run of a step. A join can get newer results while it is queued, so the list itself counts too. */
    public static String sourceOf(Execution run) {
        ChainContext context = run.input().context();
        return context.itemSource() + Digests.hex(context.items().orElse("").getBytes(StandardCharsets.UTF_8), 8);
    }

    /**
     * What a {@link #source} begins with.
     *
     * @param groups the run of each parent, by its name
     */
    public static String sourceOf(ForEach list, SortedMap<JobName, Long> groups) {
        return Digests.hex((list.job() + " " + list.key() + " " + groups).getBytes(StandardCharsets.UTF_8), 8);
    }

    /** Empty unless it is the run of such a step, had a valid list, and has ended. */
    public static Optional<ItemSummary> of(Execution run) {
        if (!CompositeRun.ITEMS.matches(run) || !run.result().containsKey(COUNT)) {
            return Optional.empty();
        }
        return Optional.of(new ItemSummary(
                Integer.parseInt(run.result().get(COUNT)),
                positions((List<?>) Json.read(run.result().get(UNDONE))),
                sourceOf(run),
                Long.parseLong(run.result().get(ORIGIN))));
    }

    private static List<Integer> positions(List<?> numbers) {
        return numbers.stream()
                .map(number -> Integer.valueOf(number.toString()))
                .toList();
    }

    public int succeeded() {
        return count - undone.size();
    }

    /** The result of the step's execution, from which {@link #of} reads this. */
    public SortedMap<String, String> asResult(Optional<String> results) {
        SortedMap<String, String> values = new TreeMap<>();
        values.put(COUNT, Integer.toString(count));
        values.put(ORIGIN, Long.toString(origin));
        values.put(UNDONE, new String(Json.write(undone), StandardCharsets.UTF_8));
        results.ifPresent(array -> values.put(RESULTS, array));
        return values;
    }

    /** Writes the field {@code items} into an open object. */
    public void write(JsonOut json) {
        json.name("items")
                .startObject()
                .number("count", count)
                .text("source", source)
                .number("origin", origin)
                .name("undone")
                .value(undone)
                .endObject();
    }

    public static Optional<ItemSummary> read(JsonFields record) {
        return record.object("items")
                .map(fields -> new ItemSummary(
                        Integer.parseInt(fields.get("count").toString()),
                        positions((List<?>) fields.get("undone")),
                        Json.text(fields, "source"),
                        Long.parseLong(fields.get("origin").toString())));
    }
}
