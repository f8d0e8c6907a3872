package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.store.MemoryStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs for past instants beside today's (protocol P40). */
class RerunTest {
    private final PipelineBench days = new PipelineBench();
    private final RunBench runs = days.runs;
    private final ChainBench chains = days.chains;
    private final Bench bench = days.bench;

    private void pipeline(String extract, String load) {
        runs.save("extract", daily(2), extract);
        runs.save("load", "'parent_job':'extract'", load);
    }

    private void pipeline() {
        pipeline("'retries':0", "'retries':0");
    }

    private List<String> running() {
        return bench.orders.stream()
                .map(order -> order.job() + " " + PipelineBench.date(order))
                .toList();
    }

    @Test
    void aFollowerWithoutAZoneGetsTheDateOfItsRoot() {
        pipeline("'timezone':'Asia/Tokyo'", "'timezone':'America/New_York'");
        runs.save("mail", "'parent_job':'load'");
        days.until(1, 17);
        days.rerun("mail", march(1, 17));
        assertThat(days.succeeded).map(PipelineBench::date).containsExactly("03-02", "03-01", "03-02", "03-02");
    }

    @ParameterizedTest
    @CsvSource({"extract,skip", "extract,queue_one", "extract,replace", "load,skip", "load,queue", "load,replace"})
    void p40ResumesWaitTheirTurnAndReplaceNothing(String job, String overlap) {
        pipeline("'overlap':'" + overlap + "'", "'overlap':'" + overlap + "'");
        days.failing.addAll(List.of(job + " 03-02", job + " 03-03"));
        days.until(4, 1);
        bench.pass(Duration.ofHours(1));
        if (job.equals("load")) {
            chains.succeed("extract", Map.of("DAY", "03-04"));
        }
        days.resume(days.chain("extract", march(2, 2)));
        days.resume(days.chain("extract", march(3, 2)));
        runs.restart();

        assertThat(running()).containsExactly(job + " 03-04");
        assertThat(bench.executions(job)).noneMatch(Execution::cancelAsked);
        days.work();
        assertThat(days.computed("load")).containsExactly("03-04", "03-02", "03-03");
    }

    @Test
    void aRerunDoesNotMakeTodaysRunSkip() {
        pipeline("'overlap':'skip'", "'overlap':'skip'");
        days.until(2, 1);
        days.start("extract", march(1, 2));
        days.until(2, 2);
        assertThat(days.computed("load")).containsExactly("03-01", "03-02");
    }

    @Test
    void theFollowerOfASlowRunDoesNotReplaceThatOfANewerOne() {
        pipeline("'retries':0", "'overlap':'replace'");
        bench.run("extract");
        RunOrder slow = chains.take("extract");
        bench.pass(Duration.ofMinutes(1));
        bench.run("extract");
        chains.succeed("extract");
        chains.report(slow, 0, Map.of());
        assertThat(bench.executions("load")).singleElement().matches(run -> !run.cancelAsked());
        assertThat(runs.queue.stored()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"extract", "load"})
    void p40OnlyASuccessForTodayMeetsItsDeadlineAndClearsItsFailure(String job) {
        String expect = "'expect':{'done_by':'06:00'}";
        pipeline(expect, expect);
        days.failing.addAll(List.of(job + " 03-02", job + " 03-04"));
        days.until(4, 3);
        days.resume(days.chain("extract", march(2, 2)));
        days.until(4, 7);
        days.rerun("extract", march(3, 2));

        assertThat(bench.job(job).state().status()).isEqualTo(JobStatus.FAILED);
        assertThat(JobHealth.isFailing(bench.job(job))).isTrue();
        assertThat(bench.job(job).state().lastGroups())
                .hasSize(5)
                .last()
                .extracting(RecentGroup::status)
                .isEqualTo(JobStatus.SUCCESS);
        assertThat(bench.job(job).state().watch().isOpen(Alert.Kind.DONE_BY)).isTrue();

        days.rerun("extract", march(4, 0));
        assertThat(bench.job(job).state().status()).isEqualTo(JobStatus.SUCCESS);
        assertThat(bench.job(job).state().watch().isOpen(Alert.Kind.DONE_BY)).isFalse();
    }

    @Test
    void aRerunForYesterdayAtNoonDoesNotMeetTheDeadlineOfAFollowerThatWasNotReachedToday() {
        pipeline("'retries':0", "'expect':{'done_by':'06:00'}");
        days.failing.add("extract 03-03");
        days.until(3, 3);
        days.rerun("extract", march(2, 12));
        days.until(3, 7);
        assertThat(bench.job("load").state().watch().isOpen(Alert.Kind.DONE_BY)).isTrue();
    }

