package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code dkron status} and {@code dkron node}, and what all commands of the API have in common. */
class ClusterCommandsTest extends CommandTest {
    private static final String JSON = "application/json";
    private static final String MEMBERS = """
            [{"Name":"a1","Addr":"10.0.0.4","statusText":"alive","Tags":{"role":"web\\u001b[1m","version":"1.0.0","port":"6868"}},
             {"Name":"gone","Addr":"10.0.0.5","statusText":"left","Tags":{"version":"1.0.0"}},
             {"Name":"s2","Addr":"10.0.0.2","statusText":"failed","Tags":{"server":"true","version":"1.0.0"}},
             {"Name":"s1","Addr":"10.0.0.1","statusText":"alive","Tags":{"server":"true","version":"1.0.0","dc":"dc1"}}]
            """;

    private void cluster(String leader, int spare) {
        String overview = """
                {"jobs":{"total":60,"failed":3,"partially_failed":0,"disabled":2},"running":4,
                 "cluster":{"node":"s1","leader":"%s","store":"etcd","store_status":"ok","spare_servers":%d}}
                """.formatted(leader, spare);
        server.answerNext(200, JSON, overview).answerNext(200, JSON, MEMBERS);
    }

    @Test
    void statusSaysThatBackupsShareTheDiskOfTheData() {
        server.answerNext(200, JSON, """
                        {"jobs":{"total":0},"running":0,"cluster":{"leader":"s1","store_status":"ok","spare_servers":0},
                         "backups":{"enabled":true,"folder":"/d/backups","newest":"2027-03-01T00:00:00Z","on_data_disk":true}}
                        """).answerNext(200, JSON, MEMBERS);

        assertThat(dkron("status").ends(0).out())
                .contains("newest 2027-03-01T00:00:00Z in /d/backups; they would be lost with the data");
    }

    @Test
    void statusSumsUpTheCluster() {
        cluster("s1", 0);

        assertThat(dkron("status").ends(0).out()).isEqualToNormalizingNewlines("""
                Leader:      s1
                Store:       etcd, available
                Servers:     1 of 2 alive (s2 failed); no redundancy
                Agents:      1 of 1 alive
                Jobs:        60, 3 failed, 2 disabled
                Running:     4
                As seen by:  s1
                """);
    }

    @Test
    void statusShowsWarningsAndStillSucceeds() {
        server.answerNext(200, JSON, """
                {"jobs":{"total":3},"running":0,"cluster":{"node":"s1","leader":"s1","store_status":"ok","spare_servers":0},
                 "warnings":{"total":3,"items":[{"kind":"backup","subject":"s2","text":"the backup is overdue"}]}}
                """).answerNext(200, JSON, MEMBERS);

        assertThat(dkron("status").ends(0).out()).containsIgnoringWhitespaces("""
                Warning: s2: the backup is overdue
                Warning: 2 more
                As seen by: s1
                """);
    }

    @ParameterizedTest
    @CsvSource({"calendar get jp, {}", "calendar list, []", "calendar set jp --holidays JP, {}"})
    void calendarCommandsPrintTheWarningsOfTheServer(String command, String body) {
        server.answerNext(200, body, "Warning", "299 dkron \"the data have changed\"");

        assertThat(dkron(command.split(" ")).ends(0).err()).contains("warning: the data have changed");
    }

    @Test
    void statusNamesUndoneWorkAndStillSucceeds() {
        server.answerNext(200, JSON, """
                {"jobs":{"total":3},"running":0,"cluster":{"node":"s1","leader":"s1","store_status":"ok","spare_servers":0},
                 "undone":{"total":3,"complete":false,"jobs":[{"name":"extract","runnable_job":"load",
                   "days":["2026-03-02","2026-03-05"],"states":["failed","not_reached"]}]},
                 "failed_tasks":{"total":2,"complete":true,"jobs":[{"name":"mail","count":7},{"name":"sms","count":5,"dropped":2}]}}
                """).answerNext(200, JSON, MEMBERS);

        assertThat(dkron("status").ends(0).out()).containsIgnoringWhitespaces("""
                Undone: extract: 2 days (failed, not reached); dkron chain repair load --from 2026-03-02 --to 2026-03-05
                Undone: 2 more
                Undone: not all jobs were checked, so this list may be incomplete
                Failed tasks: mail: 7; dkron task list mail --state failed
                Failed tasks: sms: 5; dkron task list sms --state failed; 2 more deleted at the limit; dkron task dismiss sms
                As seen by: s1
                """);
    }

