package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Api.Answer;
import io.dkron.tests.support.SharedServer;
import io.dkron.tests.support.Workbench;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Several parents and chain runs, through the API of one server. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
@Tag("short")
class ChainRunsIT {
    @RegisterExtension
    final Workbench bench = new Workbench();

    @TempDir
    Path folder;

    private final Api api = bench.api();

    /** @param needs JSON with single quotes */
    private static ObjectNode job(String name, String command, String needs) {
        return Api.shell(name, "", command).setAll(Api.parse("{\"needs\":" + needs.replace('\'', '"') + "}"));
    }

    private JsonNode awaitNewest(String job, Predicate<JsonNode> wanted) {
        return await().atMost(Duration.ofSeconds(60))
                .until(() -> api.get("/v1/chain-runs?job=" + job).json().path(0), wanted);
    }

    private static Predicate<JsonNode> is(String state) {
        return run -> run.path("state").asText().equals(state);
    }

    @Test
    void aChainRunSaysWhyAJobWaitsAndHandsHostileTextOnUnchanged() throws IOException {
        String hostile = "a 'b' \"c\" $(touch " + folder + "/ran) `touch " + folder + "/ran`\n${secret:x} ${param:v} é";
        Files.writeString(folder.resolve("result"), "v<<END\n" + hostile + "\nEND\n");
        bench.save(Api.shell("cr-root", "@manually", "cat " + folder + "/result > \"$DKRON_RESULT\""));
        bench.save(job("cr-slow", "until [ -e " + folder + "/go ]; do sleep 0.1; done", "[{'job':'cr-root'}]"));
        bench.save(job("cr-join", "printf %s \"$DKRON_FROM_CR_ROOT_V\"", "[{'job':'cr-root'},{'job':'cr-slow'}]"));
        bench.save(job("cr-last", "true", "[{'job':'cr-join','on':'always'}]"));
        assertThat(api.job("cr-root").path("dependent_jobs"))
                .extracting(JsonNode::asText)
                .containsExactly("cr-slow", "cr-join");
        assertThat(api.get("/v1/jobs/cr-join/chain").json().path("parents"))
                .extracting(JsonNode::asText)
                .containsExactly("cr-root", "cr-slow");

        bench.start("cr-root");
        JsonNode open =
                awaitNewest("cr-last", run -> run.at("/jobs/1/state").asText().equals("running"));
        String path = "/v1/chain-runs/" + open.path("id").asText();
        assertThat(open.path("jobs").findValuesAsText("name"))
                .containsExactly("cr-root", "cr-slow", "cr-join", "cr-last");
        assertThat(open.at("/jobs/2/waits_for")).hasToString("[\"cr-slow\"]");
        assertThat(open.at("/jobs/3/message").asText()).isEqualTo("waits for cr-join");
        assertThat(api.post(path + "/resume").status()).isEqualTo(409);
        Files.createFile(folder.resolve("go"));

        assertThat(awaitNewest("cr-root", is("success")))
                .isEqualTo(api.get(path).json());
        JsonNode join = bench.onlyExecution("cr-join");
        assertThat(join.path("output").asText()).isEqualTo(hostile);
        assertThat(join.path("chain_run")).isEqualTo(open.path("id"));
        assertThat(join.path("at")).isEqualTo(open.path("at"));
        assertThat(folder.resolve("ran")).doesNotExist();
    }

    @Test
    void aRootThatAResumeAddedListsTheChainRun() {
        bench.save(Api.shell("cr-top", "@manually", "true"));
        bench.save(job("cr-left", "true", "[{'job':'cr-top'}]"));
        bench.save(job("cr-right", "true", "[{'job':'cr-top'}]"));
        bench.save(job("cr-both", "true", "[{'job':'cr-left'},{'job':'cr-right'}]"));
        bench.start("cr-left");
        String id = awaitNewest("cr-left", is("incomplete")).path("id").asText();
        assertThat(api.get("/v1/chain-runs?job=cr-top").json()).isEmpty();
        assertThat(api.get("/v1/chain-runs?pipeline=cr-top").json()).hasSize(1);

        api.post("/v1/chain-runs/" + id + "/resume");

        for (String added : List.of("cr-top", "cr-right")) {
            assertThat(awaitNewest(added, is("success")).path("id").asText()).isEqualTo(id);
        }
    }

    @Test
    void aDryRunWithNothingToRestartAnswersWithAnEmptyListAndTheAdvice() {
        bench.save(Api.shell("cr-gone-top", "@manually", "true"));
        bench.save(job("cr-gone", "false", "[{'job':'cr-gone-top'}]"));
        bench.save(job("cr-gone-end", "true", "[{'job':'cr-gone'}]"));
        bench.start("cr-gone-top");
        String resume = "/v1/chain-runs/"
                + awaitNewest("cr-gone-top", is("failed")).path("id").asText() + "/resume";
        bench.save(job("cr-gone-end", "true", "[{'job':'cr-gone-top'}]"));
        api.delete("/v1/jobs/cr-gone");

        Api.Answer plan = api.post(resume + "?dry_run");

        assertThat(plan.status()).isEqualTo(200);
        assertThat(plan.json().path("restarts")).isEmpty();
        assertThat(plan.json().path("warnings").toString()).contains("dkron chain repair cr-gone-end");
        assertThat(api.post(resume).status()).isEqualTo(409);
    }

