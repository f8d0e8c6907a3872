package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.ColorScheme;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Node;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** What a job says about itself: description and links on its page, and metadata as a filter of the list. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Site.USED)
class JobDescriptionIT {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    private final Node server = Site.get().follower();
    private final Api api = server.api();
    private final Jobs jobs = new Jobs(api);
    private final Visitor visitor = new Visitor(server.url());

    @AfterEach
    void close() {
        visitor.close();
        jobs.close();
    }

    @Test
    void thePageShowsDescriptionAndLinksAsTextAndTheEditorKeepsThem() {
        ObjectNode job = job("about-pay", "billing", "1")
                .put(
                        "description",
                        "Sends the salaries to the bank.\nDo not run it twice. " + MARKUP + "\n3\n4\nLast line");
        job.putArray("links").addObject().put("title", "Runbook").put("url", "https://wiki.example/pay?a=1&b=2");
        job.withArray("links").addObject().put("title", MARKUP).put("url", "http://logs.example:3000");
        jobs.save(job);

        visitor.open("/ui/jobs/about-pay");
        Locator about = visitor.at(".job-about");
        assertThat(about).containsText(MARKUP);
        assertThat(about.locator("img")).hasCount(0);
        assertThat(about.locator("a")).hasText(new String[] {"Runbook", MARKUP});
        assertThat(about.locator("a").first()).hasAttribute("href", "https://wiki.example/pay?a=1&b=2");
        assertThat(about.locator("a").first()).hasAttribute("rel", "noopener noreferrer");
        assertThat(about).not().containsText("Last line");
        visitor.findsItAccessible();
        visitor.photograph("job-description");
        about.locator("button").click();
        assertThat(about).containsText("Last line");

        visitor.open("/ui/jobs/about-pay/edit#general");
        visitor.page.getByLabel("Display name").first().fill("Salaries");
        visitor.at("text='Save'").first().click();
        assertThat(visitor.at("h1")).hasText("Salaries");
        JsonNode saved = api.job("about-pay");
        assertThat(saved.get("description")).isEqualTo(job.get("description"));
        assertThat(saved.get("links").toString()).isEqualTo(job.get("links").toString());
        visitor.heardNoComplaint();

        try (Visitor phone = new Visitor(server.url(), 390, ColorScheme.DARK)) {
            assertThat(phone.open("/ui/jobs/about-pay").at(".job-links")).isVisible();
            phone.needsNoSidewaysScrolling();
            phone.photograph("job-description-phone");
        }
    }

    @WholeRun
    @Test
    void theListFiltersByMetadataAndKeepsTheFilterInItsAddress() {
        jobs.save(job("about-a", "pay & bill", "1"));
        jobs.save(job("about-b", "pay & bill", "2"));
        jobs.save(job("about-c", "data", "1"));
        Locator rows = visitor.at("table.jobs tbody tr");

        visitor.open("/ui/jobs/about-a").at("a.pair:has-text('squad')").click();
        assertThat(rows).hasCount(2);
        visitor.at(".metadata-filter input").fill("tier = 1");
        visitor.page.keyboard().press("Enter");
        assertThat(rows).hasCount(1);
        assertThat(visitor.page).hasURL(Pattern.compile("metadata%5Btier%5D=1$"));
        visitor.page.reload();
        assertThat(visitor.row("about-a")).isVisible();
        assertThat(rows).hasCount(1);
        visitor.findsItAccessible();
        visitor.photograph("jobs-metadata");
        try (Visitor phone = new Visitor(server.url(), 390, ColorScheme.DARK)) {
            assertThat(phone.open("/ui/jobs?metadata[squad]=data").row("about-c"))
                    .isVisible();
            phone.needsNoSidewaysScrolling();
            phone.photograph("jobs-metadata-phone");
        }

        visitor.page.getByLabel("Remove the filter tier=1").click();
        assertThat(rows).hasCount(2);
        visitor.at("text='Clear'").click();
        assertThat(visitor.page).hasURL(Pattern.compile("/ui/jobs$"));
        visitor.heardNoComplaint();
    }

    private static ObjectNode job(String name, String squad, String tier) {
        ObjectNode job = Api.shell(name, "@manually", "true");
        job.putObject("metadata").put("squad", squad).put("tier", tier);
        return job;
    }
}