    @Test
    void statusSaysHowToRepairUnknownDays() {
        server.answerNext(200, JSON, """
                {"jobs":{"total":3},"running":0,"cluster":{"node":"s1","leader":"s1","store_status":"ok","spare_servers":0},
                 "undone":{"total":1,"complete":true,"jobs":[{"name":"load","days":["2026-03-02"],"states":["unknown"]}]}}
                """).answerNext(200, JSON, MEMBERS);

        assertThat(dkron("status").ends(0).out()).contains("add --include unknown");
    }

    @ParameterizedTest
    @CsvSource({"chain, days", "task, tasks"})
    void aDismissalSaysWhatStaysListed(String group, String kind) {
        server.answerNext(200, JSON, "{\"dismissed\":[\"load\"],\"left\":[\"publish\"]}");

        assertThat(dkron(group, "dismiss", "load").ends(0).out()).contains("new fails: load", "run for them: publish");
        assertThat(server.writes()).containsExactly("POST /v1/jobs/load/dismissals/" + kind);
    }

    @Test
    void statusFailsWithoutALeader() {
        cluster("", -1);

        assertThat(dkron("status").ends(1).out())
                .contains("none is elected", "takes no changes", "the majority is lost");
    }

    @Test
    void aDeadNodeIsRemoved() {
        server.answerNext(200, JSON, "{}");

        assertThat(dkron("node", "remove", "s2").ends(0).out()).startsWith("s2 removed");
        assertThat(server.writes()).containsExactly("DELETE /v1/members/s2");
    }

    @Test
    void nodesAreListedServersFirst() {
        cluster("s1", 0);

        assertThat(dkron("node", "list").ends(0).out()).isEqualToNormalizingNewlines("""
                NAME  ROLE    STATUS  ADDRESS   VERSION  TAGS
                s1    leader  alive   10.0.0.1  1.0.0    dc=dc1
                s2    server  failed  10.0.0.2  1.0.0
                a1    agent   alive   10.0.0.4  1.0.0    role=web\\u001b[1m
                gone  agent   left    10.0.0.5  1.0.0
                """);
    }

    @ParameterizedTest
    @CsvSource({"jobs, dkron job", "stauts, dkron status", "job lst, dkron job list", "node ls, dkron node --help"})
    void aMistypedCommandGetsTheNearestOne(String typed, String hint) {
        assertThat(dkron(typed.split(" ")).ends(2).err())
                .startsWith("dkron: unknown command ")
                .contains(hint);
    }

    @ParameterizedTest
    @CsvSource({
        "user add anna --role read, user anna saved",
        "user change anna --role edit, user anna saved",
        "user revoke anna, user anna revoked",
        "token revoke ci, token ci revoked",
        "secret set db, secret db saved",
        "secret delete db, secret db deleted",
        "calendar set days --holidays DE, calendar days saved",
        "calendar delete days, calendar days deleted",
        "access off -y, all users and tokens removed"
    })
    void aChangeIsConfirmedInALine(String command, String confirmation) {
        server.answerNext(200, JSON, "{}");
        typed("a long enough value\n");

        assertThat(dkron(command.split(" ")).ends(0).out().lines()).containsExactly(confirmation);
    }

    @Test
    void aNewTokenIsAloneOnStandardOutput() {
        server.answerNext(201, JSON, "{\"token\":\"dk_1\"}");
        Result result = dkron("token", "add", "ci", "--role", "run").ends(0);

        assertThat(result.out().lines()).containsExactly("dk_1");
        assertThat(result.err()).startsWith("token ci created");
    }

    @Test
    void connectionFlagsHaveTheirOwnSectionInTheHelp() {
        List<String> sections =
                List.of(dkron("job", "list", "--help").ends(0).out().split("\\RConnection:\\R"));

        assertThat(sections).hasSize(2);
        assertThat(sections.get(0)).contains("--filter").doesNotContain("--token-file");
        assertThat(sections.get(1)).contains("--server", "--token-file").doesNotContain("--filter");
    }
}
