package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.options.ColorScheme;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Distribution;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every page in every size and colour: readable for all, no complaint of the browser, no sideways scrolling. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Site.USED)
@WholeRun
class LooksIT {
    private static Api api;
    private static String id;

    @BeforeAll
    static void somethingRuns() {
        api = Site.get().api();
        id = Running.start(api, Shop.CHAINED);
    }

    @AfterAll
    static void nothingRuns() {
        Running.stop(api, Shop.CHAINED, id);
    }

    /** The usual run sees each page on a phone in the dark and on a desk by day; a whole one in every size and colour. */
    private static Stream<Arguments> sights() {
        List<ColorScheme> both = List.of(ColorScheme.LIGHT, ColorScheme.DARK);
        return Distribution.longRuns()
                ? Stream.of(390, 1024, 1920).map(width -> Arguments.of(width, both))
                : Stream.of(
                        Arguments.of(390, List.of(ColorScheme.DARK)), Arguments.of(1024, List.of(ColorScheme.LIGHT)));
    }

    @ParameterizedTest
    @MethodSource("sights")
    void eachPageIsWell(int width, List<ColorScheme> schemes) {
        String failed = api.executions(Shop.FAILED).get(0).get("id").asText();
        List<String> pages = List.of(
                "overview /ui/ [aria-label^='Start delay of'] canvas",
                "jobs /ui/jobs table.jobs tbody tr",
                "reports /ui/reports [aria-labelledby=h-duration] canvas",
                "cluster /ui/cluster table.members tbody tr",
                "api /ui/api#op-createOrUpdateJob #op-createOrUpdateJob .reference-table tr",
                "job /ui/jobs/" + Shop.FAILED + " .log .line",
                "job-of-all /ui/jobs/" + Shop.EVERYWHERE + " .log .line",
                "definition /ui/jobs/" + Shop.RICH + "?tab=definition .definition .json",
                "pipelines /ui/pipelines table.pipelines tbody tr",
                "pipeline /ui/pipelines?job=" + Shop.CHAINED + " .flow-node",
                "execution /ui/jobs/" + Shop.FAILED + "/runs/" + failed + " .log .line",
                "editor-new /ui/jobs/new .editor-form .preview .muted",
                "editor-edit /ui/jobs/" + Shop.RICH + "/edit .group-schedule .next li",
                "nowhere /ui/nope h1");
        try (Visitor visitor = new Visitor(Site.get().follower().url(), width, ColorScheme.LIGHT, "Europe/Berlin")) {
            for (String page : pages) {
                String[] parts = page.split(" ", 3);
                String name = parts[0];
                visitor.open(parts[1]);
                assertThat(visitor.at(parts[2]).first()).isVisible();
                assertThat(visitor.at("#cluster")).containsText("live");
                for (ColorScheme scheme : schemes) {
                    visitor.likes(scheme);
                    if (Distribution.longRuns()) {
                        visitor.photographAll(
                                name + "-" + width + "-" + scheme.name().toLowerCase(Locale.ROOT));
                    }
                    visitor.findsItAccessible();
                }
                visitor.needsNoSidewaysScrolling();
                Assertions.assertThat(visitor.complaintsButRequests()).as(name).isEmpty();
            }
        }
    }
}
