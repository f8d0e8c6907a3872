package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.ColorScheme;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.LoginServer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The pages of alerts, audit records and secrets, and their commands. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class AdministrationPagesIT {
    private static final String MARKUP = "<img src=x><b>bold</b>";

    private final String url = LoginServer.get().url();
    private final Visitor visitor = new Visitor(url);
    private final Set<String> created = new LinkedHashSet<>();

    @AfterEach
    void cleanUp() {
        visitor.close();
        created.forEach(path -> asAdmin("DELETE", path, ""));
    }

    private static Api.Answer asAdmin(String method, String path, String body) {
        return LoginServer.get()
                .api()
                .send(method, path, body.getBytes(UTF_8), "Authorization", "Bearer " + LoginServer.admin());
    }

    private void save(ObjectNode job) {
        Api.Answer saved = asAdmin("POST", "/v1/jobs", job.toString());
        assertThat(saved.status()).as(saved.text()).isEqualTo(201);
        created.add("/v1/jobs/" + job.path("name").asText());
    }

    private void open(String page, String token) {
        visitor.open(page);
        visitor.at("input[name=password]").fill(token);
        visitor.page.keyboard().press("Enter");
        assertThat(visitor.at("#account")).isVisible();
    }

    private void submit() {
        visitor.at("dialog button[type=submit]").click();
    }

    /** Accessible on a desktop and on a phone, and users' text has stayed text. */
    private void look(String name) {
        assertThat(visitor.at("main img, main b")).hasCount(0);
        visitor.findsItAccessible();
        visitor.photograph(name);
        visitor.page.setViewportSize(390, 844);
        visitor.likes(ColorScheme.DARK).findsItAccessible();
        visitor.needsNoSidewaysScrolling();
        visitor.page.setViewportSize(1280, 800);
        assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    private static ObjectNode neverStarts(String name) {
        ObjectNode job = Api.shell(name, "@every 2s", "true").put("owner", MARKUP);
        job.putObject("tags").put("role", "none");
        job.putObject("expect").put("start_within", "1s");
        return job;
    }

    private Locator row(String text) {
        return visitor.at(".listing tbody tr:has-text('" + text + "')");
    }

    @Test
    void alertsArriveAreAcknowledgedByWhoMayAndGoToTheHistory() {
        created.add("/v1/tokens/on-call");
        String token = asAdmin(
                        "POST", "/v1/tokens", "{\"name\": \"on-call\", \"grants\": [\"read\", \"run:late-ours*\"]}")
                .json()
                .path("token")
                .asText();
        open("/ui/alerts?q=late-", token);
        assertThat(visitor.at(".empty")).containsText("No alert matches");
        List.of("late-ours-1", "late-ours-2", "late-theirs").forEach(name -> save(neverStarts(name)));
        assertThat(visitor.at(".list-count")).hasText("3 alerts");
        assertThat(row("late-ours-1").locator("button")).isEnabled();
        assertThat(row("late-theirs").locator("button")).hasCount(0);

        visitor.at("text=Acknowledge 2 alerts").click();
        visitor.page.getByLabel("Note").fill(MARKUP);
        submit();
        assertThat(row("late-ours-1").locator(".c-response")).containsText("token:on-call " + MARKUP);
        assertThat(row("late-ours-2").locator(".chip")).hasText("Acknowledged");
        assertThat(visitor.at(".listing .name").first()).hasText("late-theirs");
        look("alerts");

        Command.Outcome acknowledged =
                LoginServer.dkron("", "alerts", "ack", "late-theirs", "--for", "1h", "--note", "mine");
        assertThat(acknowledged.output()).contains("acknowledged alert start_within of late-theirs until 2");
        assertThat(row("late-theirs").locator(".c-response")).containsText("until");
        assertThat(row("late-theirs").locator(".c-response")).containsText("mine");

        asAdmin("POST", "/v1/jobs/late-theirs/toggle", "");
        visitor.at("select[aria-label=State]").selectOption("closed");
        assertThat(visitor.page).hasURL(url + "/ui/alerts?q=late-&state=closed");
        assertThat(visitor.at(".listing .name")).hasText(new String[] {"late-theirs"});
        visitor.page.goBack();
        assertThat(visitor.at(".listing .name")).hasCount(3);
        assertThat(asAdmin("GET", "/v1/alerts?state=x&kind=y", "").wrongFields())
                .containsExactly("kind", "state");
    }

    @Test
    void theAuditPageShowsWhoChangedAndStartedAJob() {
        for (int i = 0; i <= 50; i++) {
            save(Api.shell("audited-page", "@manually", "echo " + i));
        }
        save(Api.shell("audited-page", "@manually", "echo '" + MARKUP + "'"));
        asAdmin("POST", "/v1/jobs/audited-page/run", "");
        open("/ui/audit?job=audited-page", LoginServer.admin());
        Locator rows = visitor.at(".audit-list tbody tr");
        assertThat(rows.first()).containsText("Started a run of audited-page");
        assertThat(rows.first().locator(".c-caller")).containsText("token:admin-");
        assertThat(rows.nth(1).locator("del")).hasText("echo 50");
        assertThat(rows.nth(1).locator("ins")).hasText("echo '" + MARKUP + "'");

        visitor.at("[aria-label='Next page']").click();
        assertThat(visitor.page).hasURL(url + "/ui/audit?job=audited-page&page=2");
        assertThat(rows).hasCount(3);
        assertThat(rows.last()).containsText("Created job audited-page");
        look("audit");

        visitor.at("select[aria-label=Kind]").selectOption("run");
        visitor.at("select[aria-label=Time]").selectOption("1h");
        assertThat(visitor.page).hasURL(url + "/ui/audit?job=audited-page&kind=run&range=1h");
        assertThat(rows).hasCount(1);
        visitor.at("select[aria-label=Time]").selectOption("custom");
        visitor.at("input[name=until]").fill("2020-01-01T00:00");
        assertThat(visitor.at(".empty")).containsText("No record matches");
        assertThat(visitor.page.url()).contains("until=2020-01-01T05%3A00"); // the visitor is in New York

        assertThat(LoginServer.dkron("", "audit", "--job", "audited-page", "--kind", "run", "--since", "1h")
                        .output())
                .containsPattern("token:admin-.* started +run +audited-page");
    }

    @Test
    void aSecretIsManagedWithoutItsValueStayingInThePage() {
        open("/ui/secrets?q=page-secret", LoginServer.admin());
        create("first\nvalue-4711");
        assertThat(row("page-secret").locator(".c-scope")).hasText("uses-*");
        assertThat(visitor.at("textarea")).hasCount(0);
        assertThat(visitor.page.content() + visitor.page.evaluate("JSON.stringify([localStorage, sessionStorage])"))
                .doesNotContain("value-4711");
        create("overwritten");
        assertThat(visitor.at("dialog .fault")).containsText("already exists");
        visitor.findsItAccessible();
        visitor.page.keyboard().press("Escape");

        ObjectNode job = Api.shell("uses-page-secret", "@manually", "test \"$VALUE\" = second");
        job.withObject("/executor_config").put("env_secrets", "VALUE=page-secret");
        save(job);
        created.add("/v1/secrets/page-secret");
        visitor.at("[aria-label='Replace value: page-secret']").click();
        visitor.at("textarea[name=value]").fill("second");
        submit();
        assertThat(row("page-secret").locator(".c-used")).hasText("uses-page-secret");
        Locator delete = visitor.at("[aria-label='Delete: page-secret']");
        assertThat(delete).isDisabled();
        assertThat(delete).hasAttribute("title", "Cannot be deleted while 1 job uses it.");

        visitor.at("[aria-label='Edit access: page-secret']").click();
        visitor.at("textarea[name=jobs]").fill("other-*");
        submit();
        assertThat(visitor.at("dialog .fault")).containsText("uses-page-secret");
        visitor.at("textarea[name=jobs]").fill("uses-*\nteam=" + MARKUP);
        visitor.at("textarea[name=callers]").fill("token:deploy");
        submit();
        assertThat(row("page-secret")).containsText("team=" + MARKUP);
        assertThat(row("page-secret").locator(".c-callers")).containsText("token:deploy");
        look("secrets");
        Command.Outcome run = LoginServer.dkron("", "job", "run", "uses-page-secret", "--wait");
        assertThat(run.ok()).as(run.output()).isTrue();

        asAdmin("DELETE", "/v1/jobs/uses-page-secret", "");
        visitor.page.reload();
        delete.click();
        visitor.at("dialog button.danger").click();
        assertThat(visitor.at(".empty")).containsText("No secret matches");
    }

    private void create(String value) {
        visitor.at("button:has-text('New secret')").click();
        visitor.at("dialog input[name=name]").fill("page-secret");
        visitor.at("textarea[name=value]").fill(value);
        visitor.at("textarea[name=jobs]").fill("uses-*");
        submit();
    }
}
