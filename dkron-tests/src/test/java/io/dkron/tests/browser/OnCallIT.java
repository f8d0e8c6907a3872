package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.dkron.tests.browser.CompanyHistory.DATABASE;
import static io.dkron.tests.browser.CompanyHistory.FAILING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Distribution;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The questions of the person on call, each within two clicks of the overview, and the page of runs that answers them. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Company.USED)
class OnCallIT {
    private static final String ROWS = ".run-results tbody tr";

    private final Company company = Company.get();
    private final Api api = company.server().api();
    private final Visitor visitor = new Visitor(company.server().url(), 1440, ColorScheme.LIGHT, "UTC");

    @AfterEach
    void gone() {
        try (visitor) {
            visitor.heardNoComplaint();
        }
    }

    private Locator problem(String group, String job) {
        return visitor.at("[aria-labelledby=h-" + group + "] .problem:has(.row-name:has-text('" + job + "'))");
    }

    private Locator failing() {
        visitor.open("/ui/");
        return problem("failed", FAILING);
    }

    private Locator lane(String name) {
        return visitor.at(".lane-rows li:has(.lane-name:has-text('" + name + "'))");
    }

    @Test
    void whatDidNotRunLastNight() {
        visitor.open("/ui/");
        assertThat(visitor.at("[aria-labelledby=h-missed] .problem").first()).containsText("has not run since");
        visitor.at("a:text-is('All missed runs')").click();
        assertThat(visitor.at(ROWS + ":has-text('" + CompanyHistory.LATE + "')"))
                .containsText("1 missed: no server was up");
        assertThat(visitor.at(ROWS + ":has-text('orders-import')")).containsText("10 missed");
        assertThat(visitor.at(ROWS + ":has-text('" + FAILING + "')")).hasCount(0);
    }

    @WholeRun
    @Test
    void namesOfUsualLengthTakeOneLine() {
        assertThat(failing()).isVisible();
        Object lines = visitor.at(".problem .row-name bdi")
                .evaluateAll("names => Math.max(...names.map(name => name.getClientRects().length))");
        assertThat(lines).isEqualTo(1);
    }

    @Test
    void theOverviewAndRunsCountTheSameMissedRuns() {
        Locator total = visitor.open("/ui/").at(".legend a[href*='/runs']:has-text('missed')");
        String count = total.locator(".figure").textContent();
        total.click();
        assertThat(visitor.at(".missed-notice")).hasText(count + " runs were missed in this period.");
        for (JsonNode hour : api.get("/v1/stats/hourly?hours=25").json().path("hours")) {
            Instant from = Instant.parse(hour.path("at").asText());
            assertThat(api.get("/v1/missed?_end=1&from=" + from + "&to=" + from.plusSeconds(3600))
                            .header("Dkron-Missed-Count"))
                    .contains(hour.path("missed").asText());
        }
    }

    @WholeRun
    @Test
    void onlyThePartOfAnOutageWithinThePeriodCounts() {
        String path = "/v1/missed?job=orders-import";
        Api.Answer last =
                api.get(path + "&from=" + api.get(path).json().at("/0/last").asText());
        assertThat(last.header("Dkron-Missed-Count")).contains("1");
        assertThat(last.text()).contains("\"count\":10,", "\"count_in_period\":1}");
    }

    @WholeRun
    @Test
    void whyItFailedAndWhoStartedIt() {
        assertThat(failing().locator(".cause")).hasText("exit status 1 " + CompanyHistory.ERROR);
        problem("failed", FAILING).locator("a:has-text('Output')").click();
        assertThat(visitor.at(".log")).containsText(CompanyHistory.ERROR);
        assertThat(visitor.at(".run-facts")).containsText("Started by" + CompanyHistory.OPERATOR);
    }

    @WholeRun
    @Test
    void whoChangedIt() {
        failing().locator("a:has-text('Changes')").click();
        assertThat(visitor.at(".changes li").first()).containsText(CompanyHistory.EDITOR);
        assertThat(visitor.at(".changes li").first()).containsText("schedule");
    }

