package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunInput;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Entry;
import io.dkron.core.verdict.OutcomeMaintainer;
import io.dkron.core.verdict.VerdictState;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The import of what older versions have left, and the retention of outcomes. */
class OutcomeMaintainerTest {
    private static final String AFTER_EXTRACT = "'parent_job':'extract'";
    private static final String SHORT = "'keep':{'runs':1,'failures':1}";

    private final VerdictBench pipeline = new VerdictBench();
    private final PipelineBench days = pipeline.days;
    private final Bench bench = pipeline.bench;
    private final StoreEditor store = new StoreEditor(bench);

    private String states(String job, int from, int to) {
        return IntStream.rangeClosed(from, to)
                .mapToObj(day -> pipeline.verdict(job, day).state().text())
                .collect(Collectors.joining(" "));
    }

    /** They are the same whether readers convert the records, or find them imported. */
    private void assertImported(String job, int from, int to, String expected) {
        assertThat(states(job, from, to)).isEqualTo(expected);
        pipeline.maintain(Long.MAX_VALUE);
        assertThat(pipeline.reader.marker(bench.now).importSince()).isEmpty();
        assertThat(states(job, from, to)).isEqualTo(expected);
    }

    private int count(String job) {
        return pipeline.reader.outcomes(bench.job(job)).size();
    }

    @Test
    void p51WhatAnOlderLeaderRanOutlastsEditsAndExpiryOnceItIsImported() {
        days.runs.save("extract", daily(2));
        days.runs.save("left", AFTER_EXTRACT);
        days.failing.addAll(List.of("left 03-03", "left 03-04"));
        store.asPreviousRelease(() -> {
            pipeline.until(5, 9);
            pipeline.mark(days.chain("extract", march(4, 2)), "left");
            pipeline.rerun("extract", 5, true);
        });
        assertThat(count("left")).isZero();
        assertImported("left", 2, 5, "success failed success stale");

        days.runs.save("extract", daily(2), "'timezone':'America/New_York'", SHORT);
        days.runs.save("left", AFTER_EXTRACT, SHORT);
        pipeline.until(6, 9);
        store.expireChainRuns();

        assertThat(pipeline.repair(2, 6)).containsExactly("left 03-03", "left 03-05");
    }

    @Test
    void aHealthyJobIsNotImportedAndKeepsItsDates() {
        days.runs.save("extract", daily(2));
        store.asPreviousRelease(() -> pipeline.until(4, 9));
        pipeline.maintain(Long.MAX_VALUE);
        assertThat(count("extract")).isZero();

        days.runs.save("extract", daily(2), "'timezone':'America/New_York'");

        assertThat(states("extract", 1, 4)).isEqualTo("unknown success success success");
    }

    @Test
    void anOlderFailureThatOutlastsLaterRunsIsUnknown() {
        days.runs.save("extract", daily(2), "'keep':{'runs':2}");
        days.failing.add("extract 03-02");
        store.asPreviousRelease(() -> {
            pipeline.until(2, 9);
            pipeline.rerun("extract", 2, false);
            pipeline.until(6, 9);
        });

        assertImported("extract", 2, 6, "unknown unknown unknown success success");
        assertThat(pipeline.repair(2, 6)).isEmpty();
    }

    @Test
    void anOlderSuccessIsUnknownIfItsParentsRerunIsGone() {
        days.runs.save("extract", daily(2), "'keep':{'runs':2}");
        days.runs.save("left", AFTER_EXTRACT);
        days.runs.save("publish", "'parent_job':'left'");
        store.asPreviousRelease(() -> {
            pipeline.until(3, 9);
            pipeline.rerun("extract", 2, true);
            pipeline.until(6, 9);
        });

        assertImported("publish", 2, 4, "unknown unknown success");
    }