    @Test
    void rootsWithACommonFollowerAreOnePipeline() {
        List.of("cr-set-y", "cr-set-z", "cr-set-alone")
                .forEach(name -> bench.save(Api.shell(name, "@manually", "true")));
        bench.save(job("cr-set-a", "true", "[{'job':'cr-set-y'},{'job':'cr-set-z'}]")
                .put("join_newest", true));

        JsonNode found = api.get("/v1/pipelines?search=CR-SET").json();

        assertThat(found)
                .hasSize(1)
                .isEqualTo(api.get("/v1/pipelines?job=cr-set-z").json());
        assertThat(found.findValuesAsText("name")).containsExactly("cr-set-y", "cr-set-z", "cr-set-a");
        assertThat(api.get("/v1/pipelines?job=cr-set-nobody").status()).isEqualTo(404);
    }

    @Test
    void aRunAloneStartsNoFollower() {
        bench.save(Api.shell("cr-alone", "@manually", "true"));
        bench.save(job("cr-after", "true", "[{'job':'cr-alone'}]"));
        assertThat(api.post("/v1/jobs/cr-alone/run", "{\"alone\":\"yes\"}").text())
                .contains("alone");
        api.post("/v1/jobs/cr-alone/run", "{\"alone\":true}");
        bench.awaitEnded("cr-alone", 1);
        assertThat(api.executions("cr-after")).isEmpty();
        assertThat(api.get("/v1/chain-runs?job=cr-alone").json()).isEmpty();
    }

    @Test
    void wrongNeedsAreNamedByTheirEntries() {
        Answer wrong = api.post(
                "/v1/jobs",
                job(
                                "cr-bad",
                                "true",
                                "[{'job':'a-b','on':'exit:256'},{'job':'a_b'},{'job':'cr-bad'},{'job':'a-b','if':1}]")
                        .toString());
        assertThat(wrong.status()).isEqualTo(400);
        assertThat(wrong.json().path("errors").findValuesAsText("field"))
                .containsExactlyInAnyOrder(
                        "needs[0].on", "needs[1].job", "needs[2].job", "needs[3].job", "needs[3].if");
        assertThat(wrong.text()).contains("DKRON_FROM_A_B_");

        Answer missing = api.post(
                "/v1/jobs", job("cr-bad", "true", "[{'job':'cr-nobody'}]").toString());
        assertThat(missing.text()).contains("parent-not-found", "needs[0].job");
        assertThat(api.get("/v1/jobs/cr-bad").status()).isEqualTo(404);
        assertThat(api.get("/v1/chain-runs?job=cr-bad").status()).isEqualTo(404);
        assertThat(api.get("/v1/chain-runs?limit=0").status()).isEqualTo(400);
        assertThat(api.get("/v1/chain-runs/no-id").status()).isEqualTo(404);
    }

    private Answer post(String path, String body) {
        return api.post(path, body.replace('\'', '"'));
    }

