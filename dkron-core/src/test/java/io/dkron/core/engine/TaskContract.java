package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.store.Store;
import io.dkron.core.task.TaskPayload;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskSpec;
import io.dkron.core.task.TaskState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** What tasks need of a store, shown by the engine itself: their keys, their index, and their largest steps. */
public final class TaskContract extends TaskFixture {
    private static final int TASKS = 130; // more than a page of the index

    /** @param store empty */
    public TaskContract(Store store) {
        super(Bench.led(store));
    }

    public void tasksRunInOrderAndLeaveNothingBehind() {
        save("'tasks':{'parallel':8}");
        add(IntStream.range(0, TASKS)
                .mapToObj(i -> "'key':'" + i + "','payload':" + i + ",'in':'" + (TASKS - i) + "s','partition':'"
                        + (i % 10 == 0 ? "\u00fc/" + i % 3 : "") + "'")
                .toArray(String[]::new));
        ask(new TaskRequest.Cancel("7"));
        bench.restart(Reason.DOWN);
        assertThat(running()).isEmpty();
        bench.pass(Duration.ofSeconds(TASKS));

        List<Integer> ran = finishAll().stream().map(Integer::valueOf).toList();

        assertThat(ran).hasSize(TASKS - 1).doesNotHaveDuplicates().doesNotContain(7);
        assertThat(ran.stream().filter(i -> i % 10 != 0).toList()).isSortedAccordingTo(Comparator.reverseOrder());
        assertThat(ran.stream().filter(i -> i % 30 == 0).toList()).containsExactly(120, 90, 60, 30, 0);
        assertThat(totals().count(TaskState.SUCCESS)).isEqualTo(TASKS - 1);
        bench.pass(Duration.ofHours(25));
        assertThat(totals().all()).isZero();
        assertThat(bench.delete("remind", false)).isInstanceOf(Outcome.Deleted.class);
        assertThat(taskKeysInStore()).isEmpty();
    }

    /** Quotes double in size each time they are written into JSON. */
    public void theLargestTasksFitIntoItsBatches() {
        int limit = new SizeLimits(bench.store.limits()).taskPayload();
        String payload = '"' + "\\\"".repeat(limit / 2 - 1) + '"';
        List<TaskSpec> specs = IntStream.range(0, 6)
                .mapToObj(i -> new TaskSpec(
                        i + "k".repeat(199),
                        Optional.empty(),
                        Duration.ZERO,
                        i + "\u20ac".repeat(199),
                        new TaskPayload(new TreeMap<>(), payload)))
                .toList();
        ask(new TaskRequest.Add(specs, false));
        ask(new TaskRequest.Add(specs, true)); // the two that run get successors

        List<String> payloads = new ArrayList<>();
        while (!bench.orders.isEmpty()) {
            payloads.add(bench.orders.get(0).variables().payload());
            finish(running().get(0), ExecutionState.FAILED);
        }

        assertThat(payloads).hasSize(8).allMatch(payload::equals);
        assertThat(totals().count(TaskState.FAILED)).isEqualTo(6);
    }
}
