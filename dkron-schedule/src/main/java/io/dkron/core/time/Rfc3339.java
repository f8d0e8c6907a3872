package io.dkron.core.time;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.Year;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Instants as RFC 3339 text, formatted as in Go: in UTC with {@code Z}, and up to 9 fraction digits without trailing
 * zeros.
 *
 * <p>Some clients of Dkron compare times as text. {@code DateTimeFormatter} can give the same texts, but makes writing
 * a job a third slower (2.7 instead of 2.0 µs), and reading a stored one twice as slow. Stateless, safe from any
 * thread.
 */
public final class Rfc3339 {
    /** Go's zero time, {@code 0001-01-01T00:00:00Z}; means "none" in fields that cannot be null. */
    public static final Instant ZERO = Instant.ofEpochSecond(-62_135_596_800L);

    /** The length of the longest text that is written. */
    public static final int MOST_BYTES = 30;

    private static final byte[] LONGEST_FORM = "0000-00-00T00:00:00.000000000Z".getBytes(StandardCharsets.US_ASCII);
    private static final int DATE_AND_TIME = "2006-01-02T15:04:05".length();
    private static final int HTML_LENGTH = "2006-01-02T15:04".length();
    private static final int SECONDS_PER_DAY = 86_400;
    private static final int NANO_DIGITS = 9;

    private static final int LONGEST = 80;
    private static final Pattern WRITTEN = Pattern.compile(
            "(\\d{4}-\\d\\d-\\d\\d)[Tt ](\\d\\d:\\d\\d:\\d\\d(?:[.,]\\d+)?) ?(?:[Zz]|([+-]\\d\\d):?(\\d\\d))");

    private Rfc3339() {}

    /**
     * Parses {@code yyyy-mm-ddThh:mm:ss[.fraction](Z|±hh:mm)}. As in Go, the fraction may start with {@code .} or
     * {@code ,}, digits after the ninth are ignored, {@code T} and {@code Z} must be upper case, and there is no second
     * 60.
     *
     * @return the instant; empty if the text has another format, the date does not exist, or the year in UTC is not
     *     0000 to 9999
     */
    public static Optional<Instant> parse(String text) {
        if (text.length() <= DATE_AND_TIME) {
            return Optional.empty();
        }
        long local = localSecond(text);
        int second = secondOf(text);
        int at = DATE_AND_TIME;
        int nanos = 0;
        if (text.charAt(at) == '.' || text.charAt(at) == ',') {
            int from = ++at;
            while (at < text.length() && isDigit(text.charAt(at))) {
                if (at - from < NANO_DIGITS) {
                    nanos = nanos * 10 + digit(text, at);
                }
                at++;
            }
            if (at == from) {
                return Optional.empty();
            }
            for (int seen = at - from; seen < NANO_DIGITS; seen++) {
                nanos *= 10;
            }
        }
        int offset = offsetSeconds(text, at);
        if (local == Long.MIN_VALUE || second < 0 || offset == Integer.MIN_VALUE) {
            return Optional.empty();
        }
        return within(local + second - offset, nanos);
    }

    /**
     * As {@link #parse}, but also accepts {@code yyyy-mm-ddThh:mm} as UTC, which an HTML date input sends, as Dkron
     * does in {@code starts_at}, {@code expires_at}, {@code last_success} and {@code last_error}. And it accepts what
     * people and YAML write: a space for the {@code T} or before the offset, lower case, and an offset without colon.
     */
    public static Optional<Instant> parseLenient(String written) {
        String text = written.strip();
        if (text.length() > LONGEST) {
            return Optional.empty();
        }
        Optional<Instant> exact = parse(text); // as all stored times are
        if (exact.isPresent()) {
            return exact;
        }
        Matcher parts = WRITTEN.matcher(text);
        if (parts.matches()) {
            String offset = Optional.ofNullable(parts.group(3)).orElse("");
            text = parts.group(1) + "T" + parts.group(2) + (offset.isEmpty() ? "Z" : offset + ":" + parts.group(4));
        }
        if (text.length() == HTML_LENGTH) {
            long local = localSecond(text);
            return local == Long.MIN_VALUE ? Optional.empty() : within(local, 0);
        }
        return parse(text);
    }

    /**
     * Writes the instant in UTC; {@link #parse} reads it back exactly.
     *
     * @throws IllegalArgumentException outside the years 0000 to 9999
     */
    public static String format(Instant instant) {
        byte[] text = new byte[MOST_BYTES];
        return new String(text, 0, write(instant, text), StandardCharsets.US_ASCII);
    }

