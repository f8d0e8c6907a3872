package io.dkron.jaxrs.api.backfill;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.json.JsonOut;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** What became of each instant of a backfill. */
final class BackfillInstantsView {
    private final Backfill.Cursor cursor;
    private final int passed;
    private final List<Instant> plan;
    private final List<Instant> madeUp;
    private final Map<Instant, Execution> executions = new HashMap<>();
    private final Map<Instant, ChainRun> chainRuns = new HashMap<>();

    /**
     * @param retained the job's executions
     * @param chains the job's chain runs; a failed one is kept longer than the execution of its root
     */
    BackfillInstantsView(
            Backfill backfill,
            List<Instant> plan,
            List<Instant> madeUp,
            List<Execution> retained,
            List<ChainRun> chains) {
        cursor = backfill.cursor();
        passed = backfill.passed(plan.size());
        this.plan = plan;
        this.madeUp = madeUp;
        // The last attempt wins; of those on several nodes, one that failed.
        retained.stream()
                .filter(each -> each.input().backfill().equals(Optional.of(backfill.id())))
                .sorted(Comparator.comparingLong(Execution::group)
                        .thenComparingLong(Execution::attempt)
                        .thenComparing(each -> !each.success()))
                .forEach(each -> executions.put(each.worksFor(), each));
        chains.stream()
                .filter(run -> run.backfill().equals(Optional.of(backfill.id())))
                .forEach(run -> chainRuns.putIfAbsent(run.at(), run));
    }

    /** @param resumable whether the caller should be offered to resume this chain run */
    void write(JsonOut json, Predicate<ChainRun> resumable) {
        json.startArray();
        for (int i = 0; i < plan.size(); i++) {
            Instant at = plan.get(i);
            String state = state(i);
            json.startObject().time("at", at).text("state", state);
            Optional.ofNullable(executions.get(at))
                    .ifPresent(last -> json.text("execution", last.id().toString()));
            Optional.ofNullable(chainRuns.get(at))
                    .ifPresent(run -> json.text("chain_run", run.id())
                            .bool("resumable", state.equals("failed") && resumable.test(run)));
            json.endObject();
        }
        json.endArray();
    }

    private String state(int index) {
        Instant at = plan.get(index);
        if (index >= passed) {
            return cursor.stopped().isPresent() ? "not_run" : "waiting";
        } else if (cursor.failed().contains(at)) {
            return madeUp.contains(at) ? "made_up" : "failed";
        }
        return cursor.open().contains(at) ? "running" : "success";
    }
}
