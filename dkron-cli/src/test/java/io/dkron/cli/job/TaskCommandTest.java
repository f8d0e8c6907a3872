package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaskCommandTest extends CommandTest {
    private static final String SCHEDULED = "'key':'k','state':'scheduled','due_at':'2026-01-05T03:04:05Z'";

    private String sent() {
        return server.lastBody().replace('"', '\'');
    }

    @Test
    void addSendsItsFlagsAndSaysWhenTheTaskIsDue() {
        answers("[{" + SCHEDULED + ",'created':true}]");
        assertThat(dkron("task", "add", "a", "k", "--in=3d", "--payload={\"n\":1.50}", "-p", "x=y", "--partition=p")
                        .ends(0)
                        .out())
                .startsWith("added task k: scheduled, due 2026-01-05 04:04:05 CET");
        assertThat(server.asked()).containsExactly("POST /v1/jobs/a/tasks");
        assertThat(sent())
                .startsWith("[{'key':'k','in':'72h")
                .endsWith("'payload':{'n':1.50},'partition':'p','params':{'x':'y'}}]");
    }

    @Test
    void addReadsAFileAndALocalTimeAndNeedsNoKey() {
        answers("[{'key':'k'}]");
        assertThat(dkron("task", "add", "a", "--at=tomorrow 09:00", "--payload", "@" + file("p", "[1]\n"), "-o", "json")
                        .ends(0)
                        .out())
                .isEqualTo("[{\"key\":\"k\"}]\n");
        assertThat(sent()).isEqualTo("[{'at':'2026-01-03T08:00:00Z','payload':[1],'params':{}}]");
    }

    @Test
    void aKnownKeyChangesNothingUnlessItIsReplaced() {
        String known = "[{" + SCHEDULED + ",'created':false}]";
        answers(known, known, "[{'key':'k','state':'running','successor_at':'2026-01-05T03:04:05Z'}]");
        assertThat(dkron("task", "add", "a", "k").ends(0).out()).contains("nothing changed");
        assertThat(dkron("task", "add", "a", "k", "--replace").ends(0).out()).startsWith("replaced task k");
        assertThat(dkron("task", "add", "a", "k", "--replace").ends(0).out()).contains("running; its successor is due");
        assertThat(server.asked()).endsWith("POST /v1/jobs/a/tasks?replace");
    }

    @Test
    void listShowsCountsAndHeldTasks() {
        answers("{'counts':{'scheduled':7,'held':1},'under_way':'retry-held','cursor':'c','tasks':[{" + SCHEDULED
                + ",'held':true,'attempts':2,'error':'a\\nb'}]}");
        Result result = dkron("task", "list", "a", "-n", "1").ends(0);
        assertThat(result.out())
                .startsWith("7 scheduled, 1 held\nunder way: retry-held\n")
                .containsPattern("k +held +2026-01-05 04:04:05 CET +2 +- +a\n");
        assertThat(result.err()).contains("more");
        assertThat(server.asked()).containsExactly("GET /v1/jobs/a/tasks?state=scheduled&limit=1");
    }

    @Test
    void getShowsLocalTimesAndThePayloadAsJson() {
        answers("{" + SCHEDULED + ",'payload':'17'}");
        assertThat(dkron("task", "get", "a", "k+1").ends(0).out())
                .containsPattern("due_at +2026-01-05 04:04:05 CET")
                .containsPattern("payload +\"17\"");
        assertThat(server.asked()).containsExactly("GET /v1/jobs/a/tasks/k%2B1");
    }

    @Test
    void getPrintsAnErrorLineByLineWithoutControlCharacters() {
        answers("{'error':'exit status 1\\r\\n\\u001b[31mBoom\\u001b[0m\\n\\tat A\\u0007\\n','key':'k'}");
        assertThat(dkron("task", "get", "a", "k").ends(0).out().lines())
                .containsExactly("error  exit status 1", "       Boom", "           at A\\u0007", "key    k");
    }

    @Test
    void listPrintsOnlyTheFirstLineOfAnError() {
        answers("{'counts':{},'tasks':[{'key':'k','state':'failed','error':'java.io.IOException: full\\n\\tat A'}]}");
        assertThat(dkron("task", "list", "a", "--state=failed").ends(0).out()).endsWith("java.io.IOException: full\n");
    }

    @Test
    void runMakesATaskDue() {
        answers("{" + SCHEDULED + "}");
        assertThat(dkron("task", "run", "a", "k").ends(0).out()).startsWith("task k: scheduled, due");
        assertThat(server.asked()).endsWith("POST /v1/jobs/a/tasks/k/run");
    }

    @Test
    void endedTasksAreDeletedOnlyIfThePersonAgrees() {
        answers("{'count':3}");
        on(PERSON);
        typed("\n");
        dkron("task", "delete-ended", "a").ends(1);
        assertThat(server.asked()).isEmpty();

        assertThat(dkron("task", "delete-ended", "a", "-y").ends(0).out()).isEqualTo("ended tasks to delete: 3\n");
        assertThat(sent()).isEqualTo("{'change':'delete-ended'}");
    }

    @Test
    void aRunningTaskThatIsCancelledMayStillSucceed() {
        answers("{'key':'k','state':'cancelled'}", "{'key':'k','state':'running','cancel_requested':true}");
        assertThat(dkron("task", "cancel", "a", "k").ends(0).out()).isEqualTo("task k: cancelled\n");
        assertThat(dkron("task", "cancel", "a", "k").ends(0).out()).contains("may still succeed");
        assertThat(server.asked()).containsOnly("DELETE /v1/jobs/a/tasks/k");
    }

    @Test
    void oneTaskOrAllAreRetried() {
        answers("{" + SCHEDULED + "}", "{'count':3}");
        assertThat(dkron("task", "retry", "a", "k").ends(0).out()).startsWith("task k: scheduled");
        assertThat(dkron("task", "retry", "a", "--all=failed").ends(0).out()).isEqualTo("failed tasks to retry: 3\n");
        assertThat(server.asked()).containsExactly("POST /v1/jobs/a/tasks/k/retry", "POST /v1/jobs/a/task-changes");
        assertThat(sent()).isEqualTo("{'change':'retry-failed'}");
    }

    @ParameterizedTest
    @CsvSource({"cancel, scheduled", "cancel, failed", "cancel, held", "retry, held"})
    void aPersonIsAskedBeforeABulkChangeThatCannotBeUndone(String verb, String kind) {
        answers("{'count':3}", "{'count':3}");
        on(PERSON);

        typed("\n");
        assertThat(dkron("task", verb, "a", "--all", kind).ends(1).err())
                .contains("all " + kind + " tasks of a", "[y/N]");
        assertThat(server.asked()).isEmpty();

        dkron("task", verb, "a", "--all", kind, "-y").ends(0);
        typed("y\n");
        dkron("task", verb, "a", "--all", kind).ends(0);
        assertThat(server.asked()).hasSize(2).containsOnly("POST /v1/jobs/a/task-changes");
    }

    @ParameterizedTest
    @CsvSource({
        "add a --at=now --in=1h, cannot be combined",
        "add a --at=soon, --at: must be",
        "add a --in=-1h, --in: must be",
        "add a --payload={, --payload:",
        "cancel a, give either",
        "cancel a k --all=held, give either",
        "retry a --all=scheduled, must be held or failed"
    })
    void wrongArgumentsSendNothing(String line, String error) {
        assertThat(dkron(("task " + line).split(" ")).ends(2).err()).contains(error);
        assertThat(server.asked()).isEmpty();
    }
}
