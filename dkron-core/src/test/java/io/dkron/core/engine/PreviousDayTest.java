package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.situation.SituationReason;
import io.dkron.core.verdict.PreviousDayRule;
import io.dkron.core.verdict.RepairPlan;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The head {@code p} has {@code after_previous}, and is followed by {@code p-fetch} and {@code p-load}. Its first day is 2 March. */
class PreviousDayTest {
    private static final String OWNED = "'metadata':{'dkron_pipeline':'p'}";
    private static final List<String> JOBS = List.of("p", "p-fetch", "p-load");

    private final VerdictBench pipeline = new VerdictBench();
    private final Bench bench = pipeline.bench;
    private final RunBench runs = pipeline.days.runs;

    @BeforeEach
    void create() {
        saveHead(daily(2));
        runs.save("p-fetch", OWNED, "'parent_job':'p'");
        runs.save("p-load", OWNED, "'parent_job':'p-fetch'");
    }

    private void saveHead(String fields) {
        runs.save("p", OWNED, "'executor':'pipeline','overlap':'queue','after_previous':true,'tags':{}", fields);
    }

    private PreviousDayRule rule() {
        return new PreviousDayRule(pipeline.reader.verdicts().reader());
    }

    private List<QueueSnapshot.Item> queued() {
        return pipeline.reader.queued(Caller.SYSTEM);
    }

    /** As the leader's server does, until no further run may start. */
    private void release() {
        for (int pass = queued().size(); pass > 0; pass--) {
            PreviousDayRule rule = rule();
            queued().stream()
                    .filter(item -> rule.awaitedBy(item.run(), item.job()).isEmpty())
                    .toList()
                    .forEach(item -> bench.step(
                            new Event.PreviousDayDone(bench.now, item.run().id())));
            pipeline.work();
        }
    }

    private void until(int day) {
        for (int each = bench.now.atZone(UTC).getDayOfMonth(); each <= day; each++) {
            pipeline.until(each, 12);
            release();
        }
    }

    private List<String> awaited() {
        return queued().stream()
                .map(item -> rule().awaitedBy(item.run(), item.job())
                        .map(day -> day.repairCommand().orElse(day.name()))
                        .orElse("nothing"))
                .toList();
    }

    private List<String> loaded() {
        return pipeline.processes.stream()
                .filter(process -> process.job().equals("p-load") && process.success())
                .map(VerdictBench.Process::day)
                .toList();
    }

    private RepairPlan plan(int from, int to) {
        return pipeline.planDays(JOBS, from, to, Caller.SYSTEM, Set.of());
    }

    private void repair(int from, int to) {
        pipeline.commands(plan(from, to)).forEach(Runnable::run);
        pipeline.work();
        release();
    }

    private static String repairOf(int day) {
        return "dkron chain repair p --from 2026-03-0%1$d --to 2026-03-0%1$d".formatted(day);
    }

    @Test
    void aFailedDayHoldsTheLaterOnesUntilItIsRepaired() {
        pipeline.days.failing.add("p-load 03-03");
        until(5);

        assertThat(loaded()).containsExactly("03-02");
        assertThat(awaited()).containsExactly(repairOf(3), "2026-03-04");
        SituationReason why = pipeline.reader
                .situations(Caller.SYSTEM)
                .reasons(bench.job("p"))
                .getFirst();
        assertThat(why.message()).endsWith("it runs only after 2026-03-03, which is not done.");
        assertThat(why.details().get("advice").toString()).contains(repairOf(3));
        assertThat(rule().advances(pipeline.verdict("p", 4))).isFalse();

        pipeline.commands(plan(3, 3)).forEach(Runnable::run);
        assertThat(awaited()).containsExactly("2026-03-03", "2026-03-04");
        assertThat(rule().advances(pipeline.verdict("p", 3))).isTrue();
        pipeline.work();
        assertThat(rule().advances(pipeline.verdict("p", 4))).isTrue();
        release();

        assertThat(loaded()).containsExactly("03-02", "03-03", "03-04", "03-05");
    }

    private List<String> alerts() {
        bench.pass(Duration.ofSeconds(30));
        return bench.job("p").state().watch().open(Alert.Kind.WORK_STALLED).map(Alert::text).stream()
                .toList();
    }

    private void reportStuck() {
        Map<JobName, String> causes = new HashMap<>();
        queued().forEach(item -> rule().awaitedBy(item.run(), item.job())
                .flatMap(PreviousDayRule.Awaited::stall)
                .ifPresent(text -> causes.put(item.job().name(), text)));
        bench.step(new Event.PreviousDaysStuck(bench.now, causes));
    }

    @Test
    void daysThatWaitForAPersonOpenAnAlertWhichOutlastsAFailover() {
        pipeline.days.failing.add("p-load 03-02");
        until(2);
        reportStuck();
        assertThat(alerts()).isEmpty();
        until(4);
        reportStuck();
        assertThat(alerts()).singleElement().asString().endsWith(repairOf(2));

        bench.restart(Reason.NO_LEADER);
        assertThat(alerts()).singleElement().asString().endsWith(repairOf(2));

        pipeline.commands(plan(2, 2)).forEach(Runnable::run);
        reportStuck();
        assertThat(alerts()).isEmpty();
    }

    @Test
    void aMarkedOrToleratedFailureHoldsNothing() {
        pipeline.days.failing.addAll(List.of("p-load 03-02", "p-load 03-03"));
        until(3);
        runs.save("p-load", OWNED, "'parent_job':'p-fetch','allow_failure':true");

        pipeline.mark(pipeline.chains.all().getFirst(), "p-load");
        until(4);

        assertThat(loaded()).containsExactly("03-04");
    }

