package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.JobName;
import io.dkron.core.task.TaskRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How jobs with tasks share pools and nodes (protocol P47). */
class TaskSlotsTest {
    private static final String TASKS = "'tasks':{}";

    private final RunBench runs = new RunBench();
    private final Bench bench = runs.bench;

    /** Two slots of a pool or of the node. Returns the field by which a job needs so many. */
    private String shared(String resource, int need) {
        Map<String, String> tags =
                resource.equals("node") ? Map.of("n", "node1", Member.SLOTS_TAG, "2") : Map.of("n", "node1");
        bench.members(bench.member("node1", tags));
        runs.queue.pool("db", 2);
        return resource.equals("node") ? "'weight':" + need : "'pools':{'db':" + need + "}";
    }

    private void add(String job, String prefix, int count) {
        bench.passInSeconds(1);
        String[] tasks = IntStream.range(0, count)
                .mapToObj(i -> "'key':'" + prefix + i + "'")
                .toArray(String[]::new);
        runs.queue.ask(request ->
                new Event.ChangeTasks(bench.now, request, new JobName(job), TaskFixture.adding(false, tasks)));
    }

    /** Ends one task at a time, and returns the keys in the order of their starts. */
    private List<String> drain() {
        List<String> started = new ArrayList<>();
        while (!bench.orders.isEmpty()) {
            started.add(TaskFixture.keyOf(bench.orders.get(0)));
            bench.finish(bench.orders.remove(0), ExecutionState.SUCCESS);
        }
        return started;
    }

    @ParameterizedTest
    @ValueSource(strings = {"pool", "node"})
    void aHigherPriorityGetsTheNextSlots(String resource) {
        runs.save("bulk", TASKS, shared(resource, 1), "'priority':0");
        runs.save("urgent", TASKS, shared(resource, 1), "'priority':100");
        add("bulk", "b", 4);
        add("urgent", "u", 3);

        assertThat(drain()).containsExactly("b0", "b1", "u0", "u1", "u2", "b2", "b3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pool", "node"})
    void equalPrioritiesGoByAgeAlsoUnderANewLeader(String resource) {
        runs.save("a", TASKS, shared(resource, 1));
        runs.save("b", TASKS, shared(resource, 1));
        add("a", "old", 3);
        add("b", "middle", 2);
        add("a", "young", 2);
        runs.restart();

        assertThat(drain()).containsExactly("old0", "old1", "old2", "middle0", "middle1", "young0", "young1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pool", "node"})
    void smallTasksDoNotStarveALargeOne(String resource) {
        runs.save("small", TASKS, shared(resource, 1));
        runs.save("large", TASKS, shared(resource, 2));
        add("small", "s", 2);
        add("large", "large", 1);
        add("small", "t", 2);

        assertThat(drain()).containsExactly("s0", "s1", "large0", "t0", "t1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"suspended", "cancelled", "too large"})
    void aTaskThatCannotStartKeepsNoSlotFromOthers(String why) {
        runs.save("small", TASKS, shared("pool", 1));
        runs.save("large", TASKS, shared("pool", 2));
        add("small", "s", 1);
        add("large", "large", 1);
        add("small", "t", 1);
        assertThat(bench.orders).hasSize(1);

        switch (why) {
            case "suspended" ->
                runs.queue.ask(request -> MaintenanceSamples.suspend(bench.now, request, "large", Optional.empty()));
            case "cancelled" ->
                runs.queue.ask(request -> new Event.ChangeTasks(
                        bench.now, request, new JobName("large"), new TaskRequest.Cancel("large0")));
            default -> runs.queue.pool("db", 1);
        }

        assertThat(drain()).containsExactly("s0", "t0");
    }

    @Test
    void aFullPoolBlocksNoOtherAndQueuedRunsGoFirst() {
        shared("pool", 1);
        runs.queue.pool("mail", 1);
        runs.save("both", TASKS, "'pools':{'db':2,'mail':1}", "'priority':100");
        runs.save("mailer", TASKS, "'pools':{'mail':1}");
        runs.save("nightly", "'pools':{'db':2}", "'priority':0");
        bench.run("nightly");
        add("both", "both", 1);
        bench.run("nightly");
        add("mailer", "m", 1);
        assertThat(runs.queue.running()).containsExactly("nightly", "mailer");

        runs.queue.finish("mailer");
        runs.queue.finish("nightly");
        assertThat(runs.queue.running()).containsExactly("nightly");
        runs.queue.finish("nightly");
        assertThat(runs.queue.running()).containsExactly("both");
    }
}
