package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Gate;
import io.dkron.tests.support.Node;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The overview, and addresses that are no page. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Site.USED)
class PagesIT {
    private final Node server = Site.get().follower();
    private final Jobs jobs = new Jobs(server.api());

    @BeforeEach
    void someHistory() {
        jobs.manual("pages-good", "echo all is well");
        jobs.save(Api.shell("pages-bad", "@manually", "echo tar: disk full; exit 3")
                .put("owner", "Night shift"));
        jobs.save(Api.shell("pages-later", "@every 2m", "true")); // among the next few at any time of day
        jobs.save(Api.shell("pages-after", "", "true").put("parent_job", "pages-good"));
        for (int i = 0; i < 3; i++) {
            jobs.run("pages-good");
            jobs.run("pages-bad");
        }
    }

    @AfterEach
    void gone() {
        jobs.close();
    }

    @Test
    void theOverviewAnswersAtAGlance() {
        try (Visitor visitor = new Visitor(server.url())) {
            visitor.open("/ui/");
            assertThat(visitor.at(".state-line")).containsText("healthy");
            assertThat(visitor.at(".state-line")).containsText("5 of 5 members alive");
            assertThat(broken(visitor, "pages-bad")).hasCount(1); // though it failed three times
            assertThat(broken(visitor, "pages-bad")).containsText("exit status 3 tar: disk full");
            assertThat(broken(visitor, "pages-bad")).containsText("Night shift");
            assertThat(broken(visitor, "pages-bad")).containsText(Pattern.compile("since \\d\\d:\\d\\d:\\d\\d"));
            assertThat(broken(visitor, "pages-good")).hasCount(0);
            assertThat(visitor.at("section[aria-labelledby=h-next]")).containsText("pages-later");
            assertThat(visitor.at(".jobs-panel .legend")).containsText("failed");
            assertThat(visitor.at("[aria-labelledby=h-results] .chart canvas")).isVisible();
            assertThat(visitor.at(".run-rate")).containsText("runs succeeded");
            visitor.at(".ranges button:has-text('6 h')").click();
            assertThat(visitor.page).hasURL(Pattern.compile(".*range=6h"));
            assertThat(visitor.at(".ranges button[aria-pressed=true]")).hasText("6 h");
            visitor.heardNoComplaint();
        }
    }

    private static Locator broken(Visitor visitor, String job) {
        return visitor.at(".problem").filter(new Locator.FilterOptions().setHasText(job));
    }

    @WholeRun
    @Test
    void aJobIsBrokenUntilItSucceeds() {
        jobs.manual("pages-mended", "exit 5");
        jobs.run("pages-mended");
        try (Visitor visitor = new Visitor(server.url())) {
            visitor.open("/ui/");
            assertThat(visitor.at("#cluster")).containsText("live");
            assertThat(broken(visitor, "pages-mended")).containsText("exit status 5");
            jobs.manual("pages-mended", "true");
            jobs.run("pages-mended");
            assertThat(broken(visitor, "pages-mended")).hasCount(0);
            visitor.heardNoComplaint();
        }
    }

    @WholeRun
    @Test
    void aTimeoutIsCalledATimeoutAndItsRunNamesTheCaller() {
        jobs.save(Api.shell("pages-slow", "@manually", "sleep 600").put("timeout", "1s"));
        jobs.run("pages-slow");
        try (Visitor visitor = new Visitor(server.url())) {
            visitor.open("/ui/");
            assertThat(broken(visitor, "pages-slow")).containsText("timeout");
            broken(visitor, "pages-slow").locator(".row-name").click();
            assertThat(visitor.at(".reason")).containsText("timeout");
            assertThat(visitor.at(".run-facts")).containsText("Started byanonymous");
            visitor.open("/ui/jobs/pages-slow?tab=definition");
            assertThat(visitor.at(".definition-groups")).containsText("grace period of 1m0s");
            visitor.heardNoComplaint();
        }
    }

    @WholeRun
    @Test
    void aClusterThatCanLoseNoFurtherServerSaysSo() {
        try (Visitor visitor = new Visitor(server.url())) {
            visitor.page.route("**/v1/overview?broken*", route -> {
                JsonNode overview = server.api().get("/v1/overview?broken=20").json();
                ((ObjectNode) overview.get("cluster")).put("spare_servers", 0);
                route.fulfill(new Route.FulfillOptions()
                        .setContentType("application/json")
                        .setBody(overview.toString()));
            });
            visitor.open("/ui/");
            assertThat(visitor.at(".state-line .chip")).hasText("cluster healthy, no redundancy");
            visitor.findsItAccessible();
            visitor.heardNoComplaint();
        }
    }