    @WholeRun
    @Test
    void whatElseRanOnThatNodeThen() {
        failing().locator("a:has-text('Runs on " + DATABASE + "')").click();
        assertThat(lane(FAILING).locator(".lane-bar.is-failed")).hasCount(2);
        assertThat(lane("orders-import")).hasCount(0); // it ran then, but elsewhere
        Locator neighbour = lane(CompanyHistory.NEIGHBOUR).locator(".lane-bar");
        double ratio = neighbour.boundingBox().width
                / lane(FAILING).locator(".lane-bar").last().boundingBox().width;
        assertThat(ratio).isCloseTo(lastDuration(CompanyHistory.NEIGHBOUR) / lastDuration(FAILING), within(0.1));
        neighbour.click();
        assertThat(visitor.page).hasURL(Pattern.compile("/ui/jobs/" + CompanyHistory.NEIGHBOUR + "/runs/"));
    }

    private double lastDuration(String job) {
        JsonNode run = api.executions(job).get(0);
        return (double) Duration.between(
                        Instant.parse(run.get("started_at").asText()),
                        Instant.parse(run.get("finished_at").asText()))
                .toMillis();
    }

    @WholeRun
    @Test
    void whatHangsAndWhatIsLate() {
        visitor.open("/ui/");
        assertThat(problem("hanging", CompanyHistory.HANGING))
                .containsText(Pattern.compile("running for \\d h .*usually takes 2\\d m"));
        assertThat(problem("late", CompanyHistory.LATE)).containsText("did not start within 15m");
        problem("late", CompanyHistory.LATE).locator("button").click();
        assertThat(visitor.at("dialog")).containsText("Acknowledge");
        assertThat(visitor.at("dk-overview")).not().containsText(Pattern.compile("\\b(term|leader)\\b"));
    }

    @WholeRun
    @Test
    void aBarOfTheChartLeadsToItsRunsByMouseAndByKeyboard() {
        visitor.open("/ui/");
        assertThat(visitor.at(".run-rate")).containsText("runs succeeded");
        visitor.at("[aria-labelledby=h-results] .chart .u-over").hover();
        String title =
                visitor.at("[aria-labelledby=h-results] .chart-tip .strong").textContent();
        visitor.at("[aria-labelledby=h-results] .chart .u-over").click();
        assertThat(visitor.at(ROWS).first()).isVisible();
        assertThat(title).contains(visitor.at("input[name=from]").inputValue().substring(11) + " \u2013");

        visitor.open("/ui/?range=7d");
        assertThat(visitor.at(".run-rate"))
                .containsText(Pattern.compile("of \\d,\\d{3} runs")); // far more than 20 of each job
        assertThat(visitor.at("[aria-labelledby=h-results] .chart canvas")).isVisible();
        visitor.at("[aria-labelledby=h-results] .chart").press("End");
        assertThat(visitor.at("[aria-labelledby=h-results] .chart-tip")).containsText("success");
        visitor.at("[aria-labelledby=h-results] .chart").press("Enter");
        assertThat(visitor.page).hasURL(Pattern.compile("/ui/runs\\?range=\\d+-\\d+$"));
    }

    @Test
    void filtersAndPagesAreInTheAddress() {
        visitor.open("/ui/runs");
        assertThat(visitor.at(ROWS + ":not(.unstarted)")).hasCount(50);
        assertThat(visitor.at(".retained")).containsText("Only retained executions are shown");
        assertThat(visitor.at(".missed-notice")).containsText("were missed in this period");
        visitor.at(".run-pager a:text-is('Older')").click();
        assertThat(visitor.at(".run-pager a:text-is('Newest')")).isVisible();

        visitor.at("select[name=owner]").selectOption("Finance");
        visitor.at("select[name=state]").selectOption("failed");
        assertThat(visitor.at(ROWS)).hasCount(2);
        visitor.at("select[name=trigger]").selectOption("manual");
        visitor.page.reload();
        assertThat(visitor.page).hasURL(Pattern.compile("/ui/runs\\?state=failed&owner=Finance&trigger=manual$"));
        assertThat(visitor.at(ROWS))
                .containsText(Pattern.compile(
                        FAILING + ".*" + CompanyHistory.ERROR + ".*manual . " + CompanyHistory.OPERATOR));
        visitor.page.keyboard().press("j");
        assertThat(visitor.at(ROWS + " .job-name")).isFocused();
        visitor.page.goBack();
        assertThat(visitor.at(ROWS)).hasCount(2);
    }

