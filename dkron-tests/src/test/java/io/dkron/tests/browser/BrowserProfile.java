package io.dkron.tests.browser;

import com.google.gson.JsonObject;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ReducedMotion;
import io.dkron.tests.support.Distribution;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;

/**
 * A browser context that successive visitors of one server share. Each gets a new tab without cookies, permissions or local
 * storage, but keeps the cached scripts and the renderer process, which are costly to set up. The whole run shares nothing.
 * Callers hold the lock of {@link Chromium}.
 */
final class BrowserProfile {
    private static final String COUNT_VIOLATIONS = "addEventListener('securitypolicyviolation', "
            + "e => console.error('policy: ' + e.violatedDirective + ' ' + e.blockedURI + ' ' + e.sample))";

    private record Key(String origin, String zone) {}

    private static final Map<Key, BrowserProfile> IDLE = new HashMap<>();

    private final Key key;
    private final BrowserContext context;

    /** Stays open, so that the renderer process does too. */
    private final Page blank;

    private final CDPSession devTools;

    private BrowserProfile(Key key) {
        this.key = key;
        context = Chromium.get()
                .newContext(new Browser.NewContextOptions()
                        // Without a graphics card one running job keeps the browser drawing all the time.
                        .setReducedMotion(Distribution.longRuns() ? ReducedMotion.NO_PREFERENCE : ReducedMotion.REDUCE)
                        .setLocale("en-GB")
                        .setIgnoreHTTPSErrors(true) // certificates are of the tests' own authorities
                        .setTimezoneId(key.zone()));
        context.addInitScript(COUNT_VIOLATIONS);
        blank = context.newPage();
        devTools = context.newCDPSession(blank);
    }

    static BrowserProfile borrow(String url, String zone) {
        URI server = URI.create(url);
        Key key = new Key(server.getScheme() + "://" + server.getAuthority(), zone);
        return IDLE.containsKey(key) ? IDLE.remove(key) : new BrowserProfile(key);
    }

    Page newPage() {
        return context.newPage();
    }

    void giveBack() {
        if (Distribution.longRuns() || IDLE.containsKey(key)) {
            context.close();
            return;
        }
        context.pages().stream().filter(page -> page != blank).forEach(Page::close);
        context.clearCookies();
        context.clearPermissions();
        JsonObject storage = new JsonObject();
        storage.addProperty("origin", key.origin());
        storage.addProperty("storageTypes", "local_storage");
        devTools.send("Storage.clearDataForOrigin", storage);
        IDLE.put(key, this);
    }
}
