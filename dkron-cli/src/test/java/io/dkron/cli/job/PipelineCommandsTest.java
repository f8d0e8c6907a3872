package io.dkron.cli.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.json.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PipelineCommandsTest extends CommandTest {
    private void answer(String... bodies) {
        for (String body : bodies) {
            server.answerNext(200, "application/json", body.replace('\'', '"'));
        }
    }

    /** The responses to a manual run of the step {@code p-a}, which succeeds. */
    private void answerRunOfStep() {
        String job = "{'name':'p-a','metadata':{'dkron_pipeline':'p'},'dependent_jobs':['p-join'],"
                + "'recent':[{'group':'7','status':'success'}]}";
        String runs = "[{'id':'7-n','group':7,'attempt':1,'state':'success','success':true,'chain_run':'c'}]";
        server.answerNext(202, job.replace('\'', '"'), "Dkron-Execution-Group", "7");
        answer(job, runs, job, job, runs);
    }

    @Test
    void aRunOfAStepFailsIfItsChainRunIsIncomplete() {
        answerRunOfStep();
        answer("{'state':'incomplete','jobs':[{'name':'p-join','state':'not_reached','message':'p-b is missing'}]}");

        assertThat(dkron("job", "run", "p-a").ends(1).out())
                .contains("p-join: not reached (p-b is missing)", "chain run c: incomplete");
    }

    @Test
    void aStepThatRunsAloneWaitsForNoChainRun() {
        answerRunOfStep();

        assertThat(dkron("job", "run", "p-a", "--alone").ends(0).out()).doesNotContain("chain run");
    }

    @Test
    void eachStepThatWasRetriedNamesItsLastAttempt() {
        String step =
                "{'name':'%s','state':'%s','started_at':'2026-01-02T03:00:00Z','finished_at':'2026-01-02T03:00:02Z'}";
        answer(
                "{}",
                "{'state':'failed','jobs':[" + step.formatted("a", "success") + "," + step.formatted("b", "failed")
                        + "]}",
                "{'executions':[{'attempt':1}]}",
                "{'executions':[{'attempt':1},{'attempt':2}]}");

        assertThat(dkron("chain", "resume", "c").ends(1).out().lines())
                .startsWith("a: success, 2.0s", "b: failed in attempt 2, 2.0s");
        assertThat(server.asked()).endsWith("GET /v1/chain-runs/c/steps/a", "GET /v1/chain-runs/c/steps/b");
    }

    @Test
    void aResumeCanBeginAtAStep() {
        answer("{}", "{'state':'success'}");
        dkron("chain", "resume", "c", "--from", "load").ends(0);
        assertThat(server.writes()).containsExactly("POST /v1/chain-runs/c/resume");
        assertThat(server.bodies()).contains("{\"from\":\"load\"}");
    }

    @Test
    void aRepairIsNotDoneWhileAnotherRunIsUnderWayButNeedsNothingThatIsNotDue() {
        String grid = "{'jobs':[{'name':'load','instants':[{'day':'03-02','state':%s}]},"
                + "{'name':'mail','instants':[{'day':'03-02','state':'waiting','reason':'parents'}]}]}";

        for (String state : List.of("'running'", "'waiting','reason':'queued'")) {
            answer("{'starts':[]}", grid.formatted(state));
            assertThat(dkron("chain", "repair", "load", "--from=a", "--to=b")
                            .ends(1)
                            .out())
                    .contains("not done: load for 03-02", "not done: mail for 03-02")
                    .doesNotContain("nothing is left");
        }
        answer("{'starts':[]}", grid.formatted("'waiting','reason':'schedule'"));
        assertThat(dkron("chain", "repair", "load", "--from=a", "--to=b")
                        .ends(0)
                        .out())
                .endsWith("nothing is left to repair\n");
    }

    @Test
    void aBackfillFailsIfAnInstantThatItLeftToAnotherRunIsNotDone() {
        String running = "{'id':'b','state':'running','total':3,'succeeded':0}";
        String ended = "{'id':'b','state':'finished','total':1,'succeeded':1,'taken_over_count':2,"
                + "'taken_over':['day2','day3'],'done_by_others':[%s]}";

        answer(running, ended.formatted("'day2'"));
        assertThat(dkron("job", "backfill", "a", "--from=a", "--to=b").ends(1).out())
                .contains("2 left to other runs", "not done: day3")
                .doesNotContain("day2");
        answer(running, ended.formatted("'day2','day3'"));
        dkron("job", "backfill", "a", "--from=a", "--to=b").ends(0);
    }

    @Test
    void aRepairStartsDaysThatAreInOrderOneByOneAndWaitsForThoseThatItFrees() {
        String day = "{'job':'p','at':'%1$s','unit':'%1$s','by':'backfill','backfill':'b%1$s'}";
        String idle = "{'in_order':true,'starts':[]}";
        String advancing = "{'in_order':true,'advancing':true,'starts':[]}";
        answer("{'in_order':true,'starts':[" + day.formatted("3") + "," + day.formatted("4") + "]}", "{'jobs':[]}");
        answer(idle, "{'starts':[" + day.formatted("3") + "]}", "{'state':'finished'}");
        answer(idle, "{'starts':[" + day.formatted("4") + "]}", "{'state':'finished'}");
        answer(advancing, advancing, idle, "{'jobs':[]}");

        dkron("chain", "repair", "p", "--from=a", "--to=b", "--parallel=2").ends(0);

        assertThat(server.bodies())
                .filteredOn(body -> body.contains("instants"))
                .satisfiesExactly(
                        first -> assertThat(first).contains("[\"3\"]"),
                        second -> assertThat(second).contains("[\"4\"]"));
        assertThat(server.asked()).hasSize(12);
    }

    @Test
    void aRepairStartsNothingIfAnotherJobHasFailedWhileItAsked() {
        on(PERSON);
        typed("y\n");
        answer(
                "{'starts':[{'job':'mail','at':'t'}]}",
                "{'starts':[{'job':'load','at':'t'}],'follows':[{'job':'mail','at':'t'}]}");

        assertThat(dkron("chain", "repair", "load", "--from=a", "--to=b")
                        .ends(1)
                        .err())
                .contains("nothing was started");
        assertThat(server.writes()).as("two dry runs").hasSize(2);
    }

    @Test
    void aRepairFailsWhileADayIsUnknownUnlessThatIsBeforeTheFirstRecordedOne() {
        String grid =
                "{'jobs':[{'name':'load','first_recorded':'2026-03-02T02:00:00Z','instants':[{'day':'d','at':'2026-03-0%dT02:00:00Z','state':'unknown'}]}]}";
        answer("{'starts':[]}", grid.formatted(3));
        assertThat(dkron("chain", "repair", "load", "--from=a", "--to=b")
                        .ends(1)
                        .out())
                .contains("not repaired: 1 day (1 unknown); see --include");

        answer("{'starts':[]}", grid.formatted(1));
        dkron("chain", "repair", "load", "--from=a", "--to=b").ends(0);

        answer("{'starts':[]}", grid.formatted(1).replace("unknown", "not_reached"));
        dkron("chain", "repair", "load", "--from=a", "--to=b").ends(1);
    }

    @Test
    void aRepairFailsWhileAFollowerThatTheCallerMayNotReadIsUndone() {
        answer("{'starts':[]}", "{'jobs':[],'hidden_undone':['2026-03-02']}");

        assertThat(dkron("chain", "repair", "load", "--from=a", "--to=b")
                        .ends(1)
                        .out())
                .contains("hidden from you, for 2026-03-02", "not repaired: 1 day (1 hidden)");
    }

    @Test
    void aRepairFailsForChangedDaysAndPrintsOneCommandForAllOfThem() {
        String day = "{'day':'%1$s','unit':'%1$s','start':['import'],'message':'a step is gone'}";
        answer(
                "{'starts':[]}",
                "{'jobs':[],'changed':[" + day.formatted("03-02") + "," + day.formatted("03-04") + "]}");

        assertThat(dkron("chain", "repair", "load", "--from=a", "--to=b")
                        .ends(1)
                        .out())
                .contains("changed: 03-02: a step is gone", "dkron chain repair load --from a --to b --start import")
                .endsWith("not repaired: 2 days (2 changed)\n");
    }

    @Test
    void aRepairPlansAgainButStartsNoFailedStepTwice() {
        String row = "{'job':'%s','at':'t%2$d','unit':'%2$d','state':'%3$s','chain_run':'c'}";
        String load = row.formatted("load", 1, "failed");
        String sum = row.formatted("sum", 2, "stale");
        String ended = "{'state':'success'}";
        answer("{'starts':[" + load + "],'follows':[" + sum + "]}", "{'jobs':[]}", "{'starts':[" + load + "]}", ended);
        answer("{'starts':[" + load + "," + sum + "]}", "{'starts':[" + sum + "]}", ended);
        answer("{'starts':[" + load + "," + sum + "]}", "{'jobs':[]}");

        dkron("chain", "repair", "load", "--from=a", "--to=b", "--start=load").ends(0);

        assertThat(server.bodies())
                .filteredOn(body -> body.contains("instants"))
                .satisfiesExactly(
                        first -> assertThat(first).contains("[\"t1\"]", "\"start\""),
                        second -> assertThat(second).contains("[\"t2\"]").doesNotContain("\"start\""));
    }

    @Test
    void missedDaysInARowShareOneBackfill() {
        String row = "{'job':'load','at':'t%1$d','unit':'%1$d','by':'%2$s'}";
        String plan = "{'starts':["
                + String.join(
                        ",",
                        row.formatted(1, "backfill"),
                        row.formatted(2, "backfill"),
                        row.formatted(3, "resume"),
                        row.formatted(4, "backfill"))
                + "]}";

        assertThat(new RepairRounds(true)
                        .next(Json.readObject(plan.replace('\'', '"').getBytes(UTF_8))))
                .containsExactly(List.of("t1", "t2"), List.of("t3"), List.of("t4"));
    }

    @Test
    void aBackfillLeavesTheChoiceOfFollowersToTheServerUnlessItIsTold() {
        String finished = "{'id':'b','state':'finished','total':0,'succeeded':0}";
        answer(finished, finished);

        dkron("job", "backfill", "orders", "--from=a", "--to=b").ends(0);
        dkron("job", "backfill", "orders", "--from=a", "--to=b", "--alone").ends(0);
        dkron("job", "backfill", "orders", "--from=a", "--to=b", "--alone", "--chain")
                .ends(2);

        assertThat(server.bodies())
                .satisfiesExactly(
                        plain -> assertThat(plain).doesNotContain("chain"),
                        alone -> assertThat(alone).contains("\"chain\":false"));
    }

    @Test
    void theLastLineOfARepairCountsEachDayThatItLeftUnderItsCause() {
        answer(
                "{'starts':[]}",
                "{'jobs':[{'name':'load','instants':[{'day':'1','state':'failed'},{'day':'2','state':'cancelled'},"
                        + "{'day':'3','state':'success'},{'day':'4','state':'success'}]},"
                        + "{'name':'mail','instants':[{'day':'1','state':'not_reached'},{'day':'2','state':'cancelled'},"
                        + "{'day':'3','state':'failed'},{'day':'4','state':'success'}]}]}");
        assertThat(dkron("chain", "repair", "load", "--from=a", "--to=b")
                        .ends(1)
                        .out())
                .endsWith("not repaired: 3 days (2 failed, 1 cancelled); see --include\n");
    }

    @Test
    void aParallelRepairStartsTheNextDayOnlyWhenAnotherHasEnded() {
        String start = "{'job':'load','at':'t%1$d','day':'%1$d','unit':'%1$d','chain_run':'c%1$d'}";
        String running = "{'state':'running'}";
        String ended = "{'state':'success'}";
        answer(
                "{'starts':[" + start.formatted(3) + "," + start.formatted(1) + "," + start.formatted(2) + "],"
                        + "'left':[{'job':'load','at':'t0','day':'0','message':'why'}]}",
                "{'jobs':[]}",
                "{'starts':[" + start.formatted(1) + "]}",
                "{'starts':[" + start.formatted(2) + "]}",
                running,
                running,
                running,
                ended,
                "{'starts':[" + start.formatted(3) + "]}",
                ended,
                ended,
                "{'starts':[]}",
                "{'jobs':[]}");

        assertThat(dkron("chain", "repair", "load", "--from=a", "--to=b", "--parallel=2")
                        .ends(0)
                        .out())
                .containsOnlyOnce("left: load for 0");

        String repair = "POST /v1/jobs/load/repairs";
        assertThat(server.asked())
                .map(call -> call.replace("GET /v1/chain-runs/", ""))
                .containsSequence(repair, repair, "c1", "c2", "c1", "c2", repair, "c1", "c3");
        assertThat(server.bodies())
                .filteredOn(body -> body.contains("instants"))
                .map(body -> body.replaceAll(".*\"instants\":\\[\"(\\w+)\"].*", "$1"))
                .containsExactly("t1", "t2", "t3");
    }

    @Test
    void aPlainRepairWaitsForTheDaysThatAreRunningAlready() {
        String start = "{'starts':[{'job':'load','at':'t2','day':'2','chain_run':'c2'}]}";
        answer(
                start,
                "{'jobs':[{'name':'load','instants':[{'day':'1','state':'running','chain_run':'c1'}]}]}",
                "{'state':'running'}",
                "{'state':'success'}",
                start,
                "{'state':'success'}",
                "{'starts':[]}",
                "{'jobs':[]}");

        dkron("chain", "repair", "load", "--from=a", "--to=b").ends(0);

        assertThat(server.asked())
                .containsSequence("GET /v1/chain-runs/c1", "GET /v1/chain-runs/c1", "POST /v1/jobs/load/repairs");
    }

    @Test
    void aFailedBackfillWithFollowersNamesTheRepair() {
        answer(
                "{'id':'b','state':'finished','chain':true,'from':'a','to':'b','total':1,'succeeded':0,'failed':['t']}",
                "[]");
        assertThat(dkron("job", "backfill", "orders", "--from=a", "--to=b", "--chain")
                        .ends(1)
                        .out())
                .contains("dkron chain repair orders --from a --to b");
    }

    @Test
    void aParallelRepairNeedsAPositiveNumberAndMustWait() {
        dkron("chain", "repair", "load", "--from=a", "--to=b", "--parallel=0").ends(2);
        dkron("chain", "repair", "load", "--from=a", "--to=b", "--parallel=1", "--no-wait")
                .ends(2);
        assertThat(server.asked()).isEmpty();
    }

    @Test
    void aBackfillPrintsItsWarnings() {
        answer("{'instants':[],'warnings':['revenue will not run']}");
        assertThat(dkron("job", "backfill", "orders", "--from=a", "--to=b", "--chain", "--dry-run")
                        .ends(0)
                        .err())
                .isEqualTo("warning: revenue will not run\n");
    }

    @Test
    void theClosingLineNamesWhatASuccessLeftOut() {
        String run = "{'state':'success','backfill':'b','jobs':[{'name':'mail','state':'skipped','reason':'inactive'},"
                + "{'name':'revenue','state':'deferred'}]}";
        answer("{}", run);
        assertThat(dkron("chain", "resume", "c").ends(0).out())
                .endsWith("chain run c: success; disabled or inactive: mail; deferred: revenue\n");

        answer(
                "{'id':'b','state':'finished','chain':true,'total':2,'succeeded':2}",
                List.of(run, run.replace("deferred", "success"), run.replace("'b'", "'other'"))
                        .toString());
        assertThat(dkron("job", "backfill", "orders", "--from=a", "--to=b", "--chain")
                        .ends(0)
                        .out())
                .endsWith("0 failed; disabled or inactive: mail; deferred: revenue (in 1 of 2 chain runs)\n");
    }

    @Test
    void aPlainResumeIsNotAdvisedForADayThatHasChanged() {
        answer("{}", "{'state':'failed','restarts':['load']}");
        assertThat(dkron("chain", "resume", "c").ends(1).out()).contains("continue with: dkron chain resume c");

        answer("{}", "{'state':'failed','restarts':[],'changed':{'message':'a step is gone'}}");
        assertThat(dkron("chain", "resume", "c").ends(1).out())
                .contains("its day has changed: a step is gone")
                .doesNotContain("continue with");
    }

    @Test
    void aStateThatIsDueToAHiddenStepSaysSo() {
        String run = "{'state':'failed','hidden_undone':true,'root':'p','task':'k'}";
        answer(run, "{}", run);

        assertThat(dkron("chain", "get", "c").ends(0).out())
                .contains("failed, for task k; a step that is hidden from you did not succeed");
        assertThat(dkron("chain", "resume", "c").ends(1).out()).contains("failed; a step that is hidden from you");
    }

    @Test
    void aGridShowsNoInternalNameOfARequest() {
        String work = "{'day':'2026-03-02','at':'2026-03-02T10:00:00Z','unit':'2026-03-02T10:00:00Z#%s',"
                + "'state':'failed','message':'a step is gone'}";
        String both = work.formatted("a1") + "," + work.formatted("b2");
        answer("{'jobs':[{'name':'p','instants':[" + both + "]}],'changed':[" + work.formatted("a1") + "]}");

        assertThat(dkron("chain", "grid", "p").ends(0).out())
                .contains("changed: 2026-03-02 (2026-03-02T10:00:00Z): a step is gone")
                .doesNotContain("#")
                .hasLineCount(4);
    }

    @Test
    void aStepWithABadListSaysWhyAndIsResumedFromItsParent() {
        String run = "{'state':'failed','restarts':['each'],"
                + "'jobs':[{'name':'each','state':'failed','message':'the list is missing','resume_from':'find'}]}";
        answer("{}", run, "{'executions':[]}", run);

        assertThat(dkron("chain", "resume", "c").ends(1).out())
                .contains("each: failed (the list is missing)", "continue with: dkron chain resume c --from find");
        assertThat(dkron("chain", "items", "c", "each").ends(1).err())
                .contains("each has no items in this chain run: the list is missing");
    }

    @Test
    void anOlderSuccessExcusesOnlyAnInstantThatLackedAJoin() {
        String backfill =
                "{'id':'b','state':'finished','chain':true,'total':1,'succeeded':0,'failed':['t'],'made_up':['t']}";
        String run = "[{'backfill':'b','at':'t','state':'success','jobs':[{'name':'join','reason':'%s'}]}]";
        Map.of(run.formatted("condition"), 0, run.formatted("inactive"), 1, "[]", 1)
                .forEach((runs, code) -> {
                    answer(backfill, runs);
                    dkron("job", "backfill", "orders", "--from=a", "--to=b", "--chain")
                            .ends(code);
                });
    }

    @Test
    void aBackfillWithFailuresSaysHowToRepeatThem() {
        String failed = "{'id':'b','state':'finished','total':1,'succeeded':0,'failed':['2026-01-01T02:00:00Z']}";
        answer(failed);
        assertThat(dkron("job", "backfill", "orders", "--from=a", "--to=b")
                        .ends(1)
                        .out())
                .contains("failed: 2026-01-01T02:00:00Z", "dkron job backfill orders --retry b");

        answer(failed, "{'id':'c','state':'finished','total':1,'succeeded':1}");
        dkron("job", "backfill", "orders", "--retry=b").ends(0);
        dkron("job", "backfill", "orders", "--retry=b", "--parallel=1").ends(2);
        assertThat(server.asked()).endsWith("GET /v1/jobs/orders/backfills/b", "POST /v1/jobs/orders/backfills");
    }

    @Test
    void fieldsThatNeedParentsAreAppliedTogetherWithThem() {
        String file = file("jobs.yaml", """
                name: orders
                schedule: '@daily'
                ---
                name: revenue
                parent_job: orders
                join_period: day
                params: {region: {inherit: true}}
                """);

        assertThat(dkron("apply", "-f", file, "--dry-run").ends(0).out()).contains("join_period", "inherit");
        assertThat(dkron("apply", "-f", file).ends(0).out()).contains("revenue created");
        assertThat(dkron("apply", "-f", file).ends(0).out()).contains("revenue unchanged");
    }

    @Test
    void theClosingLineNamesAJoinWhoseOtherParentFailed() {
        answer(
                "{}",
                "{'state':'success','jobs':[{'name':'a','state':'success'},"
                        + "{'name':'undo','state':'not_reached','reason':'condition','blocked_by':['a']},"
                        + "{'name':'ab','state':'not_reached','reason':'condition','blocked_by':['b']}]}");
        assertThat(dkron("chain", "resume", "c").ends(0).out()).endsWith("success; not reached: ab\n");
    }
}
