package io.dkron.agent.executor.http;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.util.Locale;

/** Reads the header {@code Retry-After}: seconds or a date (RFC 9110, 10.2.3). Stateless. */
public final class RetryAfter {
    private static final System.Logger LOG = System.getLogger(RetryAfter.class.getName());
    private static final DateTimeFormatter ASCTIME =
            DateTimeFormatter.ofPattern("EEE MMM [ ]d HH:mm:ss uuuu", Locale.US).withZone(ZoneOffset.UTC);

    private RetryAfter() {}

    /** Rounded up; 0 if it names no time in the future. */
    public static long seconds(String header, Instant now) {
        String text = header.strip();
        if (text.isEmpty()) {
            return 0;
        }
        if (text.matches("\\d+(\\.\\d+)?")) {
            return (long) Math.ceil(Double.parseDouble(text));
        }
        try {
            return Math.max(
                    0, dateFormat(text, now).parse(text, Instant::from).getEpochSecond() - now.getEpochSecond());
        } catch (DateTimeParseException e) {
            LOG.log(System.Logger.Level.DEBUG, "malformed Retry-After ignored", e);
            return 0;
        }
    }

    /** A recipient must accept two obsolete formats too (RFC 9110, 5.6.7). */
    private static DateTimeFormatter dateFormat(String text, Instant now) {
        if (text.matches("\\w+day, .*")) { // RFC 850: its year of two digits is at most 50 years ahead
            return new DateTimeFormatterBuilder()
                    .appendPattern("EEEE, dd-MMM-")
                    .appendValueReduced(
                            ChronoField.YEAR, 2, 2, now.atOffset(ZoneOffset.UTC).getYear() - 49)
                    .appendPattern(" HH:mm:ss 'GMT'")
                    .toFormatter(Locale.US)
                    .withZone(ZoneOffset.UTC);
        }
        return text.matches("\\p{Alpha}{3} .*") ? ASCTIME : DateTimeFormatter.RFC_1123_DATE_TIME;
    }
}
