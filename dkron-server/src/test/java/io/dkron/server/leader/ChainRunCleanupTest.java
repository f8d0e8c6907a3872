package io.dkron.server.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRun.State;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.RetentionLimits;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Layout;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskNames;
import io.dkron.core.task.TaskResult;
import io.dkron.core.task.TaskState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ChainRunCleanupTest {
    private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");

    private final Layout layout = Layout.json("dkron");
    private final MemoryStore store = new MemoryStore();

    /** Stores an ended chain run, and returns its key. */
    private String ended(String root, String uid, long group) {
        ChainRun.Origin origin = new ChainRun.Origin(
                Trigger.MANUAL,
                "",
                NOW,
                new TreeMap<>(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        ChainRun run = ChainRun.opened(ChainRunIds.of(uid, group), new JobName(root), origin, NOW)
                .ended(List.of(), NOW);
        return put(run);
    }

    private String put(ChainRun run) {
        String key = StoredKinds.CHAIN_RUNS.key(layout.keys(), run.id());
        store.commit(new Batch().put(key, StoredKinds.CHAIN_RUNS.write(run)));
        return key;
    }

    private List<String> forgotten(boolean leads) {
        List<String> keys = new ArrayList<>();
        new ChainRunCleanup(
                        store,
                        layout,
                        () -> leads,
                        Runnable::run,
                        () -> NOW,
                        event -> keys.addAll(((Event.Forget) event.apply(NOW)).keys()))
                .run();
        return keys;
    }

    @Test
    void theLeaderDeletesTheOldestOfARootAndAllOfADeletedOne() {
        root(RetentionLimits.DEFAULT);
        List<String> own = LongStream.rangeClosed(1, 102)
                .mapToObj(group -> ended("a", "new", group))
                .toList();
        String ofNamesake = ended("a", "old", 500);
        String ofDeleted = ended("b", "gone", 500);

        assertThat(forgotten(false)).isEmpty();
        assertThat(forgotten(true)).containsExactlyInAnyOrder(own.get(0), own.get(1), ofNamesake, ofDeleted);
    }

    @Test
    void successesNeverEvictAFailure() {
        root(RetentionLimits.DEFAULT);
        put(run(1, State.FAILED));
        put(run(2, State.INCOMPLETE));
        String cancelled = put(run(3, State.CANCELLED));
        LongStream.range(4, 104).forEach(group -> put(run(group, State.SUCCESS)));

        assertThat(forgotten(true)).containsExactly(cancelled);
    }

    @Test
    void aRecentFailureCountsForBothLimits() {
        root(new RetentionLimits(OptionalInt.of(1), OptionalInt.of(2), ""));
        String thirdFailure = put(run(1, State.FAILED));
        put(run(2, State.FAILED));
        String secondRun = put(run(3, State.SUCCESS));
        put(run(4, State.FAILED));

        assertThat(forgotten(true)).containsExactly(secondRun, thirdFailure);
    }

    @Test
    void backfillsEvictOnlyEachOther() {
        root(new RetentionLimits(OptionalInt.of(1), OptionalInt.of(1), ""));
        put(run(1, State.FAILED));
        put(run(2, State.SUCCESS));
        String older = put(run(3, State.FAILED, NOW, Optional.of("b1")));
        put(run(4, State.FAILED, NOW, Optional.of("b2")));

        assertThat(forgotten(true)).containsExactly(older);
    }

    @Test
    void theAgeCountsFromTheEndAndDeletesFailuresWithTheirSteps() {
        root(new RetentionLimits(OptionalInt.empty(), OptionalInt.empty(), "1m"));
        put(run(1, State.SUCCESS, NOW.minusSeconds(60), Optional.empty()));
        ChainRun old = run(2, State.FAILED, NOW.minusSeconds(61), Optional.empty());
        String step = StoredKinds.CHAIN_STEPS.key(layout.keys(), ChainRunIds.step(old.id(), old.root()));
        store.commit(new Batch().put(step, new byte[1]));
        String record = put(old);

        assertThat(forgotten(true)).containsExactly(step, record);
    }

    @Test
    void aChainRunWithAnOpenRecordIsNeitherCountedNorDeleted() {
        root(new RetentionLimits(OptionalInt.of(1), OptionalInt.of(1), ""));
        List<ChainRun> runs = LongStream.range(0, 4)
                .mapToObj(group -> run(group, State.FAILED))
                .toList();
        runs.forEach(this::put);
        Batch open = new Batch()
                .put(StoredKinds.OPEN_CHAIN_RUNS.key(layout.keys(), runs.get(0).id()), new byte[1]);
        for (ChainRun run : List.of(runs.get(1), runs.get(3))) {
            open = open.put(
                    StoredKinds.OPEN_CHAIN_RUNS.key(layout.keys(), run.id()),
                    StoredKinds.OPEN_CHAIN_RUNS.write(run.resumed(Optional.empty(), Optional.empty())));
        }
        store.commit(open);

        assertThat(forgotten(true)).isEmpty();
    }

    @Test
    void theChainRunOfATaskStaysWhileThatTaskMayContinueIt() {
        root(new RetentionLimits(OptionalInt.empty(), OptionalInt.empty(), "1m"));
        ofTask(1, "failed", TaskState.FAILED, 1);
        ofTask(2, "retried", TaskState.SCHEDULED, 2);
        String discarded = ofTask(3, "discarded", TaskState.CANCELLED, 3);
        String replaced = ofTask(4, "again", TaskState.FAILED, 5);

        assertThat(forgotten(true)).containsExactlyInAnyOrder(discarded, replaced);
    }

    /** Stores an old chain run that failed, and its task, which names the chain run of the group {@code named}. */
    private String ofTask(long group, String key, TaskState state, long named) {
        TaskResult last =
                new TaskResult("", Termination.NONE, "", new TreeMap<>(), false, ChainRunIds.ofTask("new", named));
        Task task = Task.scheduled(key, new Task.Work(group, NOW, "", 0), 0)
                .become(state, NOW, Task.Attempts.NONE.started().ended(Optional.of(last)));
        store.commit(new Batch()
                .put(
                        StoredKinds.TASKS.key(layout.keys(), TaskNames.of("new").task(key)),
                        StoredKinds.TASKS.write(task)));
        ChainRun.Origin origin = new ChainRun.Origin(
                Trigger.TASK,
                "",
                NOW,
                new TreeMap<>(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.of(new TaskInput(key, group, 1, "")));
        return put(new ChainRun(
                ChainRunIds.ofTask("new", group),
                new JobName("a"),
                origin,
                Instant.EPOCH,
                Optional.of(NOW.minusSeconds(61)),
                State.FAILED,
                ChainRun.Resume.NEVER,
                0));
    }

    private void root(RetentionLimits keep) {
        Job job = new Job(
                JobDefinition.named("a")
                        .schedule("@daily")
                        .set(JobFields.KEEP, keep)
                        .build(),
                JobState.created("new", NOW));
        store.commit(
                new Batch().put(layout.keys().job(job.name()), layout.jobs().write(job)));
    }

    private static ChainRun run(long group, State state) {
        return run(group, state, NOW, Optional.empty());
    }

    private static ChainRun run(long group, State state, Instant end, Optional<String> backfill) {
        ChainRun.Origin origin = new ChainRun.Origin(
                Trigger.MANUAL,
                "",
                NOW,
                new TreeMap<>(),
                backfill,
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        return new ChainRun(
                ChainRunIds.of("new", group),
                new JobName("a"),
                origin,
                Instant.EPOCH,
                Optional.of(end),
                state,
                ChainRun.Resume.NEVER,
                0);
    }
}
