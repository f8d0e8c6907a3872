package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.undone.UndoneDayReader;
import io.dkron.core.verdict.RepairPlan;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pipeline as a file defines it: the head {@code p}, followed by {@code p-fetch} and {@code p-load} (protocol P55). */
class PipelineHeadTest {
    private static final String OWNED = "'metadata':{'dkron_pipeline':'p'}";
    private static final List<String> JOBS = List.of("p", "p-fetch", "p-load");

    private final VerdictBench pipeline = new VerdictBench();
    private final Bench bench = pipeline.bench;
    private final RunBench runs = pipeline.days.runs;

    private void saveHead(String start) {
        runs.save("p", OWNED, "'executor':'pipeline','overlap':'queue','tags':{}", start);
    }

    private void create(String start) {
        saveHead(start);
        runs.save("p-fetch", OWNED, "'parent_job':'p'");
        runs.save("p-load", OWNED, "'parent_job':'p-fetch'");
    }

    private JobStatus status() {
        return bench.job("p").state().status();
    }

    private RepairPlan plan(int from, int to) {
        return pipeline.planDays(JOBS, from, to, Caller.SYSTEM, Set.of());
    }

    private List<String> repair(int from, int to) {
        return pipeline.during(() -> pipeline.commands(plan(from, to)).forEach(Runnable::run));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void p55ItsStatusIsThatOfItsSteps(boolean withNewLeader) {
        create("'schedule':'@manually'");
        pipeline.chains.run("p", RunInput.NONE.withAt(march(1, 2)));
        pipeline.end(pipeline.chains.take("p-fetch"));
        if (withNewLeader) {
            runs.restart();
        }
        assertThat(status()).isEqualTo(JobStatus.RUNNING);
        assertThat(bench.job("p").state().successCount()).isZero();

        pipeline.days.failing.add("p-load 03-01");
        pipeline.work();
        assertThat(status()).isEqualTo(JobStatus.FAILED);
        assertThat(JobHealth.isFailing(bench.job("p"))).isTrue();

        assertThat(pipeline.during(() -> pipeline.resume(pipeline.chains.all().getFirst())))
                .containsExactly("p-load 03-01");
        assertThat(status()).isEqualTo(JobStatus.SUCCESS);
    }

    @Test
    void aBackfillOfTheFailedDayClearsTheFailureOnlyWhenItsStepsHaveSucceeded() {
        create(daily(2));
        pipeline.days.failing.add("p-load 03-02");
        pipeline.until(2, 12);

        pipeline.backfill("p", 2, 2, "'chain':true");
        assertThat(status()).isEqualTo(JobStatus.RUNNING);
        pipeline.work();
        assertThat(status()).isEqualTo(JobStatus.SUCCESS);
    }

    @Test
    void itDoesNotStayRunningIfItsChainRunIsGone() {
        create("'schedule':'@manually'");
        pipeline.chains.run("p", RunInput.NONE);

        new StoreEditor(bench).deleteChainRuns(any -> true);
        runs.restart();

        assertThat(status()).isEqualTo(JobStatus.CANCELLED);
    }

    @Test
    void chainRunsQueueBehindEachOther() {
        create("'schedule':'@manually'");

        assertThat(pipeline.during(() ->
                        List.of(1, 2).forEach(day -> pipeline.chains.run("p", RunInput.NONE.withAt(march(day, 2))))))
                .containsExactly("p-fetch 03-01", "p-load 03-01", "p-fetch 03-02", "p-load 03-02");
    }

    @Test
    void queueingDoesNotMeanThatTheStepsShareFiles() {
        create(daily(2));
        pipeline.days.failing.addAll(List.of("p-load 03-02", "p-load 03-03"));
        pipeline.until(4, 12);

        assertThat(repair(2, 4)).containsExactly("p-load 03-02", "p-load 03-03");
    }

    @Test
    void anIntervalAfterTheLastRunCountsFromTheEndOfTheSteps() {
        create("'schedule':'@after 1h'");
        bench.pass(Duration.ofHours(1));
        bench.pass(Duration.ofMinutes(30));

        pipeline.work();

        assertThat(bench.job("p").state().next().orElseThrow()).isAfter(bench.now.plus(Duration.ofMinutes(59)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'schedule':'0 0 6 * * *'",
                "'schedule':'0 0 18 * * *','timezone':'Asia/Tokyo'",
                "'schedule':'0 0 1 * * *','timezone':'Asia/Tokyo'"
            })
    void aDayThatAnEarlierTimePassesOverIsMissed(String edited) {
        create(daily(18));
        pipeline.until(3, 12);

        saveHead(edited);

        assertThat(repair(2, 3)).containsExactly("p-fetch 03-03", "p-load 03-03");
        assertThat(repair(2, 3)).isEmpty();
        assertThat(pipeline.during(() -> pipeline.until(4, 12))).containsExactly("p-fetch 03-04", "p-load 03-04");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'schedule':'0 0 18 * * *'", "'schedule':'0 0 6 * * *','timezone':'America/Los_Angeles'"})
    void aLaterTimeDoesNotRunADayAgain(String edited) {
        create(daily(6));
        pipeline.until(3, 12);

        saveHead(edited);
        saveHead(edited + ",'disabled':true");
        saveHead(edited);
        runs.restart();

        assertThat(pipeline.during(() -> pipeline.until(4, 23))).containsExactly("p-fetch 03-04", "p-load 03-04");
    }

    @Test
    void anUndoneDayIsListedHoweverOldItIs() {
        create(daily(2));
        pipeline.days.failing.add("p-load 03-02");
        pipeline.until(3, 12);

        assertThat(new UndoneDayReader(pipeline.reader.verdicts(), bench.now.plus(Duration.ofDays(100)))
                        .read(JOBS.stream().map(bench::job).toList()))
                .containsOnlyKeys(new JobName("p-load"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLaterTimeDoesNotRunABackfilledDayAgainButOneThatWasOnlyTried(boolean isBackfilled) {
        pipeline.until(3, 12);
        create(daily(isBackfilled ? 6 : 15));
        pipeline.during(() -> {
            if (isBackfilled) {
                pipeline.backfill("p", 3, 3, "'chain':true");
            } else {
                pipeline.chains.run("p", RunInput.NONE);
            }
        });

        saveHead(daily(18));

        assertThat(pipeline.during(() -> pipeline.until(3, 23))).hasSize(isBackfilled ? 0 : 2);
    }

    @Test
    void aRepairLeavesTheStepsOfADisabledPipeline() {
        create(daily(2));
        pipeline.days.failing.add("p-load 03-02");
        pipeline.until(2, 12);

        saveHead(daily(2) + ",'disabled':true");

        assertThat(repair(2, 2)).isEmpty();
        assertThat(plan(2, 2).left()).extracting(RepairPlan.Left::why).containsExactly("its pipeline is disabled");
    }

    @Test
    void eachOfManyPipelinesInOneChainRunGetsItsOwnStatus() {
        create(daily(2));
        List<String> names = IntStream.range(0, 40).mapToObj(i -> "q" + i).toList();
        for (String name : names) {
            String owned = "'metadata':{'dkron_pipeline':'" + name + "'}";
            runs.save(name, owned, "'executor':'pipeline','parent_job':'p-load'");
            runs.save(name + "-a", owned, "'parent_job':'" + name + "'");
        }
        pipeline.days.failing.add("q7-a 03-02");

        pipeline.until(2, 12);

        assertThat(status()).isEqualTo(JobStatus.SUCCESS);
        assertThat(names)
                .filteredOn(name -> bench.job(name).state().status() != JobStatus.SUCCESS)
                .containsExactly("q7");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletingAStaleStepDoesNotCompleteItsDay(boolean isRepairedBefore) {
        create(daily(2));
        pipeline.until(2, 12);
        pipeline.rerun("p-fetch", 2, true);
        if (isRepairedBefore) {
            assertThat(repair(2, 2)).containsExactly("p-load 03-02");
        }

        bench.delete("p-load", false);

        assertThat(plan(2, 2).changed()).hasSize(isRepairedBefore ? 0 : 1);
    }

    private void rename(String step, String parent) {
        runs.save(step + "2", OWNED, "'parent_job':'" + parent + "'");
        assertThat(bench.delete(step, false).done()).isTrue();
    }

    /** Asserts that the day asks where to start, and that it is done after the offered start. Returns what has run. */
    private List<String> repairAsOffered(String... jobs) {
        Supplier<RepairPlan> plain = () -> pipeline.planDays(List.of(jobs), 2, 2, Caller.SYSTEM, Set.of());
        assertThat(plain.get().starts()).isEmpty();
        assertThat(plain.get().changed()).hasSize(1);
        Set<String> start = plain.get().changed().getFirst().start().stream()
                .map(step -> step.job().value())
                .collect(Collectors.toSet());
        List<String> ran =
                pipeline.during(() -> pipeline.commands(pipeline.planDays(List.of(jobs), 2, 2, Caller.SYSTEM, start))
                        .forEach(Runnable::run));
        assertThat(plain.get().changed()).isEmpty();
        assertThat(plain.get().starts()).isEmpty();
        return ran;
    }

    @Test
    void aSecondRunAloneDoesNotHideWhatTheFirstHasLeftUndone() {
        create(daily(2));
        runs.save("p-rates", OWNED, "'parent_job':'p'");
        runs.save("p-send", OWNED, "'parent_job':'p-rates'");
        pipeline.until(2, 12);
        pipeline.rerun("p-fetch", 2, true);
        rename("p-load", "p-fetch");
        pipeline.rerun("p-rates", 2, true);
        pipeline.maintain(Long.MAX_VALUE);

        assertThat(repairAsOffered("p", "p-fetch", "p-rates", "p-load2", "p-send"))
                .containsExactlyInAnyOrder("p-load2 03-02", "p-send 03-02");
    }

    @ParameterizedTest
    @ValueSource(strings = {"p-fetch", "p-load"})
    void renamingAStepThatFailedInARerunDoesNotCompleteItsDay(String rerun) {
        create(daily(2));
        pipeline.until(2, 12);
        pipeline.days.failing.add("p-load 03-02");
        pipeline.rerun(rerun, 2, false);

        rename("p-load", "p-fetch");

        assertThat(repairAsOffered("p", "p-fetch", "p-load2")).containsExactly("p-load2 03-02");
    }

    @Test
    void renamingAStepThatRanAloneDoesNotMakeItsFollowersCurrent() {
        create(daily(2));
        pipeline.until(2, 12);
        pipeline.rerun("p-fetch", 2, true);

        runs.save("p-fetch2", OWNED, "'parent_job':'p'");
        runs.save("p-load", OWNED, "'parent_job':'p-fetch2'");
        bench.delete("p-fetch", false);

        assertThat(repairAsOffered("p", "p-fetch2", "p-load")).containsExactly("p-fetch2 03-02", "p-load 03-02");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'join_period':'day'", "'retries':0"})
    void renamingAStaleStepBelowAJoinOfTwoPipelinesDoesNotCompleteItsDay(String join) {
        create(daily(2));
        runs.save("rates", daily(3));
        pipeline.withoutResult.addAll(List.of("p-load", "rates"));
        runs.save("sum", "'needs':[{'job':'p-load'},{'job':'rates'}]", join);
        runs.save("mail", "'parent_job':'sum'");
        pipeline.until(2, 12);
        pipeline.rerun("sum", 2, true);

        rename("mail", "sum");

        assertThat(repairAsOffered("p", "rates", "p-fetch", "p-load", "sum", "mail2"))
                .containsExactly("mail2 03-02");
    }

    @Test
    void itFailsWithoutSteps() {
        saveHead(daily(2));
        pipeline.until(2, 12);

        assertThat(status()).isEqualTo(JobStatus.FAILED);
    }

    @Test
    void itCannotRunAloneAndOnlyItsStepsFollowIt() {
        create(daily(2));

        assertThat(runs.queue.ask(request -> new Event.Run(
                        bench.now,
                        request,
                        new JobName("p"),
                        false,
                        RunInput.NONE.withAlone(true),
                        false,
                        false,
                        Condition.NONE)))
                .isInstanceOf(Outcome.Invalid.class);
        assertThat(bench.save(JobDefinition.named("other").parent(new JobName("p"))))
                .isInstanceOf(Outcome.Invalid.class);
        assertThat(bench.orders).isEmpty();
    }

    @Test
    void aScopeOfItsStepsCoversItAndNoOtherJobOfThatName() {
        create(daily(2));
        Caller editor =
                new Caller("anna", List.of(Grant.parse("edit@role=etl:p-*").orElseThrow()));
        JobDefinition head = bench.job("p").definition();

        assertThat(editor.grantsToSave(head)).hasSize(1);
        assertThat(editor.may(Role.READ, head.with().executor("shell").build())).isFalse();
        assertThat(Grant.covers("p-f*", head)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 18})
    void aPipelineThatGetsAHeadKeepsItsFailedAndMissedDays(int hour) {
        runs.save("p-fetch", OWNED, daily(2));
        runs.save("p-load", OWNED, "'parent_job':'p-fetch'");
        pipeline.days.failing.addAll(List.of("p-fetch 03-02", "p-load 03-03"));
        pipeline.until(4, 12);
        pipeline.outageUntil(6, 12);

        saveHead(daily(hour));
        runs.save("p-fetch", OWNED, "'parent_job':'p'");

        assertThat(pipeline.during(() -> pipeline.until(7, 23))).containsExactly("p-fetch 03-07", "p-load 03-07");
        assertThat(repair(2, 7))
                .containsExactlyInAnyOrder(
                        "p-fetch 03-02",
                        "p-load 03-02",
                        "p-load 03-03",
                        "p-fetch 03-05",
                        "p-load 03-05",
                        "p-fetch 03-06",
                        "p-load 03-06");
        assertThat(repair(2, 7)).isEmpty();
        assertThat(plan(2, 7).left()).isEmpty();
    }
}
