package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.execution.RunInput;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.store.Batch;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A backfill for missing work leaves out an instant that another run takes over while it waits for its turn. */
class DuplicateInstantTest {
    private final VerdictBench pipeline = new VerdictBench();
    private final PipelineBench days = pipeline.days;
    private final Bench bench = pipeline.bench;

    /** The days 2 to 4 are missed. */
    private void missDays(String... fields) {
        days.runs.save("extract", daily(2), "'params':{'region':{'default':'eu'}}" + String.join("", fields));
        days.runs.save("left", "'parent_job':'extract'");
        pipeline.until(1, 23);
        pipeline.outageUntil(4, 9);
    }

    private void start(String kind) {
        if (kind.equals("repair")) {
            pipeline.startRepair(2, 4);
        } else {
            pipeline.backfill("extract", 2, 4, "'chain':true,'only':'" + kind + "'");
        }
    }

    private void runByHand(int day, RunInput input) {
        pipeline.chains.run("extract", input.withAt(march(day, 12)));
    }

    private Backfill newest() {
        return pipeline.reader
                .backfills(bench.job("extract").state().uid())
                .earlier()
                .get(0);
    }

    private String newestBackfill() {
        return days.runs.progress(newest().id()) + " total=" + newest().total();
    }

    @ParameterizedTest
    @CsvSource({"repair,false", "repair,true", "missed,false", "missed,true"})
    void anInstantThatIsRunByHandMeanwhileRunsOnce(String kind, boolean restart) {
        missDays();

        List<String> ran = pipeline.during(() -> {
            start(kind);
            runByHand(3, RunInput.NONE);
            bench.run("extract"); // stands for the present day
            if (restart) {
                days.runs.restart();
            }
        });

        assertThat(ran)
                .containsExactlyInAnyOrder(
                        "extract 03-02", "left 03-02", "extract 03-03", "left 03-03", "extract 03-04", "left 03-04");
        assertThat(newestBackfill()).isEqualTo("finished succeeded=1 failed=0 total=1");
    }

    @Test
    void aQueuedRunOfTheBackfillIsDroppedWhenAnotherOvertakesIt() {
        missDays(",'concurrency':'forbid','overlap':'queue'");

        List<String> ran = pipeline.during(() -> {
            runByHand(1, RunInput.NONE);
            pipeline.backfill("extract", 2, 4, "'chain':true,'only':'missed','parallel':3");
            runByHand(3, RunInput.NONE);
        });

        assertThat(ran.stream().filter(run -> run.startsWith("extract")))
                .containsExactly("extract 03-01", "extract 03-03", "extract 03-02", "extract 03-04");
        assertThat(newestBackfill()).isEqualTo("finished succeeded=2 failed=0 total=2");
        assertThat(days.missed("extract")).isEmpty();
    }

    @Test
    void aRetryLeavesOutADayThatIsResumedMeanwhile() {
        missDays();
        days.failing.addAll(List.of("left 03-02", "left 03-03"));
        pipeline.during(() -> start(""));

        List<String> ran = pipeline.during(() -> {
            start("failed");
            pipeline.resume(days.chain("extract", march(3, 2)));
        });

        assertThat(ran).containsExactlyInAnyOrder("extract 03-02", "left 03-02", "left 03-03");
    }

    @ParameterizedTest
    @ValueSource(strings = {"repeats all", "other params"})
    void theInstantStaysIfTheOtherRunDoesNotDoTheBackfillsWork(String why) {
        missDays();

        List<String> ran = pipeline.during(() -> {
            start(why.equals("repeats all") ? "" : "missed");
            runByHand(
                    3,
                    RunInput.NONE.withParams(
                            new TreeMap<>(Map.of("region", why.equals("other params") ? "us" : "eu"))));
        });

        assertThat(ran).filteredOn("extract 03-03"::equals).hasSize(2);
        assertThat(newestBackfill()).isEqualTo("finished succeeded=3 failed=0 total=3");
    }

    @ParameterizedTest
    @CsvSource({"false,false", "true,false", "false,true"})
    void aQueuedResumeLeavesItsDayToARunThatOvertakesIt(boolean alone, boolean restart) {
        missDays(",'concurrency':'forbid','overlap':'queue'");
        days.failing.addAll(List.of("extract 03-02", "extract 03-03", "extract 03-04"));
        pipeline.during(() -> start(""));
        long missed = bench.job("extract").state().missedCount();

        List<String> ran = new ArrayList<>(pipeline.during(() -> {
            pipeline.startRepair(2, 4);
            runByHand(3, RunInput.NONE.withAlone(alone));
            if (restart) {
                days.runs.restart();
            }
        }));
        ran.addAll(pipeline.repair(2, 4));

        assertThat(ran)
                .containsExactlyInAnyOrder(
                        "extract 03-02", "left 03-02", "extract 03-03", "left 03-03", "extract 03-04", "left 03-04");
        assertThat(bench.job("extract").state().missedCount()).isEqualTo(missed);
    }

    @Test
    void aQueuedResumeFromAJobRepeatsItWhateverElseRuns() {
        missDays(",'concurrency':'forbid','overlap':'queue'");
        pipeline.during(() -> start(""));

        List<String> ran = pipeline.during(() -> {
            runByHand(3, RunInput.NONE);
            pipeline.resume(days.chain("extract", march(3, 2)), "extract");
        });

        assertThat(ran).filteredOn("extract 03-03"::equals).hasSize(2);
    }

    @Test
    void aFailureOrMissFromBeforeARollbackIsNotRepairedUnasked() {
        missDays();
        days.failing.add("left 03-02");
        pipeline.rerun("extract", 2, false);
        pipeline.rerun("extract", 3, false);
        bench.store.commit(new Batch()
                .put(
                        StoredKinds.RESTORED.key(bench.layout.keys(), StoredKind.SINGLE),
                        StoredKinds.RESTORED.write(bench.now)));

        assertThat(List.of(pipeline.verdict("left", 2), pipeline.verdict("left", 3), pipeline.verdict("extract", 4)))
                .extracting(Verdict::state)
                .containsExactly(VerdictState.UNKNOWN, VerdictState.SUCCESS, VerdictState.UNKNOWN);
        assertThat(pipeline.repair(2, 4)).isEmpty();
        assertThat(pipeline.repair(2, 4, VerdictState.UNKNOWN))
                .containsExactlyInAnyOrder("left 03-02", "extract 03-04", "left 03-04");
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "missed"})
    void theFollowersOfARunAloneAreLeftToAnotherRepair(String kind) {
        missDays();

        List<String> ran = pipeline.during(() -> {
            start(kind);
            runByHand(3, RunInput.NONE.withAlone(true));
        });

        assertThat(ran).containsOnlyOnce("extract 03-03");
        assertThat(pipeline.verdict("left", 3).state()).isEqualTo(VerdictState.NOT_REACHED);
        assertThat(newest().takenOver().first()).containsExactly(march(3, 2));
        assertThat(pipeline.reader.verdicts().doneByOthers(newest())).isEmpty();
        assertThat(pipeline.repair(2, 4)).containsExactly("left 03-03");
        assertThat(pipeline.reader.verdicts().doneByOthers(newest())).containsExactly(march(3, 2));
    }
}
