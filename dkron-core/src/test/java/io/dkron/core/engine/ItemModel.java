package io.dkron.core.engine;

import static io.dkron.core.engine.TilesBench.variable;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination;
import io.dkron.core.json.Json;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskResult;
import io.dkron.core.task.TaskState;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Days or tasks of a pipeline with items and a workspace, amid failures, edits, cancellations, failovers, lost folders and restores. It sees
 * only requests, and what processes received, returned and wrote. It checks:
 *
 * <ol>
 *   <li>No step or item succeeds twice for the same input, unless a person has been asked, or a restore or cancellation has hidden that.
 *   <li>The last step gets the result of each item of the newest list, in order, and finds each one's file.
 *   <li>No more items run at once than the job allows, and each process gets the payload or date of its own work.
 *   <li>Work that reads as done was done, and repairs or retries bring all work to its end and leave no record of an item.
 * </ol>
 */
final class ItemModel {
    private static final int FIRST_DAY = 2;
    private static final int WORKS = 3;

    /** What has really happened for one day or task. */
    private static final class Work {
        final Map<String, String> converted = new HashMap<>(); // the process, by item
        List<String> list = List.of();
        boolean isFound;
        String published = "";
        boolean mayRepeat;
    }

    final List<String> log = new ArrayList<>();

    private final TilesBench tiles = new TilesBench();
    private final Bench bench = tiles.bench;
    private final Random random;
    private final boolean hasTasks;
    private final String shared;
    private final String volume;
    private final Map<String, Work> works = new TreeMap<>();
    private final Map<String, Set<String>> folders = new HashMap<>();
    private final List<RunReport> unacknowledged = new ArrayList<>();
    private final Set<RunKey> seen = new HashSet<>();
    private String last = "publish";
    private boolean hasCheck;
    private int parallel = 3;
    private int processes;
    private int deletions;
    private boolean isCalm;

    ItemModel(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        hasTasks = random.nextBoolean();
        shared = random.nextInt(3) > 0 ? TilesBench.WORKSPACE : "";
        volume = random.nextBoolean() ? "nfs" : "";
        bench.recordsSaves = true;
        bench.members(tiles.node("node1", volume), tiles.node("far", volume));
        log.add((hasTasks ? "tasks " : "days ") + shared + " " + volume);
    }

    void run() {
        tiles.head(hasTasks ? "'tasks':{'parallel':2}" : PipelineBench.daily(2) + ",'overlap':'queue'");
        tiles.steps(shared, "'tasks':{'parallel':3},'retry_delay':'1s','retries':" + random.nextInt(2));
        for (int i = 0; i < WORKS; i++) {
            begin(i);
            if (!hasTasks || random.nextBoolean()) {
                work();
            }
        }
        for (int round = 0; round < 8; round++) {
            isCalm = round >= 2;
            works.keySet().forEach(this::goOn);
        }
        works.forEach((name, work) ->
                assertThat(readsAsDone(name)).as("%s is done in the end", name).isTrue());
        assertThat(tiles.chains.keys(StoredKinds.ITEMS)).isEmpty();
        assertThat(tiles.chains.keys(StoredKinds.OPEN_CHAIN_RUNS)).isEmpty();
    }

    private void begin(int number) {
        String name = "2026-03-%02d".formatted(FIRST_DAY + number);
        works.put(name, new Work());
        log.add("begin " + name);
        if (hasTasks) {
            tiles.change(TaskFixture.adding(false, "'key':'" + name + "','payload':'" + name + "'"));
        } else {
            while (bench.now.isBefore(PipelineBench.march(FIRST_DAY + number, 2))) {
                bench.pass(Duration.between(
                        bench.now,
                        bench.now
                                .truncatedTo(java.time.temporal.ChronoUnit.HOURS)
                                .plus(Duration.ofHours(1))));
            }
        }
    }

