package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.SharedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Items, and the tasks of pipelines, in the API, on the command line and in the dashboard. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class ItemsAndPipelineTasksIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Api api = SharedServer.get().api();
    private final Visitor visitor = new Visitor(SharedServer.get().url());
    private final List<String> made = new ArrayList<>();

    @TempDir
    Path files;

    @AfterEach
    void delete() {
        visitor.close();
        api.delete("/v1/jobs/tiles/tasks/order-17"); // a job with a failed task cannot be deleted
        made.reversed().forEach(name -> api.delete("/v1/jobs/" + name));
    }

    private void save(ObjectNode job, String fields) {
        job.putObject("metadata").put("dkron_pipeline", "tiles");
        api.save(job.setAll(Api.parse(fields.replace('\'', '"'))));
        made.add(job.path("name").asText());
    }

    /** The item {@code <b>} fails until the file {@code fixed} exists, and {@code last} runs until {@code go} does. */
    private void savePipeline(String fieldsOfHead) {
        save(Api.parse("{\"name\":\"tiles\",\"schedule\":\"@manually\",\"executor\":\"pipeline\"}"), fieldsOfHead);
        save(
                Api.shell("tiles-find", "", "echo 'list=[\"a\",\"<b>\",\"last\"]' >> $DKRON_RESULT"),
                "{'parent_job':'tiles'}");
        save(
                Api.shell(
                        "tiles-convert",
                        "",
                        "cd " + files
                                + "; case $DKRON_ITEM in '<b>') test -e fixed || exit 3;; last) until test -e go; do sleep 0.1; done;; esac"),
                "{'parent_job':'tiles-find','for_each':{'job':'tiles-find','key':'list'}}");
        save(
                Api.shell("tiles-alert", "", "true"),
                "{'needs':[{'job':'tiles-convert','on':'failure'}],'on_failure':true}");
    }

    private static Command.Outcome dkron(String... arguments) {
        String program = Distribution.home().resolve("bin/dkron").toString();
        return Command.attempt(Stream.concat(
                        Stream.of("env", "DKRON_ADDR=" + SharedServer.get().url(), program), Stream.of(arguments))
                .toArray(String[]::new));
    }

    private JsonNode chainRun() {
        return api.get("/v1/chain-runs?job=tiles").json().path(0);
    }

    private JsonNode items() {
        return api.get("/v1/chain-runs/" + chainRun().path("id").asText("none") + "/steps/tiles-convert")
                .json()
                .path("items");
    }

    private void awaitItems(String... states) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        Assertions.assertThat(items().findValuesAsText("state")).containsExactly(states));
    }

    private void awaitChainRun(String state) {
        await().atMost(TIMEOUT).until(() -> chainRun().path("state").asText().equals(state));
    }

    @Test
    void oneCellCountsTheItemsAndOpensToThem() throws IOException {
        savePipeline("{}");
        dkron("job", "run", "tiles", "--no-wait");
        awaitItems("success", "failed", "running");
        Locator cell = visitor.at(".chain-grid tr:has(th:has-text('tiles-convert')) .state-square");
        visitor.open("/ui/pipelines?job=tiles&step=tiles-find");
        assertThat(cell).hasText("1 of 3");

        Files.createFile(files.resolve("go"));
        awaitChainRun("failed");
        assertThat(cell).hasText("2 of 3");
        assertThat(visitor.at(".flow-node[data-job=tiles-convert]")).containsText("2 of 3");
        assertThat(visitor.at(".flow-arrow[data-to=tiles-alert]")).hasText("any failure");
        cell.click();
        assertThat(visitor.at(".step-items tr"))
                .hasText(new String[] {"item 1<b>exit status 3failed", "item 0asuccess", "item 2lastsuccess"});
        visitor.findsItAccessible();
        visitor.photographAll("items");
        visitor.at(".step-items a:text-is('item 1')").click();
        assertThat(visitor.at(".run-facts")).containsText("item 1");
        assertThat(visitor.at(".run-facts a[href*='tab=tasks']")).hasCount(0);
        visitor.heardNoComplaint();

        String id = chainRun().path("id").asText();
        Assertions.assertThat(dkron("chain", "get", id).output()).contains("failed (2 of 3)");
        Assertions.assertThat(dkron("chain", "grid", "tiles").output()).contains("failed (2 of 3)");
        Assertions.assertThat(dkron("chain", "items", id, "tiles-convert").output())
                .containsPattern("1 +<b> +failed +\\S+ +exit status 3");
        Assertions.assertThat(dkron("job", "logs", "tiles-convert", "-f").exit())
                .as("its last item succeeded")
                .isOne();

        Files.createFile(files.resolve("fixed"));
        Assertions.assertThat(dkron("chain", "resume", id).output()).contains("tiles-convert: success (3 of 3)");
        Assertions.assertThat(items().findValuesAsText("execution")).hasSize(3);
    }

    @Test
    void aBadListAndAnItemThatTimedOutSayWhy() throws IOException {
        save(Api.parse("{\"name\":\"tiles\",\"schedule\":\"@manually\",\"executor\":\"pipeline\"}"), "{}");
        Path list = Files.writeString(files.resolve("list"), "other=[1]\n");
        save(Api.shell("tiles-find", "", "cat " + list + " >> $DKRON_RESULT"), "{'parent_job':'tiles'}");
        save(
                Api.shell("tiles-convert", "", "sleep 600"),
                "{'parent_job':'tiles-find','for_each':{'job':'tiles-find','key':'list'},'timeout':'1s'}");
        String problem = "the list list in the result of tiles-find is missing";

        String output = dkron("job", "run", "tiles").output();
        String id = chainRun().path("id").asText();
        Assertions.assertThat(output).contains(problem, "dkron chain resume " + id + " --from tiles-find");
        Assertions.assertThat(dkron("chain", "items", id, "tiles-convert").output())
                .contains(problem);

        Files.writeString(list, "list=[1]\n");
        dkron("chain", "resume", id, "--from", "tiles-find");
        Assertions.assertThat(items().findValuesAsText("error"))
                .singleElement()
                .asString()
                .startsWith("timeout");
    }

    @Test
    void aTaskAndItsChainRunLinkToEachOtherAndLeaveNoDayUndone() throws IOException {
        savePipeline("{'tasks':{}}");
        api.post("/v1/jobs/tiles/tasks", "[{\"key\":\"order-17\"}]");
        awaitItems("success", "failed", "running");
        String id = chainRun().path("id").asText();
        Assertions.assertThat(api.get("/v1/jobs/tiles/tasks/order-17")
                        .json()
                        .path("chain_run")
                        .asText())
                .isEqualTo(id);
        Assertions.assertThat(api.get("/v1/busy").header("Dkron-Incomplete")).isEmpty();
        Files.createFile(files.resolve("go"));
        awaitChainRun("failed");

        Assertions.assertThat(chainRun().path("restarts")).isEmpty();
        Assertions.assertThat(
                        api.post("/v1/chain-runs/" + id + "/resume?dry_run").status())
                .isEqualTo(409);
        Assertions.assertThat(api.get("/v1/chain-steps").json().findValuesAsText("chain_run"))
                .doesNotContain(id);
        Assertions.assertThat(api.get("/v1/jobs/tiles/grid").json().findValues("state"))
                .isEmpty();
        Assertions.assertThat(dkron("chain", "get", id).output())
                .contains("for task order-17", "dkron task retry tiles order-17");

        visitor.open("/ui/jobs/tiles?tab=tasks&task=order-17");
        visitor.at(".task-found a[href*='run=']").click();
        assertThat(visitor.at(".chain-run")).containsText("To continue it, retry its task.");
        assertThat(visitor.at(".chain-run a[href*='task=order-17']")).isVisible();
        assertThat(visitor.at(".step-items tr")).hasCount(3);
        assertThat(visitor.at(".chain-run button, .pipeline-step button")).hasCount(0);
        visitor.photographAll("pipeline-task");
        visitor.heardNoComplaint();
    }
}
