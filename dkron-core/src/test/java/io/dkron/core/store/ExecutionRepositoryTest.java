package io.dkron.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.ExecutionSummary;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunClass;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExecutionRepositoryTest {
    private static final JobName JOB = new JobName("a");
    private static final long FIRST = 1_795_509_644_000_000_000L;
    private static final int LARGE = 255_000;

    private final Layout layout = Layout.json("dkron");
    private final Measured store = new Measured(new MemoryStore());
    private final ExecutionRepository executions = layout.executions(store);

    /** Knows how many bytes it gave out at most at one time, and how many entries in all. */
    private static final class Measured implements Store {
        private final Store store;
        private long largest;
        private int entries;

        private Measured(Store store) {
            this.store = store;
        }

        @Override
        public Optional<Entry> get(String key) {
            return store.get(key);
        }

        @Override
        public Page list(String prefix, String after, int limit) {
            Page page = store.list(prefix, after, limit);
            entries += page.entries().size();
            largest = Math.max(
                    largest,
                    page.entries().stream().mapToLong(e -> e.value().length).sum());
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

    private Execution put(long number, int bytes) {
        byte[] output = new byte[bytes];
        Arrays.fill(output, (byte) 'x');
        Execution execution = new Execution(
                new ExecutionId(number, "n1"),
                JOB,
                new RunKey("u1", "due:" + number, "n1", 1),
                number,
                Trigger.SCHEDULE,
                Optional.empty(),
                Optional.empty(),
                ExecutionState.SUCCESS,
                Instant.EPOCH,
                Optional.of(Instant.EPOCH),
                "",
                false,
                OutputTail.whole(output));
        Batch batch = new Batch();
        executions.put(batch, execution);
        store.commit(batch);
        return execution;
    }

    @Test
    void aListOfLargeOutputsHoldsOnlySomeOfThemAtATime() {
        for (int i = 0; i < 100; i++) {
            put(FIRST + i, LARGE);
        }
        List<Execution> all = executions.list(JOB, Long.MIN_VALUE, 0);
        assertThat(all).hasSize(100).allSatisfy(e -> {
            assertThat(e.output().bytes()).isEmpty();
            assertThat(e.output().size()).isEqualTo(LARGE);
        });
        assertThat(executions.summaries(JOB)).hasSize(100);
        assertThat(store.largest).isLessThan(2 << 20);
    }

    @Test
    void summariesKeepTheKindThatRetentionCountsBy() {
        put(FIRST, 1);
        Batch batch = new Batch();
        executions.put(
                batch,
                put(FIRST + 1, 1).with().input(RunInput.NONE.withBackfill("b")).build());
        RunInput task = RunInput.NONE.withTask(new TaskInput("order-17", 1, 1, "[1]"));
        executions.put(batch, put(FIRST + 2, 1).with().input(task).build());
        store.commit(batch);

        assertThat(executions.summaries(JOB))
                .extracting(ExecutionSummary::bucket)
                .containsExactly(RunClass.REGULAR, RunClass.BACKFILL, RunClass.TASK);
    }

    @Test
    void olderOnesThanWantedAreNotRead() {
        put(7, 1); // of a test's clock: its key stands behind all others
        for (int i = 0; i < 50; i++) {
            put(FIRST + i, 10);
        }
        assertThat(executions.list(JOB, FIRST + 48, -1))
                .extracting(e -> e.id().number())
                .containsExactly(FIRST + 48, FIRST + 49);
        assertThat(store.entries).isEqualTo(3);
        assertThat(executions.list(JOB, 7, -1)).hasSize(51);
    }

    @Test
    void aCodecThatKnowsNothingOfPartsStillGivesThem() {
        Execution whole = put(FIRST, 100);
        ExecutionCodec old = new ExecutionCodec() {
            @Override
            public byte[] write(Execution execution) {
                return layout.executions().write(execution);
            }

            @Override
            public Execution read(ExecutionId id, byte[] bytes) {
                return layout.executions().read(id, bytes);
            }
        };
        ExecutionRepository others = new ExecutionRepository(store, layout.keys(), old);
        assertThat(others.find(JOB, whole.id())).contains(whole);
        assertThat(others.find(JOB, whole.id(), 0).orElseThrow().output()).isEqualTo(new OutputTail(new byte[0], 100));
        assertThat(others.find(JOB, whole.id(), 10).orElseThrow().output().bytes())
                .hasSize(11);
    }

    @Test
    void aLeaderGetsItsOwnExecutionBackOnlyUnderTheSameId() {
        ExecutionCodec codec = layout.forLeaders().executions();
        Execution written = put(FIRST, 10);
        ExecutionId other = new ExecutionId(FIRST + 1, "other");

        assertThat(codec.read(written.id(), codec.write(written).clone())).isSameAs(written);
        assertThat(codec.read(other, codec.write(written)).id()).isEqualTo(other);
    }
}