    @Test
    void aJobThatOnlyFollowsThePipelineHoldsNothing() {
        runs.save("mail", "'parent_job':'p-load'");
        pipeline.days.failing.add("mail 03-02");

        until(3);

        assertThat(loaded()).containsExactly("03-02", "03-03");
    }

    @Test
    void aFailureStepThatHasRunDoesNotHoldARepairedDay() {
        runs.save("p-tell", OWNED, "'on_failure':true,'needs':[{'job':'p-load','on':'failure'}]");
        pipeline.days.failing.add("p-fetch 03-02");
        until(3);
        assertThat(pipeline.processes).anyMatch(process -> process.job().equals("p-tell"));

        repair(2, 2);

        assertThat(loaded()).containsExactly("03-02", "03-03");
    }

    @Test
    void daysThatWereNotDueAreLookedPast() {
        until(2);
        saveHead(daily(2) + ",'disabled':true");
        until(3);
        saveHead(daily(2));
        pipeline.days.failing.add("p-load 03-04");
        until(4);
        assertThat(queued()).isEmpty();

        saveHead(daily(2) + ",'disabled':true");
        until(6);
        saveHead(daily(2));
        until(7);

        assertThat(awaited()).containsExactly(repairOf(4));
    }

    @Test
    void aNewScheduleStillWaitsForTheLastDayOfTheOldOne() {
        pipeline.days.failing.add("p-load 03-02");
        until(2);

        saveHead("'schedule':'0 0 1,13 * * *','timezone':'UTC'");
        pipeline.until(2, 14);

        assertThat(awaited()).containsExactly(repairOf(2));
    }

    @Test
    void aCancelledDayHoldsTheNextAndItsRepairIncludesIt() {
        pipeline.days.failing.add("p-load 03-02");
        until(4);
        QueueSnapshot.Item third = queued().getFirst();

        runs.queue.ask(request -> new Event.CancelQueued(
                bench.now, request, third.job().name(), third.run().id()));
        repair(2, 2);

        assertThat(awaited()).containsExactly(repairOf(3) + " --include cancelled");
    }

    @Test
    void aDayWhoseStepIsRenamedAfterARestoreHasInterruptedItIsNotDone() {
        bench.pass(Duration.between(bench.now, PipelineBench.march(2, 2)));
        bench.step(
                new Event.PreviousDayDone(bench.now, queued().getFirst().run().id()));
        pipeline.chains.succeed("p-fetch");
        bench.orders.clear();
        new StoreEditor(bench).backUpAndRestore();
        bench.delete("p-load", false);
        runs.save("p-store", OWNED, "'parent_job':'p-fetch'");

        until(3);

        assertThat(awaited()).singleElement().asString().startsWith(repairOf(2));
    }

    @Test
    void aDayWhoseFailedStepIsGoneHoldsTheNext() {
        pipeline.days.failing.add("p-load 03-02");
        until(2);

        bench.delete("p-load", false);
        until(3);

        assertThat(awaited()).containsExactly(repairOf(2));
    }

    @Test
    void aRepairLeavesTheDaysAfterOneThatItDoesNotRepair() {
        pipeline.days.failing.add("p-load 03-02");
        until(2);
        saveHead(daily(2) + ",'misfire':'skip'");
        bench.now = march(4, 12);
        bench.restart(MissedFirings.Reason.DOWN);
        until(5);
        assertThat(awaited()).containsExactly(repairOf(4));

        RepairPlan later = plan(3, 4);
        assertThat(later.starts()).isEmpty();
        assertThat(later.left())
                .filteredOn(left -> left.verdict().job().value().equals("p"))
                .extracting(RepairPlan.Left::why)
                .containsExactly(
                        "it runs only after 2026-03-02, which is not done: " + repairOf(2),
                        "it runs only after 2026-03-03, which is not done: " + repairOf(3));

        repair(2, 4);
        release();
        release();

        assertThat(loaded()).containsExactly("03-02", "03-03", "03-04", "03-05");
    }

    @Test
    void aDayThatARestoreHasLostHoldsTheNext() {
        until(2);
        bench.now = march(3, 12);
        bench.restart(MissedFirings.Reason.ROLLBACK);

        until(4);

        assertThat(awaited()).containsExactly(repairOf(3) + " --include unknown");
    }

    @Test
    void aStepThatIsNotDoneInTimeOpensItsAlertAndAPersonCanStartTheDay() {
        until(2);
        pipeline.days.failing.add("p-load 03-03");
        runs.save("p-fetch", OWNED, "'parent_job':'p','expect':{'done_by':'13:00'}");
        until(3);
        pipeline.until(4, 14);
        assertThat(bench.job("p-fetch").state().watch().isOpen(Alert.Kind.DONE_BY))
                .isTrue();
        QueueSnapshot.Item held = queued().getFirst();

        runs.queue.ask(request -> new Event.StartQueued(
                bench.now, request, held.job().name(), held.run().id()));
        pipeline.work();

        assertThat(loaded()).containsExactly("03-02", "03-04");
    }

    @Test
    void aBackfillBeforeTheFirstRecordRunsInOrder() {
        saveHead(daily(2) + ",'disabled':true");
        until(4);
        saveHead(daily(2));
        pipeline.days.failing.add("p-load 03-03");

        pipeline.backfill("p", 2, 4, "'chain':true,'parallel':3");
        release();

        assertThat(loaded()).containsExactly("03-02");
        assertThat(awaited()).containsExactly(repairOf(3));
    }
}
