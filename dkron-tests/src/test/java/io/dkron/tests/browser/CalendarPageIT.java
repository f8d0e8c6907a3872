package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Editing a calendar by its days. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Site.USED)
class CalendarPageIT {
    private static final String PATH = "/v1/calendars/clicked";
    private final Api api = Site.get().follower().api();
    private final Visitor visitor = new Visitor(Site.get().follower().url());

    @BeforeEach
    void openACalendar() {
        Assertions.assertThat(api.send(
                                "PUT",
                                PATH,
                                "{\"weekdays\":[\"SUN\"],\"days\":[\"2030-03-05\"]}".getBytes(StandardCharsets.UTF_8))
                        .status())
                .isEqualTo(201);
        visitor.open("/ui/calendars?name=clicked&year=2030");
    }

    @AfterEach
    void cleanUp() {
        visitor.close();
        api.delete(PATH);
    }

    private Locator day(String date) {
        return visitor.at("[data-date='" + date + "']");
    }

    private void press(String words) {
        visitor.at("button:text-is('" + words + "')").click();
    }

    @Test
    void daysAreChangedByMouseAndKeyboardAndSavedTogether() {
        day("2030-03-05").click();
        assertThat(day("2030-03-05")).hasAttribute("aria-pressed", "false");
        for (String key : List.of("ArrowDown", "PageDown", "ArrowRight", "Space")) {
            visitor.page.keyboard().press(key);
        }
        assertThat(day("2030-04-13")).isFocused();
        assertThat(day("2030-04-13")).hasAttribute("aria-pressed", "true");
        day("2030-01-06").click(); // a Sunday
        assertThat(visitor.at(".month .day-work")).containsText("6");
        press("Mon");
        assertThat(day("2030-01-07")).hasAttribute("aria-pressed", "true");
        visitor.page.getByLabel("Clicks apply to every year").check();
        day("2030-12-25").click();
        visitor.findsItAccessible();
        press("2031");
        assertThat(day("2031-12-25")).hasAttribute("aria-pressed", "true");
        assertThat(visitor.at(".editor-state")).hasText("5 unsaved changes");
        Assertions.assertThat(api.get(PATH).json().get("days")).hasToString("[\"2030-03-05\"]");

        press("Save changes");
        assertThat(visitor.at(".editor-bar")).isHidden();
        JsonNode saved = api.get(PATH).json();
        Assertions.assertThat(saved.get("days")).hasToString("[\"2030-04-13\",\"12-25\"]");
        Assertions.assertThat(saved.get("work")).hasToString("[\"2030-01-06\"]");
        Assertions.assertThat(saved.get("weekdays")).hasToString("[\"SUN\",\"MON\"]");
        Assertions.assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    /** Outdated holidays come in the same header, but need the data of an older version. */
    @WholeRun
    @Test
    void aWarningAboutTheStoredCalendarIsShownAboveIt() {
        Assertions.assertThat(api.send("PUT", PATH, "{\"holidays\":\"JP\"}".getBytes(StandardCharsets.UTF_8))
                        .status())
                .isEqualTo(200);
        await().atMost(Duration.ofMinutes(1)).until(() -> api.get(PATH).json().has("holidays"));
        visitor.open("/ui/calendars?name=clicked&year=2121");
        assertThat(visitor.at(".stack > .banner")).hasText("holidays are listed from 2000 to 2120");
    }

    @WholeRun
    @Test
    void aChangeBySomebodyElseIsNotOverwritten() {
        day("2030-03-06").click();
        Assertions.assertThat(api.send("PUT", PATH, "{\"days\":[\"2030-03-07\"]}".getBytes(StandardCharsets.UTF_8))
                        .status())
                .isEqualTo(200);
        visitor.page.keyboard().press("Control+s");
        assertThat(visitor.at(".editor-state")).containsText("somebody else changed this calendar");
        assertThat(day("2030-03-06")).hasAttribute("aria-pressed", "true");
        press("Discard");
        assertThat(day("2030-03-07")).hasAttribute("aria-pressed", "true");
        assertThat(visitor.at(".month .day-whole")).hasCount(1);
    }
}
