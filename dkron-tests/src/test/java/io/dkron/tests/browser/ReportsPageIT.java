package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.ColorScheme;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The charts and rankings of the reports, for a month of a company's jobs. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Company.USED)
class ReportsPageIT {
    private final Api api = Company.get().server().api();
    private final Visitor visitor = new Visitor(Company.get().server().url(), 1440, ColorScheme.LIGHT);

    @AfterEach
    void gone() {
        try (visitor) {
            visitor.heardNoComplaint();
        }
    }

    @Test
    void whichJobsGotSlowerIsOneClickFromTheOverview() {
        visitor.open("/ui/").at(".rail a[href='/ui/reports']").click();
        Locator slower = visitor.at("[aria-labelledby=h-slower] li");
        assertThat(slower.first()).isVisible();
        // Durations vary at random, so another job may follow them by a small margin.
        assertThat(slower.locator("a").allTextContents().stream().limit(CompanyHistory.SLOWER.size()))
                .containsExactlyInAnyOrderElementsOf(CompanyHistory.SLOWER);
        assertThat(slower.first()).containsText(Pattern.compile("\\d+% slower from .+ to .+"));
        assertThat(visitor.at("[aria-labelledby=h-unreliable] li a").first())
                .hasText(api.get("/v1/reports?range=7d")
                        .json()
                        .at("/rows/0/name")
                        .asText());
    }

    @WholeRun
    @Test
    void aPointOfAChartHasItsFiguresAndLeadsToItsRuns() {
        JsonNode first = api.get("/v1/reports?range=7d&group=day").json().at("/rows/0");
        visitor.open("/ui/reports");
        Locator chart = visitor.at("[aria-labelledby=h-success] .chart:has(canvas)");
        chart.press("Home");
        assertThat(chart.locator(".chart-tip")).containsText(": " + first.path("failed") + " failed");
        chart.press("Enter");
        assertThat(visitor.page).hasURL(Pattern.compile(".*/ui/runs\\?range=\\d+-\\d+"));
    }

    @Test
    void unknownOrdersAndGroupsAreRefused() {
        assertThat(api.get("/v1/reports?sort=speed").text()).contains("reliability or slowdown");
        assertThat(api.get("/v1/reports?group=year").status()).isEqualTo(400);
    }
}
