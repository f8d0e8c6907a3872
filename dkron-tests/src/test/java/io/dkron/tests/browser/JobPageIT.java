package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.BoundingBox;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Gate;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** One job and one execution: what it is, what it did, what it prints right now. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Site.USED)
class JobPageIT {
    private final Node server = Site.get().follower();
    private final Api api = server.api();
    private final Jobs jobs = new Jobs(api);
    private final Visitor visitor = new Visitor(server.url());

    @AfterEach
    void gone() {
        visitor.close();
        jobs.close();
    }

    @Test
    void theJobShowsWhatItIsAndWhenItRuns() {
        jobs.save(Api.shell("one-def", "0 0 3 * * *", "echo hello")
                .put("timezone", "Europe/Berlin")
                .put("owner", "Platform Team")
                .put("retries", 2));
        visitor.open("/ui/jobs/one-def");
        assertThat(visitor.at(".facts")).containsText("echo hello");
        assertThat(visitor.at(".facts")).containsText("Platform Team");
        assertThat(visitor.at(".planned")).containsText("0 0 3 * * *");
        assertThat(visitor.at(".firings li")).hasCount(10);
        assertThat(visitor.at(".firings li").first()).containsText("03:00:00 there");
        assertThat(visitor.at(".history-panel")).containsText("It has not run yet");
        visitor.heardNoComplaint();
    }

    @Tag("F72")
    @Test
    void outputAppearsWhileItRuns(@TempDir Path files) {
        Gate more = new Gate(files.resolve("more"));
        Gate end = new Gate(files.resolve("end"));
        jobs.manual("one-live", "echo first; " + more.awaited() + "; echo second; " + end.awaited());
        visitor.open("/ui/jobs/one-live");
        visitor.at("text=Run now").click();
        visitor.confirmsRun("one-live");
        assertThat(visitor.at(".log .line").first()).hasText("first");
        assertThat(visitor.at(".job-head .chip").first()).hasText("running");
        assertThat(visitor.at(".history tbody .chip").first()).hasText("running");
        more.open();
        assertThat(visitor.at(".log .line").nth(1)).hasText("second");
        end.open();
        assertThat(visitor.at(".history tbody .chip").first()).hasText("success");
        assertThat(visitor.at(".job-head .chip").first()).hasText("success");
        assertThat(visitor.at(".lines .count")).containsText("1 succeeded, 0 failed");
        visitor.heardNoComplaint();
    }

    @Tag("F73")
    @WholeRun
    @Test
    void groupsBeyondTwoToThe53OpenTheRightExecution() {
        jobs.manual("one-group", "date +%N");
        jobs.run("one-group");
        jobs.run("one-group");
        jobs.run("one-group");
        JsonNode executions = api.executions("one-group");
        for (JsonNode execution : executions) {
            String group = execution.get("group").asText();
            String id = execution.get("id").asText();
            visitor.open("/ui/jobs/one-group?group=" + group);
            assertThat(visitor.at(".history tr.picked a")).hasAttribute("data-id", id);
            assertThat(visitor.at(".log .line").first())
                    .hasText(execution.get("output").asText().strip());
        }
    }

