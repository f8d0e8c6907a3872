package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.verdict.RepairPlan;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random joins of three daily jobs. One copy of the pipeline runs on time. In the other, runs are slow, fail and end in any order.
 * After its repair, each job must have run for the same dates as in the first, with inputs of the same dates.
 */
class JoinShapeSimulationTest {
    private static final List<String> JOBS = List.of("a", "b", "c", "x", "y", "z");
    private static final List<List<Integer>> HOURS = List.of(List.of(23, 1, 3), List.of(2, 3, 4), List.of(22, 23, 1));
    private static final List<Integer> CREATION_HOURS = List.of(20, 0, 2, 22); // they decide the order of a round
    private static final int FIRST = 5;
    private static final int LAST = 7;
    private static final int END = 9;
    private static final int MAX_REPAIRS = 3; // a join by day can need one of its own

    private final Map<String, String> definitions = new LinkedHashMap<>();
    private final List<String> log = new ArrayList<>();
    private VerdictBench pipeline;
    private Random random;

    static IntStream seeds() {
        return seedsWith(96, 102, 135, 213, 290, 412, 452, 1_384);
    }

    static IntStream firstNightSeeds() {
        return seedsWith(53, 93, 103, 196, 225, 238);
    }

    private static IntStream seedsWith(int... regressions) {
        int first = Integer.getInteger("dkron.tests.seed", 1);
        IntStream range = IntStream.range(first, first + Integer.getInteger("dkron.shape.seeds", 30));
        return first == 1 ? IntStream.concat(range, IntStream.of(regressions)).distinct() : range;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void delaysAndRepairedFailuresChangeNoDateAndNoInput(int seed) {
        random = new Random(seed * 7_919L);
        define();
        int createdAt = seed < 1_000 ? 20 : CREATION_HOURS.get(random.nextInt(CREATION_HOURS.size()));
        log.add("created at " + createdAt);
        create(2, createdAt);
        pipeline.until(END, 20);
        Map<String, String> onTime = inputDates();
        assertThat(onTime).as("dates on time; %s", this).hasSize(JOBS.size() * (LAST - FIRST + 1));
        assertThat(pipeline.processes)
                .as("runs on time; %s", this)
                .extracting(each -> each.job() + each.day())
                .doesNotHaveDuplicates();

        create(2, createdAt);
        if (seed % 4 != 0) {
            planFailures(FIRST, LAST, 6);
        }
        runWithDelays();
        if (seed % 4 != 0) {
            recover();
        }

        assertRepaired(onTime);
    }

    /** No round has shown the order of the parents yet. */
    @ParameterizedTest
    @MethodSource("firstNightSeeds")
    void repairedFailuresOfTheFirstNightChangeNoDateAndNoInput(int seed) {
        random = new Random(seed * 7_919L);
        define();
        create(FIRST - 1, 20);
        pipeline.until(END, 20);
        Map<String, String> onTime = inputDates();

        create(FIRST - 1, 20);
        planFailures(FIRST - 1, FIRST, 4);
        pipeline.until(END, 20);
        recover();

        assertRepaired(onTime);
    }

    private void planFailures(int from, int to, int oneIn) {
        IntStream.rangeClosed(from, to)
                .forEach(day -> JOBS.stream()
                        .filter(any -> random.nextInt(oneIn) == 0)
                        .forEach(job -> pipeline.days.failing.add(job + " 03-0" + day)));
    }

    private void assertRepaired(Map<String, String> onTime) {
        assertThat(pipeline.processes)
                .as("runs without the result of a parent; %s", this)
                .allMatch(each -> each.inputs().size()
                        == pipeline.bench.job(each.job()).definition().parents().size());
        assertThat(inputDates()).as("dates; %s", this).isEqualTo(onTime);
        assertThat(pipeline.processes)
                .as("successes with their inputs; %s", this)
                .filteredOn(each -> each.success() && !each.inputs().isEmpty())
                .extracting(each -> each.job() + each.inputs())
                .doesNotHaveDuplicates();
        assertThat(plan().startedJobs()).as("a further repair; %s", this).isEmpty();
    }

    private void define() {
        List<Integer> hours = new ArrayList<>(HOURS.get(random.nextInt(HOURS.size())));
        Collections.shuffle(hours, random);
        IntStream.range(0, hours.size()).forEach(i -> definitions.put(JOBS.get(i), daily(hours.get(i))));
        for (int i = hours.size(); i < JOBS.size(); i++) {
            List<String> above = new ArrayList<>(JOBS.subList(0, i));
            Collections.shuffle(above, random);
            String needs = above.stream()
                    .limit(1 + random.nextInt(2) + random.nextInt(2))
                    .map(parent -> "{'job':'" + parent + "'}")
                    .collect(Collectors.joining(",", "'needs':[", "]"));
            definitions.put(JOBS.get(i), needs + (random.nextInt(3) == 0 ? ",'join_period':'day'" : ""));
        }
    }

    private void create(int day, int hour) {
        pipeline = new VerdictBench();
        pipeline.until(day, hour);
        definitions.forEach(pipeline.days.runs::save);
        pipeline.until(FIRST - 1, 20);
    }

    private void runWithDelays() {
        Bench bench = pipeline.bench;
        while (bench.now.isBefore(march(END, 20))) {
            bench.pass(Duration.between(
                    bench.now, bench.now.truncatedTo(ChronoUnit.HOURS).plusSeconds(3_600)));
            if (random.nextInt(3) == 0 || bench.now.atZone(ZoneOffset.UTC).getHour() == 20) {
                finish();
            }
        }
    }

    private void recover() {
        if (random.nextInt(3) == 0) {
            for (ChainRun run : pipeline.chains.all()) {
                if (random.nextBoolean() && pipeline.resume(run) instanceof Outcome.Done) {
                    log.add("resume " + run.root() + " of " + run.at() + " at " + pipeline.processes.size());
                    finish();
                }
            }
        }
        if (random.nextBoolean()) {
            log.add("expire");
            new StoreEditor(pipeline.bench).expireChainRuns();
        }
        pipeline.days.failing.clear();
        for (int i = 0; i < MAX_REPAIRS && !plan().startedJobs().isEmpty(); i++) {
            log.add("repair at " + pipeline.processes.size());
            pipeline.commands(plan()).forEach(Runnable::run);
            finish();
        }
    }

    private RepairPlan plan() {
        return pipeline.plan(JOBS, FIRST - 1, LAST + 1, Caller.SYSTEM);
    }

    private void finish() {
        while (!pipeline.bench.orders.isEmpty()) {
            pipeline.end(pipeline.bench.orders.remove(random.nextInt(pipeline.bench.orders.size())));
        }
        pipeline.bench.pass(Duration.ofSeconds(1));
    }

    /** For each job and date whose last run has succeeded, the dates of its inputs, and whether they are outdated. */
    private Map<String, String> inputDates() {
        Map<String, String> dates = new TreeMap<>();
        IntStream.rangeClosed(FIRST, LAST)
                .boxed()
                .flatMap(day -> JOBS.stream().flatMap(job -> pipeline.last(job, day).stream()))
                .filter(VerdictBench.Process::success)
                .forEach(run -> dates.put(
                        run.job() + " " + run.day(),
                        run.inputs().values().stream()
                                .map(number -> describe(pipeline.processes.get(Integer.parseInt(number))))
                                .collect(Collectors.joining(", "))));
        return dates;
    }

    private String describe(VerdictBench.Process input) {
        int day = Integer.parseInt(input.day().substring(3));
        boolean isLast = pipeline.last(input.job(), day).orElseThrow().equals(input);
        return input.job() + " " + input.day() + (isLast ? "" : " outdated");
    }

    @Override
    public String toString() {
        return definitions + " " + log + " "
                + pipeline.processes.stream()
                        .map(each -> each + " " + each.day())
                        .toList();
    }
}
