package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.SharedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Overview, list, job page and run dialog say what holds a job back, at most two clicks from the overview. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class SituationPagesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String MARKUP = "<img src=x> upgrade";

    private final DkronProcess server = SharedServer.get();
    private final Api api = server.api();
    private final Jobs jobs = new Jobs(api);
    private final List<String> records = new ArrayList<>();
    private final Visitor visitor = new Visitor(server.url(), 1440, ColorScheme.LIGHT);
    private final Locator state = visitor.at(".job-head .chip").first();
    private final Locator message = visitor.at(".situation-message");

    @TempDir
    Path folder;

    @AfterEach
    void cleanUp() {
        List<String> complaints = visitor.complaintsButRequests();
        visitor.close();
        jobs.close();
        records.forEach(api::delete);
        assertThat(complaints).isEmpty();
    }

    /** @param fields JSON with single quotes */
    private void save(String name, String schedule, String command, String fields) {
        ObjectNode job = Api.shell(name, schedule, command);
        job.putObject("tags");
        jobs.save(job.setAll(Api.parse("{" + fields.replace('\'', '"') + "}")));
    }

    private void put(String path, String body) {
        records.add(path);
        assertThat(api.send("PUT", path, body.getBytes(UTF_8)).status()).isIn(201, 204);
    }

    private void start(String job) {
        assertThat(api.post("/v1/jobs/" + job + "/run", "", "Prefer", "respond-async")
                        .status())
                .isEqualTo(202);
    }

    private void suspend(String scope) {
        Api.Answer made = api.post("/v1/suspensions", "{\"jobs\":\"" + scope + "\",\"reason\":\"" + MARKUP + "\"}");
        records.add("/v1/suspensions/" + made.json().get("id").asText());
    }

    private void awaitValue(String path, String pointer, String value) {
        await(path)
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(api.get(path).json().at(pointer).asText()).isEqualTo(value));
    }

    private Locator problem(String group, String job) {
        return visitor.at("[aria-labelledby=h-" + group + "] .problem:has(.row-name:has-text('" + job + "'))");
    }

    private void fitsAndIsAccessible() {
        for (int width : new int[] {390, 1440}) {
            visitor.page.setViewportSize(width, 800);
            visitor.page.waitForCondition(
                    () -> // charts follow the width a moment later
                    Boolean.TRUE.equals(visitor.page.evaluate("document.documentElement.scrollWidth <= innerWidth")));
            visitor.findsItAccessible();
        }
    }

    @Test
    void everyPageSaysWhyARunWaits() {
        put("/v1/pools/held-db", "{\"slots\":1}");
        save("held-vacuum", "@manually", "while test -d " + folder + "; do sleep 0.2; done", "'pools':{'held-db':1}");
        save("held-report", "@manually", "true", "'pools':{'held-db':1}");
        String holder = Running.begin(api, "held-vacuum");
        String why = "pool held-db is held by held-vacuum";
        Locator row = visitor.open("/ui/jobs?q=held-").row("held-report");
        assertThat(row.locator(".chip")).hasText("never ran");

        api.post("/v1/jobs/held-report/run", "{\"at\":\"2020-03-04T12:00:00Z\"}", "Prefer", "respond-async");
        assertThat(row.getByText(why)).isVisible();
        fitsAndIsAccessible();
        visitor.at("th.c-choose input").check();
        visitor.at(".bulk button:has-text('Run now')").click();
        assertThat(visitor.at("dialog")).containsText(why);
        visitor.open("/ui/jobs?q=held-&status=queued");
        assertThat(visitor.at(".job-name")).hasText(new String[] {"held-report"});

        visitor.open("/ui/");
        assertThat(problem("queued", "held-report")).containsText(why);
        problem("queued", "held-report").locator(".row-name").click();
        assertThat(message).containsText(why);
        assertThat(visitor.at(".situation .advice").first()).containsText("dkron pool");
        assertThat(visitor.at(".situation a[href='/ui/jobs/held-vacuum']")).isVisible();
        assertThat(visitor.at(".history tr.queued")).containsText("for Mar 4, 2020");
        assertThat(visitor.at(".history-panel .none")).isHidden();
        fitsAndIsAccessible();
        visitor.at("button:has-text('Run now')").click();
        assertThat(visitor.at("dialog")).containsText(why);
        assertThat(visitor.at("dialog button[type=submit]")).hasText("Run anyway");
        visitor.page.keyboard().press("Escape");

        Running.stop(api, "held-vacuum", holder);
        assertThat(visitor.at(".history tbody .chip")).hasText(new String[] {"success"});
        assertThat(visitor.at(".history tbody")).containsText("for Mar 4, 2020");
        assertThat(state).not().hasText("queued");
    }

    @WholeRun
    @Test
    void aStepThatWasNotReachedSaysWhyAndIsResumedInTwoClicks() throws IOException {
        Path broken = folder.resolve("broken");
        save("held-extract", "@manually", "test ! -e " + broken, "");
        save("held-load", "", "true", "'parent_job':'held-extract'");
        String chainRuns = "/v1/chain-runs?job=held-extract";
        start("held-extract");
        awaitValue(chainRuns, "/0/state", "success");
        Files.createFile(broken);
        start("held-extract");
        awaitValue(chainRuns, "/0/state", "failed");
        Files.delete(broken);
        String resume = " a[href*='run=" + api.get(chainRuns).json().at("/0/id").asText() + "'][href$='&resume']";

        visitor.open("/ui/jobs?q=held-");
        assertThat(visitor.at("tbody .chip")).hasText(new String[] {"failed", "not reached"});
        assertThat(visitor.at("tbody" + resume)).hasCount(2);
        assertThat(visitor.row("held-load").locator(".last-run")).hasText(Pattern.compile("ago|just now"));
        visitor.open("/ui/jobs/held-extract");
        assertThat(visitor.at(".situation" + resume)).isVisible();
        assertThat(visitor.at(".history" + resume)).isVisible();

        visitor.open("/ui/");
        assertThat(problem("failed", "held-extract").locator(resume)).isVisible();
        assertThat(problem("not_reached", "held-load")).containsText("held-extract failed");
        fitsAndIsAccessible();
        problem("not_reached", "held-load").locator(resume).click();
        visitor.at("dialog button[type=submit]").click();
        awaitValue(chainRuns, "/0/state", "success");

        visitor.open("/ui/jobs/held-extract");
        assertThat(visitor.at(".history tbody tr")).hasCount(3);
        assertThat(visitor.at(resume)).hasCount(0);
    }

    @WholeRun
    @Test
    void aSuspendedJobPromisesNoRunAndSaysWhatBecameOfAnInstant() {
        suspend("held-nightly");
        save("held-nightly", "* * * * * *", "true", "'timezone':'Asia/Tokyo'");
        awaitValue("/v1/jobs/held-nightly/missed", "/0/reason", "suspended");
        Instant skipped = Instant.parse(
                api.get("/v1/jobs/held-nightly/missed").json().at("/0/first").asText());

        visitor.open("/ui/jobs?q=held-nightly");
        assertThat(message).containsText(MARKUP);
        assertThat(visitor.at("td.c-next")).hasText("–");
        visitor.open("/ui/");
        assertThat(problem("suspended", "held-nightly")).containsText(MARKUP);
        assertThat(visitor.at("[aria-labelledby=h-next]")).not().containsText("held-nightly");
        problem("suspended", "held-nightly").locator(".row-name").click();
        assertThat(message).containsText(MARKUP);
        assertThat(visitor.at(".firings li, .time-line .firing")).hasCount(0);

        visitor.at("text=What happened at").click();
        Locator time = visitor.page.getByLabel("Date and time in Asia/Tokyo");
        Locator answer = visitor.at("dialog .reasons");
        time.fill("2020-01-01T02:00");
        time.press("Enter");
        assertThat(answer)
                .containsText(api.get("/v1/jobs/held-nightly/explain?at=2019-12-31T17:00:00Z")
                        .json()
                        .get("message")
                        .asText());
        time.fill(skipped.atZone(ZoneId.of("Asia/Tokyo")).toLocalDateTime().toString());
        time.press("Enter");
        assertThat(answer).containsText(Pattern.compile("[Ss]uspended"));
        fitsAndIsAccessible();
        visitor.page.keyboard().press("Escape");

        visitor.at(".situation button:has-text('End suspension')").click();
        visitor.at("dialog button:has-text('End suspension')").click();
        assertThat(visitor.at(".firings li")).hasCount(10);
    }

    @WholeRun
    @Test
    void aRunningJobShowsItsQueueAndAMissedRunIsExplainedInOneClick() {
        put("/v1/pools/held-full", "{\"slots\":1}");
        save("held-holder", "@manually", "while test -d " + folder + "; do sleep 0.2; done", "'pools':{'held-full':1}");
        Running.begin(api, "held-holder");
        save(
                "held-missed",
                "@every 3s",
                "true",
                "'pools':{'held-full':1},'queue_timeout':'1s','timezone':'Asia/Tokyo'");

        start("held-holder");
        assertThat(visitor.open("/ui/jobs?q=held-holder").at("td.c-status p:visible"))
                .containsText("Queued");
        visitor.open("/ui/");
        assertThat(problem("missed", "held-missed").locator("time")).containsText("Asia/Tokyo");
        problem("missed", "held-missed").getByText("Explain").click();

        assertThat(visitor.at("dialog .reasons .is-missed")).containsText("queue");
        api.post("/v1/jobs/held-holder/cancel?queued");
        awaitValue("/v1/jobs/held-holder", "/status", "cancelled");
    }

    @WholeRun
    @Test
    void theOverviewNamesTheFailedDayOfABackfillUntilItIsRepeated() throws IOException {
        Path fixed = folder.resolve("fixed");
        save(
                "held-days",
                "0 0 1 2 1 *",
                "test $DKRON_SCHEDULED_DATE != 2021-01-02 -o -e " + fixed,
                "'timezone':'Asia/Tokyo'");
        String backfills = "/v1/jobs/held-days/backfills";
        ObjectNode range = Api.parse("{\"from\":\"2020-01-01\",\"to\":\"2022-12-31\"}");
        String id = api.post(backfills, range.toString()).json().get("id").asText();
        awaitValue(backfills + "/" + id, "/state", "finished");

        visitor.open("/ui/");
        Locator row = problem("backfills", "held-days");
        assertThat(row).containsText("Failed for Jan 2, 2021");
        assertThat(row.locator(".button")).hasAttribute("href", "/ui/jobs/held-days?backfill=" + id);

        Files.createFile(fixed);
        api.post(backfills, range.put("only", "failed").toString());
        assertThat(row).hasCount(0);
    }

    @WholeRun
    @Test
    void theNextRetryIsCountedDown() {
        save("held-retry", "@manually", "false", "'retries':1,'retry_delay':'50m','retry_max_delay':'50m'");
        start("held-retry");

        visitor.open("/ui/jobs?q=held-retry");
        assertThat(visitor.at("td.c-next")).containsText("retry in ");
        visitor.at(".job-name").click();
        assertThat(visitor.at(".situation")).containsText("Next retry in ");
        assertThat(visitor.at(".output .chip")).hasText("failed");
    }

    @WholeRun
    @Test
    void aJobWithAWebhookDoesNotClaimToRunOnlyByHand() {
        put("/v1/secrets/held-hook", "{\"value\":\"open-sesame\"}");
        save("held-hook", "@manually", "true", "'hook':{'secret':'held-hook','verify':'github'}");

        visitor.open("/ui/jobs/held-hook");

        assertThat(visitor.at(".planned")).containsText("webhook");
        assertThat(visitor.at(".planned")).not().containsText("only when started by hand");
    }

    @WholeRun
    @Test
    void bannersFoldIntoOneLineAndTheHistoryStandsAboveTheFold() {
        save("held-failing", "@yearly", "false", "'suspend_after':1");
        jobs.run("held-failing");
        awaitValue("/v1/suspensions?job=held-failing", "/0/automatic", "true");
        suspend("held-a*");
        suspend("held-b*");
        Locator lines = visitor.at("#banners .alert-line:visible");

        visitor.open("/ui/jobs");
        assertThat(visitor.at(".banners-toggle")).containsText("suspensions");
        assertThat(visitor.at("#alerts[data-key]")).isAttached();
        assertThat(lines).hasCount(0);
        visitor.at(".banners-toggle").click();
        assertThat(lines.filter(new Locator.FilterOptions().setHasText("held-failing")))
                .hasCount(1);
        fitsAndIsAccessible();

        for (int width : new int[] {1440, 390}) {
            visitor.page.setViewportSize(width, 800);
            visitor.open("/ui/jobs/held-failing");
            assertThat(visitor.at(".situation button:has-text('End suspension')"))
                    .isVisible();
            assertThat(visitor.at("#banners")).not().containsText("held-failing");
            assertThat(visitor.at("#banners").boundingBox().height).isLessThan(45);
            BoundingBox run = visitor.at(".history tbody").boundingBox();
            assertThat(run.y + run.height).as("above a phone's navigation").isLessThan(740);
        }
        visitor.at(".more-actions").click();
        assertThat(visitor.at(".actions >> text=Duplicate")).isVisible();
        assertThat(visitor.at("main .button:visible").allInnerTexts()).doesNotHaveDuplicates();
    }
}