    @Test
    void anExecutionHasAPageOfItsOwn() {
        jobs.manual("one-run", "for i in $(seq 1 500); do echo line $i; done; exit 7");
        jobs.run("one-run");
        String id = api.executions("one-run").get(0).get("id").asText();
        visitor.open("/ui/jobs/one-run/runs/" + id + "#L420");
        assertThat(visitor.at(".line.target")).hasText("line 420");
        assertThat(visitor.at(".line.target")).isInViewport();
        assertThat(visitor.at(".log .says")).hasText("exit status 7"); // comes first, and has no number
        assertThat(visitor.at(".log-info")).containsText("500 lines");
        assertThat(visitor.at(".page-head .chip")).hasText("failed");
        visitor.at(".find").fill("line 333");
        assertThat(visitor.at(".line.target")).hasText("line 333");
        assertThat(visitor.at(".line.target")).isInViewport();
        visitor.at("text=Follow").click();
        assertThat(visitor.at(".log .line").last()).hasText("line 500");
        assertThat(visitor.page
                        .waitForDownload(() -> visitor.at("text=Download").click())
                        .suggestedFilename())
                .startsWith("one-run-");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void aCopyAndAPrintHoldTheWholeOutput() {
        jobs.manual("one-whole", "for i in $(seq 1 900); do echo line $i; done; printf '10%%\\r100%%\\n'");
        jobs.run("one-whole");
        String id = api.executions("one-whole").get(0).get("id").asText();
        visitor.page.context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
        visitor.open("/ui/jobs/one-whole/runs/" + id);
        assertThat(visitor.at(".log .line").last()).hasText("100%"); // the last state of what goes back in its line
        visitor.at(".log-bar button:has-text('Copy')").click();
        assertThat(visitor.at(".note")).containsText("Copied");
        List<String> copied = copied();
        assertThat(copied).hasSize(901).startsWith("line 1").endsWith("line 900", "100%");
        visitor.at(".log .line").last().click();
        visitor.page.keyboard().press("Control+a");
        visitor.page.keyboard().press("Control+c");
        await("the copy").untilAsserted(() -> assertThat(copied()).isEqualTo(copied));
        assertThat(visitor.page.evaluate("dispatchEvent(new Event('beforeprint')),"
                        + " document.querySelectorAll('.line[data-n]').length"))
                .isEqualTo(901);
        visitor.page.evaluate("dispatchEvent(new Event('afterprint'))");
        visitor.heardNoComplaint();
    }

    private List<String> copied() {
        return visitor.page
                .evaluate("navigator.clipboard.readText()")
                .toString()
                .lines()
                .toList();
    }

    @WholeRun
    @Test
    void whoWatchesARunFailSeesWhatOthersFindLater(@TempDir Path files) {
        Gate gate = Gate.in(files);
        jobs.manual("one-watched", "echo first; echo second; " + gate.awaited() + "; exit 4");
        String id = Running.start(api, "one-watched");
        visitor.open("/ui/jobs/one-watched/runs/" + id);
        assertThat(visitor.at(".log .line[data-n='2']")).hasText("second");
        gate.open();
        assertThat(visitor.at(".log .says")).hasText("exit status 4");
        assertThat(visitor.at(".log .line[data-n='2']")).hasText("second");
        visitor.page.reload();
        assertThat(visitor.at(".log .line[data-n='2']")).hasText("second");
        visitor.heardNoComplaint();
    }

    @Test
    void aDeletedJobSaysSoAndHasItsButtonsAgainOnceItIsCreatedAgain() {
        jobs.manual("one-gone", "true");
        visitor.open("/ui/jobs/one-gone");
        assertThat(visitor.at("#cluster")).containsText("live");
        assertThat(visitor.at("text=Run now")).isVisible();
        api.delete("/v1/jobs/one-gone");
        assertThat(visitor.at(".gone-note")).containsText("has been deleted");
        assertThat(visitor.at("text=Run now")).hasCount(0);
        jobs.manual("one-gone", "true");
        assertThat(visitor.at("text=Run now")).isVisible();
        assertThat(visitor.at(".gone-note")).hasCount(0);
        assertThat(visitor.at(".situation")).isVisible();
    }

    @Test
    void theSecondClickOfADoubleClickDoesNotEnableTheJob() {
        jobs.save(Api.shell("one-twice", "@every 1h", "true"));
        visitor.open("/ui/jobs/one-twice");
        visitor.at("button:has-text('Disable')").click();
        Object busy = visitor.at("button:has-text('Enable')")
                .evaluate("button => { button.dispatchEvent(new MouseEvent('click', {detail: 2}));"
                        + " return button.hasAttribute('aria-busy'); }");
        assertThat(busy.toString()).as("a request was sent").isEqualTo("false");
        assertThat(api.job("one-twice").get("disabled").asBoolean()).isTrue();
    }

    @Test
    void aDeletionAsksAgainAboutAFollowerThatItDidNotList() {
        jobs.manual("one-root", "true");
        jobs.save(Api.shell("one-listed", "", "true").put("parent_job", "one-root"));
        visitor.open("/ui/jobs/one-root");
        visitor.at("button:has-text('Delete')").click();
        visitor.at("dialog input[type=checkbox]").check();
        visitor.at("dialog input[type=text]").fill("one-root");
        jobs.save(Api.shell("one-unlisted", "", "true").put("parent_job", "one-root"));
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at("dialog .names")).containsText("one-unlisted");
        assertThat(api.get("/v1/jobs/one-unlisted").status()).isEqualTo(200);
    }

