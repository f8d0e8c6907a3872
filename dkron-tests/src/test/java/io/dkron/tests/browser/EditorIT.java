package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Node;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The form of a job: made, checked while typed, changed by two at once, and never lost. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Site.USED)
class EditorIT {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static final String CALENDAR = "/v1/calendars/form-days";
    private final Node server = Site.get().follower();
    private final Api api = server.api();
    private final Jobs jobs = new Jobs(api);
    private final Visitor visitor = new Visitor(server.url());

    @AfterEach
    void gone() {
        visitor.close();
        jobs.close();
        api.delete("/v1/jobs/form-made");
        api.delete("/v1/jobs/new");
        api.delete(CALENDAR);
    }

    private Locator field(String label) {
        return visitor.at("main :is(input, select, textarea)").and(labelled(label));
    }

    private Locator labelled(String label) {
        return visitor.page.getByLabel(label, new Page.GetByLabelOptions().setExact(true));
    }

    private Locator button(String words) {
        return visitor.page.getByRole(
                AriaRole.BUTTON, new Page.GetByRoleOptions().setName(words).setExact(true));
    }

    /** What the server said of a field, beside it. */
    private Locator fault(String label) {
        return visitor.at(".f")
                .filter(new Locator.FilterOptions().setHas(labelled(label)))
                .locator(".fault");
    }

    private Locator warning(String field) {
        return visitor.at("[data-field='" + field + "'] > .field-warning").first();
    }

    private JsonNode stored(String name) {
        return api.get("/v1/jobs/" + name).json();
    }

    private void press(String keys) {
        visitor.page.keyboard().press(keys);
    }

    private void opened(String path, String... groups) {
        visitor.open(path);
        assertThat(visitor.at(".editor-bar")).isVisible();
        unfold(groups);
    }

    private Locator section(String group) {
        return visitor.at(".section[data-group=" + group + "]");
    }

    private Locator summary(String group) {
        return section(group).locator("> summary");
    }

    private void unfold(String... groups) {
        for (String group : groups) {
            summary(group).click();
        }
    }

    @WholeRun
    @Test
    void theFormStartsSmallSummarizesTheRestAndOpensWhatHasAnError() {
        ObjectNode job =
                Api.shell("form-small", "@hourly", "true").put("retries", 2).put("concurrency", "forbid");
        ((ObjectNode) job.get("executor_config")).put("env", "WORD=hidden").put("cwd", "/tmp");
        jobs.save(job);
        opened("/ui/jobs/form-small/edit");
        assertThat(visitor.at(".editor-form label:visible"))
                .hasText(new String[] {"Name", "Executor", "Command", "Run in a shell", "Schedule"});
        assertThat(summary("retries")).containsText("Retries: 2");
        assertThat(summary("concurrency")).containsText("If still running: Skip the run");
        assertThat(summary("executor")).containsText("Working directory: /tmp");
        assertThat(summary("executor")).not().containsText("hidden");
        assertThat(summary("calendars")).containsText("No days excluded");

        button("JSON").click();
        field("The job as JSON").fill(job.put("retry_delay", "soon").toString());
        button("Form").click();
        assertThat(fault("First delay")).isVisible();
        assertThat(summary("retries")).containsText("1 error");
        assertThat(visitor.at(".section[open]")).hasCount(1);
        assertThat(visitor.page).hasURL(Pattern.compile("/edit#retries$"));
        field("First delay").fill("1m");
        assertThat(summary("retries").locator(".chip")).isHidden();
        assertThat(summary("retries")).containsText("First delay: 1m");
    }

