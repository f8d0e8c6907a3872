package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.cli.print.Terminal;
import java.nio.file.Files;
import java.util.Collections;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JobCommandsTest extends CommandTest {
    private static final String END = "event: end\ndata: ";

    @BeforeEach
    void store() {
        server.store("{\"name\":\"backup\",\"schedule\":\"@every 1h\",\"timezone\":\"Europe/Berlin\","
                        + "\"tags\":{\"role\":\"web:1\"},\"metadata\":{\"team\":\"data\"}}")
                .store("{\"name\":\"report\",\"parent_job\":\"backup\",\"disabled\":true}");
    }

    private static String run(String id, String node, String state, int attempt) {
        return "{\"id\":\"" + id + "\",\"job_name\":\"backup\",\"node_name\":\"" + node + "\",\"group\":7,\"attempt\":"
                + attempt + ",\"started_at\":\"2026-01-02T03:00:00Z\",\"finished_at\":\"2026-01-02T03:00:01.5Z\","
                + "\"success\":" + state.equals("success") + ",\"state\":\"" + state
                + "\",\"run_status\":\"" + state + "\",\"trigger\":\"manual\",\"output\":\"out of " + id + "\\n\"}";
    }

    @Test
    void aRunSucceedsEvenIfOnlyItsFailedAttemptIsKept() {
        server.recent("backup", "{\"group\":\"7\",\"status\":\"success\"}")
                .executions("backup", run("7-a", "a", "failed", 1));

        dkron("job", "run", "backup").ends(0);
    }

    @Test
    void anOldGroupIsFoundBehindTheFirstPage() {
        server.answerNext(
                200,
                "application/json",
                Collections.nCopies(200, "{\"id\":\"9-a\",\"group\":9}").toString());
        server.executions("backup", run("7-a", "a", "failed", 1));

        assertThat(new Runs(server.client(), "backup").ofGroup("7").orElseThrow())
                .hasSize(1);
    }

    private void answer(String... bodies) {
        for (String body : bodies) {
            server.answerNext(200, "application/json", body.replace('\'', '"'));
        }
    }

    @Test
    void aBackfillSaysWhatItWaitsFor() {
        String backfill = "{'id':'b','total':1,'succeeded':0,'state':";
        String waiting = backfill + "'running','waits_for':['nodes']}";
        answer("[" + waiting + "]", backfill + "'running'}", waiting, waiting, backfill + "'stopped'}");

        assertThat(dkron("job", "backfill", "backup").out()).contains("0 failed; waits for nodes");
        assertThat(dkron("job", "backfill", "backup", "--from=a", "--to=b").out())
                .containsOnlyOnce("0/1; waits for nodes");
    }

    @Test
    void aPlainCancelSaysThatABackfillGoesOn() {
        server.answerNext(202, "[]", "Dkron-Backfill-Count", "1");

        assertThat(dkron("job", "cancel", "backup").ends(0).out())
                .contains("1 backfill still running; to stop backfills, use --queued");
    }

    @Test
    void anUnclaimedRunWaitsForAWorker() {
        String unclaimed = run("7-a", "app:shop", "running", 1);
        server.executions("backup", unclaimed);
        assertThat(dkron("job", "history", "backup").out()).contains("running (waits for a worker)");
        assertThat(dkron("job", "logs", "backup").err()).contains("app:shop: waits for a worker");

        server.executions("backup", run("7-a", "app:shop", "success", 1));
        server.answerNext(202, "{}", "Dkron-Execution-Group", "7");
        for (int poll = 0; poll < 12; poll++) {
            answer("{'recent':[{'group':'7','status':'running'}]}", "[" + unclaimed + "]");
        }
        assertThat(dkron("job", "run", "backup").ends(0).out()).containsOnlyOnce("waits for a worker");
    }

    @Test
    void historySaysWhatARunAskedForAndWhetherItBegan() {
        server.executions(
                "backup",
                run("7-a", "a", "failed", 1).replace("}", ",\"details\":{\"retry\":\"never\"}}"),
                run("8-a", "a", "failed", 1).replace("}", ",\"details\":{\"retry_at\":\"2026-01-05T03:04:05Z\"}}"),
                run("9-a", "a", "cancelled", 1).replace("}", ",\"details\":{\"begun\":\"false\"}}"));
        assertThat(dkron("job", "history", "backup").out())
                .contains(
                        "asked for no retry)",
                        "asked for a retry at 2026-01-05 04:04:05 CET)",
                        "cancelled (not begun)");
    }

    @Test
    void aLateSuccessIsMarked() {
        server.executions(
                "backup", run("7-a", "app:shop", "success", 1).replace("}", ",\"details\":{\"late\":\"true\"}}"));
        assertThat(dkron("job", "history", "backup").out()).contains("success (late)");

        server.answerNext(202, "{}", "Dkron-Execution-Group", "7");
        assertThat(dkron("job", "run", "backup").ends(0).out()).contains("app:shop: success (late)");
    }

    @Test
    void aFollowedChainRunSaysOnceWhatHoldsAStepUp() {
        String open = "{'state':'running','jobs':[{'name':'a','state':'queued','message':'waits for x'},"
                + "{'name':'b','state':'running','group':7,'message':'lost'},"
                + "{'name':'c','state':'waiting','message':'waits for a'}]}";
        answer("{}", open, open, open, "{'state':'success'}");

        assertThat(dkron("chain", "resume", "id").ends(0).out().lines())
                .containsExactly("a: queued (waits for x)", "b: running (lost)", "chain run id: success");
    }

    @Test
    void logsOfAJobWhoseRunsWereDeletedSayThatNoneIsKept() {
        answer("[]", "[]", "{'status':'success'}");

        assertThat(dkron("job", "logs", "backup").ends(1).err()).contains("no run of backup is kept");
    }

    @Test
    void aDisabledHeadDoesNotClaimThatItsPipelineNeverRan() {
        answer(
                "[{'name':'p','executor':'pipeline','metadata':{'dkron_pipeline':'p'},'situation':{'state':'disabled'}}]");

        assertThat(dkron("job", "list").ends(0).out()).contains("disabled").doesNotContain("never ran");
    }

    @Test
    void listIsATableForPeople() {
        server.recent("backup", "{\"group\":\"1\",\"status\":\"success\"}", "{\"group\":\"2\",\"status\":\"failed\"}");
        Result result = dkron("job", "list").ends(0);
        assertThat(result.out().lines())
                .containsExactly(
                        "NAME    SCHEDULE                 STATUS                RECENT  LAST  NEXT          RUNS ON",
                        "backup  @every 1h Europe/Berlin  never ran             ✓✗      -     -             role=web:1",
                        "report  -                        disabled (never ran)          -     after backup  all");
        assertThat(dkron("job", "list", "-q", "nothing").ends(0).err()).contains("no jobs match");
    }

    @Test
    void listPassesItsFiltersOn() {
        dkron("job", "list", "--filter", "a&b", "--status", "failed", "--disabled", "-l", "team=a b", "--owner=me")
                .ends(0);
        assertThat(server.asked())
                .containsExactly(
                        "GET /v1/jobs?q=a%26b&status=failed&disabled=true&owner=me&metadata%5Bteam%5D=a%20b&explain");
        dkron("job", "list", "--disabled=false").ends(0);
        assertThat(server.asked()).contains("GET /v1/jobs?disabled=false&explain");
        assertThat(dkron("job", "list", "-l", "team=data", "-o", "name")
                        .ends(0)
                        .out()
                        .lines())
                .containsExactly("backup");
    }

    @Test
    void jsonIsTheApisUnchanged() {
        server.answerNext(200, "application/json", "[{\"name\" : \"ü\",\"n\":1.50}]");
        assertThat(dkron("job", "list", "-o", "json").ends(0).out())
                .isEqualTo("[{\"name\" : \"ü\",\"n\":1.50}]" + System.lineSeparator());
        assertThat(dkron("job", "list", "-o", "xml").ends(2).err()).contains("table", "json", "yaml", "name");
    }

    @Test
    void textOfOthersCannotSteerTheTerminal() {
        server.store("{\"name\":\"evil\",\"schedule\":\"@every 1h\",\"metadata\":{\"x\":\"\\u001b[2J\\n\"}}");
        assertThat(dkron("job", "get", "evil").ends(0).out())
                .doesNotContain("\u001b")
                .contains("\\u001b[2J\\n");
    }

    @Test
    void getShowsWhatMatters() {
        assertThat(dkron("job", "get", "backup").ends(0).out())
                .contains(
                        "Name",
                        "backup",
                        "@every 1h  (in words)  UTC",
                        "Followed by",
                        "report",
                        "role=web:1",
                        "team=data")
                .doesNotContain("misfire");
        Result unknown = dkron("job", "get", "nobody").ends(1);
        assertThat(unknown.err()).isEqualTo("dkron: There is no job nobody." + System.lineSeparator());
    }

    @Test
    void getShowsALineForEachParameter() {
        server.store("""
                {"name":"top","schedule":"@daily","params":{"limit":{"type":"integer","default":100,"max":1000},
                 "note":{"type":"string","default":""}}}""");
        assertThat(dkron("job", "get", "top").ends(0).out().lines())
                .containsSubsequence(
                        "Parameters    limit: integer, default 100, max 1000",
                        "              note: string, default \"\"");
    }

    @Test
    void getShowsTheDescriptionAndLinksAsIndentedText() {
        server.store("""
                {"name":"pay","schedule":"@daily","description":"Pays.\\r\\nStatus \\u001b[2Jgood",
                 "links":[{"title":"Runbook","url":"https://wiki.example/pay"},{"title":"Bank","url":"http://bank"}]}""");
        String out = dkron("job", "get", "pay").ends(0).out();
        assertThat(out).doesNotContain("\u001b", "title");
        assertThat(out.lines())
                .containsSubsequence(
                        "Description   Pays.",
                        "Links         Runbook: https://wiki.example/pay",
                        "              Bank: http://bank")
                .anyMatch(line -> line.matches(" {14}Status .*good"));
    }

    @Test
    void runWaitsAndTellsEachNode() {
        server.recent("backup", "{\"group\":\"7\",\"status\":\"partially_failed\"}")
                .executions(
                        "backup",
                        run("3-a", "a", "success", 2),
                        run("2-b", "b", "failed", 1),
                        run("1-a", "a", "failed", 1));
        Result result = dkron("job", "run", "backup").ends(1);
        assertThat(result.out().lines())
                .containsExactly(
                        "a: failed, 1.5s",
                        "  see: dkron job logs backup 1-a",
                        "b: failed, 1.5s",
                        "  see: dkron job logs backup 2-b",
                        "a: success in attempt 2, 1.5s",
                        "1 of 2 nodes succeeded; 1 failed: b");
        assertThat(server.header("Prefer")).contains("respond-async");
    }

    @Test
    void aRunThatSucceededInTheEndEndsWithZero() {
        server.recent("backup", "{\"group\":\"7\",\"status\":\"success\"}")
                .executions("backup", run("3-a", "a", "success", 2), run("1-a", "a", "failed", 1));
        dkron("job", "run", "backup", "--wait").ends(0);
    }

    @Test
    void aRunOnSeveralNodesEndsWithItsTotal() {
        server.recent("backup", "{\"group\":\"7\",\"status\":\"partially_failed\"}")
                .executions(
                        "backup",
                        run("11-a", "a", "success", 2),
                        run("10-d", "d", "failed", 1),
                        run("9-c", "c", "failed", 1),
                        run("8-b", "b", "success", 1),
                        run("7-a", "a", "failed", 1));

        assertThat(dkron("job", "run", "backup").ends(1).out().lines())
                .endsWith("2 of 4 nodes succeeded; 2 failed: c, d");
    }

    @Test
    void runPrintsTheResultAndWhatWasLostOfIt() {
        String result = "{\"result\":{\"rows\":\"42\"},\"processor_errors\":[\"result: line 2 was skipped\"],";
        server.recent("backup", "{\"group\":\"7\",\"status\":\"success\"}")
                .executions(
                        "backup", result + run("1-a", "a", "success", 1).strip().substring(1));
        assertThat(dkron("job", "run", "backup").ends(0).out().lines())
                .containsExactly("a: success, 1.5s", "  rows=42", "  result: line 2 was skipped");
    }

    @Test
    void runSendsParametersAndAnInstant() {
        String[] run = {"job", "run", "backup", "--no-wait", "-p", "note=a=b c", "--at", "2026-01-02T03:04:05Z"};
        assertThat(dkron(run).ends(0).out()).contains("backup started");
        assertThat(server.lastBody()).contains("a=b c", "2026-01-02T03:04:05Z");
        assertThat(dkron("job", "run", "backup", "-p", "note").ends(2).err()).contains("must be NAME=VALUE");
        assertThat(dkron("job", "run", "backup", "-p", "a=1", "-p", "a=2")
                        .ends(2)
                        .err())
                .contains("given twice");
    }

    @Test
    void runPrintsTheWarningsOfTheServer() {
        server.answerNext(202, "{}", "Warning", "299 dkron \"unknown field x\"");
        assertThat(dkron("job", "run", "backup", "--no-wait").ends(0).err()).contains("warning: unknown field x");
    }

    @Test
    void runNeedNotWaitAndDoesNotWaitForEver() {
        assertThat(dkron("job", "run", "backup", "--no-wait").ends(0).out()).contains("backup started, group 7");
        server.recent("backup", "{\"group\":\"7\",\"status\":\"running\"}")
                .executions("backup", run("1-a", "a", "running", 1));
        assertThat(dkron("job", "run", "backup", "--timeout", "0s").ends(1).err())
                .contains("backup still runs");
        assertThat(dkron("job", "run", "backup", "--timeout", "soon").ends(2).err())
                .contains("--timeout: ", "soon");
    }

    @Test
    void logsOfTheLastRunAreBytesAsTheyAre() {
        server.executions("backup", run("1-a", "a", "success", 1));
        assertThat(dkron("job", "logs", "backup").ends(0).out()).isEqualTo("out of 1-a\n");
        assertThat(dkron("job", "logs", "backup", "1-a").ends(0).out()).isEqualTo("out of 1-a\n");
    }

    @Test
    void logsOfSeveralNodesSayWhose() {
        server.executions("backup", run("2-b", "b", "failed", 1), run("1-a", "a", "success", 1));
        assertThat(dkron("job", "logs", "backup").ends(0).out())
                .contains("==> a, attempt 1, success <==", "==> b, attempt 1, failed <==");
        assertThat(dkron("job", "logs", "backup", "7", "--node", "b").ends(0).out())
                .isEqualTo("out of 2-b\n");
        assertThat(dkron("job", "logs", "backup", "--node", "c").ends(1).err()).contains("did not run on node c");
        assertThat(dkron("job", "logs", "report").ends(1).err()).contains("report has not run yet");
        assertThat(dkron("job", "logs", "nobody").ends(1).err()).contains("There is no job nobody.");
    }

    @Test
    void followedLogsEndAsTheRunEnds() {
        UnaryOperator<String> partiallyFailed =
                run -> run.replaceFirst("\"run_status\":\"\\w+", "\"run_status\":\"partially_failed");
        server
                .recent("backup", "{\"group\":\"7\",\"status\":\"partially_failed\"}")
                .executions(
                        "backup",
                        partiallyFailed.apply(run("2-b", "b", "failed", 1)),
                        partiallyFailed.apply(run("1-a", "a", "success", 1)))
                .stream(
                        "1-a",
                        "event: output\ndata: {\"offset\":0,\"text\":\"one\\nt\"}\n\n",
                        "event: output\ndata:" + " {\"offset\":5,\"text\":\"wo\"}\n\n" + END
                                + run("1-a", "a", "success", 1) + "\n\n")
                .stream(
                        "2-b",
                        "event: output\ndata: {\"offset\":0,\"text\":\"three\\n\"}\n\n" + END
                                + run("2-b", "b", "failed", 1) + "\n\n");
        Result result = dkron("job", "logs", "backup", "-f").ends(1);
        assertThat(result.out().lines()).containsExactlyInAnyOrder("a | one", "a | two", "b | three");
        assertThat(result.err()).contains("b: failed");
        server.stream(
                "1-a",
                "event: output\ndata: {\"offset\":0,\"text\":\"x\"}\n\n" + END + run("1-a", "a", "success", 1)
                        + "\n\n");
        assertThat(dkron("job", "logs", "backup", "1-a", "-f").ends(0).out()).isEqualTo("x");
    }

    @Test
    void followedLogsWaitForAQueuedManualRunInsteadOfShowingTheOneBefore() {
        String before = "[" + run("7-a", "a", "success", 1) + "]";
        answer("[{'id':'q'}]", before, before, "{'waits_for':['pool:db']}");
        server.answerNext(404, "{}", "Dkron-Drop-Reason", "timed-out");

        assertThat(dkron("job", "logs", "backup", "-f").ends(1).err()).contains("waits for pool:db", "queue_timeout");
    }

    @Test
    void ofSeveralAttemptsTheLastOneCounts() {
        String end = END + run("1-a", "a", "failed", 1) + "\n\n";
        server
                .recent("backup", "{\"group\":\"7\",\"status\":\"failed\"}")
                .executions("backup", run("3-a", "a", "cancelled", 2), run("1-a", "a", "failed", 1))
                .stream("1-a", end)
                .stream("3-a", end);
        assertThat(dkron("job", "logs", "backup", "-f").ends(1).err().lines())
                .containsExactly("dkron: attempt 2 on a", "dkron: a: cancelled");
    }

    @Test
    void historyIsATable() {
        server.executions("backup", run("1-a", "a", "success", 1));
        assertThat(dkron("job", "history", "backup", "-n", "3").ends(0).out().lines())
                .containsExactly(
                        "STARTED                           NODE  STATE    DURATION  ATTEMPT  TRIGGER  FOR                      EXECUTION",
                        "2026-01-02 04:00:00 CET (4m ago)  a     success  1.5s      1        manual   1970-01-01 01:00:00 CET  1-a");
        assertThat(server.asked()).contains("GET /v1/jobs/backup/executions?_end=3&output_size_limit=0");
    }

    @Test
    void aHistoryThatIsCutSaysSo() {
        String one = "[" + run("7-a", "a", "failed", 1) + "]";
        server.answerNext(200, one, "X-Total-Count", "300");
        assertThat(dkron("job", "history", "backup").ends(0).err()).contains("1 of 300 executions are shown");

        server.answerNext(200, one, "Dkron-Oldest-Whole-Run", "1767322800000000000");
        assertThat(dkron("job", "history", "backup").ends(0).err())
                .contains("of runs before 2026-01-02 04:00:00 CET, only failures are kept");

        server.answerNext(200, one, "X-Total-Count", "300");
        assertThat(dkron("job", "history", "backup", "-o", "json").ends(0).err())
                .isEmpty();
    }

    @Test
    void historyNamesReasonsAndCallers() {
        server.executions(
                "backup",
                run("1-a", "a", "failed", 1).replace("}", ",\"reason\":\"timeout\",\"started_by\":\"anna\"}"),
                run("2-a", "a", "failed", 1)
                        .replace("}", ",\"reason\":\"exit-code\",\"exit_code\":3,\"started_by\":\"anonymous\"}"),
                run("3-a", "a", "cancelled", 1)
                        .replace("}", ",\"reason\":\"cancelled\",\"cancelled_by\":\"b\\u001ben\"}"));
        assertThat(dkron("job", "history", "backup").ends(0).out())
                .contains("failed (timeout)", "manual by anna", "failed (exit code 3)", "cancelled by b\\u001ben")
                .doesNotContain("anonymous");
    }

    @Test
    void changesAreShownWithWhoMadeThem() {
        server.answerNext(200, "application/json", """
                [{"id":"7","revision":2,"at":"2026-01-02T03:00:00Z","action":"changed","caller":"anna","login":"password",
                  "address":"10.0.0.7","client":"x\\u001b[1m","job":{},
                  "changes":[{"field":"retries","before":null,"after":2},{"field":"schedule","before":"@daily","after":"@hourly"}]},
                 {"id":"6","revision":1,"changes":[],"job":{}}]""");
        assertThat(dkron("job", "history", "backup", "--changes").ends(0).out().lines())
                .containsExactly(
                        "7  2026-01-02 04:00:00 CET (4m ago)  changed by anna (password, 10.0.0.7, x\\u001b[1m)",
                        "  + retries: 2",
                        "  - schedule: \"@daily\"",
                        "  + schedule: \"@hourly\"",
                        "6  before changes were recorded");
        assertThat(server.asked()).contains("GET /v1/jobs/backup/revisions?_end=20");
    }

    @Test
    void aRevisionIsRestored() {
        server.answerNext(200, "application/json", "{}");
        assertThat(dkron("job", "restore", "backup", "7").ends(0).out()).isEqualTo("backup restored\n");
        assertThat(server.writes()).containsExactly("POST /v1/jobs/backup/revisions/7/restore");
    }

    @Test
    void switchesTellWhatTheyDidToEach() {
        assertThat(dkron("job", "disable", "backup", "report").ends(0).out().lines())
                .containsExactly("backup disabled", "report disabled");
        assertThat(dkron("job", "toggle", "backup").ends(0).out()).startsWith("backup enabled");
        Result result = dkron("job", "enable", "report", "nobody").ends(1);
        assertThat(result.out()).startsWith("report enabled");
        assertThat(result.err()).contains("nobody: There is no job nobody.");
        assertThat(dkron("job", "toggle", "nobody", "backup").ends(1).out()).startsWith("backup disabled");
    }

    @Test
    void deleteAsksAPersonAndTellsOfDependents() {
        on(PERSON);
        typed("\n");
        dkron("job", "delete", "report").ends(1);
        assertThat(server.names()).contains("report");
        on(Terminal.NONE);
        assertThat(dkron("job", "delete", "backup", "nobody").ends(1).err())
                .contains(
                        "backup: Job backup has dependents. Delete them first, or all with --cascade.",
                        "nobody: There is no job nobody.");
        assertThat(dkron("job", "delete", "backup", "--cascade").ends(0).out()).startsWith("backup deleted");
        assertThat(server.names()).isEmpty();
    }

    @Test
    void aLostRunIsSettledOnlyOnRequest() {
        server.refuseNext(409, "run-lost", "If its process has ended, use cancel?settle.");
        assertThat(dkron("job", "cancel", "backup").ends(1).err()).contains("use --settle.");
        server.executions("backup", run("1-a", "a", "lost", 1));
        assertThat(dkron("job", "cancel", "backup").ends(0).out()).contains("use dkron job settle");
        assertThat(dkron("job", "cancel", "backup", "1-a", "--queued").ends(2).err())
                .contains("--queued: cannot");

        server.executions("backup", run("1-a", "a", "failed", 1).replace("{", "{\"reason\":\"outcome-unknown\","));
        assertThat(dkron("job", "cancel", "backup", "--settle").ends(0).out()).startsWith("settled 1-a on a");
        assertThat(server.writes())
                .endsWith("POST /v1/jobs/backup/cancel", "POST /v1/jobs/backup/cancel?settle=true&queued=false");
    }

    @Test
    void cancelTellsWhatEnds() {
        assertThat(dkron("job", "cancel", "backup").ends(1).err()).contains("Nothing of job backup runs.");
        server.executions("backup", run("1-a", "a", "running", 1));
        assertThat(dkron("job", "cancel", "backup").ends(0).out()).startsWith("cancelling 1-a on a");
        assertThat(dkron("job", "cancel", "backup", "1-a").ends(0).out()).startsWith("cancelling 1-a on a");
    }

    @Test
    void theOutcomeOfAQueuedRunNeedsNoExecution() {
        server.answerNext(202, "{\"ephemeral\":true}", "Dkron-Queue-Id", "q")
                .answerNext(404, "{}", "Dkron-Execution-Group", "7");
        assertThat(dkron("job", "run", "once").ends(0).out()).contains("succeeded and was deleted");

        server.answerNext(202, "{}", "Dkron-Queue-Id", "q").answerNext(404, "{}", "Dkron-Drop-Reason", "timed-out");
        assertThat(dkron("job", "run", "backup").ends(1).err()).contains("queue_timeout");
        assertThat(server.writes()).hasSize(2);
    }

    @Test
    void credentialsComeFromFlagsOrVariables() throws Exception {
        String password =
                Files.writeString(folder.resolve("password"), "s3cret\n").toString();
        dkron("job", "list", "--http-user", "me", "--http-password-file", password)
                .ends(0);
        assertThat(server.header("Authorization")).contains("Basic bWU6czNjcmV0");
        with(Map.of("DKRON_ADDR", server.url(), "DKRON_TOKEN", "t"));
        dkron("job", "list").ends(0);
        assertThat(server.header("Authorization")).contains("Bearer t");
        assertThat(dkron("job", "list", "--http-user", "me").ends(2).err()).contains("--http-password-file");
        assertThat(dkron("job", "list", "--http-user", "me", "--http-password-file", "/nowhere")
                        .ends(2)
                        .err())
                .contains("--http-password-file: /nowhere: there is no such file");
    }

    @Test
    void theFlagGoesBeforeTheVariable() {
        with(Map.of("DKRON_ADDR", "http://127.0.0.1:1"));
        dkron("job", "list", "--server", server.url()).ends(0);
        with(Map.of("DKRON_ADDR", "nonsense://"));
        assertThat(dkron("job", "list").ends(2).err()).contains("DKRON_ADDR: must be an address");
    }
}
