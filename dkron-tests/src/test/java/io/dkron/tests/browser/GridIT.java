package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.assertions.LocatorAssertions.IsInViewportOptions;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The grid of a pipeline's days, and the repairs that start from it. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Site.USED)
class GridIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int DAYS = 30;

    /** It is about noon there, so that no run is due and the day does not change during the test. */
    private final ZoneId zone =
            ZoneId.of("Etc/GMT%+d".formatted(ZonedDateTime.now(ZoneOffset.UTC).getHour() - 12));

    private final LocalDate today = LocalDate.now(zone);
    private final Api api = Site.get().follower().api();
    private final Jobs jobs = new Jobs(api);
    private final Visitor visitor = new Visitor(Site.get().follower().url());

    @TempDir
    Path files;

    @AfterEach
    void close() {
        visitor.close();
        jobs.close();
    }

    /** It fails while its file for the day exists, and otherwise notes its run and passes the day on. */
    private ObjectNode step(String name, String schedule, String more) {
        String command = "cd " + files + "; test ! -e broken-" + name + "-$DKRON_SCHEDULED_DATE || exit 1; echo " + name
                + " >> ran-$DKRON_SCHEDULED_DATE; echo day=$DKRON_SCHEDULED_DATE >> $DKRON_RESULT; " + more;
        ObjectNode job = Api.shell(name, schedule, command);
        return schedule.isEmpty() ? job : job.put("timezone", zone.getId());
    }

    private void saveDiamond() {
        jobs.save(step("day-extract", "0 0 2 * * *", "true"));
        jobs.save(step("day-rates", "0 0 3 * * *", "true"));
        jobs.save(step("day-orders", "", "true").put("parent_job", "day-extract"));
        jobs.save(step("day-refunds", "", "true").put("parent_job", "day-extract"));
        ObjectNode revenue = step(
                        "day-revenue",
                        "",
                        "echo $DKRON_FROM_DAY_ORDERS_DAY $DKRON_FROM_DAY_REFUNDS_DAY $DKRON_FROM_DAY_RATES_DAY > revenue-$DKRON_SCHEDULED_DATE")
                .put("join_period", "day");
        Stream.of("day-orders", "day-refunds", "day-rates")
                .forEach(parent -> revenue.withArray("needs").addObject().put("job", parent));
        jobs.save(revenue);
    }

    private void breakOn(String job, int daysAgo) throws IOException {
        Files.createFile(files.resolve("broken-" + job + "-" + today.minusDays(daysAgo)));
    }

    private void mendAll() throws IOException {
        try (Stream<Path> all = Files.list(files)) {
            for (Path file : all.filter(each -> each.getFileName().toString().startsWith("broken-"))
                    .toList()) {
                Files.delete(file);
            }
        }
    }

    private void backfill(String job, int fromDaysAgo, int toDaysAgo) {
        String body = "{\"from\":\"%s\",\"to\":\"%s\",\"chain\":true,\"parallel\":3}"
                .formatted(today.minusDays(fromDaysAgo), today.minusDays(toDaysAgo));
        Api.Answer started = api.post("/v1/jobs/" + job + "/backfills", body);
        Assertions.assertThat(started.status()).as(started.text()).isEqualTo(201);
        String path =
                "/v1/jobs/" + job + "/backfills/" + started.json().path("id").asText();
        await().atMost(TIMEOUT)
                .until(() -> api.get(path).json().path("state").asText().equals("finished"));
    }

    private JsonNode verdict(String job, int daysAgo) {
        LocalDate day = today.minusDays(daysAgo);
        return api.get("/v1/jobs/" + job + "/instants?from=" + day + "&to=" + day)
                .json()
                .path(0);
    }

    /** Waits for the chain runs too, since only one that has ended can be resumed. */
    private void awaitVerdict(String job, int daysAgo, String state) {
        await().atMost(TIMEOUT)
                .until(() -> verdict(job, daysAgo).path("state").asText().equals(state)
                        && api.get("/v1/chain-runs?limit=100&pipeline=" + job).json().findValues("finished_at").stream()
                                .noneMatch(JsonNode::isNull));
    }

    private Locator cells(String state) {
        return visitor.at(".chain-grid [data-state=" + state + "]");
    }

    private List<String> ran(int daysAgo) throws IOException {
        return Files.readAllLines(files.resolve("ran-" + today.minusDays(daysAgo)));
    }

    @Test
    void aMonthWithFiveBrokenDaysIsRepairedInFiveWays() throws IOException {
        saveDiamond();
        breakOn("day-orders", 12);
        breakOn("day-extract", 9);
        breakOn("day-rates", 7);
        breakOn("day-orders", 3);
        breakOn("day-refunds", 3);
        breakOn("day-rates", 0);
        backfill("day-extract", DAYS - 1, 0);
        backfill("day-rates", DAYS - 1, 0);
        visitor.open("/ui/pipelines?job=day-revenue");
        assertThat(cells("failed")).hasCount(6);
        assertThat(cells("not_reached")).hasCount(7);
        visitor.at("section:has(.chain-grid)")
                .screenshot(new Locator.ScreenshotOptions().setPath(Visitor.kept("grid")));
        mendAll();

        resumeFromItsCell();
        api.post(
                "/v1/jobs/day-extract/run",
                "{\"at\":\"" + verdict("day-extract", 9).path("at").asText() + "\"}");
        backfill("day-rates", 7, 7);
        jobs.run("day-rates");
        Stream.of(12, 9, 7, 0).forEach(daysAgo -> awaitVerdict("day-revenue", daysAgo, "success"));
        repairWhatIsLeft();

        for (int daysAgo = 0; daysAgo < DAYS; daysAgo++) {
            LocalDate day = today.minusDays(daysAgo);
            Assertions.assertThat(files.resolve("revenue-" + day)).hasContent(day + " " + day + " " + day);
            Assertions.assertThat(ran(daysAgo)).as("%s", day).hasSize(5).doesNotHaveDuplicates();
        }
        visitor.page.setViewportSize(390, 844);
        visitor.needsNoSidewaysScrolling();
        visitor.at("section:has(.chain-grid)")
                .screenshot(new Locator.ScreenshotOptions().setPath(Visitor.kept("grid-phone")));
        visitor.heardNoComplaint();
    }

    private void resumeFromItsCell() {
        Locator failed = visitor.at(".chain-grid tr:has(th:has-text('day-orders')) [data-state=failed]")
                .first();
        visitor.at(".chain-grid tr:has(th:has-text('day-orders')) td:has(+ td [data-state=failed]) a")
                .first()
                .focus();
        visitor.page.keyboard().press("ArrowRight");
        assertThat(failed).isFocused();
        visitor.page.keyboard().press("Enter");
        visitor.page.waitForURL("**step=day-orders*");
        assertThat(visitor.at("#h-step")).hasText("day-orders");
        visitor.at(".chain-run button:has-text('Resume')").click();
        visitor.at("dialog button:text-is('Resume')").click();
    }

    private void repairWhatIsLeft() {
        assertThat(cells("success")).hasCount(5 * DAYS - 3);
        visitor.at(".grid-tools button:has-text('Repair')").click();
        assertThat(visitor.at("dialog")).containsText("2 runs start");
        assertThat(visitor.at("dialog")).containsText("1 run follows");
        visitor.findsItAccessible();
        visitor.photograph("grid-repair");
        visitor.at("dialog button[type=submit]").click();
        assertThat(cells("success")).hasCount(5 * DAYS);

        visitor.at(".grid-tools button:has-text('Repair')").click();
        assertThat(visitor.at("body")).containsText("Nothing needs a repair");
    }

    @WholeRun
    @Test
    void aStepIsMarkedAsDoneAndAChainRunIsCancelled() throws IOException {
        jobs.save(step("day-extract", "0 0 2 * * *", "until [ ! -e slow ]; do sleep 0.1; done"));
        jobs.save(step("day-orders", "", "true").put("parent_job", "day-extract"));
        breakOn("day-extract", 1);
        backfill("day-extract", 1, 1);
        visitor.open("/ui/pipelines?job=day-orders");

        visitor.at(".pipeline-step button:has-text('Mark as done')").click();
        assertThat(visitor.at("dialog li")).hasText("day-orders");
        visitor.at("dialog input").fill("loaded <b>by hand</b>");
        visitor.at("dialog button[type=submit]").click();
        awaitVerdict("day-orders", 1, "success");
        assertThat(cells("marked")).hasCount(1);
        Assertions.assertThat(ran(1)).containsExactly("day-orders");
        Assertions.assertThat(verdict("day-extract", 1).path("marked").asText()).contains("loaded <b>by hand</b>");
        Assertions.assertThat(api.get("/v1/audit").text()).contains("by hand");

        Files.createFile(files.resolve("slow"));
        api.post("/v1/jobs/day-extract/run", "{}", "Prefer", "respond-async");
        await().atMost(TIMEOUT)
                .until(() -> Files.exists(files.resolve("ran-" + today))
                        && verdict("day-extract", 0).has("chain_run"));
        visitor.open("/ui/pipelines?run="
                + verdict("day-extract", 0).path("chain_run").asText());
        visitor.at(".chain-run button:has-text('Cancel chain run')").click();
        visitor.at("dialog button[type=submit]").click();
        awaitVerdict("day-orders", 0, "cancelled");
        Assertions.assertThat(ran(0)).containsExactly("day-extract");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void noLaterSuccessOfOtherWorkHidesAFailedDay() throws IOException {
        ObjectNode extract = step("day-extract", "0 0 2 * * *", "true");
        extract.putObject("params").putObject("mode").put("default", "full");
        jobs.save(extract);
        jobs.save(step("day-orders", "", "true").put("parent_job", "day-extract"));
        breakOn("day-orders", 0);
        rerun(0, "full");
        awaitVerdict("day-orders", 0, "failed");
        mendAll();

        rerun(0, "sample");
        headlinesSayFailed(1);
        rerun(1, "full");
        headlinesSayFailed(2);
        backfill("day-extract", 2, 2);
        headlinesSayFailed(3);

        visitor.at(".run-strip a").last().click();
        assertThat(visitor.at(".chain-choice")).containsText("The chain run shown below succeeded");
        assertThat(visitor.at(".chain-run .chip")).hasText("failed");
        visitor.at(".chain-run a:has-text('day-orders')").click();
        visitor.at(".chain-run button:has-text('Resume')").click();
        visitor.at("dialog button:text-is('Resume')").click();
        assertThat(visitor.at(".chain-run .chip")).hasText("success");
        visitor.heardNoComplaint();
    }

    @Test
    void theOverviewListsUndoneDaysUntilTheyAreDismissedAndTheMainButtonRepairsTheNewestDay() throws IOException {
        jobs.save(step("day-extract", "0 0 2 * * *", "true"));
        jobs.save(step("day-orders", "", "true").put("parent_job", "day-extract"));
        breakOn("day-orders", 2);
        backfill("day-extract", 2, 0);
        api.post("/v1/jobs/day-extract/run", "{\"alone\":true}");
        awaitVerdict("day-orders", 0, "stale");

        Locator entry = visitor.open("/ui/").at("[aria-labelledby=h-undone] .problem:has-text('day-extract')");
        assertThat(entry).containsText("2 days are undone");
        visitor.photograph("overview-undone");
        entry.locator("button:text-is('Dismiss')").click();
        visitor.at("dialog button[type=submit]").click();
        assertThat(entry).hasCount(0);

        visitor.open("/ui/pipelines?job=day-extract");
        assertThat(visitor.at(".chain-run .chip")).hasText("stale");
        visitor.photograph("grid-newest-day");
        visitor.at(".chain-run .primary").click();
        visitor.at("dialog button[type=submit]").click();
        awaitVerdict("day-orders", 0, "success");
        assertThat(cells("failed")).hasCount(1);
        visitor.heardNoComplaint();
    }

    @Test
    void theMainButtonOfADayWhoseStepWasRenamedAsksWhereToStart() throws IOException {
        jobs.save(step("day-extract", "0 0 2 * * *", "true"));
        jobs.save(step("day-orders", "", "true").put("parent_job", "day-extract"));
        breakOn("day-orders", 0);
        backfill("day-extract", 0, 0);
        jobs.save(step("day-refunds", "", "true").put("parent_job", "day-extract"));
        api.delete("/v1/jobs/day-orders");

        visitor.open("/ui/pipelines?job=day-extract");
        visitor.at(".chain-run .primary").click();
        assertThat(visitor.at("dialog .banner")).containsText("renamed or removed");
        visitor.at("dialog label:has-text('from day-refunds') input").check();
        assertThat(visitor.at("dialog")).containsText("1 run starts");
        visitor.findsItAccessible();
        visitor.photograph("grid-changed-day");
        visitor.at("dialog button[type=submit]").click();

        awaitVerdict("day-refunds", 0, "success");
        Assertions.assertThat(ran(0)).containsExactly("day-extract", "day-refunds");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void aBackfillAndItsChainRunsKeepTheirDatesThroughAChangeOfZone() throws IOException {
        jobs.save(step("day-extract", "0 0 2 * * *", "true").put("timezone", "UTC"));
        jobs.save(step("day-orders", "", "true").put("parent_job", "day-extract"));
        Files.createFile(files.resolve("broken-day-orders-" + today.minusDays(5)));
        backfill("day-extract", 5, 5);
        jobs.save(step("day-extract", "0 0 21 * * *", "true").put("timezone", "America/New_York"));
        String date = today.minusDays(5).format(DateTimeFormatter.ofPattern("MMM d", Locale.US));

        JsonNode backfill = api.get("/v1/jobs/day-extract/backfills").json().path(0);
        visitor.open("/ui/jobs/day-extract?backfill=" + backfill.path("id").asText());
        assertThat(visitor.at("a.instant")).containsText(date + ",");
        visitor.photograph("backfill-after-zone-edit");
        visitor.at("a.instant").click();
        assertThat(visitor.at(".chain-run")).containsText(Pattern.compile(date + ",.*02:00"));
        visitor.heardNoComplaint();
    }

    private void rerun(int daysAgo, String mode) {
        Instant at = today.minusDays(daysAgo).atTime(2, 0).atZone(zone).toInstant();
        api.post("/v1/jobs/day-extract/run", "{\"at\":\"%s\",\"params\":{\"mode\":\"%s\"}}".formatted(at, mode));
    }

    /** @param successes of the chain runs after the failed one */
    private void headlinesSayFailed(int successes) {
        visitor.open("/ui/pipelines?q=day-extract");
        assertThat(visitor.at(".run-strip .is-success")).hasCount(successes);
        assertThat(visitor.at("td.c-last .chip")).hasText("failed");
        assertThat(visitor.at("a.resume")).isVisible();
        visitor.at("td.c-name a").click();
        assertThat(visitor.at(".chain-run .chip")).hasText("failed");
        assertThat(visitor.at("#h-step")).hasText("day-orders");
    }

    @WholeRun
    @Test
    void fifteenJobsAreAllInTheRepairPlanAndOnTheFirstScreen() throws IOException {
        jobs.save(step("day-extract", "0 0 2 * * *", "true"));
        for (int i = 2; i <= 15; i++) {
            jobs.save(Api.shell("day-" + i, "", "true").put("parent_job", "day-extract"));
        }
        breakOn("day-extract", 0);
        backfill("day-extract", 0, 0);
        mendAll();
        visitor.page.setViewportSize(1280, 720);
        visitor.open("/ui/pipelines?job=day-extract");

        visitor.at(".grid-tools button:has-text('Repair')").click();
        assertThat(visitor.at(".repair-plan p:has-text('14 runs follow') + ul .mono"))
                .hasCount(14);
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at(".chain-run .chip")).hasText("success");

        assertThat(cells("success")).hasCount(15);
        assertThat(cells("success").last()).isInViewport(new IsInViewportOptions().setRatio(1));
        assertThat(visitor.at(".step-facts time")).containsText(zone.getId());
        String took = visitor.at(".flow-node[data-job=day-extract] .muted").textContent();
        Assertions.assertThat(cells("success").first().getAttribute("title")).endsWith(", " + took);
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void theHoursOfADayShareACellThatOpensThem() {
        // Three hours that are over, so that none is due during the test.
        jobs.save(step("day-extract", "0 0 1-3 * * *", "test -e hour-ran || { touch hour-ran; exit 1; }"));
        jobs.save(
                step("day-orders", "", "true").put("parent_job", "day-extract").put("join_period", "day"));
        for (int hour = 1; hour <= 3; hour++) {
            api.post(
                    "/v1/jobs/day-extract/run",
                    "{\"at\":\"%s\"}"
                            .formatted(today.atTime(hour, 0).atZone(zone).toInstant()));
        }
        awaitVerdict("day-orders", 0, "not_reached");
        visitor.open("/ui/pipelines?job=day-orders");

        assertThat(visitor.at(".chain-grid td:has([data-state=failed])")).hasText("1/3");
        assertThat(visitor.at(".chain-run .chip")).hasText("failed");
        visitor.findsItAccessible();
        cells("failed").press("Enter");
        assertThat(cells("success")).hasCount(2);
        assertThat(cells("failed")).isFocused();
        cells("failed").click();
        assertThat(visitor.at(".pipeline-step .chip").first()).hasText("failed");
        visitor.at(".grid-tools button:text-is('All days')").click();
        assertThat(cells("not_reached")).hasCount(1);
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void aNewFollowerGetsNoZoneOfItsOwn() {
        jobs.save(step("day-extract", "0 0 2 * * *", "true"));
        visitor.open("/ui/jobs/new");
        visitor.at("summary:has-text('Dependencies')").click();
        Locator timezone = visitor.at("[data-field=timezone] input");

        visitor.at("[data-field=parent_job] input").fill("day-extract");
        assertThat(timezone).hasValue("");
        visitor.at("[data-field=parent_job] input").fill("");

        assertThat(timezone).hasValue("America/New_York");
    }
}