    @Test
    void withoutALeaderNoPageSaysThatAllIsWell() {
        jobs.manual("one-calm", "true");
        visitor.page.route(
                "**/v1/leader",
                route -> route.fulfill(new Route.FulfillOptions().setStatus(503).setBody("{}")));
        visitor.open("/ui/");
        assertThat(visitor.at(".attention")).containsText("There is no leader");
        assertThat(visitor.at(".attention")).not().containsText("No job needs attention");
        visitor.open("/ui/alerts");
        assertThat(visitor.at("dk-alerts")).containsText("There is no leader");
        assertThat(visitor.at(".all-clear:visible")).hasCount(0);
    }

    @WholeRun
    @Test
    void unknownJobsAndExecutionsSaySo() {
        visitor.open("/ui/jobs/one-nonesuch");
        assertThat(visitor.at(".gone-note")).containsText("There is no such job");
        jobs.manual("one-there", "true");
        visitor.open("/ui/jobs/one-there/runs/1-node1");
        assertThat(visitor.at(".gone-note")).containsText("There is no such run");
        assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    @WholeRun
    @Test
    void theHistoryIsSeenAsALineAsBarsAndAsATable() {
        jobs.save(Api.shell("one-lines", "@every 1h", "true").put("timeout", "1s"));
        for (int i = 0; i < 3; i++) {
            jobs.run("one-lines");
        }
        visitor.open("/ui/jobs/one-lines");
        assertThat(visitor.at(".time-line .result")).hasCount(3);
        assertThat(visitor.at(".time-line")).containsText("next in");
        assertThat(visitor.at(".durations"))
                .hasAttribute("aria-label", Pattern.compile("Duration of 3 runs: median .*"));
        visitor.at(".durations .u-over").click(new Locator.ClickOptions().setPosition(5, 50)); // the oldest bar
        assertThat(visitor.at(".history tbody tr").last()).hasClass(Pattern.compile("picked"));

        visitor.at(".ranges button:has-text('1 h')").click();
        assertThat(visitor.page).hasURL(Pattern.compile(".*range=1h"));
        assertThat(visitor.at(".history tbody tr")).hasCount(3);
        assertThat(visitor.at(".lines .count")).hasText("3 succeeded, 0 failed");
        long now = System.currentTimeMillis();
        visitor.open("/ui/jobs/one-lines?range=" + (now - 9_000_000) + "-" + (now - 8_000_000));
        assertThat(visitor.at(".history-panel")).containsText("No run started in this period");
        assertThat(visitor.at(".lines .count")).hasText("0 succeeded, 0 failed");
        visitor.at(".ranges button:has-text('All')").click();
        assertThat(visitor.at(".history tbody tr")).hasCount(3);
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void anyRunIsPickedAndItsOutputIsSeenAndOpened() {
        jobs.manual("one-pick", "echo a line that is long enough to be worth wrapping; date +%N");
        jobs.run("one-pick");
        jobs.run("one-pick");
        JsonNode executions = api.executions("one-pick"); // newest first
        String older = executions.get(1).get("id").asText();
        visitor.open("/ui/jobs/one-pick");
        assertThat(visitor.at(".history tbody tr")).hasCount(2);
        visitor.at(".history a[data-id='" + older + "']").click();
        assertThat(visitor.at(".log .line").nth(1))
                .hasText(executions
                        .get(1)
                        .get("output")
                        .asText()
                        .lines()
                        .toList()
                        .get(1));
        visitor.at(".durations:has(canvas)").press("End");
        visitor.page.keyboard().press("Enter");
        assertThat(visitor.at(".history tr.picked a"))
                .hasAttribute("data-id", executions.get(0).get("id").asText());
        visitor.at(".time-line .result").last().click(); // both began in one moment: the older lies on top
        assertThat(visitor.at(".history tr.picked a")).hasAttribute("data-id", older);
        visitor.at(".log-bar button:has-text('Wrap')").click();
        assertThat(visitor.at(".log-bar button:has-text('Wrap')")).hasAttribute("aria-pressed", "true");
        visitor.at(".output a:has-text('Open')").click();
        assertThat(visitor.page).hasURL(Pattern.compile(".*/runs/" + older + "$"));
        visitor.at(".crumbs a").last().click();
        assertThat(visitor.at("h1")).hasText("one-pick");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void theKeyboardDoesIt() {
        jobs.manual("one-keys", "echo again");
        visitor.open("/ui/jobs/one-keys");
        assertThat(visitor.at("text=Run now")).isVisible();
        visitor.page.keyboard().press("r");
        visitor.confirmsRun("one-keys");
        assertThat(visitor.at(".log .line").first()).hasText("again");
        Locator follow = visitor.at(".log-bar button:has-text('Follow')");
        assertThat(follow).hasAttribute("aria-pressed", "true");
        visitor.page.keyboard().press("f");
        assertThat(follow).hasAttribute("aria-pressed", "false");
        visitor.page.keyboard().press("t");
        assertThat(visitor.at(".job-head")).containsText("disabled");
        assertThat(visitor.at("button:has-text('Run now')")).isDisabled();
        assertThat(visitor.at("button:has-text('Run now')"))
                .hasAttribute("title", "This job is disabled. Enable it to run it.");
        visitor.page.keyboard().press("e");
        assertThat(visitor.at("h1")).hasText("Edit one-keys");
        assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    @WholeRun
    @Test
    void aJobWhoseRunsHaveExpiredSaysThatNoneIsKept() {
        jobs.manual("one-expired", "true");
        jobs.run("one-expired");
        visitor.page.route(
                url -> url.contains("/one-expired/executions?"),
                route -> route.fulfill(new Route.FulfillOptions()
                        .setContentType("application/json")
                        .setBody("[]")));
        visitor.open("/ui/jobs/one-expired");
        assertThat(visitor.at(".history-panel")).containsText("no run is kept");
    }

    @WholeRun
    @Test
    void allThatRunsOfAJobIsCancelledAfterAQuestion() {
        jobs.manual("one-stop", "sleep 60");
        Running.begin(api, "one-stop");
        visitor.open("/ui/jobs/one-stop");
        visitor.at(".job-head button:has-text('Cancel runs')").click();
        assertThat(visitor.at("dialog")).isVisible();
        visitor.page.keyboard().press("Escape");
        assertThat(visitor.at(".job-head .chip").first()).hasText("running");
        visitor.at(".job-head button:has-text('Cancel runs')").click();
        assertThat(visitor.at("dialog")).containsText("All runs of one-stop");
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at(".job-head .chip").first()).hasText("cancelled");
        assertThat(visitor.at(".job-head button:has-text('Cancel runs')")).isHidden();
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void anExecutionIsRunAgainAndALineIsLinked() {
        jobs.manual("one-again", "echo one; echo two");
        jobs.run("one-again");
        String id = api.executions("one-again").get(0).get("id").asText();
        visitor.open("/ui/jobs/one-again/runs/" + id);
        Locator two = visitor.at(".log .line").nth(1);
        assertThat(two).hasText("two");
        two.click(new Locator.ClickOptions().setPosition(20, 10)); // its number
        assertThat(visitor.page).hasURL(Pattern.compile(".*#L2$"));
        assertThat(visitor.at(".line.target")).hasText("two");
        visitor.at(".job-head button:has-text('Run again')").click();
        visitor.confirmsRun("one-again");
        visitor.page.waitForURL(url -> url.contains("/runs/") && !url.contains(id));
        String second = api.executions("one-again").get(0).get("id").asText();
        assertThat(visitor.at(".run-id")).hasText(second);
        assertThat(visitor.at(".page-head .chip")).hasText("success");
        visitor.page.keyboard().press("r");
        visitor.confirmsRun("one-again");
        visitor.page.waitForURL(url -> url.contains("/runs/") && !url.contains(id) && !url.contains(second));
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void aRangeIsPickedByDraggingOverTheLine() {
        jobs.manual("one-drag", "true");
        jobs.run("one-drag");
        visitor.open("/ui/jobs/one-drag");
        assertThat(visitor.at(".time-line .result")).hasCount(1);
        visitor.at(".time-line").scrollIntoViewIfNeeded();
        BoundingBox line = visitor.at(".time-line").boundingBox();
        double middle = line.y + line.height / 3;
        visitor.page.mouse().move(line.x + 10, middle);
        visitor.page.mouse().down();
        visitor.page.mouse().move(line.x + line.width / 4, middle);
        visitor.page.mouse().up();
        assertThat(visitor.page).hasURL(Pattern.compile(".*range=\\d{13}-\\d{13}"));
        assertThat(visitor.at(".own-range")).isVisible();
        visitor.page.goBack();
        assertThat(visitor.at(".own-range")).hasCount(0);
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void theDefinitionIsReadableAndIsExported() throws IOException {
        jobs.save(Api.shell("one-export", "0 30 2 * * *", "echo hello")
                .put("timezone", "Europe/Berlin")
                .put("concurrency", "forbid")
                .put("retries", 2)
                .put("retry_delay", "5s"));
        visitor.open("/ui/jobs/one-export");
        visitor.at(".tabs a:has-text('Definition')").click();
        assertThat(visitor.page).hasURL(Pattern.compile(".*tab=definition"));
        assertThat(visitor.at(".definition [data-field=retry_delay] dd")).hasText("5s");
        assertThat(visitor.at(".definition [data-field=overlap] dd")).hasText("Skip the run");
        assertThat(visitor.at(".definition .json")).containsText("\"timezone\": \"Europe/Berlin\"");
        visitor.page.context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
        visitor.at(".definition-json button:has-text('Copy')").click();
        assertThat(visitor.at(".note")).containsText("Copied");
        JsonNode copied = Api.JSON.readTree(
                visitor.page.evaluate("navigator.clipboard.readText()").toString());
        assertThat(copied.path("retries").asInt()).isEqualTo(2);
        String name = visitor.page
                .waitForDownload(() ->
                        visitor.at(".definition-json button:has-text('Export')").click())
                .suggestedFilename();
        assertThat(name).isEqualTo("one-export.json");
        Path file = visitor.page
                .waitForDownload(
                        () -> visitor.at(".job-head button:has-text('Export')").click())
                .path();
        JsonNode exported = Api.JSON.readTree(Files.readAllBytes(file));
        assertThat(exported.path("executor_config").path("command").asText()).isEqualTo("echo hello");
        assertThat(exported.has("success_count")).isFalse();
        assertThat(api.post("/v1/jobs/validate", exported.toString()).status()).isEqualTo(200);
        visitor.findsItAccessible();
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void theChainIsSeenAndWalkedAndDeletedWhole() {
        jobs.manual("chain-a", "true");
        jobs.save(Api.shell("chain-b", "", "true").put("parent_job", "chain-a"));
        jobs.save(Api.shell("chain-c", "", "exit 1").put("parent_job", "chain-b"));
        jobs.save(Api.shell("chain-d", "", "true").put("parent_job", "chain-b"));
        visitor.open("/ui/jobs/chain-b").at(".tabs >> text=Pipeline").click();
        assertThat(visitor.at(".flow-node")).hasCount(4);
        assertThat(visitor.at(".flow-node[aria-current=true]")).containsText("chain-b");
        visitor.at(".flow-node[data-job=chain-d]").press("Enter");
        visitor.at("#h-step a:has-text('chain-d')").click();
        assertThat(visitor.at("h1")).hasText("chain-d");

        visitor.open("/ui/jobs/chain-b");
        visitor.at("button:has-text('Delete')").click();
        assertThat(visitor.at("dialog .names")).containsText("chain-c");
        visitor.at("dialog input[type=text]").fill("chain-b");
        assertThat(visitor.at("dialog button[type=submit]")).isDisabled();
        visitor.at("dialog input[type=checkbox]").check();
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at("h1")).hasText("Jobs");
        assertThat(api.get("/v1/jobs/chain-d").status()).isEqualTo(404);
        visitor.heardNoComplaint();
    }

    @Test
    void aRunThatOverlapRefusesCanBeForced() {
        jobs.save(Api.shell("one-skip", "@manually", "sleep 60").put("overlap", "skip"));
        Running.begin(api, "one-skip");
        Assertions.assertThat(api.post("/v1/jobs/one-skip/run").status()).isEqualTo(409);
        visitor.open("/ui/jobs/one-skip");
        visitor.at("text=Run now").click();
        assertThat(visitor.at("dialog .overlap-choice")).containsText("this one is refused");
        visitor.at("dialog .overlap-choice input").check();
        visitor.confirmsRun("one-skip");
        assertThat(visitor.at(".history tbody .chip")).hasText(new String[] {"running", "running"});
        api.post("/v1/jobs/one-skip/cancel");
        assertThat(visitor.at(".history tbody .chip")).hasText(new String[] {"cancelled", "cancelled"});
    }

    @Test
    void aSecondCopyOfAForbidJobStartsOnlyAfterAWarning() {
        jobs.save(Api.shell("one-forbid", "@manually", "sleep 60").put("concurrency", "forbid"));
        String id = Running.begin(api, "one-forbid");
        visitor.open("/ui/jobs/one-forbid");
        visitor.at("text=Run now").click();
        assertThat(visitor.at("dialog .active-runs a")).hasAttribute("href", "/ui/jobs/one-forbid/runs/" + id);
        assertThat(visitor.at("dialog .forbid-warning")).containsText("starts a second copy");
        visitor.findsItAccessible();
        visitor.page.keyboard().press("Enter"); // the focus is not on the button that starts it
        assertThat(visitor.at("dialog")).hasCount(0);

        visitor.page.keyboard().press("r");
        assertThat(visitor.at("dialog")).containsText("1 run is already in progress");
        visitor.confirmsRun("one-forbid");
        assertThat(visitor.at(".history tbody .chip")).hasText(new String[] {"running", "running"});
        api.post("/v1/jobs/one-forbid/cancel");
        assertThat(visitor.at(".history tbody .chip")).hasText(new String[] {"cancelled", "cancelled"});
        visitor.heardNoComplaint();
    }

    @Test
    void whatRunsIsCancelledAfterAQuestion() {
        jobs.manual("one-cancel", "echo first; echo second; sleep 60");
        String id = Running.start(api, "one-cancel");
        visitor.open("/ui/jobs/one-cancel/runs/" + id);
        assertThat(visitor.at(".log .line[data-n]")).hasCount(2);
        visitor.at(".job-head button:has-text('Cancel run')").click();
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at(".page-head .chip")).hasText("cancelled");
        assertThat(visitor.at(".job-head button:has-text('Cancel run')")).isHidden();
        assertThat(visitor.at(".log .says")).hasText("cancelled");
        assertThat(visitor.at(".log .line[data-n]")).hasText(new String[] {"first", "second"});
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void anExecutionTellsOfItsAttemptsAndWhyTheyFailed() {
        jobs.save(Api.shell("one-tries", "@manually", "echo trying; exit 9")
                .put("retries", 1)
                .put("retry_delay", "1ms"));
        jobs.run("one-tries");
        String id = api.executions("one-tries").get(0).get("id").asText();
        visitor.open("/ui/jobs/one-tries/runs/" + id);
        assertThat(visitor.at(".reason")).containsText("9");
        assertThat(visitor.at(".attempts tbody tr")).hasCount(2);
        assertThat(visitor.at(".attempts tbody tr.picked")).containsText("attempt 2");
        assertThat(visitor.at(".attempts .attempt-reason").first()).containsText("9");
        visitor.at(".attempts a").click();
        assertThat(visitor.at(".attempts tbody tr.picked")).containsText("attempt 1");
        visitor.findsItAccessible();
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void theServerFindsLinesInTheWholeOutput() {
        jobs.manual("one-search", "for i in $(seq 1 400); do echo line $i; done");
        jobs.run("one-search");
        String id = api.executions("one-search").get(0).get("id").asText();
        visitor.open("/ui/jobs/one-search/runs/" + id);
        assertThat(visitor.at(".log .line").first()).isVisible();
        visitor.at(".find").fill("line 39");
        assertThat(visitor.at(".hits")).containsText("11 lines contain exactly this");
        visitor.at(".hits a").last().click();
        assertThat(visitor.at(".line.target")).hasText("line 399");
        assertThat(visitor.page).hasURL(Pattern.compile(".*#L399"));
        visitor.findsItAccessible();
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void whatWasToldAndWhatWentWrongWithTheOutputIsShown() {
        jobs.manual("one-told", "true");
        jobs.run("one-told");
        String id = api.executions("one-told").get(0).get("id").asText();
        visitor.page.route("**/v1/jobs/one-told/executions/" + id + "?*", route -> {
            ObjectNode execution = (ObjectNode) api.executions("one-told").get(0);
            execution.putArray("processor_errors").add("syslog: connection refused");
            execution
                    .putArray("notifications")
                    .addObject()
                    .put("channel", "webhook")
                    .put("event", "end")
                    .put("state", "failed")
                    .put("attempts", 3)
                    .put("at", "2026-03-01T10:00:36Z")
                    .put("error", "HTTP 503");
            route.fulfill(new Route.FulfillOptions()
                    .setContentType("application/json")
                    .setBody(execution.toString()));
        });
        visitor.open("/ui/jobs/one-told/runs/" + id);
        assertThat(visitor.at(".troubles")).containsText("syslog: connection refused");
        assertThat(visitor.at(".told tbody tr")).containsText("HTTP 503");
        assertThat(visitor.at(".told tbody .chip")).hasText("failed");
        visitor.findsItAccessible();
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void firingsThatDidNotRunAreNamedWithTheirReason() {
        jobs.save(Api.shell("one-missed", "@every 1h", "true"));
        visitor.page.route(
                "**/v1/jobs/one-missed/missed?*",
                route -> route.fulfill(new Route.FulfillOptions()
                        .setContentType("application/json")
                        .setBody("[{\"reason\":\"no-leader\",\"count\":3,\"first\":\""
                                + Instant.now().minusSeconds(900) + "\",\"last\":\""
                                + Instant.now().minusSeconds(600) + "\"}]")));
        visitor.open("/ui/jobs/one-missed");
        assertThat(visitor.at(".not-run")).containsText("3 missed: there was no leader");
        assertThat(visitor.at(".time-line .result.is-missed")).hasCount(1);
        visitor.heardNoComplaint();
    }

    @Test
    void toggleAndDelete() {
        jobs.save(Api.shell("one-act", "@every 1h", "true"));
        visitor.open("/ui/jobs/one-act");
        visitor.at("button:has-text('Disable')").click();
        assertThat(visitor.at(".planned")).containsText("does not run until it is enabled");
        visitor.at("button:has-text('Enable')").click();
        assertThat(visitor.at(".firings li")).hasCount(10);
        visitor.at("button:has-text('Delete')").click();
        visitor.at("dialog input").fill("one-act");
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at("h1")).hasText("Jobs");
        assertThat(api.get("/v1/jobs/one-act").status()).isEqualTo(404);
    }
}