    /** As an operator who follows the product's advice. */
    private void goOn(String name) {
        work();
        if (readsAsDone(name)) {
            return;
        }
        Work work = works.get(name);
        if (hasTasks) {
            Task task = tiles.task(name).orElseThrow();
            String error = task.attempts().last().map(TaskResult::error).orElse("");
            work.mayRepeat |= error.contains("Retry the task once more");
            log.add("retry " + name + " after " + task.state() + " " + error);
            withFailover(() -> tiles.change(new TaskRequest.Retry(name)));
        } else {
            if (!isCalm && random.nextInt(8) == 0) {
                log.add("chain runs expire");
                new StoreEditor(bench).deleteChainRuns(any -> true);
            }
            RepairPlan plan = plan(name);
            if (!plan.changed().isEmpty()) {
                Set<String> start = plan.changed().stream()
                        .flatMap(day -> day.start().stream())
                        .map(step -> step.job().value())
                        .collect(Collectors.toSet());
                work.mayRepeat = true;
                plan = tiles.product.planDays(
                        jobs(), day(name), day(name), Caller.SYSTEM, start.isEmpty() ? Set.of("tiles") : start);
            }
            log.add("repair " + name + " " + plan.starts().map(Verdict::job).toList() + " left "
                    + plan.left().stream()
                            .map(left -> left.verdict().job() + ": " + left.why())
                            .toList());
            tiles.product.commands(plan).forEach(Runnable::run);
        }
        work();
    }

    private static int day(String name) {
        return LocalDate.parse(name).getDayOfMonth();
    }

    private List<String> jobs() {
        return List.of("tiles", "tiles-find", "tiles-convert", "tiles-check", "tiles-" + last);
    }

    private RepairPlan plan(String name) {
        return tiles.product.plan(
                jobs(), day(name), day(name), Caller.SYSTEM, VerdictState.UNKNOWN, VerdictState.CANCELLED);
    }

    private boolean readsAsDone(String name) {
        Work work = works.get(name);
        boolean done;
        if (hasTasks) {
            Task task = tiles.task(name).orElseThrow();
            done = task.state() == TaskState.SUCCESS;
            if (done) {
                assertThat(task.attempts().last().orElseThrow().values()).containsEntry("published", work.published);
            }
        } else {
            RepairPlan plan = plan(name);
            done = plan.starts().findAny().isEmpty()
                    && plan.left().isEmpty()
                    && plan.changed().isEmpty();
        }
        assertThat(!done || !work.published.isEmpty())
                .as("%s reads as done only if it was published", name)
                .isTrue();
        return done;
    }

    /** Ends processes until none is left, and none waits for a retry. */
    private void work() {
        for (int idle = 0; idle < 4; idle++) {
            bench.pass(Duration.ofSeconds(1));
            while (!bench.orders.isEmpty()) {
                idle = 0;
                assertThat(tiles.items().stream().filter(Objects::nonNull)).hasSizeLessThanOrEqualTo(parallel);
                if (isCalm || random.nextInt(6) > 0) {
                    RunOrder order = bench.orders.remove(random.nextInt(bench.orders.size()));
                    unacknowledged.add(execute(order));
                    withFailover(this::report);
                    report();
                } else {
                    disturb();
                }
                deleteFolders();
            }
        }
    }

    private void report() {
        unacknowledged.removeIf(report -> bench.acknowledged.contains(report.key()));
        List.copyOf(unacknowledged)
                .forEach(report ->
                        bench.step(new Event.Reported(bench.now, report.key().node(), List.of(report))));
    }

    /** The leader may die after any of the commits that the action causes. */
    private void withFailover(Runnable action) {
        boolean dies = !isCalm && random.nextInt(5) == 0;
        bench.holdCommits = dies;
        action.run();
        if (dies) {
            int commits = random.nextInt(3);
            log.add("failover after " + commits);
            tiles.chains.commit(commits);
            bench.holdCommits = false;
            tiles.runs.restart();
        }
    }

    private void disturb() {
        switch (random.nextInt(8)) {
            case 0, 1 -> {
                String id = variable(bench.orders.getFirst(), "DKRON_CHAIN_RUN");
                log.add("cancel");
                withFailover(() -> bench.step(new Event.CancelChainRun(bench.now, bench.request(), id)));
            }
            case 2 -> {
                log.add("parallel " + ++parallel);
                tiles.step("convert", "find", shared, TilesBench.FOR_EACH, "'tasks':{'parallel':" + parallel + "}");
            }
            case 3 -> {
                log.add("insert check");
                hasCheck = true;
                tiles.step("check", "convert", shared);
                saveLast();
            }
            case 4 -> rename();
            case 5 -> {
                log.add("the folders are lost");
                folders.values().removeIf(files -> !files.isEmpty());
            }
            case 6 -> restore();
            default -> tiles.runs.restart();
        }
    }

