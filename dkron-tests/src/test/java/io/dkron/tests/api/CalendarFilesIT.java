package io.dkron.tests.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Api.Answer;
import io.dkron.tests.support.SharedServer;
import io.dkron.tests.support.Workbench;
import java.time.Year;
import java.time.ZoneOffset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Each reader of calendars works inside the application server. Their details have unit tests. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class CalendarFilesIT {
    private static final String PATH = "/v1/calendars/calendar-files";

    @RegisterExtension
    final Workbench bench = new Workbench();

    private final Api api = bench.api();

    @AfterEach
    void delete() {
        api.delete(PATH);
    }

    private Answer put(String body) {
        return api.send("PUT", PATH, body.getBytes(UTF_8));
    }

    @Test
    void holidaysAreCheckedSavedAndShownByYear() {
        String body = "{\"holidays\":\"DE-BY\"}";
        JsonNode checked = api.post(PATH + "/validate", body).json();
        assertThat(checked.at("/calendar/holidays").asText()).isEqualTo("DE-BY");
        assertThat(api.get(PATH).status()).isEqualTo(404);
        assertThat(put(body).status()).isEqualTo(201);
        JsonNode shown = api.get(PATH + "?year=2090").json();
        assertThat(shown.path("days")).isEmpty();
        assertThat(shown.path("year").size()).isEqualTo(12);
        assertThat(shown.at("/year/2090-01-06").asText()).isEqualTo("whole");
        assertThat(checked.has("year")).isFalse();
        assertThat(api.post(PATH + "/validate?year=2090", body).json().get("year"))
                .isEqualTo(shown.get("year"));
        assertThat(api.post(PATH + "/validate?year=soon", body).status()).isEqualTo(400);
        assertThat(put("{\"holidays\":\"DE-XX\"}").text()).contains("invalid-calendar", "DE-BY");
    }

    @Test
    void aSpreadsheetAndAnEndlessEventAreSaved() {
        assertThat(put("Name;Datum\nWeihnachten;25.12.2027")
                        .json()
                        .at("/days/0")
                        .asText())
                .isEqualTo("2027-12-25");
        String nightly = """
                BEGIN:VCALENDAR
                BEGIN:VEVENT
                DTSTART;TZID=W. Europe Standard Time:%s0101T010000
                DURATION:PT2H
                RRULE:FREQ=DAILY
                END:VEVENT
                END:VCALENDAR
                """.formatted(Year.now(ZoneOffset.UTC));
        assertThat(put(nightly).json().at("/windows/0/timezone").asText()).isEqualTo("Europe/Berlin");
        assertThat(api.get(PATH + "?year=2500").json().path("year").size()).isEqualTo(365);
    }
}
