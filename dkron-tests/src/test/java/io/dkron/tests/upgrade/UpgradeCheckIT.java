package io.dkron.tests.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** {@code dkron upgrade-check} against a server of the previous release. */
@ResourceLock(Cluster.ONE_AT_A_TIME)
class UpgradeCheckIT {
    private Node server;

    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES) // it may have to build the release
    void itNamesWhatTheUpgradeChangesAndNothingElse(@TempDir Path folder) throws Exception {
        Path released = ReleasedBuild.distribution(folder);
        try (Cluster cluster = Cluster.of(folder.resolve("cluster"), 1, 0, Optional.empty())) {
            cluster.servers().forEach(each -> each.use(released));
            server = cluster.start().leader();
            saveUnaffectedJobs();
            assertThat(check(""))
                    .matches(Command.Outcome::ok)
                    .extracting(Command.Outcome::output)
                    .asString()
                    .startsWith("Nothing");

            saveAffectedJobs();
            String admin = Command.run(
                            released.resolve("bin/dkron").toString(),
                            "access",
                            "init",
                            "--data-dir",
                            server.data().toString(),
                            "--server",
                            server.url())
                    .lines()
                    .toList()
                    .getLast();
            String limited = createAccountsAndSecrets(admin);
            Command.Outcome outcome = check(admin);

            assertThat(outcome.exit()).isEqualTo(1);
            assertThat(outcome.output()
                            .lines()
                            .filter(line -> line.startsWith(" "))
                            .map(String::strip))
                    .as(outcome.output())
                    .containsExactly(
                            "accounts: token:limited",
                            "secrets: open",
                            "jobs: pinned",
                            "jobs: bad-result, large-result",
                            "jobs: failed-task",
                            "jobs: hook",
                            "jobs: overlap",
                            "jobs: request",
                            "jobs: container",
                            "jobs: retry",
                            "jobs: join",
                            "pipelines: sales",
                            "jobs: sales");
            assertThat(check(limited).output()).contains("needs the role admin").doesNotContain("Nothing");
        }
    }

    private void saveUnaffectedJobs() {
        save("plain", "echo rows=1 >> $DKRON_RESULT", "'schedule': '@daily', 'retry_delay': '5s', 'timeout': '1m'");
        save(
                "own-timeout",
                "",
                "'timeout': '1m', 'executor': 'http', 'executor_config': {'url': 'http://127.0.0.1:1', 'timeout': '5'}");
        server.api().post("/v1/jobs/plain/run");
    }

    private void saveAffectedJobs() {
        Api api = server.api();
        save("bad-result", "echo no pair >> $DKRON_RESULT", "'retries': 0");
        api.post("/v1/jobs/bad-result/run");
        save("failed-task", "false", "'tasks': {}");
        save("large-result", "printf a=%05000d 0 >> $DKRON_RESULT", "'tasks': {}");
        for (List<String> end : List.of(List.of("failed-task", "failed"), List.of("large-result", "success"))) {
            String task = "/v1/jobs/" + end.getFirst() + "/tasks";
            assertThat(api.send("PUT", task + "/one", json("{}")).status()).isLessThan(300);
            await().atMost(2, TimeUnit.MINUTES)
                    .until(() ->
                            api.get(task + "/one").json().path("state").asText().equals(end.getLast()));
        }
        assertThat(api.send("PUT", "/v1/secrets/open", json("{'value': 'a long enough value'}"))
                        .status())
                .isLessThan(300);
        save("hook", "true", "'hook': {'secret': 'open', 'verify': 'token'}");
        save("hook-with-dedupe", "true", "'hook': {'secret': 'open', 'verify': 'token', 'dedupe': '1h'}");
        save("pinned", "true", "'tags': {'dkron_version': '1.0.0:1'}");
        save("overlap", "true", "'overlap': 'skip'");
        save("request", "", "'timeout': '1m', 'executor': 'http', 'executor_config': {'url': 'http://127.0.0.1:1'}");
        save("container", "", "'timeout': '1m', 'executor': 'docker', 'executor_config': {'image': 'alpine'}");
        save("retry", "true", "'retries': 1, 'retry_delay': '5m'");
        save("sales-load", "true", "'schedule': '@hourly', 'metadata': {'dkron_pipeline': 'sales'}");
        save(
                "join",
                "true",
                "'schedule': '', 'needs': [{'job': 'plain'}, {'job': 'sales-load'}], 'join_period': 'day'");
        save("sales", "true", "'retries': 0");
    }

    /** Returns the token of a limited editor. */
    private String createAccountsAndSecrets(String admin) {
        String[] login = {"Authorization", "Bearer " + admin};
        Api api = server.api();
        Api.Answer scoped =
                api.send("PUT", "/v1/secrets/scoped", json("{'value': 'a long enough value', 'jobs': ['a-*']}"), login);
        Api.Answer editor = api.send("POST", "/v1/tokens", json("{'name': 'editor', 'grants': ['edit']}"), login);
        Api.Answer limited = api.send("POST", "/v1/tokens", json("{'name': 'limited', 'grants': ['edit:a-*']}"), login);
        assertThat(List.of(scoped, editor, limited)).allMatch(answer -> answer.status() < 300);
        return limited.json().path("token").asText();
    }

    private void save(String name, String command, String fields) {
        server.api()
                .save(Api.shell(name, "@manually", command).setAll(Api.parse("{" + fields.replace('\'', '"') + "}")));
    }

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }

    private Command.Outcome check(String token) {
        String dkron = Distribution.home().resolve("bin/dkron").toString();
        return Command.attempt("env", "DKRON_TOKEN=" + token, dkron, "upgrade-check", "--server", server.url());
    }
}
