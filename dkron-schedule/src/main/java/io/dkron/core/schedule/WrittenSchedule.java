package io.dkron.core.schedule;

import io.dkron.core.schedule.CronField.Range;
import io.dkron.core.schedule.ScheduleParser.FiveFields;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Accepts common ways to write a schedule that {@link ScheduleParser} refuses, if their meaning is clear: Sunday as
 * {@code 7}, {@code SAT-SUN}, {@code Monday}, {@code @Daily}, surrounding white space. They are converted before the
 * job is stored, since the next leader may have an older version, which never fires schedules that it cannot parse.
 * Stateless.
 */
public final class WrittenSchedule {
    private static final int SUNDAY_TOO = 7;
    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}"); // copied from web pages

    private WrittenSchedule() {}

    /** The schedule in the parser's format. Texts that are already valid, or not clear, are returned unchanged. */
    public static String plain(String text, String jobName, FiveFields fiveFields) {
        if (text.isEmpty()
                || ScheduleParser.parse(text, jobName, fiveFields).problems().isEmpty()) {
            return text;
        }
        List<String> words = ScheduleParser.words(INVISIBLE.matcher(text).replaceAll(""));
        if (words.isEmpty()) {
            return ""; // valid for a job with a parent
        }
        String first = words.get(0).toUpperCase(Locale.ROOT);
        if (first.startsWith("TZ=") || first.startsWith("CRON_TZ=")) {
            int value = first.indexOf('=');
            String zone = first.substring(0, value) + words.get(0).substring(value);
            return words.size() == 1 ? zone : zone + " " + rest(words.subList(1, words.size()), fiveFields);
        }
        return rest(words, fiveFields);
    }

    private static String rest(List<String> words, FiveFields fiveFields) {
        return words.get(0).startsWith("@") ? descriptor(words) : fields(words, fiveFields);
    }

    private static String descriptor(List<String> words) {
        String word = words.get(0).toLowerCase(Locale.ROOT);
        List<String> more = words.subList(1, words.size());
        if (more.isEmpty()) {
            return word;
        }
        if (word.equals("@after") && ScheduleParser.hasTime(String.join(" ", more))) {
            return word + " " + timeAndGrace(String.join(" ", more).toUpperCase(Locale.ROOT));
        }
        return switch (word) {
            case "@every", "@after" -> word + " " + String.join("", more); // 1h 30m
            case "@at" -> word + " " + time(more).toUpperCase(Locale.ROOT); // 2030-01-02 03:04:05 +01:00
            default -> word + " " + String.join(" ", more);
        };
    }

    private static String timeAndGrace(String text) {
        int grace = text.indexOf('<');
        return grace <= 0
                ? text
                : time(ScheduleParser.words(text.substring(0, grace))) + " "
                        + text.substring(grace).replace(" ", "");
    }

    private static String time(List<String> words) {
        return words.size() == 1 ? words.get(0) : words.get(0) + "T" + String.join("", words.subList(1, words.size()));
    }

    private static String fields(List<String> words, FiveFields fiveFields) {
        int month = Range.MONTH.ordinal();
        int weekday = Range.WEEKDAY.ordinal();
        boolean five = words.size() == weekday && fiveFields == FiveFields.SECONDS_FIRST;
        if (words.size() != weekday + 1 && !five) {
            return String.join(" ", words);
        }
        List<String> plain = new ArrayList<>(words);
        plain.set(month, items(words.get(month), Range.MONTH));
        if (!five) {
            plain.set(weekday, items(words.get(weekday), Range.WEEKDAY));
        }
        return String.join(" ", plain);
    }

    private static String items(String field, Range range) {
        return Arrays.stream(field.split(",", -1))
                .map(item -> item(item, range))
                .collect(Collectors.joining(","));
    }

    /** One item of a list: a value, or a range with or without a step. */
    private static String item(String item, Range range) {
        String[] parts = item.split("/", -1);
        String[] ends = parts[0].split("-", -1);
        int first = range.named(ends[0]).orElse(number(ends[0], range));
        if (first < 0 || ends.length > 2 || parts.length > 2) {
            return item;
        }
        if (ends.length == 1) {
            // 7/2 is ambiguous: from Sunday on, or only Sunday
            return parts.length == 2
                    ? item
                    : name(first, range, range.named(ends[0]).isPresent());
        }
        int last = range.named(ends[1]).orElse(number(ends[1], range));
        int step = parts.length == 1 ? 1 : CronField.digits(parts[1]);
        if (last < 0 || step < 1) {
            return item;
        }
        boolean names = range.named(ends[0]).isPresent() || range.named(ends[1]).isPresent();
        if (first > last) {
            if (!names) {
                return item; // 5-1 may be a mistake for 1-5
            }
            last += range.size();
        }
        return values(first, last, step, range, names);
    }

    /** The values from first to last. If last is beyond the end of the range, they continue at its start. */
    private static String values(int first, int last, int step, Range range, boolean names) {
        if (step > 1) {
            List<String> each = new ArrayList<>();
            for (int value = first; value <= last; value += step) {
                each.add(name(value, range, names));
            }
            return String.join(",", each);
        }
        if (last <= range.max) {
            return run(first, last, range, names);
        }
        if (last - first + 1 >= range.size()) {
            return run(range.min, range.max, range, names);
        }
        int again = range.min + range.size();
        String from = run(again, last, range, names);
        return first > range.max ? from : run(first, range.max, range, names) + "," + from;
    }

    private static String run(int first, int last, Range range, boolean names) {
        String from = name(first, range, names);
        return first == last ? from : from + "-" + name(last, range, names);
    }

    private static String name(int value, Range range, boolean names) {
        int within = range.min + (value - range.min) % range.size();
        return names ? range.name(within) : Integer.toString(within);
    }

    /** A valid number, including {@value #SUNDAY_TOO} for a weekday; -1 for anything else. */
    private static int number(String text, Range range) {
        int value = CronField.digits(text);
        int most = range == Range.WEEKDAY ? SUNDAY_TOO : range.max;
        return value >= range.min && value <= most ? value : -1;
    }
}
