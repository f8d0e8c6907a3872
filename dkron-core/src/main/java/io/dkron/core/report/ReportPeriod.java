package io.dkron.core.report;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.temporal.TemporalAdjusters;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The length of a row in a report over time. Weeks begin on Monday. */
public enum ReportPeriod {
    DAY,
    WEEK,
    MONTH;

    /** By its lowercase name. */
    public static Optional<ReportPeriod> parse(String text) {
        return Arrays.stream(values())
                .filter(period -> period.name().toLowerCase(Locale.ROOT).equals(text))
                .findFirst();
    }

    /** The last day of the period that contains this day. */
    LocalDate end(LocalDate day) {
        return switch (this) {
            case DAY -> day;
            case WEEK -> day.with(TemporalAdjusters.nextOrSame(DayOfWeek.SUNDAY));
            case MONTH -> day.with(TemporalAdjusters.lastDayOfMonth());
        };
    }
}
