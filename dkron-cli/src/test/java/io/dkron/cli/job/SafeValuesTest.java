package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What files and {@code job create} write into a job that does not state it. */
class SafeValuesTest extends CommandTest {
    private static final String JOB = "name: a\nschedule: '@daily'\n";
    private static final String HTTP = "executor: http\nexecutor_config: {method: POST, url: 'http://x.example/'";
    private static final String STORED = "{\"name\":\"a\",\"schedule\":\"@daily\"";

    private Result apply(String text) {
        return dkron("apply", "-f", file("a.yaml", text));
    }

    @Test
    void aNewJobGetsThem() {
        apply(JOB + HTTP + "}\n---\nname: b\nparent_job: a\ntags: {role: web}\n")
                .ends(0);

        assertThat(server.job("a").tags()).isEqualTo(Map.of("dkron_node", "true:1"));
        assertThat(server.job("a").misfire().grace()).isEqualTo("unlimited");
        assertThat(server.job("a").executorConfig())
                .containsEntry("expectCode", "2xx")
                .containsEntry("redirects", "safe");
        assertThat(server.job("b").tags()).isEqualTo(Map.of("role", "web:1"));
        assertThat(server.job("b").misfire().grace()).isEmpty();
    }

    @Test
    void whatAJobStatesWins() {
        apply(JOB + "all_nodes: true\nmisfire_grace: 5m\n" + HTTP + ", expectCode: 404, redirects: all}\n")
                .ends(0);

        assertThat(server.job("a").tags()).isEmpty();
        assertThat(server.job("a").misfire().grace()).isEqualTo("5m");
        assertThat(server.job("a").executorConfig())
                .containsEntry("expectCode", "404")
                .containsEntry("redirects", "all");
    }

    @ParameterizedTest
    @ValueSource(strings = {"all_nodes: true\ntags: {role: 'web:2'}", "all_nodes: yes", "all_nodes: 3"})
    void anUnclearChoiceOfNodesIsRefused(String fields) {
        assertThat(apply(JOB + fields + "\n").ends(1).err()).contains("all_nodes");
        assertThat(server.writes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",\"tags\":{\"role\":\"web:3\"}"})
    void aJobOnSeveralNodesIsNarrowedOnlyIfItsFileSaysSo(String tags) {
        server.store(STORED + tags + "}");

        assertThat(apply(JOB).ends(1).err()).contains("job a: all_nodes: is required", "all_nodes: false for one");
        assertThat(server.writes()).isEmpty();

        apply(JOB + "all_nodes: false\n").ends(0);
        assertThat(server.job("a").tags()).isEqualTo(Map.of("dkron_node", "true:1"));
    }

    @Test
    void aStoredJobGetsThemByAnApplyThatShowsThem() {
        server.store(STORED
                + ",\"executor\":\"http\",\"executor_config\":{\"method\":\"POST\",\"url\":\"http://x.example/\"}}");
        String file = file("a.yaml", JOB + "all_nodes: true\n" + HTTP + "}\n");

        assertThat(dkron("apply", "--dry-run", "-f", file).ends(0).out())
                .contains("misfire_grace", "unlimited", "expectCode", "redirects");
    }

    @ParameterizedTest
    @ValueSource(strings = {"yaml", "json"})
    void anExportKeepsAJobOfTheApiAsItIs(String form) {
        server.store(STORED + ",\"retry_backoff\":3,\"retry_max_delay\":\"60s\",\"executor\":\"http\","
                + "\"executor_config\":{\"method\":\"GET\",\"url\":\"http://x.example/\"}}");

        assertThat(apply(dkron("job", "get", "a", "-o", form).ends(0).out())
                        .ends(0)
                        .out()
                        .lines())
                .containsExactly("a unchanged");
    }

    @Test
    void jobCreateChoosesOneNodeUnlessAskedForAll() {
        dkron("job", "create", "a", "--schedule", "@daily", "--tag", "role=web", "--", "true")
                .ends(0);
        dkron("job", "create", "b", "--schedule", "@daily", "--all-nodes", "--", "true")
                .ends(0);

        assertThat(server.job("a").tags()).isEqualTo(Map.of("role", "web:1"));
        assertThat(server.job("a").misfire().grace()).isEqualTo("unlimited");
        assertThat(server.job("b").tags()).isEmpty();
    }

    @Test
    void anImportedCrontabIsTiedToTheOnlyNodeAndNeedsItsNameInACluster() {
        String jobs = dkron("import", "crontab", file("crontab", "0 3 * * * /opt/backup.sh\n"))
                .ends(0)
                .out();
        String s1 = "{\"Name\":\"s1\",\"statusText\":\"alive\"}";

        server.answerNext(200, "application/json", "[" + s1 + ",{\"Name\":\"db1\",\"statusText\":\"failed\"}]");
        assertThat(apply(jobs).ends(1).err()).contains("--tag dkron_node_name=NODE");
        assertThat(server.writes()).isEmpty();

        server.answerNext(200, "application/json", "[" + s1 + ",{\"Name\":\"old\",\"statusText\":\"left\"}]");
        apply(jobs).ends(0);
        assertThat(server.job(server.names().get(0)).tags()).isEqualTo(Map.of("dkron_node_name", "s1:1"));
    }
}
