package io.dkron.core.time;

import java.time.Duration;
import java.time.Period;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses ISO 8601 durations such as {@code P1DT2H}. As in Dkron, a year has 365 days and a month 30. Stateless. */
public final class IsoDuration {
    // Period and Duration each read one half, and would both accept signs.
    private static final Pattern PARTS = Pattern.compile("P([0-9YMWD]*)(?:T([0-9.HMS]*))?");

    private IsoDuration() {}

    /** The duration, never negative; empty if the text is not one. */
    public static Optional<Duration> parse(String text) {
        Matcher parts = PARTS.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String date = parts.group(1);
        String time = Optional.ofNullable(parts.group(2)).orElse("");
        if (date.isEmpty() && time.isEmpty()) {
            return Optional.empty();
        }
        try {
            Period days = date.isEmpty() ? Period.ZERO : Period.parse("P" + date);
            Duration rest = time.isEmpty() ? Duration.ZERO : Duration.parse("PT" + time);
            return Optional.of(rest.plusDays(365L * days.getYears() + 30L * days.getMonths() + days.getDays()));
        } catch (DateTimeParseException | ArithmeticException e) { // the caller reports it
            return Optional.empty();
        }
    }
}
