package io.dkron.core.time;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Durations as Go writes them: {@code 90m}, {@code 1h30m}, {@code 1.5s}, {@code -2ms}.
 *
 * <p>The format is an optional sign, then one or more numbers with units, without spaces. A number may have a fraction
 * ({@code .5s}, {@code 1.s}). Units are {@code ns}, {@code us} (also {@code µs} with U+00B5 or U+03BC), {@code ms},
 * {@code s}, {@code m} and {@code h}; there are no days. {@code 0} needs no unit. The value is a signed 64-bit number
 * of nanoseconds, so at most 2562047h47m16.854775807s. Stateless, safe from any thread.
 */
public final class GoDuration {
    /** The longest duration in Go. */
    public static final Duration MAX = Duration.ofNanos(Long.MAX_VALUE);

    private static final int NANOS_PER_SECOND = 1_000_000_000;
    private static final int MOST_SHOWN = 80;
    private static final Pattern DAYS = Pattern.compile(
            "(?<sign>[+-]?)(?<days>\\d{1,6}(?:\\.\\d{1,6})?)d(?:(?<hours>\\d{1,7})h)?(?<rest>(?:\\d.*)?)");

    private GoDuration() {}

    /** The duration; empty if the text is invalid. */
    public static Optional<Duration> parse(String text) {
        return parse(text, reason -> {});
    }

    /**
     * The duration. Empty if the text is invalid, after one call of {@code complain} with Go's message, such as
     * {@code unknown unit "d" in duration "1d"}.
     */
    public static Optional<Duration> parse(String text, Consumer<String> complain) {
        Reader reader = new Reader(text);
        Optional<Duration> value = reader.read();
        if (value.isEmpty()) {
            complain.accept(reader.reason + " \"" + shown(text) + "\"");
        }
        return value;
    }

    /** The text for a message, shortened if it is long. */
    private static String shown(String text) {
        return text.length() <= MOST_SHOWN ? text : text.substring(0, MOST_SHOWN) + "…";
    }

    /**
     * Formats a duration as Go does: {@code 1h0m0s}, {@code 1m30s}, {@code 1.5s}, {@code 250ms}, {@code 0s}.
     * {@link #parse} reads it back exactly if it is within Go's range.
     */
    public static String format(Duration duration) {
        if (duration.isZero()) {
            return "0s";
        }
        StringBuilder out = new StringBuilder(24);
        Duration size = duration;
        if (duration.isNegative()) {
            out.append('-');
            size = duration.negated();
        }
        long seconds = size.getSeconds();
        int nanos = size.getNano();
        if (seconds == 0) {
            return belowSecond(out, nanos).toString();
        }
        if (seconds >= 3600) {
            out.append(seconds / 3600).append('h');
        }
        if (seconds >= 60) {
            out.append(seconds / 60 % 60).append('m');
        }
        out.append(seconds % 60);
        return fraction(out, nanos, NANOS_PER_SECOND).append('s').toString();
    }

    private static StringBuilder belowSecond(StringBuilder out, int nanos) {
        if (nanos < 1_000) {
            return out.append(nanos).append("ns");
        }
        if (nanos < 1_000_000) {
            return fraction(out.append(nanos / 1_000), nanos % 1_000, 1_000).append("µs");
        }
        return fraction(out.append(nanos / 1_000_000), nanos % 1_000_000, 1_000_000)
                .append("ms");
    }

    private static StringBuilder fraction(StringBuilder out, int part, int whole) {
        if (part == 0) {
            return out;
        }
        out.append('.');
        int rest = part;
        for (int unit = whole / 10; rest > 0; unit /= 10) {
            out.append((char) ('0' + rest / unit));
            rest %= unit;
        }
        return out;
    }

    /** Parses one text. Uses negative sums, since the smallest duration in Go has no positive counterpart. */
    private static final class Reader {
        private static final String INVALID = "invalid duration";

        private final String text;
        private int at;
        private long sum; // of nanoseconds, never positive
        private String reason = INVALID;

        Reader(String text) {
            this.text = text;
        }

        Optional<Duration> read() {
            boolean negative = text.startsWith("-");
            if (negative || text.startsWith("+")) {
                at = 1;
            }
            if (text.substring(at).equals("0")) {
                return Optional.of(Duration.ZERO);
            }
            if (at == text.length()) {
                return Optional.empty();
            }
            try {
                while (at < text.length()) {
                    if (!pair()) {
                        return Optional.empty();
                    }
                }
                return Optional.of(Duration.ofNanos(negative ? sum : Math.negateExact(sum)));
            } catch (ArithmeticException tooLarge) { // any of the steps above may overflow
                reason = INVALID;
                return Optional.empty();
            }
        }

        private boolean pair() {
            int from = at;
            long whole = 0;
            while (isDigit()) {
                whole = Math.addExact(Math.multiplyExact(whole, 10), text.charAt(at++) - '0');
            }
            int digits = at - from;
            long part = 0;
            double scale = 1;
            if (at < text.length() && text.charAt(at) == '.') {
                at++;
                boolean exact = true; // further digits cannot change the result by a nanosecond
                for (; isDigit(); at++, digits++) {
                    exact = exact && part <= (Long.MAX_VALUE - 9) / 10;
                    if (exact) {
                        part = part * 10 + (text.charAt(at) - '0');
                        scale *= 10;
                    }
                }
            }
            if (digits == 0) {
                return false;
            }
            long unit = unit();
            if (unit == 0) {
                return false;
            }
            long nanos = Math.multiplyExact(-whole, unit);
            sum = Math.addExact(sum, Math.subtractExact(nanos, (long) (part * (unit / scale))));
            return true;
        }

        private long unit() {
            int from = at;
            while (at < text.length() && text.charAt(at) != '.' && !isDigit()) {
                at++;
            }
            String name = text.substring(from, at);
            return switch (name) {
                case "ns" -> 1;
                case "us", "\u00b5s", "\u03bcs" -> 1_000;
                case "ms" -> 1_000_000;
                case "s" -> NANOS_PER_SECOND;
                case "m" -> 60L * NANOS_PER_SECOND;
                case "h" -> 3_600L * NANOS_PER_SECOND;
                default -> {
                    reason = name.isEmpty()
                            ? "missing unit in duration"
                            : "unknown unit \"" + shown(name) + "\" in duration";
                    yield 0;
                }
            };
        }

        private boolean isDigit() {
            return at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9';
        }
    }

    /** As {@link #parse(String)}, or a number of days of 24 hours, such as {@code 3d}. */
    public static Optional<Duration> parseOrDays(String text) {
        return text.matches("\\d{1,5}d")
                ? Optional.of(Duration.ofDays(Long.parseLong(text.replace("d", ""))))
                : parse(text);
    }

    /**
     * Writes leading days as hours, which every release can parse: {@code 36h30m} for {@code 1d12h30m}. Any other text
     * stays as it is, valid or not.
     */
    public static String daysAsHours(String text) {
        Matcher parts = DAYS.matcher(text);
        if (!parts.matches()) {
            return text;
        }
        BigDecimal hours = new BigDecimal(parts.group("days"))
                .multiply(BigDecimal.valueOf(24))
                .add(new BigDecimal(Objects.requireNonNullElse(parts.group("hours"), "0")));
        return parts.group("sign") + hours.stripTrailingZeros().toPlainString() + "h" + parts.group("rest");
    }
}
