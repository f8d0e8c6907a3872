package io.dkron.tests.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Container jobs through the API of the distribution. */
@Execution(ExecutionMode.SAME_THREAD)
class ContainerJobIT {
    private static final String PAGE = "2-jobs/containers.md";
    private static final String CODE = "io.dkron.agent.container.";

    @AutoClose
    private static Podman podman;

    @TempDir
    private static Path base;

    @AutoClose
    private static DkronProcess server;

    @BeforeAll
    static void startPodmanAndServer(@TempDir Path folder) throws IOException {
        podman = new Podman(folder);
        Path helper = Files.writeString(folder.resolve("docker-credential-mock"), """
                #!/bin/sh
                printf '{"Username":"ci","Secret":"%s"}' "$MOCK_SECRET_KEY"
                """);
        Files.setAttribute(helper, "unix:mode", 0700);
        server = DkronProcess.in(base)
                .with(flags(podman, base))
                .with("--container-docker-config=" + base, "--container-volumes=cache", "--container-relabel=true")
                .env("PATH", folder + ":" + System.getenv("PATH"))
                .env("MOCK_SECRET_KEY", Registry.LOGIN.split(":", 2)[1])
                .start();
    }

    static String[] flags(Podman podman, Path base) throws IOException {
        return new String[] {
            "--container-socket=" + podman.socket(),
            "--container-networks=none",
            "--container-mounts=" + Files.createDirectories(base.resolve("m")).toRealPath()
        };
    }

    static ObjectNode job(String name, String... config) {
        ObjectNode job = Api.base(name).put("executor", "docker");
        ObjectNode keys = job.putObject("executor_config").put("image", Podman.IMAGE);
        for (String pair : config) {
            keys.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
        }
        return job;
    }

    static void start(Api api, ObjectNode job) {
        api.save(job);
        assertThat(api.post("/v1/jobs/" + job.path("name").asText() + "/run").status())
                .isEqualTo(200);
    }

    static JsonNode awaitExecution(Api api, String job, Predicate<JsonNode> wanted) {
        String id = await().atMost(Podman.PATIENCE)
                .until(() -> api.executions(job).path(0).path("id").asText(), any -> !any.isEmpty());
        return await().atMost(Podman.PATIENCE)
                .until(() -> api.get("/v1/jobs/" + job + "/executions/" + id).json(), wanted);
    }

    static JsonNode awaitEnd(Api api, String job) {
        return awaitExecution(api, job, run -> run.path("state").asText().matches("success|failed|cancelled"));
    }

    static void setSecret(Api api) {
        assertThat(api.send("PUT", "/v1/secrets/api", "{\"value\":\"hunter22\"}".getBytes(UTF_8))
                        .status())
                .isEqualTo(204);
    }

    @Test
    void theManualsExampleRunsInTheDefaultNetwork(@TempDir Path folder) throws IOException {
        Path reports = Files.createDirectory(folder.resolve("reports")).toRealPath();
        try (Podman engine = Podman.withOwnNetwork(folder.resolve("p"));
                DkronProcess node = DkronProcess.in(folder)
                        .with(Manual.serverFlags(
                                PAGE,
                                "/var/run/docker.sock",
                                engine.socket().toString(),
                                "/srv/reports",
                                reports.toString()))
                        .start()) {
            engine.run("tag", Podman.IMAGE, "docker.io/library/alpine:3.20");
            start(node.api(), Manual.job(PAGE, "docker", "/srv/reports", reports.toString()));
            JsonNode run = awaitEnd(node.api(), "report");
            assertThat(run.path("state").asText()).as("%s", run).isEqualTo("success");
            assertThat(reports).isDirectoryContaining("regex:.*/\\d{4}-\\d\\d-\\d\\d\\.txt");

            start(node.api(), job("network", "command=ls /sys/class/net"));
            assertThat(awaitEnd(node.api(), "network").path("output").asText()).contains("eth0");
        }
    }

    @Test
    void aServerRunsAJobWithParametersAndSecrets() throws IOException {
        Api api = server.api();
        String page = Manual.text(PAGE);
        api.get("/v1/executors").json().forEach(executor -> {
            if (executor.path("name").asText().equals("docker")) {
                assertThat(executor.path("keys").findValuesAsText("name"))
                        .isNotEmpty()
                        .allMatch(key -> page.contains("`" + key + "`"));
            }
        });

        setSecret(api);
        ObjectNode job = job(
                "values",
                "env_secrets=TOKEN=api",
                "command=sh /m/script ${param:n}",
                "volumes=" + base.resolve("m") + ":/m:ro");
        job.set("params", Api.parse("{\"n\":{\"type\":\"integer\",\"default\":5}}"));
        Files.writeString(
                base.resolve("m/script"), "echo $1 $DKRON_PARAM_N $DKRON_TRIGGER $TOKEN; echo rows=$1 > $DKRON_RESULT");
        start(api, job);
        JsonNode run = awaitEnd(api, "values");
        assertThat(run.path("output").asText()).isEqualTo("5 5 manual ***\n");
        assertThat(run.at("/result/rows").asText()).isEqualTo("5");
        assertThat(run.at("/details/container_id").asText()).hasSize(64);
        assertThat(run.at("/details/image_digest").asText()).startsWith("sha256:");

        start(api, job("endless", "command=sleep 600"));
        awaitExecution(api, "endless", open -> open.at("/details/container_id").isTextual());

        assertThat(api.post("/v1/jobs/validate", job("odd", "pull=often").toString())
                        .json()
                        .path("warnings")
                        .toString())
                .contains("pull must be missing, always or never");
    }

    @Test
    void theNodesSettingsAllowACredentialHelperAndANamedVolume(@TempDir Path folder) throws IOException {
        try (Registry registry = new Registry(folder)) {
            Api api = server.api();
            String image = registry.address() + "/app";
            podman.run("push", "--creds=" + Registry.LOGIN, Podman.IMAGE, image);
            start(api, job("early", "image=" + image));
            assertThat(awaitEnd(api, "early").path("output").asText()).contains("the node's login could not be read");

            Files.writeString(
                    base.resolve("config.json"), "{\"credHelpers\":{\"" + registry.address() + "\":\"mock\"}}");
            start(api, job("private", "image=" + image, "volumes=cache:/v:z"));
            assertThat(awaitEnd(api, "private").path("output").asText()).isEqualTo("default\n");
        }
    }

    @Test
    @WholeRun
    void aNodeWithoutTheSettingLoadsNoneOfTheExecutor(@TempDir Path folder) throws IOException {
        Path classes = folder.resolve("classes.log");
        try (DkronProcess plain = DkronProcess.in(folder)
                .env("DKRON_JAVA_OPTS", "-Xlog:class+load:file=" + classes + "::filecount=0")
                .start()) {
            plain.api().save(job("nowhere"));
            assertThat(plain.api().post("/v1/jobs/nowhere/run").status()).isEqualTo(404);
        }
        assertThat(Files.readAllLines(classes))
                .anyMatch(line -> line.contains("io.dkron.agent.run.Runner"))
                .noneMatch(line -> line.contains(CODE));
    }
}
