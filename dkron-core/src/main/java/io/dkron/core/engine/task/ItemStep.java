package io.dkron.core.engine.task;

import io.dkron.core.chain.ParentEnd;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ItemList;
import io.dkron.core.execution.ItemSummary;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.json.Json;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskResult;
import io.dkron.core.task.TaskState;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the leader has in memory of one run of a step with {@code for_each}. An item becomes a {@link Task} when its turn comes, so one that
 * has never started has no record. All of this follows from the step's execution, its step in the chain run and the records of its items.
 */
final class ItemStep {
    private static final int MAX_LISTED = 20;
    private static final int MAX_QUOTED = 100;

    final Execution run;

    /** The items that have started in this run, by their positions. */
    final SortedMap<Integer, Task> started = new TreeMap<>();

    /** No further attempt may start. */
    boolean isStopped;

    private final List<String> items;
    private final RunInput input;
    private final long origin;

    /** The results of the items that an earlier run has done; {@link Json#NULL} for those that were not kept. */
    private final Map<Integer, Object> inherited = new HashMap<>();

    private int next;
    private int running;
    private int ended;
    private long resultBytes;

    /** @param earlier see {@link ChainStep#earlier} */
    ItemStep(Execution run, ItemList list, ZoneId jobZone, Optional<ParentEnd> earlier) {
        this.run = run;
        items = list.items();
        Optional<ItemSummary> continued = earlier.flatMap(ParentEnd::items)
                .filter(summary -> summary.source().equals(ItemSummary.sourceOf(run)));
        origin = continued.map(ItemSummary::origin).orElse(run.group());
        RunInput own = run.input();
        input = RunInput.NONE
                .withAt(run.worksFor())
                .withZone(own.unit().map(WorkUnit::zone).or(own::zone).orElse(jobZone))
                .withParams(own.params())
                .withUpstream(own.upstream())
                .withChain(own.chain())
                .withAlone(true)
                .withContext(own.context().withItems(Optional.empty()).withItemSource(Long.toString(origin)));
        continued.ifPresent(
                summary -> inherit(summary, earlier.orElseThrow().result().get(ItemSummary.RESULTS)));
    }

    private void inherit(ItemSummary summary, String gathered) {
        List<?> results =
                gathered == null ? Collections.nCopies(items.size(), Json.NULL) : (List<?>) Json.read(gathered);
        IntStream.range(0, items.size()).forEach(index -> inherited.put(index, results.get(index)));
        summary.undone().forEach(inherited::remove);
    }

    static int indexOf(Task item) {
        return TaskInput.itemIndex(item.key()).orElseThrow();
    }

    /** The first item that has never started; empty if there is none. */
    Optional<Task> firstUnstarted(int epoch) {
        while (started.containsKey(next) || inherited.containsKey(next)) {
            next++;
        }
        return next < items.size()
                ? Optional.of(Task.scheduled(
                        TaskInput.keyOfItem(run.group(), next),
                        new Task.Work(run.group(), run.startedAt(), "", 0),
                        epoch))
                : Optional.empty();
    }

    RunInput inputOf(Task item) {
        return input.withTask(
                new TaskInput(item.key(), item.sequence(), item.attempts().count(), items.get(indexOf(item))));
    }

    /** Returns the item as it is to be stored. Results that can no longer be gathered are dropped, which bounds the memory. */
    Task put(Task item, int maxResultBytes) {
        Task kept = item;
        if (item.state().ended() && item.attempts().last().isPresent()) {
            TaskResult last = item.attempts().last().get();
            resultBytes += item.state() == TaskState.SUCCESS ? Json.write(last.values()).length : 0;
            if (!last.values().isEmpty() && (resultBytes > maxResultBytes || item.state() != TaskState.SUCCESS)) {
                kept = item.become(item.state(), item.time(), item.attempts().ended(Optional.of(last.withoutValues())));
            }
        }
        Optional.ofNullable(started.put(indexOf(item), kept)).ifPresent(before -> count(before, -1));
        count(kept, 1);
        return kept;
    }

    private void count(Task item, int change) {
        running += item.state() == TaskState.RUNNING ? change : 0;
        ended += item.state().ended() ? change : 0;
    }

    boolean isOver() {
        return isStopped ? running == 0 : ended + inherited.size() == items.size();
    }

    ItemSummary summary() {
        List<Integer> undone = IntStream.range(0, items.size())
                .filter(index -> !inherited.containsKey(index) && success(index).isEmpty())
                .boxed()
                .toList();
        return new ItemSummary(items.size(), undone, ItemSummary.sourceOf(run), origin);
    }

    private Optional<TaskResult> success(int index) {
        return Optional.ofNullable(started.get(index))
                .filter(item -> item.state() == TaskState.SUCCESS)
                .flatMap(item -> item.attempts().last());
    }

    /** The results in the order of the list, with null for an item that did not succeed; empty unless all are there and fit. */
    Optional<String> gathered(int maxBytes) {
        List<Object> results = new ArrayList<>(items.size());
        for (int index = 0; index < items.size(); index++) {
            Optional<TaskResult> own = success(index);
            if (inherited.get(index) == Json.NULL
                    || own.filter(TaskResult::omitted).isPresent()) {
                return Optional.empty();
            }
            results.add(own.<Object>map(TaskResult::values).orElse(inherited.getOrDefault(index, Json.NULL)));
        }
        return Optional.of(new String(Json.write(results), StandardCharsets.UTF_8))
                .filter(array -> Json.write(array).length <= maxBytes);
    }

    /** How the last attempts of the items that failed have ended. */
    Stream<Termination> failures() {
        return failed().map(item -> item.attempts().last().orElseThrow().termination());
    }

    private Stream<Task> failed() {
        return started.values().stream()
                .filter(item -> item.state().ended()
                        && item.state() != TaskState.SUCCESS
                        && item.attempts().last().isPresent());
    }

    /** The output of the step: a count, and a line for each of the first items that failed. Their values belong to the parent, which its readers may not see. */
    String describe() {
        String count = summary().succeeded() + " of " + items.size() + " items succeeded"
                + (inherited.isEmpty() ? "" : ", " + inherited.size() + " of them in an earlier run");
        return failed().limit(MAX_LISTED)
                .map(item -> "\nitem " + indexOf(item) + ": "
                        + shortened(errorOf(item.attempts().last().orElseThrow())))
                .collect(Collectors.joining("", count, failed().count() > MAX_LISTED ? "\n..." : ""));
    }

    private static String errorOf(TaskResult last) {
        return last.termination().describe(last.error().lines().findFirst().orElse(""));
    }

    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= MAX_QUOTED
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_QUOTED)) + "...";
    }
}
