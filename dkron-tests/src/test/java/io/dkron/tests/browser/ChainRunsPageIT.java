package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The page Pipelines, and several parents in the editor. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Site.USED)
class ChainRunsPageIT {
    private final Node server = Site.get().follower();
    private final Api api = server.api();
    private final Jobs jobs = new Jobs(api);
    private final Visitor visitor = new Visitor(server.url());

    @AfterEach
    void close() {
        visitor.close();
        jobs.close();
    }

    /** @param needs JSON with single quotes */
    private void save(String name, String command, String needs) {
        ObjectNode job = Api.shell(name, "", command);
        jobs.save(job.setAll(Api.parse("{\"needs\":" + needs.replace('\'', '"') + "}")));
    }

    private void select(String step) {
        visitor.at(".flow-node[data-job=" + step + "]").click();
        assertThat(visitor.at("#h-step")).hasText(step);
    }

    /** A head with the step {@code load}, as a pipeline file gives them. @param start JSON fields with single quotes */
    private void savePipeline(String name, String start, String command) {
        ObjectNode head = (ObjectNode)
                Api.parse(("{'name':'" + name + "','executor':'pipeline'," + start + "}").replace('\'', '"'));
        ObjectNode step = Api.shell(name + "-load", "", command).put("parent_job", name);
        for (ObjectNode job : List.of(head, step)) {
            job.putObject("metadata").put("dkron_pipeline", name);
            jobs.save(job);
        }
    }

