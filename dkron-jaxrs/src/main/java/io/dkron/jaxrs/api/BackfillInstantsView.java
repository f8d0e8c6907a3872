package io.dkron.jaxrs.api;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.json.JsonOut;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** What became of each instant of a backfill. */
final class BackfillInstantsView {
    /** Each costs a read of the store. */
    private static final int MAX_LATER_BACKFILLS = Backfill.MAX_FAILURES;

    private final Backfill.Cursor cursor;
    private final List<Instant> plan;
    private final Set<Instant> stillFailed;
    private final Map<Instant, Execution> executions = new HashMap<>();
    private final Map<Instant, String> chainRuns = new HashMap<>();

    /**
     * @param all the job's backfills
     * @param retained the job's executions
     * @param chains the job's chain runs; a failed one is kept longer than the execution of its root
     */
    BackfillInstantsView(
            Backfill backfill,
            List<Backfill> all,
            Function<Backfill, List<Instant>> plans,
            List<Execution> retained,
            List<ChainRun> chains) {
        cursor = backfill.cursor();
        plan = plans.apply(backfill);
        stillFailed = new HashSet<>(cursor.failed());
        all.stream()
                .filter(other -> !stillFailed.isEmpty() && repeats(other, backfill))
                .limit(MAX_LATER_BACKFILLS)
                .forEach(later -> plans.apply(later).stream()
                        .limit(later.cursor().next())
                        .filter(at -> !later.cursor().open().contains(at)
                                && !later.cursor().failed().contains(at))
                        .forEach(stillFailed::remove));
        // The last attempt wins; of those on several nodes, one that failed.
        retained.stream()
                .filter(each -> each.input().backfill().equals(Optional.of(backfill.id())))
                .sorted(Comparator.comparingLong(Execution::group)
                        .thenComparingLong(Execution::attempt)
                        .thenComparing(each -> !each.success()))
                .forEach(each -> executions.put(each.worksFor(), each));
        chains.stream()
                .filter(run -> run.backfill().equals(Optional.of(backfill.id())))
                .forEach(run -> chainRuns.putIfAbsent(run.at(), run.id()));
    }

    private static boolean repeats(Backfill later, Backfill earlier) {
        return later.createdAt().isAfter(earlier.createdAt())
                && later.request().chain() == earlier.request().chain()
                && later.params().entrySet().containsAll(earlier.params().entrySet());
    }

    void write(JsonOut json) {
        json.startArray();
        for (int i = 0; i < plan.size(); i++) {
            Instant at = plan.get(i);
            json.startObject().time("at", at).text("state", state(i));
            Optional.ofNullable(executions.get(at))
                    .ifPresent(last -> json.text("execution", last.id().toString()));
            Optional.ofNullable(chainRuns.get(at)).ifPresent(id -> json.text("chain_run", id));
            json.endObject();
        }
        json.endArray();
    }

    private String state(int index) {
        Instant at = plan.get(index);
        if (index >= cursor.next()) {
            return cursor.stopped().isPresent() ? "not_run" : "waiting";
        } else if (cursor.failed().contains(at)) {
            return stillFailed.contains(at) ? "failed" : "made_up";
        }
        return cursor.open().contains(at) ? "running" : "success";
    }
}
