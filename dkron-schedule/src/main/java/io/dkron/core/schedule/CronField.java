package io.dkron.core.schedule;

import java.time.DayOfWeek;
import java.time.Month;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A parsed field of a cron expression.
 *
 * @param mask a bit for each matching value
 * @param star whether it contains {@code *} or {@code ?} with no step or step 1, and so does not restrict the day
 * @param interval whether it contains {@code *}, {@code ?} or a step
 */
record CronField(long mask, boolean star, boolean interval) {
    private static final int LONGEST_SHOWN = 80;

    /** The valid values of each field; {@code ~} chooses one of the first {@code hashed} values. */
    enum Range {
        SECOND("second", 0, 59, 60, ""),
        MINUTE("minute", 0, 59, 60, ""),
        HOUR("hour", 0, 23, 24, ""),
        DAY("day of month", 1, 31, 28, ""),
        MONTH("month", 1, 12, 12, " jan feb mar apr may jun jul aug sep oct nov dec"),
        WEEKDAY("day of week", 0, 6, 7, " sun mon tue wed thu fri sat");

        final String title;
        final int min;
        final int max;
        private final int hashed;
        private final String names; // of all values from min on, each after a space

        Range(String title, int min, int max, int hashed, String names) {
            this.title = title;
            this.min = min;
            this.max = max;
            this.hashed = hashed;
            this.names = names;
        }

        /** The number of valid values. */
        int size() {
            return max - min + 1;
        }

        /** The value with this name, written as three letters or in full, in any case. */
        Optional<Integer> named(String text) {
            String name = text.toLowerCase(Locale.ROOT);
            int at = name.length() < 3 ? -1 : names.indexOf(" " + name.substring(0, 3));
            boolean known = at >= 0 && (name.length() == 3 || FULL_NAMES.contains(name));
            return known ? Optional.of(min + at / 4) : Optional.empty();
        }

        /** The name of a value as three upper-case letters. */
        String name(int value) {
            int at = (value - min) * 4 + 1;
            return names.substring(at, at + 3).toUpperCase(Locale.ROOT);
        }
    }

    private static final Set<String> FULL_NAMES = Stream.concat(
                    Stream.of(Month.values()), Stream.of(DayOfWeek.values()))
            .map(each -> each.toString().toLowerCase(Locale.ROOT))
            .collect(Collectors.toUnmodifiableSet());

    /** A field or schedule is invalid. The reason is worded as in Dkron 4. */
    static final class Refusal extends Exception {
        private static final long serialVersionUID = 1L;

        Refusal(String reason) {
            super(reason, null, false, false); // never leaves this package, so it needs no stack trace
        }
    }

    /**
     * Parses a field: items separated by commas, of which empty ones are ignored.
     *
     * @param hash number from which {@code ~} gets its value; not negative
     */
    static CronField parse(String text, Range range, long hash) throws Refusal {
        long mask = 0;
        boolean star = false;
        boolean interval = false;
        for (String item : text.split(",", -1)) {
            if (!item.isEmpty()) {
                CronField part = item(item, range, hash);
                mask |= part.mask;
                star |= part.star;
                interval |= part.interval;
            }
        }
        return new CronField(mask, star, interval);
    }

    /** Whether every value matches. */
    boolean covers(Range range) {
        return mask == bits(range.min, range.max, 1);
    }

    private static CronField item(String item, Range range, long hash) throws Refusal {
        String[] parts = item.split("/", -1);
        if (parts.length > 2) {
            throw new Refusal("too many slashes: " + shown(item));
        }
        boolean stepped = parts.length == 2;
        long step = stepped ? number(parts[1]) : 1;
        String[] ends = parts[0].split("-", -1);
        if (ends.length > 2) {
            throw new Refusal("too many hyphens: " + shown(item));
        }
        boolean star = ends[0].equals("*") || ends[0].equals("?");
        boolean hashed = ends[0].equals("~");
        if ((ends.length == 2 && (star || hashed)) || (!hashed && item.indexOf('~') >= 0)) {
            throw new Refusal((star ? ends[0] : "~") + " takes no range: " + shown(item));
        }
        if (step == 0) {
            throw new Refusal("step of range should be a positive number: " + shown(item));
        }
        long first = star ? range.min : hashed ? start(range, hash, stepped, step) : value(ends[0], range);
        long last =
                star || (stepped && ends.length == 1) ? range.max : ends.length == 2 ? value(ends[1], range) : first;
        check(first, last, range, item);
        return new CronField(bits(first, last, step), star && step == 1, star || stepped);
    }

    private static void check(long first, long last, Range range, String item) throws Refusal {
        if (first < range.min) {
            throw new Refusal("beginning of range (" + first + ") below minimum (" + range.min + "): " + shown(item));
        }
        if (last > range.max) {
            throw new Refusal("end of range (" + last + ") above maximum (" + range.max + "): " + shown(item));
        }
        if (first > last) {
            String round = item.indexOf('/') >= 0 || last < range.min
                    ? ""
                    : "; to continue past the end, write " + first + "-" + range.max + "," + range.min + "-" + last;
            throw new Refusal(
                    "beginning of range (" + first + ") beyond end of range (" + last + "): " + shown(item) + round);
        }
    }

    /** The first value of {@code ~} or {@code ~/n}. If the step exceeds the range, it is the only value. */
    private static long start(Range range, long hash, boolean stepped, long step) {
        boolean within = stepped && step <= range.max - range.min + 1;
        return range.min + hash % (within ? step : range.hashed);
    }

    private static long value(String text, Range range) throws Refusal {
        int name = text.length() == 3 ? range.names.indexOf(" " + text.toLowerCase(Locale.ROOT)) : -1;
        return name >= 0 ? range.min + name / 4 : number(text);
    }

    private static long number(String text) throws Refusal {
        try {
            if (text.chars().allMatch(c -> c < 0x80)) {
                long value = Long.parseLong(text);
                if (value >= 0) {
                    return value;
                }
            }
            throw new Refusal("failed to parse int from " + shown(text) + ": not a number");
        } catch (NumberFormatException notOne) { // the refusal shows the text
            throw new Refusal("failed to parse int from " + shown(text) + ": not a number");
        }
    }

    /** A whole number of one to nine digits, or -1. */
    static int digits(String text) {
        boolean digits = !text.isEmpty() && text.length() <= 9 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return digits ? Integer.parseInt(text) : -1;
    }

    private static long bits(long first, long last, long step) {
        long mask = 0;
        for (long value = first; value <= last; value += step) {
            mask |= 1L << value;
            if (step > last) {
                break; // also keeps the sum from overflowing
            }
        }
        return mask;
    }

    /** The text for a message, shortened if it is long. */
    static String shown(String text) {
        return text.length() <= LONGEST_SHOWN ? text : text.substring(0, LONGEST_SHOWN) + "…";
    }
}