    @Test
    void aStepAddedMeanwhileLeavesTheChainRunIncompleteUntilItIsResumed() {
        days.notifying();
        pipeline();
        runs.save("slow", "'parent_job':'extract'");
        bench.run("extract");
        chains.succeed("extract");
        chains.succeed("load", Map.of("DAY", "x"));
        runs.save("mail", "'parent_job':'load'");
        runs.save("undo", "'needs':[{'job':'load','on':'failure'}]");
        runs.save("off", "'parent_job':'load','disabled':true");
        days.work();
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.INCOMPLETE);
        assertThat(days.headlines())
                .singleElement()
                .asString()
                .contains(
                        "Incomplete: extract",
                        "left out mail (added)",
                        chains.newest().id());

        chains.resume();
        days.work();
        assertThat(days.computed("mail")).containsExactly("03-01 with x");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }

    @Test
    void theRerunOfOneBranchIsIncompleteAndResumesAtTheCommonRoot() {
        pipeline();
        runs.save("other", "'parent_job':'extract'");
        runs.save("join", "'needs':[{'job':'load'},{'job':'other'}]");
        days.rerun("load", march(0, 2));
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.INCOMPLETE);

        chains.resume();
        days.work();
        assertThat(days.succeeded)
                .map(order -> order.job().value())
                .containsExactly("load", "extract", "load", "other", "join");
        assertThat(days.computed("join")).containsExactly("02-28");
        assertThat(chains.all()).map(ChainRun::state).containsExactly(ChainRun.State.SUCCESS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void aResumeFromAStepRepeatsOnlyThatBranchWithItsInputsWhoeverLeads(int commits) {
        bench.settings = Bench.batching(bench.settings, 1);
        runs.restart();
        pipeline("'params':{'region':{'default':'eu'}}", "'params':{'region':{'inherit':true}}");
        runs.save("mail", "'parent_job':'load'");
        runs.save("other", "'parent_job':'extract'");
        days.failing.add("other 02-01");
        days.backfill("extract", "2026-02-01", "2026-02-01", "'params':{'region':'us'}");

        bench.holdCommits = true;
        bench.step(new Event.ResumeChainRun(
                bench.now, bench.request(), chains.stored.records(chains.newest()), Optional.of(new JobName("load"))));
        chains.commit(commits);
        bench.holdCommits = false;
        runs.restart();

        assertThat(running()).containsExactly("load 02-01");
        assertThat(chains.order("load").variables().environment())
                .containsEntry("DKRON_FROM_EXTRACT_DAY", "02-01")
                .containsEntry("DKRON_PARAM_REGION", "us");
        days.work();
        assertThat(days.computed("mail")).containsExactly("02-01", "02-01");
    }

    @Test
    void aResumeAtTheCommonRootWaitsForItsChainRunsAndKeepsTheValuesOfTheBranch() {
        String region = "'params':{'region':{'default':'eu'}}";
        pipeline(region + ",'overlap':'queue','overlap_scope':'chain'", region);
        runs.save("other", "'parent_job':'extract'");
        runs.save("join", "'needs':[{'job':'load'},{'job':'other'}]");
        chains.run("load", RunInput.NONE.withAt(march(0, 2)).withParams(new TreeMap<>(Map.of("region", "us"))));
        days.work();
        bench.run("extract");
        List.of("extract", "load", "other").forEach(chains::succeed);

        days.resume(days.chain("load", march(0, 2)));
        assertThat(running()).containsExactly("join 03-01");
        chains.succeed("join");
        assertThat(chains.order("extract").variables().params()).containsEntry("region", "us");
    }

    @Test
    void aFollowerThatLostItsParentDoesNotTakeThePlaceOfTheCommonRoot() {
        pipeline("'overlap':'queue','overlap_scope':'chain'", "'retries':0");
        runs.save("archive", "'parent_job':'load'");
        runs.save("other", "'parent_job':'extract'");
        runs.save("join", "'needs':[{'job':'load'},{'job':'other'}]");
        days.rerun("load", march(0, 2));
        days.resume(days.chain("load", march(0, 2)));
        runs.save("archive");
        days.work();

        days.resume(days.chain("load", march(0, 2)), "extract");
        chains.succeed("extract");
        days.start("extract", march(1, 0));

        assertThat(running()).containsExactly("load 02-28", "other 02-28");
    }

    @Test
    void readersKnowThatAResumeWaitsForARootThatItsJobNoLongerFollows() {
        pipeline("'overlap':'queue','overlap_scope':'chain'", "'retries':0");
        days.failing.add("load 02-28");
        days.rerun("extract", march(0, 2));
        bench.run("extract");
        days.resume(days.chain("extract", march(0, 2)));

        runs.save("load");

        assertThat(running()).containsExactly("extract 03-01");
        assertThat(new BenchReader(bench, chains.stored).queued(Caller.SYSTEM))
                .singleElement()
                .satisfies(item -> assertThat(item.waitsFor()).containsExactly("overlap"));
    }

    @Test
    void readersAssumeThatAResumeWaitsForItsRootWhileChainRunsCannotBeRead() {
        pipeline("'overlap':'queue','overlap_scope':'chain'", "'retries':0");
        days.failing.add("load 02-28");
        days.rerun("extract", march(0, 2));
        bench.run("extract");
        days.resume(days.chain("extract", march(0, 2)));
        MemoryStore away = new MemoryStore();
        away.up(false);

        assertThat(new BenchReader(bench, new ChainRunRepository(away, bench.layout.keys())).queued(Caller.SYSTEM))
                .singleElement()
                .satisfies(item -> assertThat(item.waitsFor()).containsExactly("overlap"));
    }

    @Test
    void aJoinThatWasDisabledIsNotResumedWithoutItsParent() {
        pipeline();
        runs.save("other", "'parent_job':'extract'");
        runs.save("join", "'needs':[{'job':'load'},{'job':'other'}],'disabled':true");
        days.runNow("load");
        bench.toggle("join");

        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
        assertThat(chains.resume()).isInstanceOf(Outcome.NotResumable.class);
        assertThat(running()).isEmpty();
    }

    @Test
    void aSuccessCanBeResumedOnlyFromAStepThatItReached() {
        pipeline();
        runs.save("undo", "'needs':[{'job':'load','on':'failure'}]");
        days.runNow("extract");
        assertThat(days.resume(chains.newest(), "nobody")).isInstanceOf(Outcome.Invalid.class);
        assertThat(days.resume(chains.newest(), "undo")).isInstanceOf(Outcome.NotResumable.class);
        days.resume(chains.newest(), "load");
        assertThat(running()).containsExactly("load 03-01");
    }

    @Test
    void anInheritedValueMustObeyTheFollowersOwnRules() {
        pipeline(
                "'params':{'region':{'default':'mars'}}",
                "'params':{'region':{'inherit':true,'default':'eu','pattern':'eu|us'}}");
        days.runNow("extract");
        assertThat(days.computed("load")).isEmpty();
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.FAILED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"skip", "queue"})
    void withTheScopeChainBackfillsResumesAndFiringsRunOneDayAtATime(String overlap) {
        pipeline("'overlap':'" + overlap + "','overlap_scope':'chain'", "'retries':0");
        days.failing.add("load 03-02");
        days.until(3, 1);
        days.startBackfill("extract", "2026-02-01", "2026-02-02", "'parallel':2");
        chains.succeed("extract");
        days.resume(days.chain("extract", march(2, 2)));
        bench.pass(Duration.ofHours(1));

        for (String next :
                List.of("load 02-01", "load 03-02", "extract 03-03", "load 03-03", "extract 02-02", "load 02-02")) {
            assertThat(running()).containsExactly(next);
            runs.restart();
            bench.finishAll(ExecutionState.SUCCESS);
        }
    }

    @ParameterizedTest
    @CsvSource({"skip,false", "replace,true"})
    void withTheScopeChainAFiringSkipsOrReplacesWhileAFollowerRuns(String overlap, boolean replaces) {
        pipeline("'overlap':'" + overlap + "','overlap_scope':'chain'", "'retries':0");
        days.until(2, 1);
        bench.run("extract");
        chains.succeed("extract");
        bench.pass(Duration.ofHours(1));

        assertThat(running()).containsExactly("load 03-02");
        assertThat(bench.executions("load").get(0).cancelAsked()).isEqualTo(replaces);
        bench.finishAll(ExecutionState.CANCELLED);
        assertThat(running()).hasSize(replaces ? 1 : 0);
    }

    @Test
    void withTheScopeChainASuspendedFollowerOfABackfillDoesNotStopTheRoot() {
        pipeline("'overlap':'queue','overlap_scope':'chain'", "'retries':0");
        runs.queue.ask(request -> MaintenanceSamples.suspend(bench.now, request, "load", Optional.empty()));
        days.backfill("extract", "2026-02-01", "2026-02-01");
        days.until(2, 3);
        assertThat(days.computed("extract")).containsExactly("02-01", "03-02");
    }

    @Test
    void withTheScopeChainARunForAnotherDayWaitsForTodays() {
        pipeline("'overlap':'replace','overlap_scope':'chain'", "'retries':0");
        bench.run("extract");
        chains.succeed("extract");
        days.start("extract", march(0, 2));
        assertThat(running()).containsExactly("load 03-01");
        days.work();
        assertThat(days.computed("load")).containsExactly("03-01", "02-28");
    }

    @Test
    void missedInstantsAreMadeUpOneByOneInAnyOrder() {
        pipeline();
        days.outageUntil(6, 9);
        days.rerun("extract", march(4, 0));
        days.failing.add("extract 03-03");
        days.backfill("extract", "2026-03-01", "2026-03-31", "'only':'missed'");
        assertThat(days.missed("extract")).containsExactly(march(3, 2));
        assertThat(JobHealth.isMissed(bench.job("extract"))).isTrue();

        days.backfill("extract", "2026-03-01", "2026-03-31", "'only':'failed'");
        assertThat(days.computed("load")).containsExactly("03-04", "03-02", "03-05", "03-06", "03-03");
        assertThat(JobHealth.isMissed(bench.job("extract"))).isFalse();
        assertThat(bench.job("extract").state().recent())
                .map(RecentGroup::status)
                .containsExactly(JobStatus.SUCCESS);
        assertThat(bench.job("extract").state().missed())
                .containsExactly(new MissedFirings(MissedFirings.Reason.DOWN, 5, march(2, 2), march(6, 2)).asMadeUp());
    }

    @Test
    void aResumeMakesUpAFollowerThatLeftTheQueue() {
        pipeline("'retries':0", "'overlap':'queue','queue_timeout':'1m'");
        bench.run("load");
        days.start("extract", march(1, 2));
        chains.succeed("extract");
        days.until(1, 11);
        assertThat(days.missed("load")).hasSize(1);
        chains.resume();
        days.work();
        assertThat(days.missed("load")).isEmpty();
    }

    @Test
    void refusedDeliveriesDoNotHideSuspendedFiringsFromABackfill() {
        pipeline(RunBench.HOOK, "'retries':0");
        runs.queue.ask(request -> MaintenanceSamples.suspend(bench.now, request, "*", Optional.of(march(4, 8))));
        for (int day = 2; day <= 4; day++) {
            runs.deliver("extract", "d" + day);
            days.until(day, 9);
        }
        days.backfill("extract", "2026-03-01", "2026-03-31", "'only':'missed'");
        assertThat(days.computed("extract")).containsExactly("03-02", "03-03", "03-04");
    }

    @Test
    void failedInstantsAreNamedAndRepeatedOnceWithTheSameParameters() {
        days.notifying();
        pipeline("'params':{'region':{'default':'eu'}}", "'retries':0");
        String us = "'params':{'region':'us'}";
        days.failing.add("load 02-02");
        days.backfill("extract", "2026-02-01", "2026-02-03", us);
        assertThat(days.headlines())
                .singleElement()
                .asString()
                .startsWith("Failed: load, the backfill for 2026-02-02 02:00:00");
        assertThat(days.startBackfill("extract", "2026-02-01", "2026-02-03", "'only':'failed'"))
                .isInstanceOf(Outcome.Invalid.class);

        for (int hour = 11; hour <= 12; hour++) {
            days.until(1, hour);
            days.backfill("extract", "2026-02-01", "2026-02-03", "'only':'failed'", us);
        }
        assertThat(days.computed("load")).containsExactly("02-01", "02-03", "02-02");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'only':'failed'", "'only':''"})
    void anInstantThatAResumeRepairedIsNotRepeatedUnlessAWholeBackfillFailedOnItAgain(String second) {
        pipeline();
        days.failing.add("load 02-02");
        days.backfill("extract", "2026-02-02", "2026-02-02");
        ChainRun first = chains.newest();
        days.until(1, 11);
        days.failing.add("load 02-02");
        days.backfill("extract", "2026-02-02", "2026-02-02", second);
        days.resume(first);
        days.work();
        assertThat(days.computed("load")).hasSize(1);
        List<Backfill> all =
                List.copyOf(RecordSet.read(bench.store, bench.layout.keys(), List.of(StoredKinds.BACKFILLS))
                        .of(StoredKinds.BACKFILLS)
                        .values());
        BackfillHistory history =
                new BackfillHistory(all, id -> StoredKinds.BACKFILL_PLANS.find(bench.store, bench.layout.keys(), id));
        assertThat(all).flatMap(history::madeUp).hasSize(second.contains("failed") ? 1 : 0);

        days.until(1, 12);
        days.backfill("extract", "2026-02-02", "2026-02-02", "'only':'failed'");
        assertThat(days.computed("load")).hasSize(second.contains("failed") ? 1 : 2);
    }
}
