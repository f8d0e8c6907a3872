package io.dkron.server.service.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Layout;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.store.Page;
import io.dkron.core.store.Store;
import io.dkron.server.service.memory.ReadRoom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KnownExecutionsTest {
    private static final JobName A = new JobName("a");
    private static final JobName B = new JobName("b");
    private static final long FIRST = 1_795_509_644_000_000_000L;

    private final Layout layout = Layout.json("dkron");
    private final Counted store = new Counted();
    private final ReadRoom room = new ReadRoom(1 << 20, Duration.ofSeconds(5));
    private long now;
    private final KnownExecutions known = known(1 << 20);

    /** Counts its lists, and does something after the next one, as another thread would. */
    private static final class Counted implements Store {
        private final MemoryStore store = new MemoryStore();
        private int lists;
        private Runnable after = () -> {};

        @Override
        public Optional<Entry> get(String key) {
            return store.get(key);
        }

        @Override
        public Page list(String prefix, String after, int limit) {
            lists++;
            Page page = store.list(prefix, after, limit);
            Runnable then = this.after;
            this.after = () -> {};
            then.run();
            return page;
        }

        @Override
        public CommitResult commit(Batch batch) {
            return store.commit(batch);
        }

        @Override
        public Health health() {
            return store.health();
        }
    }

    private KnownExecutions known(long most) {
        return new KnownExecutions(layout, layout.executions(store), room, most, Duration.ofSeconds(2), () -> now);
    }

    private static Execution execution(JobName job, long number, ExecutionState state, String output) {
        return new Execution(
                new ExecutionId(number, "n1"),
                job,
                new RunKey("u1", "due:" + number, "n1", 1),
                number,
                Trigger.SCHEDULE,
                Optional.empty(),
                Optional.empty(),
                state,
                Instant.EPOCH,
                state.ended() ? Optional.of(Instant.EPOCH) : Optional.empty(),
                "",
                false,
                OutputTail.whole(output.getBytes(java.nio.charset.StandardCharsets.UTF_8)));
    }

    private void apply(Batch batch) {
        store.commit(batch);
        known.applied(store.store.commits(), batch, store.store.commits());
    }

    private void put(JobName job, long number, ExecutionState state, String output) {
        Batch batch = new Batch();
        layout.executions(store).put(batch, execution(job, number, state, output));
        apply(batch);
    }

    private static List<Long> numbers(List<Execution> executions) {
        return executions.stream().map(e -> e.id().number()).toList();
    }

    @Test
    void aDeletedJobIsForgotten() {
        known.list(A, Long.MIN_VALUE);
        assertThat(known.known(A, Long.MIN_VALUE)).isPresent();

        Batch batch = new Batch();
        batch.delete(layout.keys().job(A));
        apply(batch);

        assertThat(known.known(A, Long.MIN_VALUE)).isEmpty();
    }

    @Test
    void emptyListsCountForTheRoomOfTheCache() {
        KnownExecutions small = known(1_500);
        small.list(A, Long.MIN_VALUE);

        for (int i = 0; i < 100; i++) {
            small.list(new JobName("other" + i), Long.MIN_VALUE);
        }

        assertThat(small.known(A, Long.MIN_VALUE)).isEmpty();
    }

    @Test
    void resultsCountForTheRoomOfTheCache() {
        Batch batch = new Batch();
        SortedMap<String, String> result = new TreeMap<>(Map.of("rows", "x".repeat(30_000)));
        for (int i = 0; i < 20; i++) {
            layout.executions(store)
                    .put(
                            batch,
                            execution(A, FIRST + i, ExecutionState.SUCCESS, "")
                                    .with()
                                    .result(result)
                                    .build());
        }
        apply(batch);
        assertThat(known.list(A, Long.MIN_VALUE)).hasSize(20);
        assertThat(known.known(A, Long.MIN_VALUE)).isEmpty();
    }

    @Test
    void whatWasReadOnceFollowsTheBatchesAndIsNotReadAgain() {
        put(A, FIRST, ExecutionState.SUCCESS, "one");
        assertThat(numbers(known.list(A, Long.MIN_VALUE))).containsExactly(FIRST);
        int lists = store.lists;
        put(A, FIRST + 1, ExecutionState.RUNNING, "");
        assertThat(known.list(A, Long.MIN_VALUE))
                .extracting(Execution::state)
                .containsExactly(ExecutionState.SUCCESS, ExecutionState.RUNNING);
        put(A, FIRST + 1, ExecutionState.FAILED, "two, longer");
        apply(new Batch().delete(layout.keys().execution(A, new ExecutionId(FIRST, "n1"))));
        assertThat(known.list(A, Long.MIN_VALUE)).hasSize(1).allSatisfy(e -> {
            assertThat(e.state()).isEqualTo(ExecutionState.FAILED);
            assertThat(e.output()).isEqualTo(new OutputTail(new byte[0], 11));
        });
        assertThat(store.lists).isEqualTo(lists);
    }

    @Test
    void onlyWhatIsOlderThanWasReadIsReadAgain() {
        for (int i = 0; i < 5; i++) {
            put(A, FIRST + i, ExecutionState.SUCCESS, "x");
        }
        assertThat(numbers(known.list(A, FIRST + 3))).containsExactly(FIRST + 3, FIRST + 4);
        int lists = store.lists;
        assertThat(numbers(known.list(A, FIRST + 4))).containsExactly(FIRST + 4);
        assertThat(store.lists).isEqualTo(lists);
        assertThat(known.list(A, Long.MIN_VALUE)).hasSize(5);
        assertThat(known.list(A, FIRST + 3)).hasSize(2);
        assertThat(store.lists).isGreaterThan(lists);
    }

    @Test
    void aListThatChangesWhileItIsReadIsCachedWithTheChanges() {
        put(A, FIRST, ExecutionState.FAILED, "one");
        put(A, FIRST + 1, ExecutionState.SUCCESS, "two");
        store.after = () -> { // after the page was read
            put(A, FIRST + 2, ExecutionState.SUCCESS, "three");
            apply(new Batch().delete(layout.keys().execution(A, new ExecutionId(FIRST + 1, "n1"))));
        };

        assertThat(numbers(known.list(A, Long.MIN_VALUE))).containsExactly(FIRST, FIRST + 1);
        assertThat(numbers(known.known(A, Long.MIN_VALUE).orElseThrow())).containsExactly(FIRST, FIRST + 2);
    }

    @Test
    void aReplacedCopyIsReadAnew() {
        put(A, FIRST, ExecutionState.SUCCESS, "one");
        known.list(A, Long.MIN_VALUE);
        store.commit(new Batch().delete(layout.keys().execution(A, new ExecutionId(FIRST, "n1"))));
        known.replaced(9);
        assertThat(known.list(A, Long.MIN_VALUE)).isEmpty();
    }

    @Test
    void whatOthersWroteShowsAfterAWhile() {
        put(A, FIRST, ExecutionState.SUCCESS, "one");
        known.list(A, Long.MIN_VALUE);
        store.commit(new Batch().delete(layout.keys().execution(A, new ExecutionId(FIRST, "n1"))));
        assertThat(known.list(A, Long.MIN_VALUE)).hasSize(1);
        now += Duration.ofSeconds(3).toNanos();
        assertThat(known.list(A, Long.MIN_VALUE)).isEmpty();
    }

    @Test
    void whereThereIsNoRoomForAllTheOneThatWasAskedForLastStays() {
        KnownExecutions small = known(1_500);
        put(A, FIRST, ExecutionState.SUCCESS, "one");
        put(B, FIRST, ExecutionState.SUCCESS, "one");
        small.list(A, Long.MIN_VALUE);
        small.list(B, Long.MIN_VALUE);
        int lists = store.lists;
        small.list(B, Long.MIN_VALUE);
        assertThat(store.lists).isEqualTo(lists);
        small.list(A, Long.MIN_VALUE);
        assertThat(store.lists).isGreaterThan(lists);
        assertThat(room.free()).isEqualTo(1 << 20);
    }
}
