package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Node;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Applications, and a running method on the pages of its job and its run. All requests go through a follower. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Site.USED)
class ApplicationsPageIT {
    private static final String JOB = "/v1/jobs/pages-invoices";

    private final Node server = Site.get().follower();
    private final Api api = server.api();
    private final Visitor visitor = new Visitor(server.url());

    @AfterEach
    void close() {
        visitor.close();
        api.delete("/v1/apps/pages/workers/old");
        api.delete("/v1/apps/pages/workers/new");
        api.post(JOB + "/settle"); // a lost run would outlast the job, and block the next one of its name
        api.delete(JOB + "?cascade=true");
        api.delete("/v1/jobs/pages-export");
    }

    @Test
    void workersProgressAndOutputAreShownLiveAndTheJobCanBeEdited() {
        send("PUT", "old", "{'version':'1.0','jobs':[{'name':'invoices'},{'name':'export'}]}");
        send("PUT", "new", "{'version':'<b>2.0</b>','jobs':[{'name':'invoices'}]}");
        api.post(JOB + "/run", "", "Prefer", "respond-async");
        String run = send("POST", "new/poll", "{'slots':4}").at("/offers/0/id").asText();
        send("POST", "new/claims", "{'token':'12345678','runs':['" + run + "']}");
        report(run, "'progress':0.25,'message':'<i>first</i>','output':'one\\n'");

        visitor.open("/ui/apps");
        assertThat(visitor.at(".app-versions td.c-release"))
                .hasText(new String[] {"<b>2.0</b> current", "1.0 not current"});
        assertThat(visitor.at("dk-apps")).containsText("pages-export (retired)");
        assertThat(visitor.at("dk-apps")).containsText("pages-export is retired, but worker old (version 1.0) still");
        assertThat(visitor.at(".method-progress")).hasText("25 %<i>first</i>");
        report(run, "'progress':0.5,'message':'second'");
        assertThat(visitor.at("progress")).hasAttribute("value", "0.5");
        visitor.findsItAccessible();
        visitor.photograph("applications");

        visitor.at(".app-runs a").click();
        assertThat(visitor.at(".method-progress")).hasText("50 %second");
        assertThat(visitor.at(".output")).containsText("one");
        report(run, "'output':'two\\n','output_offset':4");
        assertThat(visitor.at(".output")).containsText("two");
        visitor.photograph("method-run");

        visitor.open("/ui/jobs/pages-invoices");
        assertThat(visitor.at(".method-note")).containsText("Declared in code");
        assertThat(visitor.at(".method-progress")).isVisible();
        visitor.photograph("method-job");
        report(run, "'state':'success'");
        assertThat(visitor.at(".method-progress")).hasCount(0);

        JsonNode declared = api.job("pages-invoices");
        visitor.open("/ui/jobs/pages-invoices/edit");
        visitor.at("main input").and(visitor.page.getByLabel("Schedule")).fill("@daily");
        visitor.photograph("method-editor");
        visitor.at("button:has(span:text-is('Save'))").click();
        assertThat(visitor.at(".method-note")).isVisible();
        JsonNode saved = api.job("pages-invoices");
        Assertions.assertThat(saved.path("schedule").asText()).isEqualTo("@daily");
        Assertions.assertThat(saved.path("executor_config")).isEqualTo(declared.path("executor_config"));
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void aLateSuccessIsMarkedAndAnEmptyOutputNamesTheSetting() {
        send("PUT", "new", "{'jobs':[{'name':'invoices'}]}");
        api.post(JOB + "/run", "", "Prefer", "respond-async");
        String run = send("POST", "new/poll", "{'slots':1}").at("/offers/0/id").asText();
        send("POST", "new/claims", "{'token':'12345678','runs':['" + run + "']}");
        report(run, "'state':'success','late':true,'logs_captured':false");
        await().atMost(Duration.ofSeconds(60))
                .until(() -> api.executions("pages-invoices").at("/0/success").asBoolean());

        visitor.open("/ui/jobs/pages-invoices");
        assertThat(visitor.at(".history td .muted:text-is('late')")).isVisible();
        assertThat(visitor.at(".log.blank[data-empty*='dkron.capture-logs']")).isVisible();
        visitor.photograph("method-late-job");
        visitor.at(".output a[href*='/runs/']").click();
        assertThat(visitor.at(".ended-late")).isVisible();
        assertThat(visitor.at(".log.blank[data-empty*='dkron.capture-logs']")).isVisible();
        visitor.photograph("method-late-run");
        visitor.open("/ui/runs?job=pages-invoices");
        assertThat(visitor.at(".run-results")).containsText("late: it succeeded after its time limit");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void queuedRunsAreCancelledAndALostRunIsSettled() {
        send("PUT", "new", "{'jobs':[{'name':'invoices','overlap':'queue'}]}");
        for (int i = 0; i < 3; i++) {
            api.post(JOB + "/run?queue", "", "Prefer", "respond-async");
        }
        visitor.open("/ui/jobs/pages-invoices");
        assertThat(visitor.at(".history")).containsText("waits for a worker");
        visitor.photograph("job-queued");
        visitor.at(".output a[href*='/runs/']").click();
        assertThat(visitor.at(".unclaimed")).isVisible();
        String run = send("POST", "new/poll", "{'slots':1}").at("/offers/0/id").asText();
        send("POST", "new/claims", "{'token':'12345678','runs':['" + run + "']}");
        assertThat(visitor.at(".unclaimed")).isHidden();
        api.delete("/v1/apps/pages/workers/new");
        await().until(() ->
                api.executions("pages-invoices").at("/0/state").asText().equals("lost"));
        Assertions.assertThat(api.post(JOB + "/cancel").text()).contains("409", "run-lost", "cancel?settle");

        visitor.open("/ui/jobs/pages-invoices");
        assertThat(visitor.at(".output")).containsText("worker new has left");
        visitor.at("button:has-text('Cancel runs')").click();
        assertThat(visitor.page.getByLabel("Also cancel the 2 runs in the queue"))
                .isChecked();
        visitor.photograph("cancel-queued");
        visitor.at("dialog[open] button[type=submit]").click();
        assertThat(visitor.at("body")).containsText("2 queued runs were cancelled.");
        assertThat(visitor.at(".job-head button:has-text('Cancel runs')")).isHidden();

        visitor.at(".output a[href*='/runs/']").click();
        visitor.at(".job-head button:has-text('Settle run')").click(); // the alert's banner may have one too
        assertThat(visitor.at("dialog[open]")).containsText("safe only if");
        visitor.photograph("settle");
        visitor.at("dialog[open] button[type=submit]").click();
        assertThat(visitor.at("p.reason")).containsText("settled on request");
        assertThat(visitor.at(".job-head button:has-text('Settle run')")).isHidden();
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void aRunningStepSaysThatItIsUnclaimedOrLost() {
        send("PUT", "new", "{'jobs':[{'name':'invoices','retries':1,'retry_on':['lost']}]}");
        api.post(
                "/v1/jobs",
                Api.shell("pages-after", "", "true")
                        .put("parent_job", "pages-invoices")
                        .toString());
        api.post(JOB + "/run", "", "Prefer", "respond-async");
        // A claim is answered before the follower's copy has it.
        String chainRuns = "/v1/chain-runs?job=pages-invoices&consistent";
        Assertions.assertThat(api.get(chainRuns).text()).contains("waits for a worker");

        String run = send("POST", "new/poll", "{'slots':1}").at("/offers/0/id").asText();
        send("POST", "new/claims", "{'token':'12345678','runs':['" + run + "']}");
        Assertions.assertThat(api.get(chainRuns).text()).doesNotContain("waits for a worker");
        api.delete("/v1/apps/pages/workers/new");

        visitor.open("/ui/jobs/pages-invoices?tab=chain");
        assertThat(visitor.at(".pipeline-step")).containsText("job settle pages-invoices");
        visitor.photograph("chain-lost");
        String id = api.executions("pages-invoices").at("/0/id").asText();
        Assertions.assertThat(api.get(chainRuns).text()).contains("job settle pages-invoices " + id);
        visitor.heardNoComplaint();
    }

    private void report(String run, String fields) {
        send("POST", "new/reports", "{'reports':[{'id':'" + run + "'," + fields + "}]}");
    }

    /** @param body JSON with single quotes */
    private JsonNode send(String method, String path, String body) {
        byte[] json = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        Api.Answer answer = api.send(method, "/v1/apps/pages/workers/" + path, json);
        Assertions.assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
        return answer.json();
    }
}
