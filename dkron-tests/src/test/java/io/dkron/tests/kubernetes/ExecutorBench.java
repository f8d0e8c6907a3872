package io.dkron.tests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Manual;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** A server without the executor, and a replaceable agent that has it. Jobs are variants of the manual's first example. */
final class ExecutorBench implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(4);
    static final String SECRET = "hunter22";

    final Node server;
    final Api api;

    private final Cluster cluster;
    private final Path folder;
    private final Path login;
    private final List<Node> agents = new ArrayList<>();

    ExecutorBench(Path folder, Path login) {
        this.folder = folder;
        this.login = login;
        cluster = Cluster.of(folder, 1, 0, Optional.empty());
        server = cluster.servers().get(0);
        logClasses(server);
        api = server.api();
    }

    private void logClasses(Node node) {
        node.addJavaOption("-Xlog:class+load:file=" + folder.resolve("classes-%p.log"));
    }

    /** From a log, since jcmd stops the JVM, and on a busy machine the cluster then takes the node for failed. */
    String loadedClasses(Node node) throws IOException {
        return Files.readString(folder.resolve("classes-" + node.pid() + ".log"));
    }

    void start() {
        cluster.start();
        addAgent();
        setSecret(SECRET);
    }

    void setSecret(String value) {
        assertThat(api.send(
                                "PUT",
                                "/v1/secrets/api",
                                ("{\"value\":\"" + value + "\"}").getBytes(StandardCharsets.UTF_8))
                        .status())
                .isEqualTo(204);
    }

    Node agent() {
        return agents.get(agents.size() - 1);
    }

    void addAgent() {
        agents.add(cluster.stranger(
                "pod" + agents.size(),
                false,
                "--retry-join=" + server.address(),
                "--retry-interval=1s",
                "--replaceable",
                "--kubernetes-only",
                "--kubernetes-config=" + login,
                "--kubernetes-namespaces=batch",
                "--kubernetes-namespaces=default:forbidden",
                "--kubernetes-templates=batch/open-*"));
        logClasses(agent());
        agent().start();
        await().atMost(TIMEOUT).until(() -> Cluster.members(server, "alive").contains(agent().name()));
    }

    /** @param config each {@code key=value} */
    static ObjectNode job(String name, String... config) {
        ObjectNode job = Manual.job("2-jobs/kubernetes.md", "report", "alpine:3.20", "localhost/busybox:1")
                .put("name", name)
                .put("schedule", "@manually");
        for (String entry : config) {
            String[] pair = entry.split("=", 2);
            job.withObjectProperty("executor_config").put(pair[0], pair[1]);
        }
        return job;
    }

    void run(ObjectNode job) {
        api.save(job);
        Api.Answer answer = api.post("/v1/jobs/" + job.path("name").asText() + "/run", "", "Prefer", "respond-async");
        assertThat(answer.status()).as(answer.text()).isBetween(200, 202);
    }

    void addTask(ObjectNode job, String payload) {
        job.putObject("tasks").put("parallel", 1);
        api.save(job);
        Api.Answer answer = api.send(
                "PUT",
                "/v1/jobs/" + job.path("name").asText() + "/tasks/one",
                ("{\"payload\":" + payload + "}").getBytes(StandardCharsets.UTF_8));
        assertThat(answer.status()).as(answer.text()).isEqualTo(201);
    }

    void cancel(String job) {
        Api.Answer answer = api.post("/v1/jobs/" + job + "/cancel");
        assertThat(answer.status()).as(answer.text()).isBetween(200, 202);
    }

    /** The job's only execution. */
    JsonNode awaitExecution(String job, Predicate<JsonNode> wanted) {
        String id = await().atMost(TIMEOUT)
                .until(() -> api.executions(job), all -> !all.isEmpty())
                .at("/0/id")
                .asText();
        JsonNode run = await("the execution of " + job)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(300))
                .until(() -> api.get("/v1/jobs/" + job + "/executions/" + id).json(), wanted);
        assertThat(api.executions(job)).hasSize(1);
        return run;
    }

    JsonNode awaitOutput(String job, String output) {
        return awaitExecution(
                job,
                run -> run.path("state").asText().equals("running")
                        && run.path("output").asText().equals(output));
    }

    JsonNode awaitEnd(String job) {
        return awaitExecution(job, run -> run.path("state").asText().matches("success|failed|cancelled"));
    }

    JsonNode awaitSuccess(String job, String output) {
        JsonNode run = awaitEnd(job);
        assertThat(run.path("output").asText()).isEqualTo(output);
        assertThat(run.path("state").asText()).isEqualTo("success");
        assertThat(run.path("processor_errors")).isEmpty();
        return run;
    }

    JsonNode awaitFailure(String job, String reason, String... output) {
        JsonNode run = awaitEnd(job);
        assertThat(run.path("output").asText()).contains(output);
        assertThat(run.path("reason").asText()).as(run.toString()).isEqualTo(reason);
        return run;
    }

    @Override
    public void close() {
        agents.forEach(Node::close);
        cluster.close();
    }
}