    /** As {@link #format}, at the end of {@code out}, which is returned. */
    public static StringBuilder append(StringBuilder out, Instant instant) {
        return out.append(format(instant));
    }

    /**
     * As {@link #format}, in ASCII.
     *
     * @param out of {@link #MOST_BYTES} or more
     * @return how many bytes were written, from its start
     */
    public static int write(Instant instant, byte[] out) {
        long epochSecond = instant.getEpochSecond();
        if (!InputLimits.isStorable(epochSecond)) {
            throw new IllegalArgumentException("the year must be 0000 to 9999: " + instant);
        }
        LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(epochSecond, SECONDS_PER_DAY));
        int second = Math.floorMod(epochSecond, SECONDS_PER_DAY);
        int year = date.getYear();
        int nanos = instant.getNano();
        System.arraycopy(LONGEST_FORM, 0, out, 0, MOST_BYTES);
        four(out, 0, year);
        two(out, 5, date.getMonthValue());
        two(out, 8, date.getDayOfMonth());
        two(out, 11, second / 3600);
        two(out, 14, second / 60 % 60);
        two(out, 17, second % 60);
        int end = nanos == 0 ? DATE_AND_TIME : fraction(out, nanos);
        out[end] = 'Z';
        return end + 1;
    }

    private static Optional<Instant> within(long epochSecond, int nanos) {
        return InputLimits.isStorable(epochSecond)
                ? Optional.of(Instant.ofEpochSecond(epochSecond, nanos))
                : Optional.empty();
    }

    /** The local time {@code yyyy-mm-ddThh:mm} at the start of the text, in seconds; MIN_VALUE if it is invalid. */
    private static long localSecond(String text) {
        int year = number(text, 0, 4);
        int month = number(text, 5, 2);
        int day = number(text, 8, 2);
        int hour = number(text, 11, 2);
        int minute = number(text, 14, 2);
        boolean marks =
                text.charAt(4) == '-' && text.charAt(7) == '-' && text.charAt(10) == 'T' && text.charAt(13) == ':';
        boolean ranges = year >= 0
                && month >= 1
                && month <= 12
                && day >= 1
                && day <= Month.of(month).length(Year.isLeap(year))
                && hour >= 0
                && hour <= 23
                && minute >= 0
                && minute <= 59;
        if (!marks || !ranges) {
            return Long.MIN_VALUE;
        }
        return LocalDate.of(year, month, day).toEpochDay() * SECONDS_PER_DAY + hour * 3600L + minute * 60L;
    }

    private static int secondOf(String text) {
        int second = number(text, 17, 2);
        return text.charAt(16) == ':' && second <= 59 ? second : -1;
    }

    /** The offset at the end of the text, in seconds; MIN_VALUE if it is invalid. */
    private static int offsetSeconds(String text, int at) {
        if (at == text.length() - 1 && text.charAt(at) == 'Z') {
            return 0;
        }
        if (at != text.length() - "+00:00".length() || text.charAt(at + 3) != ':') {
            return Integer.MIN_VALUE;
        }
        char sign = text.charAt(at);
        int hours = number(text, at + 1, 2);
        int minutes = number(text, at + 4, 2);
        if ((sign != '+' && sign != '-') || hours < 0 || hours > 23 || minutes < 0 || minutes > 59) {
            return Integer.MIN_VALUE;
        }
        int seconds = hours * 3600 + minutes * 60;
        return sign == '+' ? seconds : -seconds;
    }

    private static int number(String text, int at, int digits) {
        int value = 0;
        for (int i = at; i < at + digits; i++) {
            char c = text.charAt(i);
            if (!isDigit(c)) {
                return -1;
            }
            value = value * 10 + (c - '0');
        }
        return value;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static int digit(String text, int at) {
        return text.charAt(at) - '0';
    }

    private static void two(byte[] out, int at, int value) {
        int tens = value / 10;
        out[at] = (byte) ('0' + tens);
        out[at + 1] = (byte) ('0' + value - 10 * tens);
    }

    private static void four(byte[] out, int at, int value) {
        int hundreds = value / 100;
        two(out, at, hundreds);
        two(out, at + 2, value - 100 * hundreds);
    }

    /** @return where it ends, without trailing zeros */
    private static int fraction(byte[] out, int nanos) {
        int at = DATE_AND_TIME + 1;
        out[at] = (byte) ('0' + nanos / 100_000_000);
        four(out, at + 1, nanos / 10_000 % 10_000);
        four(out, at + 5, nanos % 10_000);
        int end = at + NANO_DIGITS;
        while (out[end - 1] == '0') {
            end--;
        }
        return end;
    }
}
