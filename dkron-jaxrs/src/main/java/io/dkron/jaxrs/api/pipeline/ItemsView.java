package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.ItemList;
import io.dkron.core.execution.ItemSummary;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.situation.ItemProgress;
import io.dkron.core.task.TaskState;
import io.dkron.server.service.execution.ExecutionService;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The items of a step with {@code for_each} in the API. The step keeps which of them have succeeded; their values and errors last only as
 * long as their executions.
 *
 * @param progress present while the step runs
 */
record ItemsView(String chain, ChainStep step, Optional<ItemProgress> progress, ExecutionService executions) {
    /** It did not succeed, and no execution tells more: it never started, or its execution is no longer kept. */
    private static final String UNDONE = "undone";

    /** For "37 of 40"; empty if the run has no items. */
    static Optional<Map<String, Integer>> counts(ParentEnd end, Optional<ItemProgress> progress) {
        return end.items()
                .map(items -> Map.of("count", items.count(), "succeeded", items.succeeded()))
                .or(() -> progress.map(
                        items -> Map.of("count", items.states().size(), "succeeded", items.count(TaskState.SUCCESS))));
    }

    /**
     * @param own the step's own executions
     * @param withValues whether the caller may see the results of its parents
     */
    Optional<List<Map<String, Object>>> rows(List<Execution> own, boolean withValues) {
        Optional<List<String>> values = own.stream()
                .filter(run -> withValues && CompositeRun.ITEMS.matches(run))
                .findFirst()
                .flatMap(ItemProgress::listOf);
        return states().map(states -> {
            Map<Integer, Execution> attempts = lastAttempts(states);
            return IntStream.range(0, states.size())
                    .mapToObj(index -> row(index, states.get(index), values, Optional.ofNullable(attempts.get(index))))
                    .toList();
        });
    }

    private Optional<List<String>> states() {
        return step.status()
                .items()
                .map(ItemsView::statesOf)
                .or(() -> progress.map(
                        items -> items.states().stream().map(TaskState::text).toList()));
    }

    private static List<String> statesOf(ItemSummary items) {
        return IntStream.range(0, items.count())
                .mapToObj(index -> items.undone().contains(index) ? UNDONE : TaskState.SUCCESS.text())
                .toList();
    }

    /** An item that is done may have its attempt in an earlier run of the step. */
    private Map<Integer, Execution> lastAttempts(List<String> states) {
        long group = step.run().orElseThrow().group();
        Map<Integer, Execution> last = new HashMap<>();
        for (Execution attempt : executions.list(step.job()).orElse(List.of())) {
            attempt.input()
                    .item()
                    .filter(item -> attempt.input().chain().equals(chain))
                    .ifPresent(item -> {
                        int index = TaskInput.itemIndex(item.key()).orElseThrow();
                        boolean isDone =
                                index < states.size() && states.get(index).equals(TaskState.SUCCESS.text());
                        if (isDone ? attempt.success() : item.sequence() == group) {
                            last.put(index, attempt);
                        }
                    });
        }
        return last;
    }

    private Map<String, Object> row(
            int index, String state, Optional<List<String>> values, Optional<Execution> attempt) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("index", index);
        values.ifPresent(list -> json.put("value", ItemList.asText(list.get(index))));
        Optional<Execution> broken = attempt.filter(run -> run.state().ended() && !run.success());
        json.put(
                "state",
                broken.filter(run -> state.equals(UNDONE) || run.state() == ExecutionState.LOST)
                        .map(run -> run.state().text())
                        .orElse(state));
        progress.map(items -> items.started().get(index))
                .filter(item -> item.state() != TaskState.SUCCESS)
                .flatMap(item -> item.attempts().last())
                .map(result -> result.termination()
                        .describe(result.error().lines().findFirst().orElse("")))
                .or(() -> broken.map(run -> run.termination().describe(executions.firstLine(run))))
                .filter(error -> !error.isEmpty())
                .ifPresent(error -> json.put("error", error));
        attempt.ifPresent(run -> json.put("execution", run.id().toString()));
        return json;
    }
}
