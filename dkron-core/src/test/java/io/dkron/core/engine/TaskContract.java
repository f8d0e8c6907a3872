package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.job.ForEach;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.TaskPolicy;
import io.dkron.core.json.Json;
import io.dkron.core.store.Store;
import io.dkron.core.task.TaskPayload;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskSpec;
import io.dkron.core.task.TaskState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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

    /** A thousand items, with a list and results near the limits of the smallest store, a change of leader, and a resume. */
    public void aThousandItemsFitIntoItsBatches() {
        bench.save(Bench.manual("find"));
        bench.save(ChainBench.needing("each", "find")
                .set(JobFields.FOR_EACH, Optional.of(new ForEach(new JobName("find"), "list")))
                .set(JobFields.TASKS, Optional.of(new TaskPolicy(50, "", 1, ""))));
        bench.save(ChainBench.needing("sum", "each"));
        List<String> items = IntStream.range(0, 1_000)
                .mapToObj(i -> "a/long/name/of/item-%03d".formatted(i))
                .toList();
        bench.run("find");
        RunOrder find = bench.orders.removeFirst();
        bench.step(new Event.Reported(
                bench.now,
                "node1",
                List.of(bench.report(find, ExecutionState.SUCCESS)
                        .with(ResultValues.of(
                                Map.of("list", new String(Json.write(items), StandardCharsets.UTF_8)))))));
        bench.restart(Reason.DOWN);

        assertThat(finishItems("7")).isEqualTo(items);
        ChainRunRepository chains = new ChainRunRepository(bench.store, bench.layout.keys());
        bench.step(new Event.ResumeChainRun(
                bench.now,
                bench.request(),
                chains.records(chains.list("", 1).findFirst().orElseThrow())));
        assertThat(finishItems("none"))
                .isEqualTo(items.stream().filter(item -> item.endsWith("7")).toList());

        assertThat(Json.read(bench.orders
                        .getFirst()
                        .variables()
                        .upstream()
                        .get("each")
                        .get("items")))
                .isEqualTo(Collections.nCopies(1_000, Map.of("size", "1234567890")));
        assertThat(StoredKinds.ITEMS.entries(bench.store, bench.layout.keys())).isExhausted();
    }

    /** Returns the items in the order of their starts. @param failing what those end with that fail */
    private List<String> finishItems(String failing) {
        List<String> ran = new ArrayList<>();
        while (bench.orders.stream().anyMatch(order -> order.job().value().equals("each"))) {
            List<RunReport> reports = new ArrayList<>();
            for (RunOrder order : bench.orders) {
                String item = order.variables().run().get(RunVariables.ITEM);
                ran.add(item);
                reports.add(bench.report(order, item.endsWith(failing) ? ExecutionState.FAILED : ExecutionState.SUCCESS)
                        .with(ResultValues.of(Map.of("size", "1234567890"))));
            }
            bench.orders.clear();
            bench.step(new Event.Reported(bench.now, "node1", reports));
        }
        return ran;
    }
}
