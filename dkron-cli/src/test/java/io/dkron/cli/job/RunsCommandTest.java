package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunsCommandTest extends CommandTest {
    private static final String QUEUE = """
            [{'id':'ab','job':'load','trigger':'manual','queued_at':'2026-01-01T00:00:00Z','due_at':'2026-01-01T00:00:00Z',
              'waits_for':['pool:db']}]""";
    private static final String EXECUTIONS = """
            [{'id':'7-n1','job_name':'report','node_name':'n1','state':'failed','reason':'timeout','trigger':'backfill',
              'started_at':'2026-01-02T01:00:00Z','finished_at':'2026-01-02T01:00:30Z','at':'2025-03-01T05:00:00Z'}]""";
    private static final String MISSED = """
            [{'job_name':'poll','kind':'missed','reason':'down','count':3,'first':'2026-01-02T00:00:00Z','last':'2026-01-02T02:00:00Z'},
             {'job_name':'poll','kind':'skipped','reason':'forbid','count':1,'first':'2026-01-01T22:00:00Z','last':'2026-01-01T22:00:00Z'}]""";
    private static final String STEPS = """
            [{'job_name':'mail','chain_run':'c1','chain_started_at':'2026-01-01T21:00:01Z','at':'2026-01-01T21:00:00Z'}]""";

    @Test
    void queuedRunsComeFirstAndTheOthersByTime() {
        answers(QUEUE, EXECUTIONS, MISSED, STEPS);

        assertThat(dkron("runs").ends(0).out().replaceAll(" {2,}", "|")).isEqualTo("""
                TIME|JOB|STATE|DURATION|NODE|TRIGGER|FOR|ID
                2026-01-01 01:00:00 CET|load|queued (pool:db)|-|-|manual|2026-01-01 01:00:00 CET|ab
                2026-01-02 03:00:00 CET|poll|missed (down)|-|-|-|2026-01-02 01:00:00 CET and 2 more|-
                2026-01-02 02:00:00 CET|report|failed (timeout)|30s|n1|backfill|2025-03-01 06:00:00 CET|7-n1
                2026-01-01 23:00:00 CET|poll|skipped (forbid)|-|-|-|2026-01-01 23:00:00 CET|-
                2026-01-01 22:00:01 CET|mail|not reached|-|-|-|2026-01-01 22:00:00 CET|c1
                """);
        assertThat(server.asked().subList(1, 4)).allMatch(path -> path.contains("from=2026-01-01T03%3A04%3A05Z"));
    }

    @Test
    void aLongQueueLeavesRoomForOtherRuns() {
        answers(QUEUE.repeat(60).replace("][", ","), EXECUTIONS, "[]", "[]");

        Result result = dkron("runs").ends(0);

        assertThat(result.out()).hasLineCount(51).contains("7-n1");
        assertThat(result.err()).contains("--state queued");
    }

    @Test
    void skippedRunsAreNotMissed() {
        answers(MISSED);

        assertThat(dkron("runs", "--state=missed").ends(0).out())
                .contains("down")
                .doesNotContain("forbid");
    }

    @Test
    void aListThatIsCutSaysSo() {
        answers(QUEUE, EXECUTIONS, MISSED, STEPS);

        Result result = dkron("runs", "-n", "2", "-o", "json").ends(0);

        assertThat(result.out())
                .contains("pool:db", "\"executions\":[]", "down")
                .doesNotContain("forbid");
        assertThat(result.err()).contains("more runs match");
    }

    @Test
    void theSearchGoesOnAfterAnEmptyPage() {
        server.answerNext(200, "[]", "Link", "</v1/executions?cursor=a-_1>; rel=\"next\"");
        answers(EXECUTIONS);

        assertThat(dkron("runs", "--state=failed", "--node=n1", "--search=a&b", "--range=all")
                        .ends(0)
                        .out())
                .contains("7-n1");
        assertThat(server.asked().get(1)).endsWith("limit=51&search=a%26b&node=n1&state=failed,lost&cursor=a-_1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--trigger=hook", "--to=2025-12-31", "--node=n1"})
    void filtersApplyToTheQueue(String filter) {
        answers(QUEUE);

        assertThat(dkron("runs", "--state=queued", filter).ends(0).out()).isEmpty();
    }

    @Test
    void anUnknownJobIsAnError() {
        answers("[]", "[]", "[]", "[]");

        assertThat(dkron("runs", "--job=nope").ends(1).err()).contains("no job nope");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--state=red",
                "--trigger=x",
                "--range=week",
                "--from=tomorrow",
                "--to=soon",
                "--limit=0",
                "--range=1h --from=today"
            })
    void aWrongOptionIsNamed(String options) {
        assertThat(dkron(("runs " + options).split(" ", -1)).ends(2).err())
                .contains(options.substring(0, options.indexOf('=')) + ": ");
    }

    @Test
    void aJobsHistoryShowsTheInstantToo() {
        answers(EXECUTIONS);

        assertThat(dkron("job", "history", "report").ends(0).out()).contains("backfill  2025-03-01 06:00:00 CET");
    }

    @Test
    void aRetrySaysWhenItIsDue() {
        answers("[{'state':'waiting','not_before':'2026-01-02T03:14:05Z','group':1767322800000000000}]");

        assertThat(dkron("runs", "--state=waiting").ends(0).out())
                .contains("waiting (due in 10m)", "2026-01-02 04:00:00 CET");
    }

    @Test
    void theServerSortsAReport() {
        answers("{'rows':[{'name':'slower'},{'name':'faster'}]}");

        assertThat(dkron("report", "--sort", "slowdown").ends(0).out()).containsSubsequence("slower", "faster");
        assertThat(server.asked().get(0)).contains("&sort=slowdown&");
        dkron("report", "a", "--sort", "slowdown").ends(2);
    }
}
