package io.dkron.cli.job;

import io.dkron.cli.print.Safe;
import io.dkron.core.time.GoDuration;
import io.dkron.core.time.Rfc3339;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a time as people type it. Stateless. */
final class TimeExpression {
    static final String EXAMPLES =
            "\"yesterday 02:00\", 14:30, \"2026-03-01 02:00\", \"3h ago\" or 2026-03-01T02:00:00Z";

    private static final Pattern LOCAL = Pattern.compile(
            "(yesterday|today|tomorrow|\\d{4}-\\d\\d-\\d\\d)?(?:(?:^|t| +(?:at +)?)(\\d\\d?:\\d\\d(?::\\d\\d)?))?(?: *(utc|z|[+-]\\d\\d:?\\d\\d))?");
    private static final String AGO = " ago";

    private TimeExpression() {}

    /**
     * A day alone means its start, and a time alone means today. Of a time that the zone has twice, the first counts.
     *
     * @param clock the present, and the zone of a time without an offset
     * @return empty if the text is no time
     */
    static Optional<Instant> parse(String typed, Clock clock) {
        String text = typed.strip().toLowerCase(Locale.ROOT);
        if (text.equals("now")) {
            return Optional.of(clock.instant());
        }
        if (text.endsWith(AGO)) {
            return duration(text.substring(0, text.length() - AGO.length())).map(clock.instant()::minus);
        }
        Matcher parts = LOCAL.matcher(text);
        if (!parts.matches() || (parts.group(1) == null && parts.group(2) == null)) {
            return Rfc3339.parse(typed.strip());
        }
        try {
            ZoneId zone = parts.group(3) == null
                    ? clock.getZone()
                    : ZoneId.of(parts.group(3).toUpperCase(Locale.ROOT));
            LocalDate day =
                    day(Objects.requireNonNullElse(parts.group(1), "today"), LocalDate.now(clock.withZone(zone)));
            String time = Objects.requireNonNullElse(parts.group(2), "00:00");
            return Optional.of(day.atTime(LocalTime.parse(time.charAt(1) == ':' ? "0" + time : time))
                    .atZone(zone)
                    .toInstant());
        } catch (DateTimeException outOfRange) { // such as 25:00; the caller reports it
            return Optional.empty();
        }
    }

    /** A positive duration, such as {@code 90m} or {@code 7d}. */
    static Optional<Duration> duration(String text) {
        return GoDuration.parseOrDays(text).filter(duration -> duration.compareTo(Duration.ZERO) > 0);
    }

    static String complaint(String option, String typed) {
        return option + ": must be a time such as " + EXAMPLES + ", not \"" + Safe.text(typed) + "\"";
    }

    private static LocalDate day(String text, LocalDate today) {
        return switch (text) {
            case "yesterday" -> today.minusDays(1);
            case "today" -> today;
            case "tomorrow" -> today.plusDays(1);
            default -> LocalDate.parse(text);
        };
    }
}
