package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.JobName;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskNames;
import io.dkron.core.task.TaskRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The pipeline {@code tiles} on two nodes and the smallest store: {@code find}, then {@code convert} for each item, then {@code publish}. */
final class TilesBench {
    static final String HEAD = "tiles";
    static final String FOR_EACH = "'for_each':{'job':'tiles-find','key':'list'}";
    static final String WORKSPACE = "'workspace':true";

    final VerdictBench product = new VerdictBench();
    final Bench bench = product.bench;
    final ChainBench chains = product.chains;
    final RunBench runs = product.days.runs;

    TilesBench() {
        bench.members(node("node1", ""), node("far", ""));
    }

    /** @param volume empty for none */
    Member node(String name, String volume) {
        Map<String, String> tags = new TreeMap<>(Map.of("pool", "x", Member.WORKSPACES_TAG, "true"));
        if (!volume.isEmpty()) {
            tags.put(Member.WORKSPACE_VOLUME_TAG, volume);
        }
        return bench.member(name, tags);
    }

    void head(String... fields) {
        runs.save(HEAD, "'executor':'pipeline','tags':{},'metadata':{'dkron_pipeline':'tiles'}" + joined(fields));
    }

    /** @param parent a short name; empty for the head */
    void step(String name, String parent, String... fields) {
        runs.save(
                "tiles-" + name,
                "'tags':{'pool':'x:1'},'metadata':{'dkron_pipeline':'tiles'},'needs':[{'job':'tiles"
                        + (parent.isEmpty() ? "" : "-" + parent) + "'}]" + joined(fields));
    }

    private static String joined(String... fields) {
        return Stream.of(fields)
                .filter(field -> !field.isEmpty())
                .map(field -> "," + field)
                .collect(Collectors.joining());
    }

    /** @param all fields of each step */
    void steps(String all, String... ofConvert) {
        step("find", "", all);
        step("convert", "find", all, FOR_EACH, String.join(",", ofConvert));
        step("publish", "convert", all);
    }

    void find(String list) {
        chains.succeed("tiles-find", Map.of("list", list.replace('\'', '"')));
    }

    static String variable(RunOrder order, String name) {
        return order.variables().environment().get(name);
    }

    List<String> items() {
        return bench.orders.stream().map(order -> variable(order, "DKRON_ITEM")).toList();
    }

    /** Ends items until none runs, and returns them in the order of their starts. */
    List<String> convert(String... failing) {
        List<String> ran = new ArrayList<>();
        while (bench.orders.stream().anyMatch(order -> variable(order, "DKRON_ITEM") != null)) {
            RunOrder order = chains.take("tiles-convert");
            String item = variable(order, "DKRON_ITEM");
            ran.add(item);
            chains.report(order, List.of(failing).contains(item) ? 1 : 0, Map.of("of", item));
        }
        return ran;
    }

    Execution stepRun() {
        return bench.executions("tiles-convert").stream()
                .filter(CompositeRun::is)
                .reduce((older, newer) -> newer)
                .orElseThrow();
    }

    void change(TaskRequest wanted) {
        bench.step(new Event.ChangeTasks(bench.now, bench.request(), new JobName(HEAD), wanted));
    }

    Optional<Task> task(String key) {
        return StoredKinds.TASKS.find(
                bench.store,
                bench.layout.keys(),
                TaskNames.of(bench.job(HEAD).state().uid()).task(key));
    }

    /** The nodes stop what they were told to cancel. */
    void obeyCancellations() {
        Set<RunKey> keys = bench.all(Effect.Cancel.class).stream()
                .flatMap(cancel -> cancel.keys().stream())
                .collect(Collectors.toSet());
        List<RunOrder> stopped = bench.orders.stream()
                .filter(order -> keys.contains(order.key()))
                .toList();
        assertThat(stopped).isNotEmpty();
        bench.orders.removeAll(stopped);
        stopped.forEach(order -> bench.finish(order, ExecutionState.CANCELLED));
    }
}