    @Test
    void everyFieldOfTheTableHasAControlAndSoHasANewOne() throws JsonProcessingException {
        JsonNode table = api.get("/v1/job-fields").json();
        ((ArrayNode) table.get("groups")).addObject().put("name", "later").put("label", "Later");
        for (String schema : List.of(
                "{'name':'flag','type':'boolean','default':true}",
                "{'name':'words','type':'array','items':{'type':'string'},'default':null}",
                "{'name':'matrix','type':'array','items':{'type':'array'},'default':null}")) {
            ObjectNode added = (ObjectNode) Api.JSON.readTree(schema.replace('\'', '"'));
            added.put("label", "New " + added.get("name").asText()).put("help", "");
            ((ArrayNode) table.get("fields")).add(added.put("group", "later").put("advanced", false));
        }
        visitor.page.route(
                "**/v1/job-fields", route -> route.fulfill(new Route.FulfillOptions().setBody(table.toString())));
        saveCalendar();
        opened("/ui/jobs/new");
        for (JsonNode group : table.get("groups")) {
            unfold(group.get("name").asText());
        }
        for (Locator closed = visitor.at(".advanced:not([open]) > summary"); closed.count() > 0; ) {
            closed.first().click();
        }
        for (JsonNode field : table.get("fields")) {
            String name = field.get("name").asText().replace("concurrency", "overlap"); // they share a control
            List<String> places = new ArrayList<>(List.of(name));
            field.path("keys")
                    .forEach(key -> places.add(name + "." + key.get("name").asText()));
            for (String place : places) {
                assertThat(visitor.at("[data-field='" + place + "'] :is(input, select, textarea, button)")
                                .first())
                        .isVisible();
            }
        }
        visitor.findsItAccessible();
        field("New flag").uncheck();
        visitor.at("[data-field=words] button").click();
        visitor.page.keyboard().type("one");
        field("New matrix").fill("[[1]]");
        button("JSON").click();
        JsonNode job = Api.JSON.readTree(field("The job as JSON").inputValue());
        Assertions.assertThat(job.get("flag") + " " + job.get("words") + " " + job.get("matrix"))
                .isEqualTo("false [\"one\"] [[1]]");
        Assertions.assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    private void saveCalendar() {
        Assertions.assertThat(api.send("PUT", CALENDAR, "{\"days\":[\"12-25\"]}".getBytes(StandardCharsets.UTF_8))
                        .status())
                .isEqualTo(201);
    }

    @WholeRun
    @Test
    void parentAndCalendarsAreChosenAndLinksAreEdited() {
        jobs.manual("form-parent-a", "true");
        jobs.manual("form-parent-b", "true");
        jobs.save(Api.shell("form-chosen", "@daily", "true"));
        saveCalendar();
        opened("/ui/jobs/form-chosen/edit", "general", "calendars");
        visitor.at("[data-field=exclude]").getByLabel("form-days").check();
        assertThat(summary("calendars")).containsText("Exclude days of: form-days");
        field("Description").fill("First line\nSecond line");
        visitor.at("[data-field=links] button").click();
        field("Title, row 1").fill("Runbook");
        field("URL, row 1").fill("ftp://wiki.example/");
        field("URL, row 1").blur();
        assertThat(visitor.at("[data-field=links] .fault")).containsText("URL, row 1: must be an http or https URL");
        field("URL, row 1").fill("https://wiki.example/");
        button("Save").click();
        visitor.page.waitForURL("**/ui/jobs/form-chosen");
        JsonNode job = stored("form-chosen");
        Assertions.assertThat(job.get("exclude")).hasToString("[\"form-days\"]");
        Assertions.assertThat(job.get("description").asText()).isEqualTo("First line\nSecond line");
        Assertions.assertThat(job.get("links"))
                .hasToString("[{\"title\":\"Runbook\",\"url\":\"https://wiki.example/\"}]");

        opened("/ui/jobs/new", "dependencies");
        field("Runs after").fill("form-parent");
        assertThat(visitor.at("[role=option]")).hasText(new String[] {"form-parent-a", "form-parent-b"});
        visitor.findsItAccessible();
        press("ArrowDown");
        press("ArrowDown");
        press("Enter");
        assertThat(field("Runs after")).hasValue("form-parent-b");
        assertThat(visitor.at("[role=listbox]:visible")).hasCount(0);
        field("Runs after").fill("form-parent-");
        visitor.at("[role=option]").first().click();
        assertThat(summary("dependencies")).containsText("Runs after: form-parent-a");
        Assertions.assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    @Test
    void aJobIsMadeByTheFormAndRuns() {
        visitor.open("/ui/jobs");
        visitor.at(".new-job").click();
        assertThat(visitor.at("h1")).hasText("New job");
        assertThat(field("Name")).isFocused();
        visitor.page.keyboard().type("form-made");
        field("Script").fill("echo made by a form; printenv WORD");
        field("Schedule").fill("@manually");
        unfold("executor", "targets", "output");
        assertThat(field("Time zone")).hasValue("America/New_York"); // that of the browser
        assertThat(visitor.at("[data-group=targets] .preview"))
                .containsText("5 nodes match now, and 1 of them runs it.");
        button("Remove dkron_node").click();
        button("Add a tag").click();
        visitor.page.keyboard().type("role");
        press("Tab");
        visitor.page.keyboard().type("web");
        assertThat(visitor.at("[data-group=targets] .preview"))
                .containsText("1 node matches now, and all of them run it.");
        assertThat(visitor.at("[data-group=targets] .preview .chip")).hasText(Site.AGENT);
        Locator environment = visitor.at("[data-group=executor] .f")
                .filter(new Locator.FilterOptions().setHasText("added to the environment"));
        environment
                .locator("button", new Locator.LocatorOptions().setHasText("Add"))
                .click();
        visitor.page.keyboard().type("WORD");
        press("Tab");
        visitor.page.keyboard().type("kept-secret");
        assertThat(environment.locator("input").last()).hasAttribute("type", "password");
        button("Add a processor").click();
        visitor.at(".steps .switch input").check();
        button("Save and run").click();
        visitor.page.waitForURL("**/ui/jobs/form-made");
        assertThat(visitor.at(".job-head .chip").first()).hasText("success");
        assertThat(visitor.at(".log")).containsText("made by a form");
        assertThat(visitor.at(".log")).containsText("kept-secret");
        JsonNode job = stored("form-made");
        Assertions.assertThat(job.get("tags").toString()).isEqualTo("{\"role\":\"web:1\"}");
        Assertions.assertThat(job.get("misfire_grace").asText()).isEqualTo("unlimited");
        Assertions.assertThat(job.at("/executor_config/env").asText()).isEqualTo("WORD=kept-secret");
        Assertions.assertThat(job.get("processors")).hasSize(1);
        Assertions.assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    @Test
    void aNewJobGetsTheSafeValuesUnlessItChoosesOthers() {
        opened("/ui/jobs/new");
        button("JSON").click();
        visitor.at("#job-json").fill("""
                {"name": "form-pasted", "schedule": "@manually", "executor": "http",
                 "executor_config": {"method": "GET", "url": "http://localhost:1/"}}""");
        press("Control+s");
        visitor.page.waitForURL("**/ui/jobs/form-pasted");
        JsonNode pasted = stored("form-pasted");
        Assertions.assertThat(pasted.get("tags").toString()).isEqualTo("{\"dkron_node\":\"true:1\"}");
        Assertions.assertThat(pasted.at("/executor_config/expectCode").asText()).isEqualTo("2xx");

        opened("/ui/jobs/new", "targets");
        field("Name").fill("form-everywhere");
        field("Script").fill("true");
        field("Schedule").fill("@manually");
        field("Run on all matching nodes").check();
        assertThat(visitor.at("[data-group=targets] .preview")).containsText("all of them run it");
        press("Control+s");
        visitor.page.waitForURL("**/ui/jobs/form-everywhere");
        Assertions.assertThat(stored("form-everywhere").get("tags").toString()).isEqualTo("{\"dkron_node\":\"true\"}");
    }

    @Test
    void faultsStandBesideTheirFieldsAndAboveThemAllAndNothingIsLost() {
        opened("/ui/jobs/new", "general", "schedule");
        field("Name").fill("Form Made");
        field("Time zone").fill("Mars/Base");
        assertThat(visitor.at(".summary")).isHidden();
        field("Owner").fill("somebody");
        assertThat(fault("Time zone")).containsText("unknown time zone Mars/Base");
        press("Control+s");
        assertThat(visitor.at(".summary")).isFocused();
        assertThat(visitor.at(".summary li")).hasCount(3);
        assertThat(fault("Name")).containsText("illegal character");
        assertThat(field("Name")).hasAttribute("aria-invalid", "true");
        visitor.findsItAccessible();
        visitor.photograph("editor-faults");
        visitor.at(".summary a")
                .filter(new Locator.FilterOptions().setHasText("Time zone"))
                .click();
        assertThat(field("Time zone")).isFocused();
        field("Time zone").fill("Europe/Berlin");
        field("Name").fill("form-made");
        field("Schedule").fill("0 0 3 * * *");
        assertThat(visitor.at(".summary")).isHidden();
        assertThat(warning("executor_config.script")).containsText("no command");
        assertThat(field("Owner")).hasValue("somebody");

        jobs.manual("form-taken", "true");
        List<Route> checks = new ArrayList<>(); // one that is answered after the save takes nothing from the screen
        visitor.page.route("**/v1/jobs/validate*", checks::add);
        field("Schedule").fill("@hourly");
        field("Name").fill("form-taken");
        press("Control+s");
        assertThat(fault("Name")).containsText("There is already a job with this name");
        visitor.page.waitForCondition(() -> !checks.isEmpty());
        visitor.page.unroute("**/v1/jobs/validate*");
        checks.forEach(Route::resume);
        assertThat(visitor.at(".group-schedule .next li").first()).containsText(Pattern.compile("\\d\\d:00:00 there"));
        assertThat(fault("Name")).containsText("There is already a job with this name");
        field("Owner").fill("somebody else"); // no other field mends it
        assertThat(visitor.at(".summary li")).hasCount(1);
        assertThat(fault("Name")).containsText("There is already a job with this name");
        field("Name").fill("form-free");
        assertThat(fault("Name")).isHidden();
        Assertions.assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    @WholeRun
    @Test
    void theScheduleIsShownInWordsWithItsFiringsWhileItIsTyped() {
        opened("/ui/jobs/new", "schedule", "dependencies");
        field("Time zone").fill("Europe/Berlin");
        field("Schedule").fill("0 0 3 * * *");
        assertThat(visitor.at(".group-schedule .next li")).hasCount(6);
        assertThat(visitor.at(".group-schedule .next li").first()).containsText("03:00:00 there");
        assertThat(visitor.at(".preview-words")).containsText("Europe/Berlin");
        button("hourly").click();
        assertThat(field("Schedule")).hasValue("@hourly");
        assertThat(visitor.at(".group-schedule .next li").first()).containsText(Pattern.compile("\\d\\d:00:00 there"));
        field("Schedule").fill("0 0 3 * *");
        field("Schedule").blur();
        assertThat(visitor.at(".group-schedule .next li")).hasCount(0);
        assertThat(fault("Schedule")).not().isEmpty();
        field("Runs after").fill("another");
        assertThat(visitor.at(".group-schedule .preview")).containsText("after each success of another");
    }

    @WholeRun
    @Test
    void formAndJsonShowTheSameJob() {
        jobs.save(Api.shell("form-json", "@hourly", "echo 1"));
        opened("/ui/jobs/form-json/edit", "retries");
        field("Retries").fill("3");
        button("JSON").click();
        Locator text = field("The job as JSON");
        assertThat(text).hasValue(Pattern.compile("\"retries\": 3,"));
        text.fill(
                "{\"name\":\"form-json\",\"schedule\":\"@daily\",\"executor\":\"pulsar\",\n \"executor_config\":{\"topic\":\"t\"},}");
        assertThat(visitor.at("#json-fault")).containsText("Line 2");
        button("Form").click();
        assertThat(text).isFocused();
        text.fill("{\"name\":\"form-json\",\"schedule\":\"@daily\",\"executor\":\"pulsar\",\n"
                + " \"executor_config\":{\"topic\":\"t\"}, \"retries\":\"many\"}");
        assertThat(visitor.at(".summary")).containsText("Retries: must be a number");
        button("Form").click();
        assertThat(field("Retries")).hasValue("many");
        field("Retries").fill("");
        assertThat(field("Schedule")).hasValue("@daily");
        assertThat(field("Name of the executor")).hasValue("pulsar");
        assertThat(field("Key, row 1")).hasValue("topic");
        field("Value, row 1").fill("changed");
        assertThat(warning("executor")).containsText("no live member has executor pulsar");
        press("Control+s");
        assertThat(visitor.at(".note")).containsText("no live member has executor pulsar");
        JsonNode job = stored("form-json");
        Assertions.assertThat(job.at("/executor_config/topic").asText()).isEqualTo("changed");
        Assertions.assertThat(job.get("retries").asInt()).isZero();
        Assertions.assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    @Test
    void ofTwoWhoChangeAJobNeitherIsOverwrittenUnasked() {
        ObjectNode job = Api.shell("form-two", "@hourly", "true");
        jobs.save(job);
        opened("/ui/jobs/form-two/edit", "general", "retries");
        field("Retries").fill("3");
        field("Owner").fill("me");
        visitor.at(".editor-state").getByText("Changes are not saved yet").waitFor();
        jobs.save(job.put("owner", "they").put("displayname", "Theirs"));
        press("Control+s");
        Locator dialog = visitor.at("dialog");
        assertThat(dialog.locator("tbody tr")).hasCount(3);
        assertThat(dialog.locator("tbody tr").filter(new Locator.FilterOptions().setHasText("owner")))
                .containsText("both changed");
        visitor.findsItAccessible();
        visitor.photograph("editor-conflict");
        press("Escape");
        assertThat(visitor.at(".banner[role=alert]:not(.rollback)")).containsText("Somebody else changed this job");
        Assertions.assertThat(stored("form-two").get("owner").asText()).isEqualTo("they");
        button("Compare").click();
        assertThat(button("Merge theirs into mine")).isDisabled();
        labelled("Keep mine").check();
        button("Merge theirs into mine").click();
        assertThat(field("Display name")).hasValue("Theirs");
        assertThat(field("Owner")).hasValue("me");
        button("Save").click();
        visitor.page.waitForURL("**/ui/jobs/form-two");
        JsonNode both = stored("form-two");
        Assertions.assertThat(both.get("retries").asInt()).isEqualTo(3);
        Assertions.assertThat(both.get("owner").asText()).isEqualTo("me");
        Assertions.assertThat(both.get("displayname").asText()).isEqualTo("Theirs");

        opened("/ui/jobs/form-two/edit", "general", "retries");
        assertThat(visitor.at("#cluster")).containsText("live");
        field("Retries").fill("5");
        jobs.save(job.put("owner", "they again").put("retries", 3));
        button("Save").click();
        visitor.page.waitForURL("**/ui/jobs/form-two");
        Assertions.assertThat(stored("form-two").get("owner").asText()).isEqualTo("they again");
        Assertions.assertThat(stored("form-two").get("retries").asInt()).isEqualTo(5);

        opened("/ui/jobs/form-two/edit", "general", "retries");
        assertThat(visitor.at("#cluster")).containsText("live");
        jobs.save(job.put("owner", "third"));
        assertThat(field("Owner")).hasValue("third");
    }

    @Test
    void aJobThatWasCreatedAgainIsAConflict() {
        jobs.manual("form-reborn", "echo old");
        visitor.page.route("**/v1/events*", Route::abort); // only the save can find it out
        opened("/ui/jobs/form-reborn/edit", "general");
        field("Owner").fill("me");
        api.delete("/v1/jobs/form-reborn");
        jobs.manual("form-reborn", "echo new\necho job");
        press("Control+s");
        assertThat(visitor.at("dialog")).containsText("deleted and created again");
        Assertions.assertThat(visitor.at("dialog tbody").innerText()).contains("echo new\necho job");
        Assertions.assertThat(stored("form-reborn").get("owner").asText()).isEmpty();
        button("Merge theirs into mine").click();
        assertThat(field("Owner")).hasValue("me");
        visitor.at(".note").waitFor();
        button("Save").click();
        visitor.page.waitForURL("**/ui/jobs/form-reborn");
        JsonNode job = stored("form-reborn");
        Assertions.assertThat(job.get("owner").asText()).isEqualTo("me");
        Assertions.assertThat(job.at("/executor_config/command").asText()).isEqualTo("echo new\necho job");
    }

    @Test
    void aRestoredDraftChangesOnlyWhatWasTyped() {
        ObjectNode job = Api.shell("form-draft", "@manually", "true");
        job.putObject("metadata").put("compass_id", "north");
        jobs.save(job);
        opened("/ui/jobs/form-draft/edit");
        field("Command").fill("echo mine");
        jobs.save(job.put("retries", 4));
        visitor.page.onDialog(dialog -> dialog.accept());
        visitor.page.reload();
        button("Restore it").click();
        assertThat(field("Command")).hasValue("echo mine");
        button("Save").click();
        visitor.page.waitForURL("**/ui/jobs/form-draft");
        JsonNode saved = stored("form-draft");
        Assertions.assertThat(saved.at("/executor_config/command").asText()).isEqualTo("echo mine");
        Assertions.assertThat(saved.get("retries").asInt()).isEqualTo(4);
        Assertions.assertThat(saved.at("/metadata/compass_id").asText()).isEqualTo("north");
    }

    @WholeRun
    @Test
    void nobodyLeavesUnsavedChangesUnasked() {
        jobs.save(Api.shell("form-leave", "@hourly", "true"));
        opened("/ui/jobs/form-leave/edit", "general");
        field("Owner").fill("unsaved");
        visitor.at(".rail a[href='/ui/jobs']").click();
        assertThat(visitor.at("dialog")).containsText("Leave without saving?");
        button("Stay").click();
        assertThat(field("Owner")).hasValue("unsaved");

        AtomicInteger asked = new AtomicInteger();
        visitor.page.onDialog(dialog -> {
            Assertions.assertThat(dialog.type()).isEqualTo("beforeunload");
            asked.incrementAndGet();
            dialog.accept();
        });
        visitor.page.reload();
        Assertions.assertThat(asked).hasValue(1);
        assertThat(visitor.at(".banner[role=alert]:not(.rollback)")).containsText("was not saved");
        button("Restore it").click();
        assertThat(field("Owner")).hasValue("unsaved");
        visitor.at(".editor-bar").getByText("Cancel").click();
        button("Leave").click();
        visitor.page.waitForURL("**/ui/jobs/form-leave");
        Assertions.assertThat(asked).hasValue(1);
        visitor.at(".actions").getByText("Edit").click();
        assertThat(field("Owner")).hasValue("");
        visitor.at(".rail .brand").click();
        assertThat(visitor.at("h1")).hasText("Overview");
    }

    @WholeRun
    @Test
    void saveAndRunAsksFirstIfTheJobIsStored() {
        jobs.manual("form-again", "true");
        opened("/ui/jobs/form-again/edit");
        field("Command").fill("echo changed");
        button("Save and run").click();
        visitor.confirmsRun("form-again");
        visitor.page.waitForURL("**/ui/jobs/form-again");
        assertThat(visitor.at(".log")).containsText("changed");
    }

    @WholeRun
    @Test
    void saveAndRunAsksForParameters() {
        ObjectNode job = Api.shell("form-asks", "@manually", "true");
        job.putObject("params").putObject("rows").put("type", "integer").put("max", 9);
        jobs.save(job);
        opened("/ui/jobs/form-asks/edit");
        field("Command").fill("echo got $DKRON_PARAM_ROWS");
        button("Save and run").click();
        assertThat(visitor.at("dialog").getByLabel("rows")).isVisible();
        press("Escape");
        assertThat(visitor.at(".note")).containsText("form-asks is saved. No run was started.");

        button("Save and run").click();
        visitor.at("dialog").getByLabel("rows").fill("10");
        visitor.confirmsRun("form-asks");
        assertThat(visitor.at("dialog [data-field='params.rows'] .fault")).containsText("9");
        visitor.at("dialog").getByLabel("rows").fill("7");
        visitor.confirmsRun("form-asks");
        assertThat(visitor.at(".log")).containsText("got 7");
        Assertions.assertThat(api.executions("form-asks")).hasSize(1);
    }

    @WholeRun
    @Test
    void aWarningOpensItsSectionAndStandsBesideItsField() {
        jobs.save(Api.shell("form-warned", "@yearly", "true").put("owner_email", "nobody"));
        opened("/ui/jobs/form-warned/edit");
        assertThat(warning("owner_email")).isVisible();
        assertThat(summary("notifications")).containsText("2 warnings");
        assertThat(visitor.at(".doubts")).isEmpty();
        visitor.findsItAccessible();
        button("JSON").click();
        assertThat(visitor.at(".doubts")).containsText("mails may not arrive");
        button("Form").click();
        field("Mail to").fill("a@example.com");
        assertThat(summary("notifications")).containsText("1 warning");
        assertThat(warning("owner_email")).containsText("no mail server is set");
        field("Mail to").fill("");
        assertThat(warning("owner_email")).isHidden();
    }

    @WholeRun
    @Test
    void aSaveWhoseAnswerIsLostIsSavedOnce() {
        jobs.save(Api.shell("form-lost", "@hourly", "true"));
        opened("/ui/jobs/form-lost/edit", "general");
        field("Owner").fill("kept");
        visitor.page.route("**/v1/jobs/form-lost", route -> {
            if (route.request().method().equals("PUT")) {
                route.fetch(); // it arrives, the answer does not
                route.abort();
            } else {
                route.resume();
            }
        });
        press("Control+s");
        assertThat(visitor.at(".summary")).containsText("Nothing is lost");
        assertThat(field("Owner")).hasValue("kept");
        visitor.page.unroute("**/v1/jobs/form-lost");
        press("Control+s");
        visitor.page.waitForURL("**/ui/jobs/form-lost");
        Assertions.assertThat(api.get("/v1/jobs/form-lost").header("ETag")).contains("\"2\"");
    }

    @Test
    void textOfOthersStaysText() {
        ObjectNode job = Api.shell("form-hostile", "@hourly", "echo " + MARKUP);
        job.put("displayname", MARKUP + "\u202e").put("owner", "\"><svg onload=alert(3)>");
        job.putObject("metadata").put("<b>key</b>", MARKUP).put("__proto__", "x");
        job.putObject("tags").put("role", MARKUP);
        jobs.save(job);
        visitor.page.onDialog(dialog -> {
            dialog.dismiss();
            throw new AssertionError("a script of the job ran: " + dialog.message());
        });
        opened("/ui/jobs/form-hostile/edit", "general");
        assertThat(warning("tags")).containsText(MARKUP);
        assertThat(field("Display name")).hasValue(MARKUP + "\u202e");
        assertThat(summary("general")).containsText("<b>key</b>=" + MARKUP);
        assertThat(field("Command")).hasValue("echo " + MARKUP);
        assertThat(visitor.at("[data-group=targets] .doubt")).containsText("No node matches now");
        assertThat(visitor.at(".editor-state")).hasText("No unsaved changes.");
        field("Executor").selectOption("*");
        field("Name of the executor").fill(MARKUP);
        assertThat(warning("executor")).containsText(MARKUP);
        Assertions.assertThat(visitor.at("main img, main svg[onload], main b").count())
                .isZero();
        visitor.needsNoSidewaysScrolling();
        Assertions.assertThat(visitor.complaintsButRequests()).isEmpty();
        field("Executor").selectOption("shell");
        assertThat(field("Command")).hasValue("echo " + MARKUP);
        assertThat(visitor.at(".editor-state")).hasText("No unsaved changes.");
    }

    @WholeRun
    @Test
    void aJobNamedNewIsReachedByItsLinks() {
        jobs.manual("new", "true");
        visitor.open("/ui/jobs?q=new");
        visitor.at(".job-name[href='/ui/jobs/new/']").click(); // not that of the newsletter
        visitor.page.waitForURL("**/ui/jobs/new/");
        assertThat(visitor.at("h1")).hasText("new");
        visitor.at(".actions").getByText("Edit").click();
        assertThat(visitor.at("h1")).hasText("Edit new");
        visitor.at(".crumbs a").last().click();
        assertThat(visitor.at("h1")).hasText("new");
        String file = visitor.page
                .waitForDownload(
                        () -> visitor.at(".actions").getByText("Export").click())
                .suggestedFilename();
        Assertions.assertThat(file).isEqualTo("new.json");
        visitor.at(".actions").getByText("Duplicate").click();
        assertThat(visitor.at("h1")).hasText("New job");
        assertThat(field("Command")).hasValue("true");
        assertThat(field("Name")).hasValue("");
        Assertions.assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    @WholeRun
    @Test
    void rowsAreTakenAwayShownAndMoved() {
        ObjectNode job = Api.shell("form-rows", "@hourly", "true");
        ((ObjectNode) job.get("executor_config")).put("env", "ONE=first,TWO=second");
        job.putObject("tags").put("role", "web").put("dc", "dc1");
        ObjectNode processors = job.putObject("processors");
        processors.putObject("log").put("forward", "true");
        processors.putObject("files").put("forward", "true");
        jobs.save(job);
        opened("/ui/jobs/form-rows/edit", "executor", "targets", "output");
        Locator secret = visitor.at("[data-group=executor] .pairs-row input").nth(1);
        assertThat(secret).hasAttribute("type", "password");
        button("Show Environment variables").click();
        assertThat(secret).hasAttribute("type", "text");
        assertThat(secret).hasValue("first");
        visitor.at("[data-group=executor]")
                .locator("button[aria-label='Remove ONE']")
                .click();
        visitor.at("[data-group=targets]")
                .locator("button[aria-label='Remove dc']")
                .click();
        assertThat(visitor.at(".step-head").first()).containsText("log");
        button("Move files up").click();
        assertThat(visitor.at(".step-head").first()).containsText("files");
        assertThat(button("Move files up")).isDisabled();
        button("Remove log").click();
        assertThat(visitor.at(".step")).hasCount(1);
        button("Save").click();
        visitor.page.waitForURL("**/ui/jobs/form-rows");
        JsonNode stored = stored("form-rows");
        Assertions.assertThat(stored.at("/executor_config/env").asText()).isEqualTo("TWO=second");
        Assertions.assertThat(stored.get("tags").toString()).isEqualTo("{\"role\":\"web\"}");
        Assertions.assertThat(stored.get("processors").fieldNames())
                .toIterable()
                .containsExactly("files");
        Assertions.assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    @WholeRun
    @Test
    void aDraftIsExportedAndCancelledWithoutATrace() {
        jobs.save(Api.shell("form-export", "@hourly", "true"));
        opened("/ui/jobs/form-export/edit", "general");
        field("Owner").fill("nobody yet");
        button("JSON").click();
        visitor.findsItAccessible();
        String file =
                visitor.page.waitForDownload(() -> button("Export").click()).suggestedFilename();
        Assertions.assertThat(file).isEqualTo("form-export.json");
        visitor.at(".editor-bar").getByText("Cancel").click();
        button("Leave").click();
        visitor.page.waitForURL("**/ui/jobs/form-export");
        Assertions.assertThat(stored("form-export").get("owner").asText()).isEmpty();
        opened("/ui/jobs/form-export/edit", "general");
        assertThat(field("Owner")).hasValue("");
        assertThat(visitor.at(".banner[role=alert]:not(.rollback)")).hasCount(0);
        Assertions.assertThat(visitor.complaintsButRequests()).isEmpty();
    }
}
