package io.dkron.core.report;

import java.time.LocalDate;
import java.time.YearMonth;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Days in UTC, both ends included. */
public record ReportRange(LocalDate from, LocalDate to, boolean month) {
    /** {@code 30d} up to today, {@code month}, or {@code 2026-11}; empty for other texts, and for days that are not kept. */
    public static Optional<ReportRange> parse(String text, LocalDate today) {
        Optional<ReportRange> range = Optional.empty();
        if (text.matches("[1-9]\\d{0,2}d")) {
            range = Optional.of(
                    new ReportRange(today.minusDays(Integer.parseInt(text.replace("d", "")) - 1L), today, false));
        } else if (text.matches("month|\\d{4}-(0[1-9]|1[0-2])")) {
            YearMonth month = text.equals("month") ? YearMonth.from(today) : YearMonth.parse(text);
            range = Optional.of(
                    new ReportRange(month.atDay(1), Collections.min(List.of(today, month.atEndOfMonth())), true));
        }
        return range.filter(found -> found.isKept(today));
    }

    private boolean isKept(LocalDate today) {
        return !from.isAfter(today) && from.isAfter(today.minusDays(ClosedDays.KEPT));
    }

    /** The month before, or as many days before; empty if they are not kept. */
    public Optional<ReportRange> before(LocalDate today) {
        LocalDate start = month ? from.minusMonths(1) : from.minusDays(ChronoUnit.DAYS.between(from, to) + 1);
        return Optional.of(new ReportRange(start, from.minusDays(1), month)).filter(range -> range.isKept(today));
    }
}