    @Test
    void runsThatWaitForAnotherChainRunSayOverlap() throws IOException {
        Path go = Files.createFile(folder.resolve("go"));
        bench.save(
                Api.shell("cr-first", "@yearly", "true").put("overlap", "queue").put("overlap_scope", "chain"));
        bench.save(job("cr-load", "until [ -e " + go + " ]; do sleep 0.1; done", "[{'job':'cr-first'}]"));
        bench.start("cr-first");
        String resume = "/v1/chain-runs/"
                + awaitNewest("cr-first", is("success")).path("id").asText() + "/resume";
        Files.delete(go);
        bench.start("cr-first");
        awaitNewest("cr-first", run -> run.at("/jobs/1/state").asText().equals("running"));

        assertThat(post(resume, "{'from':'cr-nobody'}").status()).isEqualTo(400);
        Answer resumed = post(resume, "{'from':'cr-load'}");
        assertThat(resumed.status()).isEqualTo(202);
        assertThat(resumed.header("Warning")).asString().contains("cr-first has run again");
        post("/v1/jobs/cr-first/backfills", "{'from':'2020-01-01','to':'2020-01-01','chain':true}");

        for (String job : List.of("cr-first", "cr-load")) {
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(
                                    api.get("/v1/queue?job=" + job).json().findPath("waits_for"))
                            .hasToString("[\"overlap\"]"));
        }
        Files.createFile(go);
        bench.awaitEnded("cr-load", 4);
    }

    @Test
    void theCallerOfARerunGetsItsStatusAndTheJobKeepsItsOwn() {
        bench.save(Api.shell("cr-rerun", "@manually", "test $DKRON_SCHEDULED_DATE != 2020-01-01")
                .put("timezone", "UTC"));
        bench.run("cr-rerun");

        Answer rerun = api.post("/v1/jobs/cr-rerun/run", "{\"at\":\"2020-01-01T12:00:00Z\"}", "Prefer", "wait=60");

        assertThat(rerun.json().path("status").asText()).isEqualTo("failed");
        assertThat(api.job("cr-rerun").path("status").asText()).isEqualTo("success");
        assertThat(api.get("/v1/executions?job=cr-rerun&state=failed").json()).hasSize(1);
    }

    @Test
    void aBackfillSaysThatItWaitsForAQueuedFollower() throws IOException {
        Path go = folder.resolve("release");
        bench.save(Api.shell("cr-filled", "@yearly", "true"));
        bench.save(job("cr-busy", "until [ -e " + go + " ]; do sleep 0.1; done", "[{'job':'cr-filled'}]")
                .put("overlap", "queue"));
        bench.start("cr-busy");
        post("/v1/jobs/cr-filled/backfills", "{'from':'2020-01-01','to':'2020-01-01','chain':true}");

        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(
                                api.get("/v1/jobs/cr-filled/backfills").json().findPath("waits_for"))
                        .hasToString("[\"followers\"]"));
        Files.createFile(go);
        bench.awaitEnded("cr-busy", 2);
    }

    @Test
    void aTimeThatNamesRecordedWorkKeepsItsDateAndADeletedStepNamesItsUndoneDays() {
        ObjectNode first = Api.shell("cr-zoned", "0 0 2 * * *", "true").put("expires_at", "2020-02-01T00:00:00Z");
        bench.save(first.put("timezone", "UTC"));
        bench.save(job("cr-dated", "echo $DKRON_SCHEDULED_DATE; false", "[{'job':'cr-zoned'}]"));
        post("/v1/jobs/cr-zoned/run", "{'at':'2020-01-05T02:00:00Z'}");
        awaitNewest("cr-zoned", is("failed"));
        api.save(first.put("timezone", "America/New_York"));

        post("/v1/jobs/cr-zoned/run", "{'at':'2020-01-05T02:00:00Z'}");

        bench.awaitEnded("cr-dated", 2);
        assertThat(api.get("/v1/jobs/cr-dated/executions").json().findValuesAsText("output"))
                .allMatch(output -> output.contains("2020-01-05"));
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(
                                api.get("/v1/chain-runs?job=cr-zoned").json().valueStream())
                        .allMatch(is("failed")));
        assertThat(api.delete("/v1/jobs/cr-dated").header("Warning").orElseThrow())
                .contains("was not done for 2020-01-05");
    }

    @Test
    void aDayWhoseFailedStepWasRenamedAsksWhereToStartAndAManualRunOfAStepIsRefused() {
        bench.save(Api.shell("cr-count", "@yearly", "echo sum=900 >> $DKRON_RESULT")
                .put("timezone", "UTC"));
        bench.save(job("cr-book", "false", "[{'job':'cr-count'}]"));
        String day = "'from':'2020-01-01','to':'2020-01-01'";
        assertThat(post("/v1/jobs/cr-count/backfills", "{" + day + "}")
                        .json()
                        .path("chain")
                        .asBoolean())
                .isTrue();
        String id = awaitNewest("cr-count", is("failed")).path("id").asText();

        assertThat(api.post("/v1/jobs/cr-book/run").text()).contains("dkron chain resume " + id + " --from cr-book");
        assertThat(post("/v1/jobs/cr-book/run", "{'at':'2020-01-01T12:00:00Z'}").text())
                .contains("dkron chain resume " + id);
        assertThat(post("/v1/jobs/cr-book/run", "{'at':'2020-01-02T12:00:00Z'}").text())
                .contains("would start without them")
                .doesNotContain(id);
        assertThat(post("/v1/jobs/bulk", "{'action':'run','names':['cr-book']}").text())
                .contains("would start without them");
        assertThat(api.executions("cr-book")).hasSize(1);

        bench.save(job("cr-post", "echo $DKRON_FROM_CR_COUNT_SUM", "[{'job':'cr-count'}]"));
        api.delete("/v1/jobs/cr-book");
        JsonNode asked = post("/v1/jobs/cr-count/repairs", "{" + day + "}").json();
        assertThat(asked.path("starts")).isEmpty();
        assertThat(asked.at("/changed/0/start")).hasToString("[\"cr-post\"]");
        assertThat(asked.at("/changed/0"))
                .isEqualTo(api.get("/v1/jobs/cr-count/grid?from=2020-01-01&to=2020-01-01")
                        .json()
                        .at("/changed/0"))
                .isEqualTo(api.get("/v1/chain-runs/" + id).json().path("changed"));
        assertThat(post("/v1/jobs/cr-count/repairs", "{" + day + ",'start':['cr-book']}")
                        .status())
                .isEqualTo(400);

        post("/v1/jobs/cr-count/repairs", "{" + day + ",'start':['cr-post']}");

        bench.awaitEnded("cr-post", 1);
        assertThat(bench.onlyExecution("cr-post").path("output").asText()).isEqualTo("900\n");
        assertThat(api.executions("cr-count")).hasSize(1);
    }
}