    private void saveLast() {
        tiles.step(last, "convert", shared, hasCheck ? "'needs':[{'job':'tiles-convert'},{'job':'tiles-check'}]" : "");
    }

    private void rename() {
        String old = "tiles-" + last;
        last = "publish" + ++processes;
        log.add("rename to " + last);
        saveLast();
        bench.delete(old, false);
        bench.orders.removeIf(order -> order.job().value().equals(old));
        works.values().forEach(work -> work.mayRepeat |= !work.published.isEmpty());
    }

    private void restore() {
        log.add("restore");
        bench.orders.clear();
        unacknowledged.clear();
        new StoreEditor(bench).backUpAndRestore();
        works.values().forEach(work -> work.mayRepeat = true);
    }

    private void deleteFolders() {
        List<Effect.DeleteWorkspace> all = bench.all(Effect.DeleteWorkspace.class);
        all.subList(deletions, all.size()).forEach(each -> folders.remove(place(each.node()) + each.id()));
        deletions = all.size();
    }

    private String place(String node) {
        return volume.isEmpty() ? node : volume;
    }

    /** What a node does with an order. */
    private RunReport execute(RunOrder order) {
        assertThat(seen.add(order.key())).as("no order comes twice").isTrue();
        String name = variable(order, hasTasks ? "DKRON_TASK_KEY" : "DKRON_SCHEDULED_DATE");
        if (hasTasks) {
            assertThat(order.variables().payload()).isEqualTo('"' + name + '"');
        }
        String what = name.substring(8) + " " + order.job().value().substring(6) + " "
                + Objects.toString(variable(order, "DKRON_ITEM"), "");
        String folder = place(order.key().node()) + variable(order, "DKRON_WORKSPACE_ID");
        if (bench.all(Effect.Cancel.class).stream()
                .anyMatch(cancel -> cancel.keys().contains(order.key()))) {
            log.add(what + " is stopped");
            return bench.report(order, ExecutionState.CANCELLED);
        } else if ("false".equals(variable(order, "DKRON_WORKSPACE_NEW")) && !folders.containsKey(folder)) {
            log.add(what + " lacks its folder");
            return new RunReport(
                    order.id(),
                    order.key(),
                    order.job(),
                    ExecutionState.FAILED,
                    bench.now,
                    bench.now,
                    "gone",
                    OutputTail.EMPTY,
                    "",
                    Termination.of(Termination.Reason.NOT_STARTED),
                    ResultValues.NONE,
                    RunDetails.NONE.withWorkspaceGone());
        }
        Set<String> files = folders.computeIfAbsent(folder, any -> new HashSet<>());
        if (!isCalm && random.nextInt(5) == 0) {
            log.add(what + " FAILS");
            return bench.report(order, ExecutionState.FAILED);
        }
        log.add(what + " runs");
        return bench.report(order, ExecutionState.SUCCESS)
                .with(ResultValues.of(succeed(order, works.get(name), files)));
    }

    private Map<String, String> succeed(RunOrder order, Work work, Set<String> files) {
        String process = Integer.toString(++processes);
        String item = variable(order, "DKRON_ITEM");
        if (order.job().value().equals("tiles-find")) {
            assertThat(work.isFound && !work.mayRepeat)
                    .as("find is repeated unasked")
                    .isFalse();
            work.list = IntStream.range(0, random.nextInt(7))
                    .mapToObj(index -> process + "." + index)
                    .toList();
            work.isFound = true;
            work.published = "";
            return Map.of("list", new String(Json.write(work.list), StandardCharsets.UTF_8));
        } else if (item != null) {
            assertThat(work.list).contains(item);
            assertThat(work.converted.put(item, process) != null && !work.mayRepeat)
                    .as("item %s is repeated unasked", item)
                    .isFalse();
            files.add(item);
            return Map.of("by", process);
        } else if (order.job().value().equals("tiles-check")) {
            return Map.of();
        }
        assertThat(!work.published.isEmpty() && !work.mayRepeat)
                .as("the last step is repeated unasked")
                .isFalse();
        assertThat(Json.read(variable(order, "DKRON_FROM_TILES_CONVERT_ITEMS")))
                .isEqualTo(work.list.stream()
                        .map(each -> Map.of("by", work.converted.getOrDefault(each, "none")))
                        .toList());
        assertThat(shared.isEmpty() || files.containsAll(work.list))
                .as("the last step finds all files")
                .isTrue();
        work.published = process;
        return Map.of("published", process);
    }
}
