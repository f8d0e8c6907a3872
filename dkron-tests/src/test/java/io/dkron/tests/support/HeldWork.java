package io.dkron.tests.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;

/**
 * Jobs whose runs can be held until their machine goes away. A run appends {@code LABEL started} and {@code LABEL done}
 * to the file of its job. It runs on one agent with the tag {@code role=web}.
 */
public final class HeldWork implements AutoCloseable {
    private static final String SCRIPT = """
            cd '%1$s'; label=%3$s
            if [ -e hold ]; then echo $$ >> pids; echo "$label started" >> %2$s; exec sleep 900; fi
            echo "$label started" >> %2$s; echo "label=$label" >> "$DKRON_RESULT"; echo "$label done" >> %2$s""";
    private static final Pattern SETTLE = Pattern.compile("dkron (job settle [\\w-]+)");

    private final Path folder;
    private final Node server;
    private final List<ProcessHandle> held = new ArrayList<>();

    public HeldWork(Path folder, Node server) {
        this.folder = folder;
        this.server = server;
    }

    /** A job for {@link #run}. @param fields members of a JSON object, with single quotes */
    public void saveJob(String job, String fields) {
        save(job, "$DKRON_PARAM_LABEL", "'params': {'label': {'type': 'string'}}, " + fields);
    }

    /** A job for {@link #addTask}. */
    public void saveTaskJob(String job, String fields) {
        save(job, "$(tr -d '\"' < \"$DKRON_PAYLOAD\")", "'tasks': {}, " + fields);
    }

    /** Its runs have the labels of the parent's. */
    public void saveFollower(String job, String parent) {
        save(job, "$DKRON_FROM_" + parent.toUpperCase(Locale.ROOT) + "_LABEL", "'needs': [{'job': '" + parent + "'}]");
    }

    private void save(String job, String label, String fields) {
        String json = ("{'tags': {'role': 'web:1'}, " + fields + "}").replace('\'', '"');
        server.api()
                .save(Api.shell(job, "@manually", SCRIPT.formatted(folder, job, label))
                        .setAll(Api.parse(json)));
    }

    public void run(String job, String label) {
        send("POST", "/v1/jobs/" + job + "/run", "{'params': {'label': '" + label + "'}}");
    }

    /** All tasks of a job are in one partition. */
    public void addTask(String job, String label) {
        send("PUT", "/v1/jobs/" + job + "/tasks/" + label, "{'partition': 'p', 'payload': '" + label + "'}");
    }

    /** Holds the runs with this label that {@code start} causes, one for each job. Later attempts are not held. */
    public void hold(List<String> jobs, String label, Consumer<String> start) throws IOException {
        Files.createFile(folder.resolve("hold"));
        Files.writeString(folder.resolve("pids"), "");
        try {
            jobs.forEach(start);
            for (String job : jobs) {
                eventually(job + " to start").until(() -> written(job).contains(label + " started"));
            }
        } finally {
            Files.delete(folder.resolve("hold"));
            written("pids").forEach(pid -> ProcessHandle.of(Long.parseLong(pid)).ifPresent(held::add));
        }
    }

    /** Kills the agents, and then their processes. */
    public void killMachines(List<Node> agents) {
        for (Node agent : agents) {
            ProcessHandle.of(agent.pid()).orElseThrow().descendants().forEach(held::add);
            agent.kill();
        }
        close();
    }

    public List<String> written(String job) throws IOException {
        Path file = folder.resolve(job);
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    public void awaitWritten(String job, List<String> lines) {
        eventually("the file of " + job)
                .untilAsserted(() -> assertThat(written(job)).isEqualTo(lines));
    }

    /** The states of the job's executions. */
    public List<String> states(String job) {
        return server.api().executions(job).findValuesAsText("state");
    }

    public void awaitIdle(String job) {
        eventually(job + " to be idle")
                .untilAsserted(() -> assertThat(states(job)).isSubsetOf("success", "failed"));
    }

    /** The texts of the open {@code run_lost} alerts, by job. */
    public Map<String, String> alerts() {
        return send("GET", "/v1/alerts?open", "")
                .json()
                .valueStream()
                .filter(alert -> alert.path("kind").asText().equals("run_lost"))
                .collect(Collectors.toMap(
                        alert -> alert.path("job").asText(),
                        alert -> alert.path("text").asText()));
    }

    /** Runs the command that an alert's text names. */
    public void followAlert(String text, String... flags) {
        Matcher named = SETTLE.matcher(text);
        assertThat(named.find()).as("a command in: %s", text).isTrue();
        List<String> command =
                new ArrayList<>(List.of(Distribution.home().resolve("bin/dkron").toString()));
        command.addAll(List.of(named.group(1).split(" ")));
        command.addAll(List.of(flags));
        command.add("--server=" + server.url());
        Command.run(command.toArray(String[]::new));
    }

    /** A request that must succeed. @param body JSON with single quotes */
    public Api.Answer send(String method, String path, String body) {
        Api.Answer answer =
                server.api().send(method, path, body.replace('\'', '"').getBytes(UTF_8), "Prefer", "respond-async");
        assertThat(answer.status()).as("%s %s: %s", method, path, answer).isBetween(200, 299);
        return answer;
    }

    public ConditionFactory eventually(String what) {
        return await(what + "; files in " + folder)
                .atMost(Duration.ofMinutes(3))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250));
    }

    /** Kills the held processes, which would outlive their nodes. */
    @Override
    public void close() {
        held.forEach(ProcessHandle::destroyForcibly);
        held.clear();
    }
}
