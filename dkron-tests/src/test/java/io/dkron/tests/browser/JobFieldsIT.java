package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import io.dkron.core.job.JobFields;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.SharedServer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each job field is set in the editor, found in Definition, and cleared again. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class JobFieldsIT {
    private static final String JOB = "each-field";
    private static final String SCHEDULE = "0 0 3 * * *";
    private static final List<String> PARENTS = List.of("each-second", "each-first", "each-night", "each-morning");
    private static final Map<String, String> RECORDS = Map.of(
            "/v1/calendars/each-off", "{'days':['12-25']}",
            "/v1/calendars/each-on", "{'days':['07-01']}",
            "/v1/pools/each-pool", "{'slots':3}",
            "/v1/secrets/each-secret", "{'value':'open-sesame'}");

    /** @param shown the field's text in Definition */
    private record Row(String field, Consumer<Locator> set, String shown, Consumer<Locator> clear) {
        String selector() {
            return "[data-field=" + (field.equals("concurrency") ? "overlap" : field) + "]";
        }
    }

    /** Fields that are valid together, in a job that otherwise has only {@code base}. */
    private record Case(String base, List<Row> rows) {
        @Override
        public String toString() {
            return base;
        }
    }

    static Stream<Case> cases() {
        return Stream.of(
                new Case(
                        "{'schedule':'" + SCHEDULE + "'}",
                        List.of(
                                text("displayname", "<b>Each</b>"),
                                text("timezone", "Europe/Berlin"),
                                text("owner", "Platform"),
                                text("owner_email", "a@example.com"),
                                box("disabled", "Disabled", "yes"),
                                cells("tags", "role=db:1", "role", "db", "1"),
                                cells("metadata", "team=a", "team", "a"),
                                text("retries", "2"),
                                new Row("processors", JobFieldsIT::addProcessor, "log", JobFieldsIT::removeRow),
                                box("ephemeral", "Ephemeral", "yes"),
                                text("starts_at", "2090-06-01T12:00", "Jun 1, 2090, 08:00:00"),
                                text("expires_at", "2099-06-01T12:00", "Jun 1, 2099, 08:00:00"),
                                text("timeout", "2h"),
                                choice("misfire", "Run all", "Run the newest"),
                                text("misfire_limit", "7"),
                                text("misfire_grace", "30m"),
                                text("retry_delay", "5s"),
                                text("retry_max_delay", "10m"),
                                text("retry_backoff", "1.5"),
                                text("retry_jitter", "0"),
                                choice("notify_on", "Every failure", "Every result"),
                                keys("keep_logs", "Maximum size: 200MB", "200MB"),
                                text("lost_after", "1h"),
                                choice("on_lost", "Run again: at least once", "Wait: at most once"),
                                box("exclude", "each-off", "each-off"),
                                box("only", "each-on", "each-on"),
                                choice("on_excluded", "Run on the next working day", "Skip the run"),
                                text("every_weeks", "2"),
                                keys("expect", "Starts within: 9m", "9m"),
                                text("description", "Copies <i>all</i>"),
                                cells(
                                        "links",
                                        "Title: RunbookURL: https://wiki.example/",
                                        "Runbook",
                                        "https://wiki.example/"),
                                choice("place", "The least busy", "At random"),
                                text("weight", "2"),
                                choice("retry_node", "Another node, if possible", "The same node"),
                                cells("retry_on", "exit:75", "exit:75"),
                                keys("wave", "Nodes at a time: 10%Tolerated failures: 0", "10%"),
                                cells("params", "mode type=stringdefault=fast", "mode", "fast"),
                                choice("overlap", "Let all wait, in order", "Start anyway"),
                                cells("pools", "each-pool: 2 slots", "each-pool", "2"),
                                text("priority", "0"),
                                text("queue_limit", "10"),
                                text("queue_timeout", "20m"),
                                text("suspend_after", "3"),
                                text("jitter", "5m"),
                                new Row(
                                        "hook",
                                        at -> hook(at, "each-secret", "standard"),
                                        "Secret: each-secretVerification: Standard Webhooks signature",
                                        at -> hook(at, "", "")),
                                keys("keep", "Newest runs: 500", "500"),
                                choice("overlap_scope", "Its whole chain run", "This job's run"))),
                new Case(
                        "{'schedule':'@manually'}",
                        List.of(
                                text("parent_job", "each-first"),
                                new Row(
                                        "needs",
                                        JobFieldsIT::addNeed,
                                        "each-second (failure, mode=a, optional)",
                                        at -> at.getByLabel("Remove each-second")
                                                .press("Enter")),
                                box("allow_failure", "Allow failure", "yes"),
                                text("chain_timeout", "1d12h", "36h"),
                                choice("join", "Any one parent", "All parents"),
                                choice("concurrency", "Skip the run", "Start anyway"),
                                choice("executor", "shell", "none: every run fails"))),
                new Case(
                        "{'needs':[{'job':'each-night'},{'job':'each-morning'}]}",
                        List.of(
                                text("round_starts_with", "each-morning"),
                                box("join_newest", "Join the newest runs", "yes"))),
                new Case(
                        "{'schedule':'@yearly'}",
                        List.of(keys(
                                "tasks",
                                "Tasks at once: 5Open tasks at most: 1000000Remember keys for: 720h",
                                "5",
                                "",
                                "",
                                "30d"))),
                new Case(
                        "{'needs':[{'job':'each-first','on':'failure'}],'metadata':{'dkron_pipeline':'each'},'executor':'shell','executor_config':{'command':'true'}}",
                        List.of(
                                keys("for_each", "Parent: each-firstKey: files", "each-first", "files"),
                                box("workspace", "Workspace", "yes"),
                                box("on_failure", "After any failure", "yes"))),
                new Case(
                        "{'schedule':'@yearly','executor':'pipeline','metadata':{'dkron_pipeline':'each-field'},'overlap':'queue'}",
                        List.of(box("after_previous", "After the previous day", "yes"))),
                new Case(
                        "{'parent_job':'each-first','executor':'other','params':{'mode':{'default':'a'}}}",
                        List.of(
                                cells("when", "mode=a", "mode", "a"),
                                text("schedule", "@daily", "@dailyevery day at 00:00"),
                                cells("executor_config", "orders", "topic", "orders"),
                                choice("join_period", "The same day", "Not set"))));
    }

    private final Api api = SharedServer.get().api();
    private final Visitor visitor = new Visitor(SharedServer.get().url());

    @BeforeEach
    void createWhatJobsReferTo() {
        RECORDS.forEach((path, body) -> Assertions.assertThat(
                        api.send("PUT", path, json(body).toString().getBytes(UTF_8))
                                .status())
                .as(path)
                .isBetween(200, 204));
        api.save(Api.shell("each-first", "@manually", "true").put("timezone", "UTC"));
        api.save(Api.shell("each-second", "", "true").setAll(json("{'needs':[{'job':'each-first','on':'failure'}]}")));
        api.save(Api.shell("each-night", "0 0 23 * * *", "true"));
        api.save(Api.shell("each-morning", "0 0 1 * * *", "true"));
    }

    @AfterEach
    void delete() {
        visitor.close();
        api.delete("/v1/jobs/" + JOB);
        PARENTS.forEach(name -> api.delete("/v1/jobs/" + name));
        RECORDS.keySet().forEach(api::delete);
    }

    @Test
    void everyFieldHasARowButTheNameWhichCannotBeCleared() {
        Stream<String> covered = cases().flatMap(each -> each.rows().stream()).map(Row::field);
        Assertions.assertThat(Stream.concat(Stream.of("name"), covered))
                .containsExactlyInAnyOrderElementsOf(JobFields.names());
        edit("/ui/jobs/new");
        visitor.at("[data-field=name] input").fill(JOB);
        visitor.at("[data-field=schedule] input").fill("@manually");
        saveAndShowDefinition();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void fieldsAreSetShownAndCleared(Case given) {
        api.save(json(given.base()).put("name", JOB));
        JsonNode plain = stored();
        edit();
        given.rows().forEach(row -> row.set().accept(visitor.at(row.selector()).first()));
        saveAndShowDefinition();
        JsonNode full = stored();
        for (Row row : given.rows()) {
            assertThat(visitor.at(".definition " + row.selector() + " dd")).hasText(row.shown());
            Assertions.assertThat(full.path(row.field())).as(row.field()).isNotEqualTo(plain.path(row.field()));
        }
        visitor.findsItAccessible();
        assertThatTheEditorKeepsTheJob();

        edit();
        given.rows()
                .forEach(row -> row.clear().accept(visitor.at(row.selector()).first()));
        saveAndShowDefinition();
        given.rows()
                .forEach(row ->
                        assertThat(visitor.at(".definition " + row.selector())).hasCount(0));
        Assertions.assertThat(stored()).isEqualTo(plain);
        Assertions.assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    @Test
    void valuesThatTheFormWouldWriteDifferentlyAreKept() {
        api.save(json("""
                {'name':'each-field','schedule':'@manually','overlap':'skip','keep_logs':{},'retry_max_delay':'',
                 'description':'a\\r\\nb','starts_at':'2090-01-01T00:00:00.5Z','processors':{'log':{}},
                 'needs':[{'job':'each-second','on':'exit:3','when':{'a':['x, y','','1\\n2'],'b':true,'c':{'not':['x']}},'optional':true},{'job':'each-first'}],
                 'when':{'n':[1,2]},'metadata':{'empty':''},
                 'params':{'n':{'type':'integer','default':9007199254740991}},'executor':'shell',
                 'executor_config':{'command':'true','shell':'1','env':{'A':'x,B=y'},'env_secrets':{'S':'each-secret'}}}"""));
        assertThatTheEditorKeepsTheJob();
    }

    @Test
    void secretsOfACommandAndOfARequestComeFromTheList() {
        api.save(Api.shell(JOB, "@manually", "true"));
        edit();
        addRow(visitor.at("[data-field='executor_config.env_secrets']"), "KEY", "each-secret");
        saveAndShowDefinition();
        Assertions.assertThat(stored().at("/executor_config/env_secrets").asText())
                .isEqualTo("KEY=each-secret");
        assertThat(visitor.at(".definition-groups")).containsText("KEY=each-secret");

        edit();
        visitor.at("[data-field=executor] select").selectOption("http");
        Locator headers = visitor.at("[data-field='executor_config.headers']");
        addRow(headers, "Authorization", "Bearer ");
        headers.getByText("Use a secret").press("Enter");
        enter(headers.getByLabel("Secret for Headers"), "each-secret");
        headers.getByText("Insert").press("Enter");
        saveAndShowDefinition();
        Assertions.assertThat(stored().at("/executor_config/headers").asText())
                .isEqualTo("[\"Authorization: Bearer ${secret:each-secret}\"]");
    }

    /** A save without a change stores nothing, and one with a change keeps all other fields. */
    private void assertThatTheEditorKeepsTheJob() {
        ObjectNode before = stored();
        String revision = revision();
        edit();
        visitor.at(".editor-bar .primary").click();
        visitor.page.waitForURL("**/ui/jobs/" + JOB);
        Assertions.assertThat(revision()).isEqualTo(revision);

        edit();
        visitor.at("[data-field=owner] input").fill("another");
        saveAndShowDefinition();
        Assertions.assertThat(stored()).isEqualTo(before.deepCopy().put("owner", "another"));
        api.save(before);
    }

    private String revision() {
        return api.get("/v1/jobs/" + JOB).header("ETag").orElseThrow();
    }

    private ObjectNode stored() {
        return ((ObjectNode) api.job(JOB)).retain(JobFields.names());
    }

    private void edit() {
        edit("/ui/jobs/" + JOB + "/edit");
    }

    private void edit(String path) {
        visitor.open(path);
        assertThat(visitor.at(".editor-bar")).isVisible();
        visitor.at(".section, .advanced").evaluateAll("all => all.forEach(each => { each.open = true; })");
    }

    private void saveAndShowDefinition() {
        visitor.page.keyboard().press("Control+s");
        assertThat(visitor.at("dk-job, .note:has-text('is saved')")).isVisible(); // it stays if there are warnings
        visitor.open("/ui/jobs/" + JOB + "?tab=definition");
        assertThat(visitor.at(".definition [data-field=name] dd")).hasText(JOB);
    }

    private static ObjectNode json(String singleQuoted) {
        return Api.parse(singleQuoted.replace('\'', '"'));
    }

    private static Row text(String field, String value) {
        return text(field, value, value);
    }

    private static Row text(String field, String value, String shown) {
        return new Row(field, at -> enter(input(at, 0), value), shown, at -> enter(input(at, 0), ""));
    }

    private static Row choice(String field, String chosen, String initial) {
        return new Row(
                field,
                at -> at.locator("select").selectOption(chosen),
                chosen,
                at -> at.locator("select").selectOption(initial));
    }

    private static Row box(String field, String label, String shown) {
        Consumer<Locator> toggle = at -> at.getByLabel(label).press("Space");
        return new Row(field, toggle, shown, toggle);
    }

    private static Row cells(String field, String shown, String... cells) {
        return new Row(field, at -> addRow(at, cells), shown, JobFieldsIT::removeRow);
    }

    private static Row keys(String field, String shown, String... values) {
        return new Row(
                field,
                at -> IntStream.range(0, values.length).forEach(i -> enter(input(at, i), values[i])),
                shown,
                at -> at.locator("> button").press("Enter"));
    }

    // Keys instead of clicks: the server's check may move a control at any moment.
    private static void addRow(Locator field, String... cells) {
        field.locator("button:has-text('Add')").press("Enter");
        for (int i = 0; i < cells.length; i++) {
            enter(input(field, i), cells[i]);
        }
    }

    private static void removeRow(Locator field) {
        field.locator("button[aria-label^=Remove]").press("Enter");
    }

    private static void addNeed(Locator field) {
        addRow(field, "each-second", "failure");
        field.getByText("Require a result").press("Enter");
        field.getByLabel("Key, row 1").fill("mode");
        field.getByLabel("Value, row 1").fill("a");
        field.getByLabel("Optional").press("Space");
    }

    private static void addProcessor(Locator field) {
        field.locator("select").selectOption("log");
        addRow(field);
    }

    private static void hook(Locator field, String secret, String verify) {
        enter(input(field, 0), secret);
        field.locator("select").selectOption(verify);
    }

    private static Locator input(Locator field, int index) {
        return field.locator("input, textarea").nth(index);
    }

    /** Conditions and the names of this test's records must come from a list: only their start is typed. */
    private static void enter(Locator input, String value) {
        if (value.startsWith("each-") || value.equals("failure")) {
            input.fill(value.substring(0, 6));
            input.locator("..")
                    .locator("[role=option]:visible:has-text('" + value + "')")
                    .dispatchEvent("click");
            assertThat(input).hasValue(value);
        } else {
            input.fill(value);
        }
    }
}
