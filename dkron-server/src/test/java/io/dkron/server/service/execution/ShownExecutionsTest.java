package io.dkron.server.service.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.store.Batch;
import io.dkron.core.store.ExecutionRepository;
import io.dkron.core.store.Layout;
import io.dkron.core.store.MemoryStore;
import io.dkron.server.live.OutputChunk;
import io.dkron.server.live.OutputExtent;
import io.dkron.server.service.memory.BusyException;
import io.dkron.server.service.memory.ReadRoom;
import io.dkron.server.service.output.NodeOutputs;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ShownExecutionsTest {
    private static final JobName JOB = new JobName("a");
    private static final int LIMIT = 256_000;
    private static final long ROOM = 4 << 20;

    private final Layout layout = Layout.json("dkron");
    private final MemoryStore store = new MemoryStore();
    private final ExecutionRepository executions = layout.executions(store);
    private final ReadRoom reading = new ReadRoom(ROOM, Duration.ofMillis(10));
    private final ReadRoom sending = new ReadRoom(ROOM, Duration.ofMillis(10));
    private final KnownExecutions lists =
            new KnownExecutions(layout, executions, reading, 1 << 20, Duration.ofHours(1), System::nanoTime);
    private final List<Integer> asked = new ArrayList<>();
    private byte[] printed = new byte[0];

    /** What runs on n1 printed {@link #printed}; n2 does not answer. */
    private final NodeOutputs nodes = new NodeOutputs() {
        @Override
        public Optional<OutputTail> tail(Execution execution, int limit) {
            asked.add(limit);
            return reachable(execution.node())
                    ? Optional.of(new OutputTail(
                            Arrays.copyOfRange(printed, Math.max(0, printed.length - limit), printed.length),
                            printed.length))
                    : Optional.empty();
        }

        @Override
        public Optional<OutputChunk> read(Execution execution, long offset, int limit) {
            return Optional.empty();
        }

        @Override
        public Optional<OutputExtent> extent(Execution execution) {
            return Optional.empty();
        }

        @Override
        public boolean reachable(String node) {
            return node.equals("n1");
        }
    };

    private Execution put(long number, String node, ExecutionState state, int bytes) {
        byte[] output = new byte[bytes];
        Arrays.fill(output, (byte) ('a' + number % 26));
        Execution execution = new Execution(
                new ExecutionId(number, node),
                JOB,
                new RunKey("u1", "due:" + number, node, 1),
                number,
                Trigger.SCHEDULE,
                Optional.empty(),
                Optional.empty(),
                state,
                Instant.EPOCH,
                state.ended() ? Optional.of(Instant.EPOCH) : Optional.empty(),
                "",
                false,
                OutputTail.whole(output));
        Batch batch = new Batch();
        executions.put(batch, execution);
        store.commit(batch);
        return execution;
    }

    private ShownExecutions shown(int limit) {
        return ShownExecutions.of(
                new ShownExecutions.Source(executions, lists, nodes, LIMIT, reading, sending),
                lists.list(JOB, Long.MIN_VALUE),
                limit);
    }

    private static List<Execution> rows(ShownExecutions shown) {
        List<Execution> rows = new ArrayList<>();
        shown.forEach(rows::add);
        return rows;
    }

    @Test
    void rowsComeWithTheirOutputsWhetherThoseAreSmallOrLarge() {
        for (int bytes : new int[] {0, 10, 255_000}) {
            List<Execution> put = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                put.add(put(1 + i, "n1", ExecutionState.SUCCESS, bytes));
            }
            lists.replaced(1);
            try (ShownExecutions shown = shown(-1)) {
                assertThat(shown.small()).isEqualTo(bytes < 1_000);
                assertThat(rows(shown)).isEqualTo(put);
            }
        }
        assertThat(sending.free()).isEqualTo(ROOM);
        assertThat(reading.free()).isEqualTo(ROOM);
    }

    @Test
    void withoutOutputsNothingIsReadAndNoRoomIsNeeded() {
        put(1, "n1", ExecutionState.SUCCESS, 255_000);
        List<Execution> known = lists.list(JOB, Long.MIN_VALUE);
        store.up(false);
        ReadRoom.Part all = sending.take(ROOM);
        ReadRoom.Part too = reading.take(ROOM);
        try (ShownExecutions shown = shown(0)) {
            assertThat(shown.small()).isTrue();
            assertThat(rows(shown)).isEqualTo(known);
            assertThat(known.get(0).output()).isEqualTo(new OutputTail(new byte[0], 255_000));
        }
        assertThatThrownBy(() -> shown(-1)).isInstanceOf(BusyException.class);
        all.close();
        too.close();
    }

    @Test
    void whatRunsShowsWhatItsNodeHasAndWhoDoesNotAnswerIsNamed() {
        printed = "0123456789é".repeat(30_000).getBytes(StandardCharsets.UTF_8);
        put(1, "n1", ExecutionState.RUNNING, 0);
        put(2, "n2", ExecutionState.RUNNING, 0);
        try (ShownExecutions shown = shown(-1)) {
            assertThat(shown.incomplete()).containsExactly("n2");
            assertThat(asked).as("the first look is small").allMatch(limit -> limit <= 128 << 10);
            List<Execution> rows = rows(shown);
            assertThat(rows.get(0).output().bytes()).hasSize(LIMIT);
            assertThat(rows.get(0).output().size()).isEqualTo(printed.length);
            assertThat(rows.get(1).output()).isEqualTo(OutputTail.EMPTY);
        }
        try (ShownExecutions shown = shown(0)) {
            assertThat(rows(shown).get(0).output()).isEqualTo(new OutputTail(new byte[0], printed.length));
        }
    }

    @Test
    void anOutputThatWentAwayMeanwhileLeavesItsRow() {
        put(1, "n1", ExecutionState.SUCCESS, 100_000);
        try (ShownExecutions shown = shown(-1)) {
            store.commit(new Batch().delete(layout.keys().execution(JOB, new ExecutionId(1, "n1"))));
            assertThat(rows(shown)).extracting(Execution::output).containsExactly(new OutputTail(new byte[0], 100_000));
        }
    }
}
