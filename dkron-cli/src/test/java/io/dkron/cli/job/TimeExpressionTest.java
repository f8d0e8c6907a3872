package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeExpressionTest {
    /** Half past midnight in Berlin, the day after its clocks went back. */
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-10-25T23:30:00Z"), ZoneId.of("Europe/Berlin"));

    @ParameterizedTest
    @CsvSource({
        "yesterday 02:00, 2026-10-25T00:00:00Z",
        "Yesterday at 4:00, 2026-10-25T03:00:00Z",
        "yesterday 02:00 UTC, 2026-10-24T02:00:00Z",
        "today, 2026-10-25T23:00:00Z",
        "tomorrow 06:00:30, 2026-10-27T05:00:30Z",
        "14:30, 2026-10-26T13:30:00Z",
        "2026-07-01 02:00, 2026-07-01T00:00:00Z",
        "2026-07-01T02:00, 2026-07-01T00:00:00Z",
        "2026-07-01T02:00:00-04:00, 2026-07-01T06:00:00Z",
        "2026-07-01T02:00:00.5Z, 2026-07-01T02:00:00.5Z",
        "90m ago, 2026-10-25T22:00:00Z",
        "2d ago, 2026-10-23T23:30:00Z",
        "now, 2026-10-25T23:30:00Z"
    })
    void aTimeIsReadInTheZoneOfTheClock(String typed, Instant expected) {
        assertThat(TimeExpression.parse(typed, CLOCK)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "utc", "last night", "25:00", "2026-02-30", "02:00 +99:00", "-1h ago", "9999999999d ago"})
    void anythingElseIsRefused(String typed) {
        assertThat(TimeExpression.parse(typed, CLOCK)).isEmpty();
    }
}
