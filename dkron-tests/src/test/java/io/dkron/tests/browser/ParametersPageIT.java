package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Parameters in the editor, in the dialog that starts a run, and on the run's page. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Site.USED)
class ParametersPageIT {
    private static final String MARKUP = "<img src=x onerror=alert(1)> \"$(x)\"";
    private static final String PARAMS = """
            {"limit": {"type": "integer", "default": 100, "description": "Number of rows", "min": 1, "max": 1000},
             "table": {"type": "string", "default": "orders", "pattern": "[a-z]+"},
             "region": {"type": "choice", "default": "eu", "values": ["eu", "us"]},
             "dry-run": {"type": "boolean", "default": false},
             "note": {"type": "string", "default": ""}}""";

    private final Node server = Site.get().follower();
    private final Api api = server.api();
    private final Jobs jobs = new Jobs(api);
    private final Visitor visitor = new Visitor(server.url());

    @AfterEach
    void close() {
        visitor.close();
        jobs.close();
    }

    private void save(String name) {
        ObjectNode job = Api.shell(name, "@manually", "echo \"rows=$DKRON_PARAM_LIMIT\" >\"$DKRON_RESULT\"");
        jobs.save(job.set("params", Api.parse(PARAMS)));
    }

    private Locator control(String place) {
        return visitor.at("dialog [data-field='" + place + "'] :is(input, select, textarea)");
    }

    @Test
    void aRunIsStartedWithValuesAndRepeatedWithThem() {
        save("params-run");
        visitor.open("/ui/jobs/params-run");
        visitor.at("text=Run now").click();
        assertThat(control("params.limit")).isFocused();
        control("params.limit").fill("5");
        control("params.table").fill("Orders");
        control("params.region").selectOption("us");
        control("params.dry-run").check();
        control("params.note").fill(MARKUP + "\nsecond line");
        control("at").fill("2026-01-02T03:04:05");
        visitor.confirmsRun("params-run");
        assertThat(visitor.at("dialog [data-field='params.table'] .fault"))
                .hasText("The value must match the pattern [a-z]+.");
        visitor.forgetComplaints();
        visitor.findsItAccessible();
        visitor.photograph("parameters-form");
        control("params.table").fill("items");
        visitor.confirmsRun("params-run");
        assertThat(visitor.at(".history tbody .chip").first()).hasText("success");

        JsonNode first = api.executions("params-run").get(0);
        String id = first.get("id").asText();
        visitor.open("/ui/jobs/params-run/runs/" + id);
        assertThat(visitor.at("[aria-labelledby=h-params]")).containsText(MARKUP);
        visitor.photograph("parameters-run");
        visitor.at(".job-head button:has-text('Run again')").click();
        visitor.confirmsRun("params-run");
        visitor.page.waitForURL(url -> url.contains("/runs/") && !url.contains(id));
        assertThat(visitor.at("[aria-labelledby=h-result] dl")).hasText("rows5");
        JsonNode second = api.executions("params-run").get(0);
        Assertions.assertThat(second.get("at").asText()).isEqualTo("2026-01-02T03:04:05Z");
        Assertions.assertThat(second.get("params"))
                .isEqualTo(first.get("params"))
                .isEqualTo(Api.parse("{\"limit\":\"5\",\"table\":\"items\",\"region\":\"us\",\"dry-run\":\"true\"}")
                        .put("note", MARKUP + "\nsecond line"));
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void aRerunOfAnOlderInstantLeavesAFailedJobFailed(@TempDir Path files) throws IOException {
        String wait = "until [ -e " + files + "/go ]; do sleep 0.1; done";
        jobs.run(jobs.manual("params-old", "test $DKRON_SCHEDULED_DATE = 2020-06-01 && " + wait));
        visitor.open("/ui/jobs/params-old");
        Locator status = visitor.at(".job-head .chip").first();
        assertThat(status).hasText("failed");

        api.post("/v1/jobs/params-old/run", "{\"at\":\"2020-06-01T12:00:00Z\"}", "Prefer", "respond-async");
        Locator row = visitor.at(".history tbody tr:has(time[datetime^='2020-06-01T12'])");
        assertThat(row).containsText("running");
        assertThat(visitor.at("button:has-text('Cancel runs')")).isVisible();
        assertThat(status).hasText("running");
        visitor.photograph("rerun");
        Files.createFile(files.resolve("go"));
        assertThat(row).containsText("success");
        assertThat(status).hasText("failed");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void theEditorAddsAParameterAndKeepsTheOthers() {
        save("params-edit");
        visitor.open("/ui/jobs/params-edit/edit#parameters");
        visitor.at("text=Add parameter").click();
        Locator added = visitor.at(".parameter").last();
        added.getByLabel("Name").fill("since");
        added.getByLabel("Type").selectOption("date");
        added.getByLabel("Minimum").fill("2026-01-01");
        visitor.findsItAccessible();
        visitor.photographAll("parameters-editor");
        visitor.page.keyboard().press("Control+s");
        visitor.page.waitForURL(url -> !url.contains("/edit"));
        ObjectNode expected = Api.parse(PARAMS).set("since", Api.parse("{\"type\":\"date\",\"min\":\"2026-01-01\"}"));
        Assertions.assertThat(api.job("params-edit").get("params")).isEqualTo(expected);
        visitor.heardNoComplaint();
    }
}