    @Test
    void eachOfSeveralConnectedPipelinesHasItsOwnTitleHeadlineAndButtons() {
        String leapDay = "'schedule':'0 0 2 29 2 *','timezone':'UTC'";
        savePipeline("own-a", leapDay, "false");
        savePipeline("own-b", leapDay, "true");
        savePipeline("own-sum", "'needs':[{'job':'own-a-load'},{'job':'own-b-load'}],'join_period':'day'", "true");
        for (String name : List.of("own-b", "own-a")) {
            api.post("/v1/jobs/" + name + "/run", "{\"at\":\"2024-02-29T02:00:00Z\"}");
        }
        visitor.open("/ui/pipelines?job=own-a");
        assertThat(visitor.at("h1")).hasText("own-a");
        assertThat(visitor.at(".chain-run .chip")).hasText("failed");
        visitor.open("/ui/pipelines?job=own-sum");
        assertThat(visitor.at("h1")).hasText("own-sum");
        assertThat(visitor.at(".grid-tools button:has-text('Backfill')")).isHidden();

        visitor.open("/ui/pipelines?q=own-sum");
        assertThat(visitor.at("a.name")).hasText(new String[] {"own-a", "own-b", "own-sum"});
        visitor.at("a.name:has-text('own-b')").click();
        assertThat(visitor.at(".chain-run .chip")).hasText("success");
        assertThat(visitor.at("#h-step")).hasText("own-b");
        select("own-a-load");
        assertThat(visitor.at("h1")).hasText("own-b");

        visitor.at(".grid-tools button:has-text('Backfill')").click();
        visitor.at("dialog input[type=date]").first().fill("2020-02-29");
        visitor.at("dialog input[type=date]").last().fill("2020-02-29");
        visitor.at("dialog button[type=submit]").click();
        await().untilAsserted(() -> Assertions.assertThat(
                        api.get("/v1/jobs/own-b/backfills").json())
                .hasSize(1));
        Assertions.assertThat(api.get("/v1/jobs/own-a/backfills").json()).isEmpty();
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void aFailedStepShowsWhatItGotAndOffersResumeUntilItHasSucceeded(@TempDir Path files) throws IOException {
        ObjectNode root =
                Api.shell("offer-root", "@manually", "echo \"file=<b>$DKRON_PARAM_DAY</b>\" >> $DKRON_RESULT");
        root.putObject("params").putObject("day").put("default", "monday");
        jobs.save(root);
        save(
                "offer-load",
                "echo \"got $DKRON_FROM_OFFER_ROOT_FILE\"; test -e " + files + "/mended",
                "[{'job':'offer-root'}]");
        visitor.open("/ui/pipelines?q=offer-load");
        assertThat(visitor.at("td.c-last")).hasText("No chain run yet");
        api.post("/v1/jobs/offer-root/run", "{\"params\":{\"day\":\"friday\"}}");
        assertThat(visitor.at("td.c-last")).containsText("offer-load: failed");
        assertThat(visitor.at("a.resume")).isVisible();

        visitor.at(".run-strip a").click();
        assertThat(visitor.at(".step-input dd")).hasText("<b>friday</b>");
        assertThat(visitor.at(".log")).containsText("got <b>friday</b>");
        String execution = visitor.at("text=Open execution").getAttribute("href");
        select("offer-root");
        assertThat(visitor.at(".step-params dd")).hasText("friday");
        assertThat(visitor.at(".step-result dd")).hasText("<b>friday</b>");

        String resume = visitor.open(execution).at("a.resume").getAttribute("href");
        visitor.at("a.resume").click();
        assertThat(visitor.at("dialog li")).hasText("offer-load");
        Files.createFile(files.resolve("mended"));
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at(".chain-run .chip")).hasText("success");
        assertThat(visitor.at(".log")).containsText("got <b>friday</b>");
        assertThat(visitor.open(execution).at(".job-head .chip")).hasText("failed");
        assertThat(visitor.at("a.resume")).isHidden();
        visitor.open(resume);
        assertThat(visitor.at(".notes")).containsText("Nothing is left to resume.");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void aResumeThatWouldDropAFailedBranchSaysWhatToRunInstead() {
        jobs.manual("cut-find", "echo mode=all >> $DKRON_RESULT");
        save("cut-load", "false", "[{'job':'cut-find','when':{'mode':'all'}}]");
        visitor.open("/ui/pipelines?q=cut-load");
        api.post("/v1/jobs/cut-find/run");
        assertThat(visitor.at("td.c-last")).containsText("cut-load: failed");
        save("cut-load", "true", "[{'job':'cut-find','when':{'mode':'everything'}}]");

        visitor.at("a.resume").click();
        assertThat(visitor.at(".notes")).containsText("Repair it to choose where it starts.");
        assertThat(visitor.at("dialog button[type=submit]")).hasCount(0);
        visitor.photograph("resume-refused");

        String id =
                api.get("/v1/chain-runs?job=cut-load").json().get(0).path("id").asText();
        Assertions.assertThat(api.post("/v1/chain-runs/" + id + "/resume").status())
                .isEqualTo(409);
        JsonNode run = api.get("/v1/chain-runs/" + id + "?consistent").json();
        Assertions.assertThat(run.path("state").asText()).isEqualTo("failed");
        Assertions.assertThat(run.path("resumes").asInt()).isZero();
    }

    @WholeRun
    @Test
    void branchesShowTheirConditionsAndAToleratedFailureIsNoSuccess() {
        jobs.manual("fork-find", "echo mode=new >> $DKRON_RESULT");
        save("fork-all", "true", "[{'job':'fork-find','when':{'mode':'<b>all</b>'}}]");
        ObjectNode failing = Api.shell("fork-new", "@manually", "false").put("allow_failure", true);
        failing.putArray("needs")
                .addObject()
                .put("job", "fork-find")
                .putObject("when")
                .putArray("mode")
                .add("new")
                .add("mixed");
        jobs.save(failing);
        save("fork-join", "true", "[{'job':'fork-all','optional':true},{'job':'fork-new','optional':true}]");
        visitor.open("/ui/pipelines?job=fork-find");
        assertThat(visitor.at(".flow-arrow[data-to=fork-all] text")).hasText("mode=<b>all</b>");
        assertThat(visitor.at(".flow-arrow[data-to=fork-join]:has(.line-dotted) text"))
                .hasText(new String[] {"optional", "optional"});
        visitor.photograph("pipeline-branches");

        jobs.run("fork-find");
        visitor.open("/ui/pipelines?job=fork-find&step=fork-new");
        assertThat(visitor.at(".flow-node[data-job=fork-new]")).containsText("tolerated");
        assertThat(visitor.at(".step-facts")).containsText("its followers go on");
        assertThat(visitor.at(".chain-grid .is-partial[data-state=tolerated]")).hasCount(1);
        visitor.photographAll("pipeline-tolerated");
        assertThat(visitor.at(".flow-arrow[data-to=fork-all] text")).hasText("mode=<b>all</b>");
        visitor.open("/ui/pipelines?job=fork-find&step=fork-all");
        assertThat(visitor.at(".step-facts")).containsText("the result of fork-find has mode=\"new\"");
    }

    @Test
    void theListOfJobsFoldsAPipelineIntoOneRowThatOpens() {
        ObjectNode root = Api.shell("pleat-start", "@manually", "true");
        root.putObject("metadata").put("dkron_pipeline", "<b>pleat</b>");
        jobs.save(root);
        save("pleat-load", "false", "[{'job':'pleat-start'}]");
        save("pleat-report", "true", "[{'job':'pleat-load'}]");
        jobs.manual("pleat-other", "true");
        jobs.run("pleat-start");
        Locator rows = visitor.open("/ui/jobs?q=pleat-").at("table.jobs tbody tr");
        visitor.page.getByLabel("Fold pipelines").check();
        assertThat(rows).containsText(new String[] {"<b>pleat</b>3 jobs", "pleat-other"});
        assertThat(visitor.at(".folded-pipeline .c-status")).hasText("failedpleat-load");
        visitor.findsItAccessible();
        visitor.photograph("jobs-folded");
        Api.Answer second = api.get("/v1/jobs?search=pleat-&fold&_start=1&_end=2");
        Assertions.assertThat(second.json().findValuesAsText("name")).containsExactly("pleat-other");
        Assertions.assertThat(second.header("X-Total-Count")).contains("2");

        visitor.at(".folded-pipeline .job-name").click();
        visitor.page.reload();
        assertThat(visitor.at(".job-name")).hasText(new String[] {"pleat-load", "pleat-report", "pleat-start"});
        visitor.photograph("jobs-opened");
        visitor.at(".opened-pipeline").click();
        assertThat(rows).hasCount(2);
        visitor.page.setViewportSize(390, 844);
        visitor.needsNoSidewaysScrolling();
        visitor.photograph("jobs-folded-phone");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void anExecutionNamesTheDayOfItsJobToAViewerFurtherWest() {
        jobs.save(Api.shell("zone-root", "0 0 2 15 1 *", "true").put("timezone", "Europe/Berlin"));
        save("zone-load", "true", "[{'job':'zone-root'}]");
        api.post("/v1/jobs/zone-root/run", "{\"at\":\"2026-01-15T01:00:00Z\"}");
        for (String job : List.of("zone-root", "zone-load")) {
            visitor.open("/ui/jobs/" + job).at(".output a[href*='/runs/']").click();
            assertThat(visitor.at(".run-facts time[datetime^='2026-01-15']"))
                    .hasText(Pattern.compile("Jan 15, .*02:00:00 Europe/Berlin"));
        }
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void fortyStepsWithLongNamesFitOrZoom() {
        String name = "wide_transform_the_invoices_of_all_european_regions_";
        jobs.manual("constructor", "true");
        jobs.manual(name + 1, "true");
        save(name + 2, "true", "[{'job':'constructor'},{'job':'" + name + "1'}],'join_newest':true");
        for (int i = 3; i < 40; i++) {
            save(name + i, "true", "[{'job':'" + name + Math.max(1, i - 6) + "'}]");
        }
        Locator cards = visitor.at(".flow-node");
        String overflows = "node => node.scrollWidth > node.clientWidth || node.scrollHeight > node.clientHeight";
        for (int width : List.of(390, 1440)) {
            visitor.page.setViewportSize(width, 900);
            visitor.open("/ui/pipelines?job=constructor");
            assertThat(cards).hasCount(40);
            Assertions.assertThat(cards.evaluateAll("all => all.some(" + overflows + ")"))
                    .isEqualTo(false);
            visitor.needsNoSidewaysScrolling();
            visitor.at("button:text-is('Fit')").click();
            Assertions.assertThat(visitor.at(".flow-frame").evaluate(overflows)).isEqualTo(false);
            visitor.page.getByLabel("Zoom in").click();
            select(name + 39);
            Assertions.assertThat(visitor.at(".flow-frame").evaluate(overflows))
                    .as("still zoomed in")
                    .isEqualTo(true);
        }
        visitor.heardNoComplaint();
    }

    @Test
    void aChainRunIsDrawnLiveAndResumed(@TempDir Path files) throws IOException {
        jobs.manual("flow-root", "true");
        save(
                "flow-slow",
                "until [ -e " + files + "/go ]; do sleep 0.1; done; test -e " + files + "/mended",
                "[{'job':'flow-root'}]");
        save("flow-join", "true", "[{'job':'flow-root'},{'job':'flow-slow'}]");
        save("flow-last", "true", "[{'job':'flow-join','on':'always'}]");
        visitor.open("/ui/jobs/flow-join?tab=chain");
        assertThat(visitor.at(".flow-node")).hasCount(4);
        assertThat(visitor.at(".flow text")).hasText("always");

        jobs.run("flow-root");
        String chips = ".flow-state";
        assertThat(visitor.at(chips)).hasText(new String[] {"success", "running", "waiting", "waiting"});
        assertThat(visitor.at(".pipeline-step")).containsText("waits for flow-slow");
        Files.createFile(files.resolve("go"));
        assertThat(visitor.at(chips)).hasText(new String[] {"success", "failed", "not reached", "success"});
        assertThat(visitor.at(".critical .step-name")).hasText(new String[] {"flow-root", "flow-slow", "flow-last"});
        visitor.findsItAccessible();

        Files.createFile(files.resolve("mended"));
        long failedAt = Instant.now().getEpochSecond(); // runs of the same second share their instant
        await().until(() -> Instant.now().getEpochSecond() > failedAt);
        jobs.run("flow-root");
        assertThat(visitor.at(".chain-grid .state-square.is-success")).hasCount(6);
        visitor.at(".run-strip a.is-failed").click();
        visitor.at(".chain-run button:has-text('Resume')").click();
        visitor.at("dialog button:text-is('Resume')").click();
        assertThat(visitor.at(".chain-grid .state-square.is-success")).hasCount(8);
        visitor.page.reload();
        assertThat(visitor.at(".chain-run")).containsText("resumed once");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void aFollowerRunsAgainWithTheResultsOfItsParent(@TempDir Path files) throws IOException {
        jobs.manual("again-root", "echo batch=7 >> $DKRON_RESULT");
        save("again-load", "echo $DKRON_FROM_AGAIN_ROOT_BATCH >> " + files + "/loaded", "[{'job':'again-root'}]");
        save("again-last", "until [ -e " + files + "/go ]; do sleep 0.1; done", "[{'job':'again-load'}]");
        jobs.run("again-root");
        visitor.open("/ui/jobs/again-load");
        visitor.at(".output a[href*='/runs/']").click();
        visitor.at("button:has-text('Run again')").click();
        assertThat(visitor.at(".notes")).containsText("Its chain run is still running.");
        visitor.photograph("again-refused");

        Files.createFile(files.resolve("go"));
        visitor.at("text=Show all of its jobs").click();
        assertThat(visitor.at(".chain-run .chip")).hasText("success");
        visitor.page.goBack();
        visitor.at(".job-head button:has-text('Run again')").click();
        assertThat(visitor.at("dialog")).containsText("The jobs below it run again too");
        visitor.photograph("again-follower");
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at(".chain-run")).containsText("resumed once");

        assertThat(visitor.at(".chain-run .chip")).hasText("success");
        select("again-last");
        visitor.at("text=Run again from here").click();
        assertThat(visitor.at("dialog h2")).containsText("again-last");
        visitor.findsItAccessible();
        visitor.photograph("again-from");
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at(".chain-run")).containsText("resumed 2 times");
        assertThat(visitor.at(".chain-run .chip")).hasText("success");
        Assertions.assertThat(files.resolve("loaded")).hasContent("7\n7");
        Assertions.assertThat(api.executions("again-root")).hasSize(1);
        Assertions.assertThat(api.executions("again-last")).hasSize(3);
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void theMainButtonOfAFailedFollowerResumesIt(@TempDir Path files) throws IOException {
        jobs.manual("main-root", "echo batch=7 >> $DKRON_RESULT");
        save(
                "main-load",
                "echo batch $DKRON_FROM_MAIN_ROOT_BATCH >> " + files + "/loaded; test -e " + files + "/mended",
                "[{'job':'main-root'}]");
        jobs.run("main-root");
        Locator main = visitor.open("/ui/jobs/main-load").at(".job-head .primary:visible");
        assertThat(main).hasText("Resume");
        visitor.at("button:has-text('Run now')").click();
        assertThat(visitor.at("dialog")).containsText("their results will be missing");
        visitor.page.keyboard().press("Escape");

        Files.createFile(files.resolve("mended"));
        main.click();
        visitor.at("dialog[open] button[type=submit]").click();

        assertThat(visitor.at(".job-head .chip:visible")).hasText("success");
        assertThat(main).hasText("Run now");
        Assertions.assertThat(files.resolve("loaded")).hasContent("batch 7\nbatch 7");
        Assertions.assertThat(api.executions("main-root")).hasSize(1);
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void theResumeOfOneBranchSaysThatItStartsAtTheCommonRoot() {
        jobs.manual("branch-root", "true");
        save("branch-one", "true", "[{'job':'branch-root'}]");
        save("branch-join", "true", "[{'job':'branch-root'},{'job':'branch-one'}]");
        jobs.run("branch-one");
        visitor.open("/ui/jobs/branch-join?tab=chain");
        assertThat(visitor.at(".chain-run .chip")).hasText("incomplete");
        assertThat(visitor.at(".flow-state")).hasText(new String[] {"not in this run", "success", "not reached"});
        assertThat(visitor.at("text=Run again from here")).hasCount(0);

        visitor.at(".chain-run button:has-text('Resume')").click();
        assertThat(visitor.at("dialog[open]")).containsText("starts at their common root");
        visitor.photograph("resume-root");
        visitor.at("dialog button:text-is('Resume')").click();
        assertThat(visitor.at(".flow-state")).hasText(new String[] {"success", "success", "success"});
        visitor.heardNoComplaint();
    }

    @Test
    void theFieldsOfPipelinesAreSetShownAndKept() {
        ObjectNode root = Api.shell("fields-root", "@manually", "true");
        root.putObject("params")
                .putObject("rows")
                .put("default", "1"); // or saving its heir warns, and stays in the editor
        jobs.save(root);
        save("fields-join", "true", "[{'job':'fields-root'}]");
        edit("fields-root", "concurrency", () -> {
            visitor.at("[data-field=overlap] select").selectOption("queue");
            visitor.at("[data-field=overlap_scope] select").selectOption("chain");
        });
        edit(
                "fields-root",
                "general",
                () -> visitor.at("[data-field=description] textarea").fill("Loads"));
        visitor.open("/ui/jobs/fields-root?tab=definition");
        assertThat(visitor.at(".definition-groups")).containsText("Its whole chain run");
        assertThat(visitor.at(".definition-groups")).not().containsText("runs may overlap");
        visitor.photograph("definition-root");

        edit(
                "fields-join",
                "dependencies",
                () -> visitor.at("[data-field=join_period] select").selectOption("day"));
        edit("fields-join", "parameters", () -> {
            visitor.at("text=Add parameter").click();
            visitor.at(".parameter").getByLabel("Name").fill("rows");
            visitor.at(".parameter").getByLabel("Inherit").check();
            visitor.at(".parameter").getByLabel("Type").selectOption("integer");
            visitor.at(".parameter").getByLabel("Default").fill("5");
        });
        edit(
                "fields-join",
                "general",
                () -> visitor.at("[data-field=description] textarea").fill("Joins"));
        visitor.open("/ui/jobs/fields-join?tab=definition");
        assertThat(visitor.at(".definition-groups")).containsText("The same day");
        assertThat(visitor.at(".definition-groups")).containsText("inherit=true");
        visitor.photograph("definition-join");
        Assertions.assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    private void edit(String job, String section, Runnable change) {
        visitor.open("/ui/jobs/" + job + "/edit#" + section);
        change.run();
        visitor.photograph("pipeline-" + section);
        visitor.at("button:has(span:text-is('Save'))").click();
        visitor.page.waitForURL("**/ui/jobs/" + job);
    }

    @WholeRun
    @Test
    void theEditorChangesAConditionAndKeepsTheOtherParents() {
        jobs.manual("flow-b", "true");
        save("flow-a", "true", "[{'job':'flow-b','on':'failure'}]");
        save(
                "flow-edited",
                "true",
                "[{'job':'flow-a','when':{'mode':['a, b','']},'optional':true},{'job':'flow-b','on':'always'}]");
        visitor.open("/ui/jobs/flow-edited/edit#dependencies");
        visitor.page.getByLabel("Condition, row 2").first().fill("exit:3");
        visitor.photographAll("editor-needs");
        visitor.at("[data-field=join] select").selectOption("any");
        visitor.at("button:has(span:text-is('Save'))").click();

        assertThat(visitor.at(".planned"))
                .containsText("after flow-a (mode=\"a, b\"|\"\", optional) or flow-b (exit:3)");
        JsonNode saved = api.job("flow-edited");
        Assertions.assertThat(saved.path("needs"))
                .hasToString("[{\"job\":\"flow-a\",\"when\":{\"mode\":[\"a, b\",\"\"]},\"optional\":true},"
                        + "{\"job\":\"flow-b\",\"on\":\"exit:3\"}]");
        visitor.heardNoComplaint();
    }
}
