package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.RunInput;
import java.time.Duration;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Nights of a join by round with further joins below it. Runs are slow, fail, are repeated, and end in any order. Each job must get
 * the date and the inputs of its own night.
 */
class OvernightRoundSimulationTest {
    private static final List<String> JOBS = List.of("extract", "rates", "right", "join", "left", "publish");
    private static final String WITH_RIGHT = "'needs':[{'job':'join'},{'job':'right'}]";
    private static final String BY_DAY = ",'join_period':'day'";
    private static final int FIRST = 4;
    private static final int LAST = 7;

    /** The hours are counted from the midnight at which the date of the night begins. */
    enum Shape {
        FOLLOWER(-1, 1, 3, "", "'parent_job':'join'"),
        FOLLOWER_OF_OTHER_ZONE(-1, 1, 3, ",'timezone':'Asia/Tokyo'", "'parent_job':'join'"),
        DAY(-1, 1, 3, "", "'parent_job':'join'" + BY_DAY),
        DAY_WITH_THIRD(-1, 1, 3, "", WITH_RIGHT + BY_DAY),
        DAY_WITH_EARLIER_PARENT(-1, 1, 3, "", "'needs':[{'job':'extract'},{'job':'join'}]" + BY_DAY),
        DAY_WITH_EARLIER_PARENT_AND_THIRD(
                -1, 1, 3, "", "'needs':[{'job':'join'},{'job':'extract'},{'job':'right'}]" + BY_DAY),
        ROUND_WITH_LATER_PARENT(-1, 1, 3, "", "'needs':[{'job':'rates'},{'job':'join'}]"),
        ROUND_WITH_THIRD(-1, 1, 3, "", WITH_RIGHT),
        ROUND_WITH_THIRD_BETWEEN(-2, 1, 0, "", WITH_RIGHT),
        ROUND_WITH_EARLY_THIRD(-1, 1, -2, "", WITH_RIGHT),
        DAY_IN_OTHER_ZONE(-1, 1, 3, "", "'parent_job':'join','timezone':'Europe/Berlin'" + BY_DAY),
        ROUND_WITH_LATE_THIRD(2, 3, 18, "", WITH_RIGHT + ",'round_starts_with':'extract'");

        final Map<String, Integer> hours;
        final String join;
        final String left;

        Shape(int extract, int rates, int right, String join, String left) {
            hours = Map.of("extract", extract, "rates", rates, "right", right);
            this.join = join;
            this.left = left;
        }

        /** Through the round and directly. */
        boolean takesBothEvenings() {
            return left.contains("extract") && left.contains(BY_DAY);
        }
    }

    private final VerdictBench pipeline = new VerdictBench();
    private final Bench bench = pipeline.bench;
    private final List<String> log = new ArrayList<>();
    private Random random;
    private Shape shape;

