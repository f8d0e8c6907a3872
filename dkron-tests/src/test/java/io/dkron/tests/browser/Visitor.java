package io.dkron.tests.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.deque.html.axecore.args.AxeRunOptions;
import com.deque.html.axecore.playwright.AxeBuilder;
import com.deque.html.axecore.results.Rule;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.dkron.core.testing.LastWords;
import io.dkron.tests.support.Distribution;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Somebody with a browser window of their own; hears every complaint that the browser makes. */
final class Visitor implements AutoCloseable {
    private static final List<String> LEVELS = List.of("wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa");

    /** No test reads them, so the usual run takes them only on request. */
    private static final boolean SCREENSHOTS = Distribution.longRuns() || Boolean.getBoolean("dkron.tests.screenshots");

    final Page page;
    private final String base;
    private final BrowserProfile profile;
    private final List<String> complaints = new ArrayList<>();

    Visitor(String base) {
        this(base, 1280, ColorScheme.LIGHT);
    }

    Visitor(String base, int width, ColorScheme scheme) {
        this(base, width, scheme, "America/New_York");
    }

    /** @param zone of the visitor's clock */
    Visitor(String base, int width, ColorScheme scheme, String zone) {
        this.base = base;
        profile = BrowserProfile.borrow(base, zone);
        page = profile.newPage();
        page.setViewportSize(width, width < 640 ? 844 : width > 1600 ? 1080 : 800);
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
        page.setDefaultTimeout(Chromium.GIVE_UP_MS);
        LastWords.of("the browser", () -> String.join("\n", complaints));
        page.onConsoleMessage(message -> {
            // Another test run may give this machine an address meanwhile; pages ask again.
            if (message.type().equals("error") && !message.text().contains("ERR_NETWORK_CHANGED")) {
                complaints.add(message.text() + " at " + message.location());
            }
        });
        page.onPageError(error -> complaints.add("uncaught: " + error));
    }

    /** Goes to an address below the server. */
    Visitor open(String path) {
        page.navigate(base + path);
        return this;
    }

    Locator at(String selector) {
        return page.locator(selector);
    }

    /** The row of a job in the list. */
    Locator row(String job) {
        return page.locator("table.jobs tbody tr")
                .filter(new Locator.FilterOptions()
                        .setHas(page.locator(".job-name", new Page.LocatorOptions().setHasText(job))));
    }

    /** Agrees to the question that precedes a manual run, once it names this job or number of jobs. */
    void confirmsRun(String named) {
        at("dialog:has(h2:has-text('Run " + named + " now?')) button[type=submit]")
                .click();
    }

    /** Nothing was blocked by the policy, nothing was thrown, nothing was reported as an error. */
    void heardNoComplaint() {
        assertThat(complaints).isEmpty();
    }

    /** The browser will complain of a request that fails; such complaints are expected from here on. */
    void forgetComplaints() {
        complaints.clear();
    }

    /** Complaints so far, but for requests that were answered with an error or not at all. */
    List<String> complaintsButRequests() {
        return complaints.stream()
                .filter(c -> !c.startsWith("Failed to load resource"))
                .toList();
    }

    /** No violation of level A or AA. */
    void findsItAccessible() {
        List<Rule> violations = analysis().withTags(LEVELS).analyze().getViolations();
        assertThat(violations.stream().map(v -> v.getId() + ": " + v.getNodes()).toList())
                .as(page.url())
                .isEmpty();
    }

    /**
     * The usual run checks the same rules for a third of the cost. It describes nothing that passed, and opens no second
     * window, which only frames of other sites need.
     */
    private AxeBuilder analysis() {
        if (Distribution.longRuns()) {
            return new AxeBuilder(page);
        }
        AxeRunOptions options = new AxeRunOptions();
        options.setResultTypes(List.of("violations"));
        return new AxeBuilder(page).options(options).setLegacyMode(true);
    }

    /** The page is not wider than the window. */
    void needsNoSidewaysScrolling() {
        assertThat(page.evaluate("document.documentElement.scrollWidth - innerWidth"))
                .as(page.url())
                .isEqualTo(0);
    }

    /** The colours that the system asks for, from now on. */
    Visitor likes(ColorScheme scheme) {
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
        return this;
    }

    /** Keeps a picture of the window beside the test reports. */
    void photograph(String name) {
        if (SCREENSHOTS) {
            page.screenshot(new Page.ScreenshotOptions().setPath(kept(name)));
        }
    }

    /** Keeps a picture of the whole page, however long it is. */
    void photographAll(String name) {
        if (SCREENSHOTS) {
            page.screenshot(new Page.ScreenshotOptions().setPath(kept(name)).setFullPage(true));
        }
    }

    static Path kept(String name) {
        return Distribution.root().resolve("dkron-tests/target/screenshots").resolve(name + ".png");
    }

    @Override
    public void close() {
        if (page.isClosed()) {
            return; // the profile may have another visitor by now
        }
        page.unrouteAll(); // else a poll that a test answers while the window closes fails the close
        profile.giveBack();
    }
}