    @WholeRun
    @Test
    void draggingZoomsTheTimeline() {
        visitor.open("/ui/runs?view=nodes");
        BoundingBox track = lane(DATABASE).locator(".lane-track").boundingBox();
        visitor.page.mouse().move(track.x + track.width / 2, track.y + 2);
        visitor.page.mouse().down();
        visitor.page.mouse().move(track.x + track.width * 3 / 4, track.y + 2);
        visitor.page.mouse().up();
        assertThat(visitor.page).hasURL(Pattern.compile("view=nodes&range=\\d+-\\d+$"));
        String[] range = visitor.page.url().replaceFirst(".*range=", "").split("-", -1);
        assertThat(Duration.ofMillis(Long.parseLong(range[1]) - Long.parseLong(range[0])))
                .isBetween(Duration.ofMinutes(350), Duration.ofMinutes(385)); // a quarter of 24 to 25 hours
    }

    @WholeRun
    @Test
    void aNewRunAppearsInTheListAndInTheChart() {
        visitor.open("/ui/runs?job=dns-audit&trigger=manual");
        assertThat(visitor.at("#cluster")).containsText("live");
        assertThat(visitor.at(".run-results")).containsText("No runs match");
        long before = successes();
        api.post("/v1/jobs/dns-audit/run");
        assertThat(visitor.at(ROWS + " .chip")).hasText("success");
        assertThat(successes()).isGreaterThan(before);
    }

    private long successes() {
        return api.get("/v1/stats/hourly?hours=2").json().findValues("success").stream()
                .mapToLong(JsonNode::asLong)
                .sum();
    }

    @Test
    void theCursorLeadsThroughAllRetainedExecutions() {
        List<String> ids = new ArrayList<>();
        for (Optional<String> next = Optional.of("/v1/executions?job=db-vacuum&limit=7"); next.isPresent(); ) {
            Api.Answer page = api.get(next.get());
            ids.addAll(page.json().findValuesAsText("id"));
            next = page.header("Link").map(link -> link.substring(1, link.indexOf('>')));
        }
        assertThat(ids)
                .hasSizeGreaterThan(20)
                .isEqualTo(api.executions("db-vacuum").findValuesAsText("id"));
        assertThat(api.get(
                                "/v1/executions?limit=0&cursor=x&trigger=x&state=failed,x&_end=5&from=2026-01-02T00:00:00Z&to=2026-01-01T00:00:00Z")
                        .wrongFields())
                .containsExactlyInAnyOrder("limit", "cursor", "trigger", "state", "_end", "from");
    }

    @WholeRun
    @ParameterizedTest
    @CsvSource({"390, DARK", "1440, LIGHT"})
    void eachViewIsAccessible(int width, ColorScheme usual) {
        visitor.page.setViewportSize(width, 900);
        List<String> views = List.of(
                "overview /ui/ .cause-line",
                "list /ui/runs?state=failed .cause-line",
                "missed /ui/runs?state=missed " + ROWS,
                "jobs /ui/runs?view=jobs&owner=Finance .lane-track",
                "nodes /ui/runs?view=nodes&range=6h .lane-track");
        for (String view : views) {
            String[] parts = view.split(" ", 3);
            assertThat(visitor.open(parts[1]).at(parts[2]).first()).isVisible();
            for (ColorScheme scheme :
                    Distribution.longRuns() ? List.of(ColorScheme.LIGHT, ColorScheme.DARK) : List.of(usual)) {
                visitor.likes(scheme).findsItAccessible();
                if (Distribution.longRuns()) {
                    visitor.photographAll("on-call-" + parts[0] + "-" + width + "-"
                            + scheme.name().toLowerCase(Locale.ROOT));
                }
            }
            visitor.needsNoSidewaysScrolling();
        }
    }
}