    @Test
    void whatAnOlderVersionLeftOfARunOnSeveralNodesProvesNoSuccess() {
        bench.settings = bench.settings.keeping(3);
        days.runs.save("extract", daily(2), "'tags':{}");
        store.asPreviousRelease(() -> {
            pipeline.until(3, 9);
            // Its limit cut through a run.
            Execution oldest = Collections.min(bench.executions("extract"), Comparator.comparingLong(Execution::group));
            store.commit(new Batch().delete(bench.layout.keys().execution(oldest.job(), oldest.id())));
        });

        assertThat(bench.executions("extract")).hasSize(3);
        assertImported("extract", 2, 3, "unknown success");
    }

    @Test
    void anOlderBackfillOutlastsItsExecutions() {
        days.runs.save("extract", daily(2), "'keep':{'runs':1}");
        pipeline.outageUntil(4, 9);
        store.asPreviousRelease(() -> pipeline.during(() -> pipeline.backfill("extract", 2, 4, "")));

        assertImported("extract", 2, 4, "success success success");
    }

    @ParameterizedTest
    @CsvSource({"100,success failed", "1,unknown unknown"})
    void p51AStoredFailureIsUnknownIfAnOlderLeaderMayHaveRepairedIt(int kept, String expected) {
        days.runs.save("extract", daily(2), "'keep':{'runs':" + kept + ",'failures':" + kept + "}");
        days.failing.addAll(List.of("extract 03-02", "extract 03-03"));
        pipeline.until(3, 9);

        store.asPreviousRelease(() -> {
            pipeline.rerun("extract", 2, false);
            pipeline.until(5, 9);
        });

        assertImported("extract", 2, 3, expected);
    }

    /** So many hours from 10:00 on 1 March, of which the first fails at its last step. */
    private void hourly(int hours) {
        days.runs.save("extract", "'schedule':'@hourly'", SHORT);
        days.runs.save("left", AFTER_EXTRACT, SHORT);
        days.runs.save("right", "'needs':[{'job':'extract','on':'failure'}]");
        days.failing.add("left 03-01");
        pipeline.until(1, 12);
        pipeline.chains.run("extract", RunInput.NONE.withAt(march(1, 12)).withAlone(true));
        pipeline.work();
        Instant end = march(1, 10).plus(Duration.ofHours(hours));
        pipeline.until(
                end.atZone(ZoneOffset.UTC).getDayOfMonth(),
                end.atZone(ZoneOffset.UTC).getHour());
        store.expireChainRuns();
    }

    private VerdictState state(String job, int hour) {
        return pipeline.reader
                .verdicts()
                .reader()
                .of(bench.job(job), march(1, hour))
                .state();
    }

    @Test
    void p51OldSuccessesGoAndUndoneWorkStaysRepairable() {
        hourly(520);

        pipeline.maintain(Long.MAX_VALUE);

        assertThat(Stream.of("extract", "left", "right").map(this::count))
                .containsExactly(405, 403, 401); // the first job also has the records of the failed and the stale day
        assertThat(Stream.of(11, 12, 13).map(hour -> state("left", hour)))
                .containsExactly(VerdictState.FAILED, VerdictState.STALE, VerdictState.UNKNOWN);
        assertThat(state("right", 13)).isEqualTo(VerdictState.UNKNOWN);
        assertThat(pipeline.repair(1, 22)).containsExactly("left 03-01", "left 03-01");
    }

    @Test
    void p51BeyondTheStoresLimitDoneWorkGoesFirst() {
        hourly(100);

        pipeline.maintain(30_000);

        List<Entry> stored = new ArrayList<>();
        pipeline.reader.outcomes().entries("").forEachRemaining(stored::add);
        assertThat(stored.stream()
                        .mapToInt(entry -> entry.key().length() + entry.value().length)
                        .sum())
                .isBetween(20_000, 30_000);
        assertThat(pipeline.repair(1, 5)).containsExactly("left 03-01", "left 03-01");
    }

