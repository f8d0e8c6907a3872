package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Unless a test sets its answers, the server is one from before situations. */
class SituationCommandsTest extends CommandTest {
    private static final String SUSPENDED = """
            {'state':'suspended','timezone':'Asia/Tokyo','next_run':null,'upcoming':[],'next_message':'No run is planned.',
             'last_run':{'at':'2026-01-02T00:00:00Z','status':'success'},
             'reasons':[{'state':'suspended','message':'Suspended by anna:\\nmove.','advice':'Resume it.'}]}""";
    private static final String MESSAGE = "Suspended by anna:\\nmove.";
    private static final String JOB =
            "{'name':'a','status':'success','next':'2030-01-01T00:00:00Z','situation':" + SUSPENDED + "}";
    private static final String SCHEDULE = "{'next':[{'utc':'2030-01-01T00:00:00Z'}]}";

    @Test
    void explainPrintsReasonsAdviceAndRuns() {
        answers(SUSPENDED);

        assertThat(dkron("job", "explain", "a").ends(0).out().lines())
                .containsExactly(
                        MESSAGE,
                        "  Resume it.",
                        "No run is planned.",
                        "Last run: 2026-01-02 09:00:00 JST (3h ago), success.");
    }

    @Test
    void aJobWithTasksShowsTheirCounts() {
        String situation = """
                {'state':'untriggered','upcoming':[],'reasons':[{'state':'untriggered','message':'It has not run yet.'}],
                 'tasks':{'message':'Tasks: 7 scheduled.','first_due_at':'2030-01-01T00:00:00Z'}}""";
        answers(situation, "{'name':'a'}", "{}", situation, "[{'name':'a','situation':" + situation + "}]");

        assertThat(dkron("job", "explain", "a").ends(0).out()).contains("Tasks: 7 scheduled.");
        assertThat(dkron("job", "get", "a").ends(0).out()).contains("Tasks: 7 scheduled.");
        assertThat(dkron("job", "list").ends(0).out()).contains("task due 2030-01-01", "Tasks: 7 scheduled.");
    }

    @Test
    void anInstantIsInTheZoneOfTheJob() {
        answers(SUSPENDED, "{'at':'2025-12-31T17:00:00Z','reasons':[{'message':'It ran.'}]}", SUSPENDED);

        assertThat(dkron("job", "explain", "a", "--at", "yesterday 02:00")
                        .ends(0)
                        .out())
                .contains("2026-01-01 02:00:00 JST", "It ran.");
        assertThat(server.asked()).contains("GET /v1/jobs/a/explain?at=2025-12-31T17%3A00%3A00Z");
        assertThat(dkron("job", "explain", "a", "--at", "soon").ends(2).err()).contains("yesterday 02:00");
    }

    @Test
    void aSuspendedJobPromisesNoRun() {
        answers("[" + JOB + "]", "{'name':'a','status':'success'}", SCHEDULE, SUSPENDED, SCHEDULE, SUSPENDED);

        assertThat(List.of(dkron("job", "list"), dkron("job", "get", "a")))
                .allSatisfy(result -> assertThat(result.ends(0).out())
                        .contains("suspended (success)", MESSAGE, "3h ago")
                        .doesNotContain("2030"));
        assertThat(dkron("job", "next", "a")).isEqualTo(new Result(0, "", "No run is planned.\n"));
    }

    @Test
    void theNextRetryIsShown() {
        String retrying = "{'state':'retrying','next_retry':'2026-01-02T04:00:00Z'}";
        answers("[{'name':'a','status':'running','situation':" + retrying + "}]", "{'name':'a'}", SCHEDULE, retrying);

        assertThat(dkron("job", "list").out())
                .contains("retrying", "retry 2026-01-02 05:00:00 CET")
                .doesNotContain("running");
        assertThat(dkron("job", "get", "a").out()).contains("Next retry").contains("2026-01-02 05:00:00 CET");
    }

    @Test
    void statusNamesTheHeldJobs() {
        answers(
                "{'jobs':{'total':9},'situations':{'not_reached':2},'queued':4,'held':{'total':3,'jobs':[" + JOB
                        + "]}}",
                "[]");

        assertThat(dkron("status").out())
                .contains("9, 2 not reached", "a: " + MESSAGE, "2 more")
                .containsPattern("Queued: +4");
    }

    @Test
    void theNextRunsOfAllJobsAreListed() {
        answers("[{'job':'a','at':'2026-01-02T04:00:00Z'}]");

        assertThat(dkron("job", "next").ends(0).out()).contains("2026-01-02 05:00:00 CET (in 55m)  a");
    }

    @Test
    void jsonIsFilteredByStateButGetsNoNewField() {
        answers("[]");

        dkron("job", "list", "--status", "missed", "-o", "json").ends(0);

        assertThat(server.asked()).endsWith("GET /v1/jobs?situation=missed");
    }

    @Test
    void getPrintsNestedFieldsAsInAFile() {
        server.store("""
                {"name":"a","schedule":"@daily","pools":{"db":2},"expect":{"longest":"5m"},
                 "processors":{"log":{"forward":"true"}}}""");

        assertThat(dkron("job", "get", "a").ends(0).out())
                .contains("db: 2", "longest:", "forward:")
                .doesNotContain("{", "=");
    }
}
