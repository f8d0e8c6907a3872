package io.dkron.tests.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.dialect.Dialects;
import io.dkron.core.job.JobFields;
import io.dkron.core.json.Json;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Gate;
import io.dkron.tests.support.SharedServer;
import io.dkron.tests.support.Workbench;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Applies and runs the files of {@code examples/pipelines}. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class PipelineFilesIT {
    private static final Duration LONG = Duration.ofSeconds(120);

    @RegisterExtension
    final Workbench bench = new Workbench();

    @TempDir
    Path folder;

    private final Api api = bench.api();

    private static Command.Outcome dkron(String... arguments) {
        String program = Distribution.home().resolve("bin/dkron").toString();
        return Command.attempt(Stream.concat(
                        Stream.of("env", "DKRON_ADDR=" + SharedServer.get().url(), program), Stream.of(arguments))
                .toArray(String[]::new));
    }

    private static String expect(int exit, String... arguments) {
        Command.Outcome outcome = dkron(arguments);
        assertThat(outcome.exit()).as(outcome.output()).isEqualTo(exit);
        return outcome.output();
    }

    private static Path example(String name) {
        return Distribution.root().resolve("examples/pipelines").resolve(name);
    }

    private String apply(String example, String... variables) {
        Stream<String> line = Stream.of("apply", "-f", example(example).toString(), "--var=dir=" + folder);
        String output = expect(0, Stream.concat(line, Stream.of(variables)).toArray(String[]::new));
        assertThat(output).doesNotContain("warning");
        return output;
    }

    private void willMake(String pipeline, String... steps) {
        bench.willMake(pipeline);
        Stream.of(steps).forEach(step -> bench.willMake(pipeline + "-" + step));
    }

    private JsonNode chainRuns(String first) {
        return api.get("/v1/chain-runs?job=" + first).json();
    }

    private JsonNode awaitEnd(String first, int count) {
        String id = await().atMost(LONG)
                .until(
                        () -> chainRuns(first),
                        runs -> runs.size() == count
                                && !runs.at("/0/state").asText().equals("running"))
                .at("/0/id")
                .asText();
        return api.get("/v1/chain-runs/" + id).json();
    }

    private JsonNode run(String first) {
        int before = chainRuns(first).size();
        bench.start(first);
        return awaitEnd(first, before + 1);
    }

    private static JsonNode step(JsonNode run, String job) {
        for (JsonNode step : run.path("jobs")) {
            if (step.path("name").asText().equals(job)) {
                return step;
            }
        }
        throw new AssertionError("no step " + job + " in " + run);
    }

    private static void assertState(JsonNode runOrStep, String state) {
        assertThat(runOrStep.path("state").asText()).as("%s", runOrStep).isEqualTo(state);
    }

    private static void assertNotNeeded(JsonNode run, String... jobs) {
        assertState(run, "success");
        for (String job : jobs) {
            assertState(step(run, job), "not_reached");
            assertThat(step(run, job).path("needed").asText()).as(job).isEqualTo("false");
        }
    }

    @Test
    void theNightlyLoadPublishesAllTables() throws IOException {
        willMake("nightly", "prepare", "load-orders", "load-customers", "load-products", "publish");
        apply("nightly-load.yaml");

        expect(0, "job", "run", "nightly", "-p", "rows=2");

        assertThat(Files.readAllLines(folder.resolve("published.csv"))).containsExactly("1", "2", "1", "2", "1", "2");
        assertThat(api.job("nightly").path("schedule").asText()).isEqualTo("0 30 2 * * *");
        assertThat(apply("nightly-load.yaml").lines()).hasSize(6).allMatch(line -> line.endsWith(" unchanged"));
    }

    @Test
    void theBranchDoesOnlyWhatTheDayNeeds() throws IOException {
        willMake("inbox", "check", "replace", "append", "report");
        apply("branch.yaml");

        assertNotNeeded(run("inbox-check"), "inbox-replace", "inbox-append", "inbox-report");
        assertThat(folder).isEmptyDirectory();

        Files.writeString(folder.resolve("full.csv"), "a\nb\n");
        assertNotNeeded(run("inbox-check"), "inbox-append");
        assertThat(folder.resolve("report.txt")).hasContent("2");

        Files.writeString(folder.resolve("changes.csv"), "c\n");
        assertNotNeeded(run("inbox-check"), "inbox-replace");
        assertThat(folder.resolve("report.txt")).hasContent("3");
    }

    @Test
    void theDeadlineStopsTheReportButNotItsCleanUp() throws IOException {
        willMake("briefing", "draft", "charts", "send", "clean-up");
        apply("deadline.yaml", "--var=seconds=0");
        assertState(run("briefing-draft"), "success");
        assertThat(Files.readAllLines(folder.resolve("sent.txt"))).containsExactly("figures", "charts");
        Files.delete(folder.resolve("sent.txt"));

        apply("deadline.yaml", "--var=seconds=600", "--var=deadline=8s");
        JsonNode late = run("briefing-draft");

        assertState(late, "failed");
        assertState(step(late, "briefing-charts"), "failed");
        assertThat(step(late, "briefing-charts").path("tolerated").asBoolean()).isTrue();
        assertState(step(late, "briefing-send"), "failed");
        assertThat(step(late, "briefing-send").path("reason").asText()).isEqualTo("chain-timeout");
        assertState(step(late, "briefing-clean-up"), "success");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void theWorkspaceKeepsItsFilesForTheResumeAndTheFailureIsReportedOnce() throws IOException {
        willMake("census", "download", "count", "publish", "complain");
        apply("workspace.yaml");

        JsonNode failed = run("census");
        assertState(step(failed, "census-publish"), "failed");
        assertThat(folder.resolve("failures.txt")).hasContent("failed: census-publish");

        Files.createDirectory(folder.resolve("reports"));
        expect(0, "chain", "resume", failed.path("id").asText());

        assertState(awaitEnd("census", 1), "success");
        assertThat(folder.resolve("reports/count.txt")).hasContent("100");
        assertThat(api.executions("census-download")).hasSize(1);
        assertThat(folder.resolve("failures.txt")).hasContent("failed: census-publish");
        assertThat(apply("workspace.yaml").lines()).allMatch(line -> line.endsWith(" unchanged"));
    }

    @Test
    void eachTileIsConvertedOnceAndTheResultsComeInOrder() throws IOException {
        willMake("tiles", "find", "convert", "publish");
        apply("for-each.yaml");

        expect(0, "job", "run", "tiles");

        for (String tile : List.of("north", "south", "east")) {
            assertThat(folder.resolve(tile + ".png")).hasContent("converted");
        }
        assertThat(new ObjectMapper()
                        .readTree(folder.resolve("index.json").toFile())
                        .findValuesAsText("file"))
                .containsExactly("north.png", "south.png", "east.png");
        assertThat(apply("for-each.yaml").lines()).allMatch(line -> line.endsWith(" unchanged"));
    }

    private void awaitTask(String key, String state) {
        await().atMost(LONG)
                .untilAsserted(() ->
                        assertState(api.get("/v1/jobs/orders/tasks/" + key).json(), state));
    }

    @Test
    void eachOrderRunsThePipelineAndARetryContinuesAtTheFailedStep() throws IOException {
        willMake("orders", "charge", "ship");
        apply("tasks.yaml");

        expect(0, "task", "add", "orders", "order-17", "--payload", "{\"item\":\"lamp\"}");
        awaitTask("order-17", "failed");
        Files.createDirectory(folder.resolve("parcels"));
        expect(0, "task", "add", "orders", "order-18", "--payload", "{\"item\":\"desk\"}");
        expect(0, "task", "retry", "orders", "order-17");
        awaitTask("order-17", "success");
        awaitTask("order-18", "success");

        assertThat(Files.readAllLines(folder.resolve("charged.txt"))).containsExactly("order-17", "order-18");
        assertThat(folder.resolve("parcels/order-17.json")).hasContent("{\"item\":\"lamp\"}");
        assertThat(folder.resolve("parcels/order-18.json")).hasContent("{\"item\":\"desk\"}");
    }

    @Test
    void aDayWaitsForTheOneBeforeItAndOneRepairDoesThemAll() throws IOException {
        willMake("ordered", "load");
        Path days = folder.resolve("days");
        Path file = Files.writeString(folder.resolve("ordered.yaml"), """
        kind: pipeline
        name: ordered
        cron: 0 2 29 2 *
        timezone: UTC
        after_previous: true
        steps: [{name: load, run: test -e %1$s && echo $DKRON_SCHEDULED_DATE >> %1$s}]
        """.formatted(days));
        expect(0, "apply", "-f", file.toString());
        String repair = "dkron chain repair ordered --from 2016-02-29 --to 2016-02-29";

        expect(0, "job", "backfill", "ordered", "--from=2016-02-29", "--to=2024-02-29", "--no-wait");

        await().atMost(LONG)
                .untilAsserted(() -> assertThat(expect(0, "queue", "list", "--job", "ordered"))
                        .contains("previous-day:2016-02-29", repair));
        assertThat(expect(0, "job", "explain", "ordered")).contains("only after 2016-02-29", repair);
        assertThat(expect(1, "chain", "repair", "ordered", "--from=2016-02-29", "--to=2024-02-29"))
                .contains("not repaired: 3 days (1 failed, 2 waiting)");

        Files.createFile(days);
        expect(0, "chain", "repair", "ordered", "--from=2016-02-29", "--to=2024-02-29");

        assertThat(Files.readAllLines(days)).containsExactly("2016-02-29", "2020-02-29", "2024-02-29");
    }

    @Test
    void theFoldedListCountsOnlyAToleratedFailureAsDone() throws IOException {
        willMake("folded", "a", "b");
        for (boolean allowed : List.of(true, false)) {
            String steps = "steps: [{name: a, run: exit 1, allow_failure: " + allowed + "}, {name: b, run: echo}]";
            Path file = Files.writeString(folder.resolve("folded.yaml"), "kind: pipeline\nname: folded\n" + steps);
            expect(0, "apply", "-f", file.toString());

            run("folded-a");

            assertThat(api.get("/v1/jobs?fold&pipeline=folded-a")
                            .json()
                            .at("/0/pipeline/state")
                            .asText())
                    .isEqualTo(allowed ? "success" : "failed");
        }
    }

    private String pipeline(String firstScript, String... followers) throws IOException {
        StringBuilder text = new StringBuilder("kind: pipeline\nname: owned\nsteps:\n- name: a\n  run: |\n");
        text.append(firstScript.indent(4));
        Stream.of(followers).forEach(step -> text.append("- {name: " + step + ", run: echo}\n"));
        return Files.writeString(folder.resolve("owned.yaml"), text).toString();
    }

    @Test
    void aPipelineChangesAndDeletesOnlyItsOwnSteps() throws Exception {
        willMake("owned", "a", "b", "c");
        bench.save(Api.shell("owned-foreign", "@manually", "echo mine"));
        Gate gate = Gate.in(folder);
        String script = "#!/bin/sh\n" + gate.awaited();

        assertThat(expect(1, "apply", "-f", pipeline(script, "foreign"))).contains("is not a step of this pipeline");
        assertThat(api.get("/v1/jobs/owned-a").status()).isEqualTo(404);
        expect(0, "apply", "-f", pipeline(script, "b", "c"));
        Path plain = Files.writeString(folder.resolve("job.yaml"), "name: owned-b\nschedule: '@manually'\n");
        assertThat(expect(1, "apply", "-f", plain.toString())).contains("belongs to the pipeline owned");

        String shorter = pipeline(script, "c");
        assertThat(expect(1, "apply", "-f", shorter)).contains("would keep running: owned-b");
        bench.start("owned");
        await().atMost(LONG).until(() -> chainRuns("owned-a").size() == 1);
        assertThat(expect(0, "apply", "-f", shorter, "--prune", "-y")).contains("has not ended", "owned-b deleted");
        gate.open();

        assertState(step(awaitEnd("owned-a", 1), "owned-c"), "success");
        assertThat(api.get("/v1/jobs/owned-b").status()).isEqualTo(404);
        assertThat(api.job("owned-foreign").at("/executor_config/command").asText())
                .isEqualTo("echo mine");
    }

    @Test
    void theOnlyFirstStepStandsForItsPipeline() throws IOException {
        willMake("named", "a", "b");
        assertThat(api.send(
                                "PUT",
                                "/v1/secrets/named-hook",
                                "{\"value\":\"hunter22\"}".getBytes(StandardCharsets.UTF_8))
                        .status())
                .isEqualTo(204);
        Path done = folder.resolve("done");
        Path file = Files.writeString(folder.resolve("named.yaml"), """
        kind: pipeline
        name: named
        cron: 0 2 29 2 *
        timezone: UTC
        hook: {secret: named-hook, verify: token}
        steps: [{name: a, run: echo}, {name: b, run: test ! -e %1$s.broken && echo b >> %1$s}]
        """.formatted(done));
        expect(0, "apply", "-f", file.toString());

        assertThat(expect(0, "job", "run", "named-a", "--chain")).contains("named: started", "named-b: success");
        assertThat(api.post("/v1/hooks/named-a", "{}", "Authorization", "Bearer hunter22")
                        .status())
                .isEqualTo(202);
        awaitEnd("named", 2);
        assertThat(expect(0, "job", "backfill", "named-a", "--from", "2024-02-29", "--to", "2024-02-29"))
                .contains("1 of 1 succeeded");
        assertThat(Files.readAllLines(done)).hasSize(3);

        Files.createFile(folder.resolve("done.broken"));
        assertThat(api.post("/v1/jobs/named-a").json().path("status").asText()).isEqualTo("failed");
        assertThat(expect(1, "job", "run", "named")).contains("named-b: failed");
        assertThat(api.executions("named").findValuesAsText("state"))
                .containsExactlyInAnyOrder("success", "success", "success", "failed", "failed");
        assertThat(api.get("/metrics").text()).containsPattern("dkron_job_failing\\{.*\"named\".*} 1");

        assertThat(expect(0, "job", "disable", "named-a")).contains("named disabled");
        assertThat(api.job("named").path("disabled").asBoolean()).isTrue();
        assertThat(api.job("named-a").path("disabled").asBoolean()).isFalse();

        assertThat(expect(0, "job", "delete", "named").lines())
                .containsExactly("named deleted", "named-a deleted", "named-b deleted");
        assertThat(api.delete("/v1/secrets/named-hook").status()).isEqualTo(204);
    }

    @Test
    void theSchemaAcceptsTheExamplesAndFindsMistakes() throws IOException {
        Schema schema = SchemaRegistry.withDialect(Dialects.getDraft7()).getSchema(expect(0, "schema"));
        for (String name : List.of(
                "nightly-load.yaml", "branch.yaml", "deadline.yaml", "workspace.yaml", "for-each.yaml", "tasks.yaml")) {
            assertThat(schema.validate(Files.readString(example(name)), InputFormat.YAML))
                    .as(name)
                    .isEmpty();
        }
        Map<String, Object> everyField = new HashMap<>();
        JobFields.all().forEach(field -> everyField.put(field.jsonName(), field.exampleJson()));
        everyField.put("timeout", "7d");
        assertThat(schema.validate(new String(Json.write(everyField), StandardCharsets.UTF_8), InputFormat.JSON))
                .isEmpty();

        assertThat(schema.validate("{name: a, when: {b: {not: [c]}}, hook: {when: {/d: {not: 1}}}}", InputFormat.YAML))
                .isEmpty();

        for (String wrong : List.of(
                "{name: a, when: {b: {nto: [c]}}}",
                "{name: a, retires: 1}",
                "[{name: a, timeout: soon}]",
                "{kind: pipline, name: a}",
                "{kind: pipeline, name: a, steps: [{name: b, run: x, retries: many}]}",
                "{kind: steps, steps: [{name: b, use: c.yaml, run: x}]}")) {
            assertThat(schema.validate(wrong, InputFormat.YAML)).as(wrong).isNotEmpty();
        }
    }
}
