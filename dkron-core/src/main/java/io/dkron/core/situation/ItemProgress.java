package io.dkron.core.situation;

import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ItemList;
import io.dkron.core.execution.ItemSummary;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskNames;
import io.dkron.core.task.TaskState;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * How far the items of a step with {@code for_each} have come, while the step runs. Afterwards its {@link ItemSummary} tells.
 *
 * @param run the step's own execution
 * @param states by position. An item that has not started is scheduled
 * @param started the records of those that have started in this run, by position
 */
public record ItemProgress(Execution run, List<TaskState> states, Map<Integer, Task> started) {
    private static final int PAGE = 500;

    /** Each item as JSON; empty if the step's execution has no valid list. */
    public static Optional<List<String>> listOf(Execution run) {
        return run.input()
                .context()
                .items()
                .map(ItemList::parse)
                .filter(list -> list.problems().isEmpty())
                .map(list -> list.orThrow().items());
    }

    /**
     * @param run the execution of such a step, which has not ended
     * @throws io.dkron.core.store.StoreException if the store cannot be read
     */
    public static Optional<ItemProgress> read(Store store, Keys keys, Execution run) {
        return listOf(run).map(list -> {
            Map<Integer, Task> started = records(store, keys, run);
            Optional<ItemSummary> earlier = StoredKinds.CHAIN_STEPS
                    .find(store, keys, ChainRunIds.step(run.input().chain(), run.job()))
                    .flatMap(ChainStep::earlier)
                    .flatMap(ParentEnd::items)
                    .filter(summary -> summary.source().equals(ItemSummary.sourceOf(run)));
            List<TaskState> states = IntStream.range(0, list.size())
                    .mapToObj(index -> started.containsKey(index)
                            ? started.get(index).state()
                            : earlier.filter(summary -> !summary.undone().contains(index))
                                            .isPresent()
                                    ? TaskState.SUCCESS
                                    : TaskState.SCHEDULED)
                    .toList();
            return new ItemProgress(run, states, started);
        });
    }

    private static Map<Integer, Task> records(Store store, Keys keys, Execution run) {
        Map<Integer, Task> records = new HashMap<>();
        String prefix = StoredKinds.ITEMS.prefix(keys)
                + TaskNames.of(run.key().jobUid()).items(run.group());
        new Entries(store, prefix, "", PAGE)
                .forEachRemaining(entry -> RecordSet.decode(
                                StoredKinds.ITEMS,
                                entry.key(),
                                StoredKinds.ITEMS.nameOf(keys, entry.key()).orElseThrow(),
                                entry.value())
                        .ifPresent(item ->
                                records.put(TaskInput.itemIndex(item.key()).orElseThrow(), item)));
        return records;
    }

    public int count(TaskState state) {
        return (int) states.stream().filter(state::equals).count();
    }

    /** When the first of those that wait is due; in the future if all of them wait for a retry. */
    Optional<Instant> firstDue() {
        return IntStream.range(0, states.size())
                .filter(index -> states.get(index) == TaskState.SCHEDULED)
                .mapToObj(
                        index -> started.containsKey(index) ? started.get(index).dueAt() : run.startedAt())
                .min(Instant::compareTo);
    }
}
