package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.DkronProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Calendars, alerts and reports in the dashboard, and the same on the command line. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
class WorkDaysPagesIT {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    @AutoClose
    private DkronProcess server;

    @AutoClose
    private Visitor visitor;

    private Locator field(String label) {
        return visitor.page
                .getByLabel(label, new Page.GetByLabelOptions().setExact(true))
                .and(visitor.page.locator("input, select, textarea"));
    }

    private void press(String words) {
        visitor.at("button:text-is('" + words + "')").last().click();
    }

    private Command.Outcome dkron(String... words) {
        List<String> command = new ArrayList<>(List.of(Distribution.home() + "/bin/dkron"));
        command.addAll(List.of(words));
        command.addAll(List.of("--server", server.url()));
        return Command.attempt(command.toArray(String[]::new));
    }

    private void look(String name) {
        for (int width : Distribution.longRuns() ? List.of(390, 1024, 1920) : List.of(390)) {
            visitor.page.setViewportSize(width, 900);
            visitor.page.evaluate("scrollTo(0, 0)"); // axe counts what is half below the top bar as too small
            for (ColorScheme scheme : Distribution.longRuns()
                    ? List.of(ColorScheme.LIGHT, ColorScheme.DARK)
                    : List.of(ColorScheme.DARK)) {
                visitor.likes(scheme).photograph("days-" + name + "-" + width + "-" + scheme);
                visitor.findsItAccessible();
                visitor.needsNoSidewaysScrolling();
            }
        }
        visitor.page.setViewportSize(1280, 900);
    }

    @Test
    void aCalendarMovesAJobAnAlertIsAcknowledgedAndTheReportTells(@TempDir Path base) {
        ReportedPast.write(base.resolve("data"), 12, 70, MARKUP);
        server = DkronProcess.in(base).start();
        visitor = new Visitor(server.url());
        calendar();
        editor();
        alert();
        report();
        Assertions.assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    private void calendar() {
        visitor.open("/ui/calendars?year=2026");
        press("New calendar");
        field("Name").fill("de");
        visitor.at("dialog textarea").fill("{\"days\":[\"25.12.\"]}");
        press("Save");
        assertThat(visitor.at("dialog .fault")).containsText("such as 12-25");
        visitor.at("dialog textarea")
                .fill(
                        "{'days':['12-25'],'weekdays':['SAT','SUN'],'work':['2026-01-10'],'ranges':[{'from':'2026-02-03T10:00','to':'2026-02-03T12:00'}]}"
                                .replace('\'', '"'));
        press("Save");
        assertThat(visitor.at(".month .day-whole")).hasCount(104);
        assertThat(visitor.at(".month .day-work")).containsText("10");
    }

    private void editor() {
        visitor.open("/ui/jobs/new");
        field("Name").fill("salaries");
        field("Script").fill("true");
        press("every 2 weeks");
        assertThat(visitor.at(".preview-words")).containsText("on Monday, every 2 weeks");
        press("last working day");
        field("Schedule").fill("0 0 9 25 12 *");
        visitor.at("[data-group=alerts] > summary").click();
        field("Takes at most").fill("2h");
        visitor.at("[data-group=calendars]:not([open]) > summary").all().forEach(Locator::click);
        visitor.at("[data-field=exclude] input[value=de]").check();
        assertThat(visitor.at(".group-schedule .preview"))
                .containsText(Pattern.compile("moved from (25 December|December 25)"));
        look("editor");
        visitor.page.keyboard().press("Control+s");
        visitor.page.waitForURL("**/ui/jobs/salaries");
        assertThat(visitor.at("dk-job")).containsText("moved from");
    }

    private void alert() {
        visitor.open("/ui/calendars?year=2026");
        assertThat(visitor.at("dk-calendars")).containsText("salaries");
        ObjectNode job = Api.shell("unplaced", "@every 2s", "true");
        job.putObject("tags").put("role", "none");
        job.putObject("expect").put("start_within", "1s");
        server.api().save(job);
        assertThat(visitor.at("#alerts")).containsText("did not start within 1s");
        Command.Outcome open = dkron("alerts");
        Assertions.assertThat(open.exit()).isOne();
        Assertions.assertThat(open.output()).contains("unplaced");
        look("calendar");
        press("Acknowledge");
        field("Note").fill(MARKUP);
        press("Acknowledge");
        visitor.at("#alerts >> text=1 acknowledged alert is open").click();
        assertThat(visitor.at(".alert-list")).containsText(MARKUP);
    }

    private void report() {
        visitor.open("/ui/reports?range=30d&q=nightly");
        assertThat(visitor.at("dk-reports tbody tr")).hasCount(9);
        assertThat(visitor.at("dk-reports tbody tr").first()).containsText("nightly-invoices");
        assertThat(visitor.at("tr:has-text('nightly-backup-0')")).containsText("slower");
        Assertions.assertThat(dkron("report", "--search", "nightly").output()).contains("nightly-invoices");
        look("report");
        visitor.page.pdf(new Page.PdfOptions()
                .setPath(Distribution.root().resolve("dkron-tests/target/screenshots/report.pdf")));
        visitor.at("select[name=group]").selectOption("owner");
        press("Show");
        assertThat(visitor.at("dk-reports tbody")).containsText(MARKUP);
    }
}
