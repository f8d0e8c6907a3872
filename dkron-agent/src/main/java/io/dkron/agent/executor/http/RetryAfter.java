package io.dkron.agent.executor.http;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;

/** Reads the header {@code Retry-After}: seconds or a date (RFC 9110, 10.2.3). Stateless. */
public final class RetryAfter {
    private static final System.Logger LOG = System.getLogger(RetryAfter.class.getName());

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
                    0,
                    DateTimeFormatter.RFC_1123_DATE_TIME
                                    .parse(text, Instant::from)
                                    .getEpochSecond()
                            - now.getEpochSecond());
        } catch (DateTimeParseException e) {
            LOG.log(System.Logger.Level.DEBUG, "malformed Retry-After ignored", e);
            return 0;
        }
    }
}