    @WholeRun
    @Test
    void theDelayOfARunIsSeenOnceItStarts() {
        try (Visitor visitor = new Visitor(server.url())) {
            visitor.open("/ui/");
            assertThat(visitor.at("#cluster")).containsText("live");
            Locator chart = visitor.at("section[aria-labelledby=h-delay] .chart[aria-label]:has(canvas)");
            String before = chart.getAttribute("aria-label");
            jobs.save(Api.shell("pages-often", "@every 1s", "true"));
            assertThat(chart).not().hasAttribute("aria-label", before);
            assertThat(visitor.at("section[aria-labelledby=h-delay] .count")).containsText("p95");
            visitor.heardNoComplaint();
        }
    }

    @Test
    void theOverviewFollowsWhatHappens(@TempDir Path files) {
        Gate gate = Gate.in(files);
        jobs.manual("pages-long", gate.awaited() + "; echo late trouble; exit 1");
        try (Visitor visitor = new Visitor(server.url())) {
            visitor.open("/ui/");
            assertThat(visitor.at("#cluster")).containsText("live");
            server.api().post("/v1/jobs/pages-long/run", "", "Prefer", "respond-async");
            assertThat(visitor.at("section[aria-labelledby=h-running]")).containsText("pages-long");
            gate.open();
            assertThat(visitor.at("section[aria-labelledby=h-failed]")).containsText("pages-long");
            assertThat(visitor.at("section[aria-labelledby=h-running]")).not().containsText("pages-long");
            visitor.heardNoComplaint();
        }
    }

    @WholeRun
    @Test
    void aRunThatStartsWhileTheOverviewLoadsIsShown(@TempDir Path files) {
        Gate gate = Gate.in(files);
        jobs.manual("pages-early", gate.awaited());
        try (Visitor visitor = new Visitor(server.url())) {
            // The page gets an answer from before the run, but only after the run's event.
            visitor.page.addInitScript("""
                    const dispatch = EventTarget.prototype.dispatchEvent;
                    EventTarget.prototype.dispatchEvent = function (event) {
                        window.sawRun ||= event.type === 'batch' && event.detail.some(({ data }) => data?.job_name === 'pages-early');
                        return dispatch.call(this, event);
                    };""");
            List<Route> held = new ArrayList<>();
            visitor.page.route(
                    url -> url.contains("/v1/executions?state=running"),
                    held::add,
                    new Page.RouteOptions().setTimes(1));
            visitor.open("/ui/");
            visitor.page.waitForCondition(() -> !held.isEmpty());
            Running.begin(server.api(), "pages-early");
            visitor.page.waitForCondition(() -> Boolean.TRUE.equals(visitor.page.evaluate("window.sawRun")));
            held.get(0)
                    .fulfill(new Route.FulfillOptions()
                            .setContentType("application/json")
                            .setBody("[]"));

            assertThat(visitor.at("section[aria-labelledby=h-running]")).containsText("pages-early");
        } finally {
            gate.open();
        }
    }

    @WholeRun
    @Test
    void eachEntryLeadsToWhatItTellsOf() {
        jobs.manual("pages-now", "sleep 60");
        String running = Running.begin(server.api(), "pages-now");
        try (Visitor visitor = new Visitor(server.url())) {
            leads(visitor, ".legend a.is-failed", "/ui/jobs\\?status=failed");
            assertThat(visitor.row(Shop.FAILED)).isVisible();
            leads(visitor, ".jobs-panel .panel-head a", "/ui/jobs");
            leads(visitor, ".state-line a", "/ui/cluster");
            leads(visitor, "section[aria-labelledby=h-running] a:has-text('pages-now')", "/ui/jobs/pages-now/runs/.+");
            assertThat(visitor.at(".page-head .chip")).hasText("running");
            leads(visitor, "section[aria-labelledby=h-failed] a:has-text('pages-bad')", "/ui/jobs/pages-bad/runs/.+");
            leads(visitor, "section[aria-labelledby=h-next] a:has-text('orders-import')", "/ui/jobs/orders-import");
            visitor.heardNoComplaint();
        } finally {
            Running.stop(server.api(), "pages-now", running);
        }
    }

    /** Clicks that in the overview, and is where the pattern says. */
    private static void leads(Visitor visitor, String selector, String where) {
        visitor.open("/ui/");
        assertThat(visitor.at("#cluster")).containsText("live");
        visitor.at(selector).first().click();
        assertThat(visitor.page).hasURL(Pattern.compile(".*" + where + "$"));
    }

    @Test
    void anUnknownAddressSaysSo() {
        try (Visitor visitor = new Visitor(server.url())) {
            visitor.open("/ui/nope");
            assertThat(visitor.at("h1")).hasText("There is no such page");
            visitor.findsItAccessible();

            // The check itself can fail.
            visitor.at("main").evaluate("main => main.append(document.createElement('button'))");
            assertThatThrownBy(visitor::findsItAccessible).hasMessageContaining("button-name");
        }
    }

    @Test
    void theOldDashboardsBookmarksLeadToTheirPages() {
        try (Visitor visitor = new Visitor(server.url())) {
            visitor.open("/ui/#/jobs/pages-good/show");
            assertThat(visitor.at("h1")).hasText("pages-good");
        }
    }
}
