package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.job.Job;
import io.dkron.core.situation.SituationReader;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Holds the verdicts against a model that knows only what the processes did, through random failures and repairs. */
class VerdictModelTest {
    private static final int FIRST_DAY = 2;
    private static final int LAST_DAY = 7;

    private final VerdictBench pipeline = new VerdictBench();

    static IntStream seeds() {
        int first = Integer.getInteger("dkron.tests.seed", 1);
        return IntStream.range(first, first + Integer.getInteger("dkron.verdict.seeds", 6));
    }

    /** A process without inputs was started by hand, and so lacks the result of each parent that has succeeded. */
    private VerdictState model(String job, int day) {
        Optional<VerdictBench.Process> last = pipeline.last(job, day);
        if (last.isEmpty()) {
            return VerdictBench.PARENTS.get(job).isEmpty() ? VerdictState.MISSED : VerdictState.NOT_REACHED;
        } else if (!last.get().success()) {
            return VerdictState.FAILED;
        }
        boolean outdated = VerdictBench.PARENTS.get(job).stream()
                .anyMatch(parent -> model(parent, day) == VerdictState.STALE
                        || pipeline.last(parent, day)
                                .filter(its -> last.get().inputs().isEmpty()
                                        ? its.success()
                                                || its.number() > last.get().number()
                                        : !its.success()
                                                || !Integer.toString(its.number())
                                                        .equals(last.get()
                                                                .inputs()
                                                                .get(parent)))
                                .isPresent());
        return outdated ? VerdictState.STALE : VerdictState.SUCCESS;
    }

    private void compare(int today, List<String> actions) {
        VerdictReader verdicts = pipeline.reader.verdicts().reader();
        SituationReader situations = pipeline.reader.situations(Caller.SYSTEM);
        for (int day = FIRST_DAY; day <= today; day++) {
            for (String name : VerdictBench.JOBS) {
                Job job = pipeline.bench.job(name);
                VerdictState expected = model(name, day);
                String what = name + " of day " + day + " after " + actions + ": " + processesOf(day);
                assertThat(verdicts.of(job, march(day, 12)).state()).as(what).isEqualTo(expected);
                String explained = situations
                        .at(job, march(day, name.equals("rates") ? 3 : 2))
                        .get(0)
                        .state()
                        .text();
                if (pipeline.last(name, day).isPresent()) {
                    assertThat(explained).as(what).isEqualTo(expected.text());
                } else {
                    assertThat(explained).as(what).isNotIn("success", "stale", "failed");
                }
            }
        }
    }

    private String act(Random random, int today) {
        int day = FIRST_DAY + random.nextInt(today - FIRST_DAY + 1);
        String job = VerdictBench.JOBS.get(random.nextInt(VerdictBench.JOBS.size()));
        String root = random.nextBoolean() ? "extract" : "rates";
        boolean flag = random.nextBoolean();
        int kind = random.nextInt(7);
        switch (kind) {
            case 0 -> pipeline.rerun(job, day, flag);
            case 1 -> pipeline.backfill(root, day, day, "'chain':" + flag);
            case 2 -> pipeline.bench.run(root);
            case 3, 4 -> {
                List<ChainRun> all = pipeline.chains.all();
                if (!all.isEmpty()) {
                    ChainRun chain = all.get(random.nextInt(all.size()));
                    Outcome outcome = kind == 3 ? pipeline.resume(chain) : pipeline.resume(chain, job);
                    pipeline.work();
                    return "resume " + chain.root() + " " + chain.at() + (kind == 3 ? "" : " from " + job) + " "
                            + outcome.done();
                }
            }
            case 5 -> pipeline.days.runs.restart();
            default -> pipeline.startRepair(day, day);
        }
        pipeline.work();
        return List.of("rerun " + job, "backfill " + root, "run " + root, "", "", "restart", "repair")
                        .get(kind) + " " + day + " " + flag;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void verdictsFollowTheProcessesAndARepairRunsOnlyWhatIsMissing(int seed) {
        Random random = new Random(seed * 7919L);
        pipeline.diamond(seed % 2 == 0 ? PipelineBench.BY_DAY : "'join':'all'");
        List<String> actions = new ArrayList<>(List.of("seed " + seed));
        for (int today = FIRST_DAY; today <= LAST_DAY; today++) {
            for (int i = 0; i < 2; i++) {
                pipeline.days.failing.add(
                        VerdictBench.JOBS.get(random.nextInt(VerdictBench.JOBS.size())) + " 03-0" + (today - i));
            }
            if (random.nextInt(6) == 0) {
                pipeline.outageUntil(today, 9);
            } else {
                pipeline.until(today, 9);
            }
            actions.add("day " + today);
            for (int i = 0; i < 3; i++) {
                actions.add(act(random, today));
                compare(today, actions);
            }
        }
        pipeline.days.failing.clear();
        Set<String> done = new HashSet<>();
        for (int day = FIRST_DAY; day <= LAST_DAY; day++) {
            for (String job : VerdictBench.JOBS) {
                if (isDoneWithAllAbove(job, day)) {
                    done.add(job + " 03-0" + day);
                }
            }
        }

        List<String> repaired = pipeline.repair(FIRST_DAY, LAST_DAY);

        assertThat(repaired).as("%s", actions).doesNotHaveDuplicates().noneMatch(done::contains);
        compare(LAST_DAY, actions);
        for (int day = FIRST_DAY; day <= LAST_DAY; day++) {
            assertThat(pipeline.states(day))
                    .as("day %d after %s, then %s", day, actions, repaired)
                    .matches("success( success)*");
        }
    }

    private boolean isDoneWithAllAbove(String job, int day) {
        return model(job, day) == VerdictState.SUCCESS
                && VerdictBench.PARENTS.get(job).stream().allMatch(parent -> isDoneWithAllAbove(parent, day));
    }

    private List<VerdictBench.Process> processesOf(int day) {
        return pipeline.processes.stream()
                .filter(process -> process.day().equals("03-0" + day))
                .toList();
    }
}