    @Test
    void aFollowerStaysStaleWhenItsParentsOutcomeIsTooOld() {
        days.runs.save("extract", daily(2), "'keep':{'age':'24h'}");
        days.runs.save("left", AFTER_EXTRACT);
        pipeline.until(3, 9);
        pipeline.rerun("extract", 2, true);
        pipeline.until(6, 9);

        pipeline.maintain(Long.MAX_VALUE);

        assertThat(states("extract", 2, 6)).isEqualTo("unknown unknown unknown unknown success");
        assertThat(states("left", 2, 3)).isEqualTo("stale success");
    }

    @Test
    void theOutcomesOfADeletedJobGoEvenIfItsNameIsUsedAgain() {
        days.runs.save("extract", daily(2));
        days.failing.add("extract 03-02");
        pipeline.until(2, 9);
        bench.delete("extract", false);
        days.runs.save("extract", daily(2));
        assertThat(pipeline.chains.keys(StoredKinds.OUTCOMES)).hasSize(1);

        pipeline.maintain(Long.MAX_VALUE);

        assertThat(pipeline.chains.keys(StoredKinds.OUTCOMES)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEditBeforeTheImportMovesNoDay(boolean executionsExpired) {
        String keep = executionsExpired ? "'keep':{'runs':1}" : "'keep':{'runs':100}";
        days.runs.save("extract", daily(2), keep);
        days.runs.save("left", AFTER_EXTRACT);
        days.failing.addAll(List.of("left 03-03", "extract 03-05"));
        store.asPreviousRelease(() -> pipeline.until(5, 9));

        days.runs.save("extract", daily(2), "'timezone':'America/New_York'", keep);

        assertImported("left", 2, 5, "success failed success not_reached");
        assertThat(pipeline.repair(2, 5)).containsExactlyInAnyOrder("left 03-03", "extract 03-05", "left 03-05");
    }

    @Test
    void changesThatNeverReachTheEngineAreFoundAgain() {
        days.runs.save("extract", daily(2));
        days.failing.add("extract 03-02");
        store.asPreviousRelease(() -> pipeline.until(2, 9));
        List<Function<Instant, Event>> sent = new ArrayList<>();
        OutcomeMaintainer maintainer = pipeline.reader.maintainer(Long.MAX_VALUE, sent::add);
        maintainer.advance(bench.now);
        maintainer.advance(bench.now.plusSeconds(10));
        assertThat(sent).hasSize(1);

        maintainer.advance(bench.now.plus(Duration.ofMinutes(11)));

        assertThat(sent).hasSize(2);
        bench.step(sent.get(1).apply(bench.now));
        assertThat(count("extract")).isOne();
    }

    @Test
    void aJobThatCannotBeImportedIsUnknownAndHoldsUpNoOther() {
        days.runs.save("extract", daily(2));
        days.runs.save("left", AFTER_EXTRACT);
        days.runs.save("rates", daily(3));
        days.failing.addAll(List.of("left 03-02", "rates 03-04"));
        pipeline.until(3, 9);
        store.asPreviousRelease(() -> {
            pipeline.rerun("extract", 2, false);
            pipeline.until(4, 9);
        });

        OutcomeMaintainer.Source failing = new OutcomeMaintainer.Source(
                pipeline.reader.outcomes(),
                () -> Stream.of("extract", "left", "rates").map(bench::job).toList(),
                name -> {
                    if (name.value().equals("left")) {
                        throw new ArithmeticException("a time beyond all years");
                    }
                    return bench.find(name.value());
                },
                (name, wanted) -> true,
                () -> pipeline.reader.verdicts().reader());
        new OutcomeMaintainer(failing, Long.MAX_VALUE, event -> bench.step(event.apply(bench.now))).advance(bench.now);

        assertThat(pipeline.reader.marker(bench.now).importSince()).isEmpty();
        assertThat(states("left", 2, 4)).isEqualTo("unknown unknown unknown");
        assertThat(states("rates", 2, 4)).isEqualTo("success success failed");
        assertThat(pipeline.repair(2, 4)).containsExactly("rates 03-04");
    }
}
