package io.dkron.tests.browser;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.PlaywrightException;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.dkron.tests.support.Namespaces;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The system's Chromium, started on first use and stopped with the test process. Playwright bears one thread at a time:
 * the classes that use it run one after the other.
 */
final class Chromium {
    /** The lock of the classes that use it. */
    static final String ONE_AT_A_TIME = "the browser";

    /** The first needs a third of the processor time of the others: it draws no window. */
    private static final String[] NAMES = {"chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"};

    static final int GIVE_UP_MS = 60_000;
    private static Browser browser;

    private Chromium() {}

    static synchronized Browser get() {
        if (browser == null) {
            Namespaces.impossible(); // the first trial gives this machine an address, which would abort requests
            PlaywrightAssertions.setDefaultAssertionTimeout(GIVE_UP_MS);
            Playwright playwright = startDriver();
            browser = playwright
                    .chromium()
                    .launch(new BrowserType.LaunchOptions()
                            .setExecutablePath(executable())
                            .setHeadless(true)
                            .setArgs(List.of(
                                    "--no-sandbox",
                                    "--disable-gpu",
                                    "--renderer-process-limit=1", // the tabs of a BrowserProfile share one
                                    "--disable-quic",
                                    "--no-first-run",
                                    "--disable-background-networking",
                                    "--disable-component-update",
                                    "--disable-sync")));
        }
        return browser;
    }

    /**
     * Playwright unpacks its driver and runs it at once. A process that another test starts meanwhile holds the file open for writing
     * until its own program is loaded, and Linux refuses to run the driver for that long.
     */
    private static Playwright startDriver() {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(GIVE_UP_MS);
        while (true) {
            try {
                return Playwright.create();
            } catch (PlaywrightException e) {
                if (!String.valueOf(e.getCause()).contains("Text file busy") || System.nanoTime() - deadline > 0) {
                    throw e;
                }
            }
        }
    }

    private static Path executable() {
        Stream<String> places = Stream.concat(
                Optional.ofNullable(System.getenv("DKRON_TEST_CHROMIUM")).stream(),
                Stream.of(NAMES).map(name -> "/usr/bin/" + name));
        return places.map(Path::of)
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException(
                                "no Chromium found: install the package chromium-headless-shell, or name one by DKRON_TEST_CHROMIUM"));
    }
}
