package io.dkron.core.backup;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobName;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskTotals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Counts the {@link DroppedWork} of a backup, and of the store that it replaces, and the held tasks. Not thread-safe. */
final class DroppedWorkCounter {
    /** For each source and kind, so that the summary fits into one message. */
    private static final int MAX_JOBS = 100;

    private final SortedMap<String, Long> queued = new TreeMap<>();
    private final SortedMap<String, Long> chainRuns = new TreeMap<>();
    private final SortedMap<String, Long> held = new TreeMap<>();
    private final Map<String, JobName> backfills = new HashMap<>();

    /** The next leader drops each queued run of the backup, since it may have started (protocol P27). */
    void note(QueuedRun run) {
        count(queued, run.run().job());
        noteBackfill(run.run().job(), run.run().trigger(), run.run().input());
    }

    void note(Execution execution) {
        if (!execution.state().ended()) {
            noteBackfill(execution.job(), execution.trigger(), execution.input());
        }
    }

    void note(Backfill backfill) {
        if (!backfill.isOver()) {
            backfills.put(backfill.id(), backfill.job());
        }
    }

    /** The next leader holds the running tasks too (protocol P43). */
    void note(TaskTotals tasks) {
        long unfinished = tasks.count(TaskState.SCHEDULED) + tasks.count(TaskState.RUNNING);
        if (unfinished > 0) {
            held.merge(tasks.job().value(), unfinished, Long::sum);
        }
    }

    /** See {@link RestoreSummary#heldTasks}. */
    Map<String, Long> heldTasks() {
        return rows("backup", StoredKinds.TASKS, held).stream()
                .collect(Collectors.toMap(DroppedWork::job, DroppedWork::count));
    }

    void note(ChainRun open) {
        count(chainRuns, open.root());
    }

    /** An older server's backup has no backfills, but their open runs name them. So do the runs of their followers. */
    private void noteBackfill(JobName job, Trigger trigger, RunInput input) {
        input.backfill()
                .ifPresent(
                        id -> backfills.merge(id, job, (known, other) -> trigger == Trigger.BACKFILL ? other : known));
    }

    /** What was noted of the backup, and then the open work of the target. */
    List<DroppedWork> list(Store target, Keys keys) {
        SortedMap<String, Long> backfillsByJob = new TreeMap<>();
        backfills.values().forEach(job -> count(backfillsByJob, job));
        List<DroppedWork> all = new ArrayList<>(rows("backup", StoredKinds.QUEUED_RUNS, queued));
        all.addAll(rows("backup", StoredKinds.BACKFILLS, backfillsByJob));
        all.addAll(rows("backup", StoredKinds.OPEN_CHAIN_RUNS, chainRuns));
        all.addAll(stored(
                target,
                keys,
                StoredKinds.QUEUED_RUNS,
                run -> Optional.of(run.run().job())));
        all.addAll(stored(
                target,
                keys,
                StoredKinds.BACKFILLS,
                backfill -> backfill.isOver() ? Optional.empty() : Optional.of(backfill.job())));
        all.addAll(stored(target, keys, StoredKinds.OPEN_CHAIN_RUNS, run -> Optional.of(run.root())));
        return all;
    }

    private static <T> List<DroppedWork> stored(
            Store store, Keys keys, StoredKind<T> kind, Function<T, Optional<JobName>> jobIfOpen) {
        SortedMap<String, Long> byJob = new TreeMap<>();
        kind.entries(store, keys)
                .forEachRemaining(entry -> kind.nameOf(keys, entry.key())
                        .flatMap(name -> RecordSet.decode(kind, entry.key(), name, entry.value()))
                        .flatMap(jobIfOpen)
                        .ifPresent(job -> count(byJob, job)));
        return rows("cluster", kind, byJob);
    }

    private static void count(Map<String, Long> byJob, JobName job) {
        byJob.merge(job.value(), 1L, Long::sum);
    }

    private static List<DroppedWork> rows(String source, StoredKind<?> kind, SortedMap<String, Long> byJob) {
        List<DroppedWork> rows = new ArrayList<>();
        byJob.entrySet().stream()
                .limit(MAX_JOBS)
                .forEach(job -> rows.add(new DroppedWork(source, kind.name(), job.getKey(), job.getValue())));
        long others = byJob.values().stream().skip(MAX_JOBS).reduce(0L, Long::sum);
        if (others > 0) {
            rows.add(new DroppedWork(source, kind.name(), "", others));
        }
        return rows;
    }
}
