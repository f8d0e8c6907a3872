package io.dkron.server.calendar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.schedule.WorkCalendar;
import java.time.LocalDate;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ICalendarFileTest {
    private static Map<String, Object> read(String event) {
        String text = "BEGIN:VCALENDAR VERSION:2.0 BEGIN:VEVENT UID:1 "
                + event.replace("&", "END:VEVENT BEGIN:VEVENT UID:1") + " END:VEVENT END:VCALENDAR";
        return Json.readObject(WorkCalendar.of(
                        "c", new ICalendarFile(text.replace(" ", "\r\n"), LocalDate.of(2026, 6, 1)).fields())
                .json());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    DTSTART;VALUE=DATE:20261003 DTEND;VALUE=DATE:20261004 | [2026-10-03][]
    DTSTART;VALUE=DATE:19701225 RRULE:FREQ=YEARLY | [12-25][]
    DTSTART;VALUE=DATE:20261224 DURATION:P3D | [][{from=2026-12-24, to=2026-12-26}]
    DTSTART;VALUE=DATE:20251127 RRULE:FREQ=YEARLY;BYMONTH=11;BYDAY=4TH;COUNT=4 EXDATE;VALUE=DATE:20271125 | [2026-11-26, 2028-11-23][]
    DTSTART:20260701 RRULE:FREQ=DAILY;COUNT=2 & RECURRENCE-ID:20260702 DTSTART:20260709 | [2026-07-01, 2026-07-09][]
    DTSTART:20260701 & DTSTART:20260702 STATUS:CANCELLED | [2026-07-01][]
    DTSTART:20260701T220000 DURATION:PT3H | [][{from=2026-07-01T22:00, to=2026-07-02T01:00}]
    DTSTART:20260701T220000Z DURATION:PT1H | [][{from=2026-07-01T22:00:00Z, to=2026-07-01T23:00:00Z}]
    DTSTART;TZID=Europe/Berlin:20251001T100000 DURATION:PT1H RRULE:FREQ=MONTHLY;COUNT=4 | [][{from=2026-01-01T09:00:00Z, to=2026-01-01T10:00:00Z}]""")
    void eventsBecomeDaysAndRanges(String event, String expected) {
        assertThat("" + read(event).get("days") + read(event).get("ranges")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "SUMMARY:a, without DTSTART",
        "DTSTART:soon, wrong DTSTART",
        "DTSTART:20200101, no event",
        "DTSTART;TZID=Mars:20260701T100000 DURATION:PT1H, zone",
        "DTSTART:20260101T000000Z DURATION:PT1S RRULE:FREQ=MINUTELY, too often"
    })
    void whatCannotBeReadIsRefused(String event, String reason) {
        assertThatThrownBy(() -> read(event))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining(reason);
    }
}