    static Stream<Arguments> cases() {
        int first = Integer.getInteger("dkron.tests.seed", 1);
        return Stream.of(Shape.values())
                .flatMap(shape -> IntStream.range(first, first + Integer.getInteger("dkron.overnight.seeds", 12))
                        .mapToObj(seed -> Arguments.of(shape, seed)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void eachJobRunsForTheDateOfItsNightWithTheInputsOfThatNight(Shape chosen, int seed) {
        shape = chosen;
        random = new Random(seed * 7_919L);
        createAndJoinTheFirstNight();
        boolean hasFailures = seed % 4 != 0;
        if (hasFailures) {
            IntStream.rangeClosed(FIRST, LAST).forEach(this::planFailures);
        }
        while (bench.now.isBefore(march(LAST, 20))) {
            bench.pass(Duration.between(
                    bench.now, bench.now.truncatedTo(ChronoUnit.HOURS).plusSeconds(3_600)));
            if (random.nextInt(3) == 0 || bench.now.atZone(ZoneId.of("UTC")).getHour() % 20 == 0) {
                finish();
            }
        }
        finish();
        if (!hasFailures) {
            assertEachNightIsDone();
            assertThat(pipeline.processes)
                    .as("processes")
                    .extracting(each -> each.job() + each.day())
                    .doesNotHaveDuplicates();
        }
        if (random.nextBoolean()) {
            repeatAFirstJob();
        }
        if (seed % 3 == 0) {
            resumeSomeChainRuns();
        }
        if (random.nextBoolean()) {
            log.add("expire");
            new StoreEditor(bench).expireChainRuns();
        }
        pipeline.days.failing.clear();
        int before = pipeline.processes.size();
        log.add("repair at " + before);
        repair();
        if (shape.takesBothEvenings()) {
            repair(); // the manual says that it can need two
        }

        assertEachNightIsDone();
        assertThat(pipeline.processes.stream().skip(before).map(each -> each.job() + each.day()))
                .as("what the repair ran; %s", this)
                .doesNotHaveDuplicates();
        assertThat(pipeline.processes)
                .as("successes with the same inputs; %s", this)
                .filteredOn(each -> each.success() && !each.inputs().isEmpty())
                .extracting(each -> each.job() + each.inputs())
                .doesNotHaveDuplicates();
        assertThat(pipeline.plan(JOBS, FIRST - 1, LAST, Caller.SYSTEM).startedJobs())
                .as("a further repair; %s", this)
                .isEmpty();
    }

    private void repair() {
        pipeline.commands(pipeline.plan(JOBS, FIRST - 1, LAST, Caller.SYSTEM)).forEach(Runnable::run);
        finish();
    }

    private void createAndJoinTheFirstNight() {
        RunBench runs = pipeline.days.runs;
        pipeline.until(2, 20);
        JOBS.subList(0, 3).forEach(job -> runs.save(job, daily(Math.floorMod(shape.hours.get(job), 24))));
        runs.save("join", "'needs':[{'job':'extract'},{'job':'rates'}]" + shape.join);
        runs.save("left", shape.left);
        runs.save("publish", "'parent_job':'left'");
        pipeline.until(3, 20);
    }

    private int dayOf(String job, int night) {
        return shape.hours.getOrDefault(job, 0) < 0 ? night - 1 : night;
    }

    /** A join by day takes a first job's run of its own date, unless that comes through the round. */
    private int dayOfInput(String job, String parent, int night) {
        return shape.takesBothEvenings() && job.equals("left") ? night : dayOf(parent, night);
    }

    /** The last evening's run is not due before the simulation ends. */
    private boolean isDue(String job, int night) {
        return !shape.takesBothEvenings() || night < LAST || JOBS.indexOf(job) < JOBS.indexOf("left");
    }

    private void planFailures(int night) {
        JOBS.stream()
                .filter(any -> random.nextInt(5) == 0)
                .forEach(job -> pipeline.days.failing.add(job + " 03-0" + dayOf(job, night)));
    }

    private void repeatAFirstJob() {
        String job = JOBS.get(random.nextInt(3));
        int night = FIRST + random.nextInt(LAST - FIRST + 1);
        boolean byBackfill = random.nextBoolean();
        log.add((byBackfill ? "backfill " : "rerun ") + job + " of " + night + " at " + pipeline.processes.size());
        if (byBackfill) {
            pipeline.backfill(job, dayOf(job, night), dayOf(job, night), "'chain':true");
        } else {
            pipeline.request(job, RunInput.NONE.withAt(march(night, 0).plusSeconds(3_600L * shape.hours.get(job))));
        }
        finish();
    }

    private void resumeSomeChainRuns() {
        for (ChainRun run : pipeline.chains.all()) {
            if (random.nextBoolean() && pipeline.resume(run) instanceof Outcome.Done) {
                log.add("resume " + run.root() + " of " + run.at() + " at " + pipeline.processes.size());
                finish();
            }
        }
    }

    private void finish() {
        while (!bench.orders.isEmpty()) {
            pipeline.end(bench.orders.remove(random.nextInt(bench.orders.size())));
            VerdictBench.Process ended = pipeline.processes.get(pipeline.processes.size() - 1);
            ended.inputs()
                    .forEach((parent, number) -> assertThat(pipeline.processes
                                    .get(Integer.parseInt(number))
                                    .day())
                            .as("the input of %s from %s; %s", ended.number(), parent, this)
                            .isEqualTo("03-0"
                                    + dayOfInput(
                                            ended.job(),
                                            parent,
                                            Integer.parseInt(ended.day().substring(3)))));
            assertThat(ended.at())
                    .as("the instant of %s; %s", ended.number(), this)
                    .isBefore(bench.now);
        }
        bench.pass(Duration.ofSeconds(1));
    }

    private void assertEachNightIsDone() {
        for (int night = FIRST; night <= LAST; night++) {
            for (String job : JOBS) {
                if (!isDue(job, night)) {
                    continue;
                }
                assertThat(pipeline.last(job, dayOf(job, night)))
                        .as("%s of night %d; %s", job, night, this)
                        .hasValueSatisfying(last -> assertThat(last.success())
                                .as("%s; %s", last, this)
                                .isTrue());
                for (var input : pipeline.last(job, dayOf(job, night))
                        .orElseThrow()
                        .inputs()
                        .entrySet()) {
                    assertThat(input.getValue())
                            .as("the input of %s of night %d; %s", job, night, this)
                            .isEqualTo(pipeline.lastResult(input.getKey(), dayOfInput(job, input.getKey(), night)));
                }
            }
        }
    }

    @Override
    public String toString() {
        return shape + " " + log + " "
                + pipeline.processes.stream()
                        .map(each -> each + " " + each.day())
                        .toList();
    }
}
