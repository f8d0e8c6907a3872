package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.SharedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The tabs Backfills and Webhook of a job's page. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class BackfillsTabIT {
    private final DkronProcess server = SharedServer.get();
    private final Api api = server.api();
    private final Jobs jobs = new Jobs(api);
    private final Visitor visitor = new Visitor(server.url());

    @AfterEach
    void gone() {
        visitor.close();
        jobs.close();
        api.delete("/v1/secrets/tab-hook");
    }

    private void save(ObjectNode job) {
        job.putObject("tags");
        jobs.save(job);
    }

    @Test
    void aBackfillIsPreviewedStartedAndFollowed() {
        save(Api.shell("tab-backfill", "0 0 6 1 1 *", "test $DKRON_SCHEDULED_DATE != 2021-01-01"));
        visitor.open("/ui/jobs/tab-backfill");
        visitor.at(".tabs >> text=Backfills").click();
        visitor.at("button:has-text('New backfill')").click();
        visitor.page.getByLabel("First day").fill("2020-01-01");
        visitor.page.getByLabel("Last day").fill("2022-12-31");
        assertThat(visitor.at("dialog [role=status]")).hasText("This starts 3 runs.");
        visitor.photograph("backfill-form");
        visitor.at("dialog button[type=submit]").click();

        assertThat(visitor.at(".backfill-list tbody tr")).containsText("Finished");
        assertThat(visitor.at(".backfill-list tbody tr")).containsText("2 of 3 succeeded");
        visitor.findsItAccessible();
        visitor.photograph("backfills");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void theCalendarLeadsToAFailedDayAndRetriesItWithItsParameters(@TempDir Path files) throws IOException {
        ObjectNode job = Api.shell(
                "tab-days",
                "0 0 2 * * *",
                "echo $DKRON_SCHEDULED_DATE $DKRON_PARAM_REGION; test -e " + files + "/$DKRON_SCHEDULED_DATE");
        job.put("timezone", "Asia/Tokyo")
                .putObject("params")
                .putObject("region")
                .put("default", "emea");
        save(job);
        Files.createFile(files.resolve("2020-02-29"));
        visitor.open("/ui/jobs/tab-days?tab=backfills")
                .at("button:has-text('New backfill')")
                .click();
        visitor.page.getByLabel("First day").fill("2020-02-29");
        visitor.page.getByLabel("Last day").fill("2020-03-02");
        visitor.at("[data-field='params.region'] textarea").fill("<i>apac</i>");
        visitor.page.keyboard().press("Tab");
        assertThat(visitor.at("dialog [role=status]")).hasText("This starts 3 runs.");
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at(".month .is-failed")).hasText(new String[] {"1", "2"});
        assertThat(visitor.at(".month .is-success")).hasText("29");

        Files.createFile(files.resolve("2020-03-01"));
        visitor.at("button:text-is('Retry')").first().click();
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at(".month .is-failed")).hasText(new String[] {"2"});
        Assertions.assertThat(api.executions("tab-days").findValuesAsText("region"))
                .hasSize(4)
                .containsOnly("<i>apac</i>");

        String id = api.get("/v1/jobs/tab-days/backfills").json().at("/1/id").asText();
        visitor.open("/ui/jobs/tab-days?backfill=" + id);
        visitor.page.getByLabel("Mar 1, 2020: 1 made up").click();
        visitor.at("a.instant").click();
        assertThat(visitor.at("dk-run .log")).containsText("2020-03-01 <i>apac</i>");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void failedInstantsAreRepeatedWithTheSameSettingsAfterAWarning() {
        ObjectNode job = Api.shell("tab-repeat", "0 0 6 1 1 *", "test $DKRON_SCHEDULED_DATE != 2021-01-01");
        save(job.set("params", Api.parse("{\"rows\":{\"type\":\"integer\",\"default\":1}}")));
        save(Api.shell("tab-other", "@manually", "true"));
        ObjectNode join = Api.shell("tab-join", "", "true");
        save(join.setAll(
                Api.parse("{\"needs\":[{\"job\":\"tab-repeat\"},{\"job\":\"tab-other\"}],\"join_newest\":true}")));
        String path = "/v1/jobs/tab-repeat/backfills";
        api.post(path, """
                {"from": "2020-01-01", "to": "2022-12-31", "chain": true, "parallel": 2, "params": {"rows": 5}}""");
        visitor.open("/ui/jobs/tab-repeat?tab=backfills");
        Locator rows = visitor.at(".backfill-list tbody tr");
        assertThat(rows).containsText("Finished");
        visitor.at("text=Repeat failed runs").click();
        assertThat(visitor.at("dialog")).containsText("This starts 1 run");
        assertThat(visitor.at("dialog .banner")).containsText("tab-join");
        visitor.photograph("backfill-repeat");
        visitor.at("dialog button[type=submit]").click();
        assertThat(rows.first()).containsText("Only failed runs");
        JsonNode both = api.get(path).json();
        for (String field : List.of("from", "to", "params", "chain", "parallel")) {
            Assertions.assertThat(both.get(0).get(field)).isEqualTo(both.get(1).get(field));
        }

        visitor.at("button:has-text('New backfill')").click();
        visitor.page.getByLabel("First day").fill("2020-01-01");
        visitor.page.getByLabel("Last day").fill("2022-12-31");
        visitor.page.getByLabel("With dependent jobs").check();
        assertThat(visitor.at("dialog .banner")).containsText("tab-join");
        visitor.photograph("backfill-warning");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void aBackfillSaysWhatItWaitsForUntilTheJobIsCancelled() {
        String path = "/v1/jobs/tab-waits";
        save(Api.shell("tab-waits", "@yearly", "true"));
        Api.Answer suspension = api.post("/v1/suspensions", "{\"jobs\":\"tab-waits\",\"reason\":\"test\"}");
        api.post(path + "/backfills", "{\"from\":\"2020-01-01\",\"to\":\"2022-12-31\"}");
        String suspended = api.get(path + "/backfills").text();
        api.send("PATCH", path, "{\"tags\":{\"role\":\"absent\"}}".getBytes(UTF_8));
        api.delete("/v1/suspensions/" + suspension.json().path("id").asText());
        Assertions.assertThat(suspended).contains("\"waits_for\":[\"suspension\"]");

        visitor.open("/ui/jobs/tab-waits?tab=backfills");
        Locator row = visitor.at(".backfill-list tbody tr");
        assertThat(row).containsText("waits for a node");

        api.post(path + "/toggle");
        assertThat(row).containsText("waits for the job to be enabled");
        assertThat(visitor.at(".situation")).containsText("A backfill waits for the job to be enabled.");

        Assertions.assertThat(api.post(path + "/cancel").header("Dkron-Backfill-Count"))
                .contains("1");
        visitor.at("button:has-text('Cancel runs')").click();
        assertThat(visitor.page.getByLabel("Also stop 1 running backfill")).isChecked();
        visitor.photograph("cancel-backfill");
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at("body")).containsText("1 backfill was stopped.");
        assertThat(visitor.at(".situation")).not().containsText("A backfill waits");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void aMissedRunIsMadeUpFor() {
        String suspension = api.post("/v1/suspensions", "{\"jobs\":\"tab-missed\",\"reason\":\"test\"}")
                .json()
                .path("id")
                .asText();
        save(Api.shell("tab-missed", "@at " + Instant.now().plusSeconds(3).truncatedTo(ChronoUnit.SECONDS), "true")
                .put("timezone", "Asia/Tokyo"));
        await("the miss")
                .atMost(Duration.ofSeconds(60))
                .until(() -> !api.get("/v1/jobs/tab-missed/missed").json().isEmpty());
        api.delete("/v1/suspensions/" + suspension);

        visitor.open("/ui/jobs/tab-missed");
        assertThat(visitor.at(".missed time")).containsText("Asia/Tokyo"); // the job's zone, and not the visitor's
        visitor.at(".missed button").click();
        assertThat(visitor.at("dialog")).containsText("This starts 1 run, for");
        visitor.photograph("missed-run");
        visitor.at("dialog button[type=submit]").click();

        assertThat(visitor.at(".backfill-list tbody tr")).containsText("1 of 1 succeeded");
        visitor.at(".tabs >> text=History").click();
        assertThat(visitor.at(".missed li")).containsText("Made up later");
        assertThat(visitor.at(".missed :is(button, .is-missed)")).hasCount(0);
        visitor.photographAll("made-up");

        visitor.open("/ui/runs?job=tab-missed&state=suspended");
        assertThat(visitor.at("tbody .chip")).hasText("made up");
        assertThat(visitor.at("tbody time")).containsText("Asia/Tokyo");
        visitor.photograph("made-up-list");
        visitor.open("/ui/runs?job=tab-missed&view=jobs");
        assertThat(visitor.at("a.lane-bar.is-never")).hasCount(1);
        assertThat(visitor.at(".missed-notice")).isHidden();
        visitor.photograph("made-up-timeline");
        visitor.heardNoComplaint();
    }

    @Test
    void deliveriesAreListedAsTextAndTheEditorSavesTheHooksOptions() {
        api.send("PUT", "/v1/secrets/tab-hook", "{\"value\":\"open-sesame\"}".getBytes(UTF_8));
        ObjectNode job = Api.shell("tab-hook", "@manually", "true");
        save(job.set(
                "hook", Api.parse("{\"secret\":\"tab-hook\",\"verify\":\"token\",\"when\":{\"/a\":\"<i>b</i>\"}}")));
        api.post("/v1/hooks/tab-hook", "{\"a\":\"<i>b</i>\"}", "X-Gitlab-Token", "open-sesame");
        api.post("/v1/hooks/tab-hook", "{}", "X-Gitlab-Token", "open-sesame", "Idempotency-Key", "<img src=x>");

        visitor.open("/ui/jobs/tab-hook?tab=deliveries");

        assertThat(visitor.at("[aria-labelledby=h-deliveries] tbody tr"))
                .containsText(new String[] {"Ignored/a is not \"<i>b</i>\"<img src=x>", "Started"});
        visitor.findsItAccessible();
        visitor.photograph("deliveries");

        visitor.open("/ui/jobs/tab-hook/edit#webhook");
        visitor.page.getByLabel("Equal bodies count once for").fill("0s");
        visitor.page.getByLabel("Accept skipped deliveries").check();
        visitor.page
                .getByRole(
                        AriaRole.BUTTON,
                        new Page.GetByRoleOptions().setName("Save").setExact(true))
                .click();
        visitor.page.waitForURL("**/ui/jobs/tab-hook");
        String saved = api.get("/v1/jobs/tab-hook?consistent").text();
        Assertions.assertThat(saved).contains("\"dedupe\":\"0s\"", "\"accept_skipped\":true");
        visitor.heardNoComplaint();
    }
}
