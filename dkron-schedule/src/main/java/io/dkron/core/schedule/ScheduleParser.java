package io.dkron.core.schedule;

import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import io.dkron.core.schedule.CronField.Range;
import io.dkron.core.schedule.CronField.Refusal;
import io.dkron.core.time.GoDuration;
import io.dkron.core.time.IsoDuration;
import io.dkron.core.time.Rfc3339;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Parses a job's {@code schedule}. Accepts what Dkron 4 does, special days and {@code @after 5m}, with its
 * messages for the others. Stateless,
 * safe from any thread.
 *
 * <p>The format is {@code [TZ=Zone |CRON_TZ=Zone ]} second minute hour day-of-month month day-of-week, or a descriptor
 * that begins with {@code @}, without surrounding white space.
 */
public final class ScheduleParser {
    /** How to treat five fields. In Dkron the first field means seconds, but users may expect minutes. */
    public enum FiveFields {
        /** An error with a hint, as in Dkron 4; for jobs saved in its dialect. */
        REFUSED,
        /** Seconds first, and every day of the week, as in Dkron 1.x; for its dialect and for stored jobs. */
        SECONDS_FIRST
    }

    private static final String PREFIX = "can't parse job schedule: ";
    private static final String AT = "@at ";
    private static final String EVERY = "@every ";
    private static final String AFTER = "@after ";
    private static final Duration MAX_GRACE = Duration.ofNanos(Long.MAX_VALUE); // the range of a Go duration

    private static final Map<String, String> CALENDAR = Map.of(
            "@yearly", "0 0 0 1 1 *",
            "@annually", "0 0 0 1 1 *",
            "@monthly", "0 0 0 1 * *",
            "@weekly", "0 0 0 * * 0",
            "@daily", "0 0 0 * * *",
            "@midnight", "0 0 0 * * *",
            "@hourly", "0 0 * * * *",
            "@minutely", "0 * * * * *");

    private ScheduleParser() {}

    /**
     * Parses a schedule.
     *
     * @param jobName determines the values of {@code ~}; may be empty
     * @return the schedule, or one problem of the field {@code schedule}
     */
    public static Validated<Schedule> parse(String text, String jobName, FiveFields fiveFields) {
        try {
            Schedule schedule = read(text, hash(jobName), fiveFields);
            return new Problems().orValue(() -> schedule);
        } catch (Refusal refusal) { // reported as a problem
            return new Problems().add("schedule", PREFIX + refusal.getMessage()).orValue(Manual::new);
        }
    }

    /** The number from which {@code ~} gets its values: the sum of the name's code points. */
    private static long hash(String jobName) {
        return jobName.codePoints().asLongStream().sum();
    }

    private static Schedule read(String text, long hash, FiveFields fiveFields) throws Refusal {
        if (text.isEmpty()) {
            throw new Refusal("empty spec string");
        }
        if (text.equals("@manually")) {
            return new Manual();
        }
        if (text.startsWith(AT)) {
            return new At(instant(text, text.substring(AT.length())));
        }
        if (text.startsWith(AFTER) && hasTime(text)) {
            return atWithGrace(text);
        }
        if (!text.startsWith("TZ=") && !text.startsWith("CRON_TZ=")) {
            return unprefixed(text, text, Optional.empty(), hash, fiveFields);
        }
        int blank = blankAt(text);
        if (blank == text.length()) {
            throw new Refusal("no schedule after " + CronField.shown(text));
        }
        String zone = text.substring(text.indexOf('=') + 1, blank);
        Optional<JobZone> known =
                zone.isEmpty() ? JobZone.find("UTC") : JobZone.find(zone); // in Go an empty name means UTC
        if (known.isEmpty()) {
            throw new Refusal("provided bad location " + zone + ": unknown time zone " + zone);
        }
        return unprefixed(text, String.join(" ", words(text.substring(blank))), known, hash, fiveFields);
    }

    private static Schedule unprefixed(
            String whole, String text, Optional<JobZone> zone, long hash, FiveFields fiveFields) throws Refusal {
        if (text.startsWith(EVERY)) {
            return Every.of(duration(text));
        }
        if (text.startsWith(AFTER) && hasTime(text)) {
            throw new Refusal("@after with a time takes no TZ= prefix, since the time has its own offset");
        }
        if (text.startsWith(AFTER)) {
            return new Every(Every.of(duration(text)).period(), true);
        }
        String fields = CALENDAR.get(text);
        if (fields == null && text.startsWith("@")) {
            throw new Refusal("unrecognized descriptor: " + CronField.shown(text));
        }
        List<String> words = words(fields == null ? text : fields);
        boolean five = words.size() == 5 && fiveFields == FiveFields.SECONDS_FIRST;
        if (five) {
            words.add("*");
        }
        if (words.size() != Range.values().length) {
            throw new Refusal(wrongCount(words, fiveFields));
        }
        return compile(String.join(" ", words(whole)), words, zone, hash, five);
    }

    private static Cron compile(String text, List<String> words, Optional<JobZone> zone, long hash, boolean five)
            throws Refusal {
        Map<Range, CronField> fields = new EnumMap<>(Range.class);
        List<String> faults = new ArrayList<>();
        List<SpecialDay> special = new ArrayList<>();
        Iterator<String> word = words.iterator();
        for (Range range : Range.values()) {
            try {
                fields.put(range, field(word.next(), range, hash, special));
            } catch (Refusal fault) { // one message reports the errors of all fields
                faults.add(fault.getMessage() + " in field " + range.title);
            }
        }
        if (!faults.isEmpty()) {
            throw new Refusal(String.join("; ", faults));
        }
        CronField hour = fields.get(Range.HOUR);
        CronField day = fields.get(Range.DAY);
        CronField weekday = fields.get(Range.WEEKDAY);
        CronMasks masks = new CronMasks(
                fields.get(Range.SECOND).mask(),
                fields.get(Range.MINUTE).mask(),
                (int) hour.mask(),
                day.mask(),
                (int) fields.get(Range.MONTH).mask(),
                (int) weekday.mask(),
                !day.star() && !weekday.star(),
                List.copyOf(special));
        return new Cron(text, masks, !hour.interval() && !hour.covers(Range.HOUR), zone, five);
    }

    private static CronField field(String text, Range range, long hash, List<SpecialDay> special) throws Refusal {
        List<SpecialDay> found = new ArrayList<>();
        CronField field = CronField.parse(SpecialDay.extract(text, range, found), range, hash);
        if (!field.star()) {
            special.addAll(new LinkedHashSet<>(found));
        }
        return field;
    }

    private static String wrongCount(List<String> words, FiveFields fiveFields) {
        String seen = " fields, found " + words.size() + ": [" + CronField.shown(String.join(" ", words)) + "]";
        if (fiveFields == FiveFields.SECONDS_FIRST) {
            return "expected 5 or 6" + seen;
        }
        String hint = words.size() == 5
                ? "; the first field means seconds: put 0 first, as in 0 " + CronField.shown(String.join(" ", words))
                : "";
        return "expected exactly 6" + seen + hint;
    }

    /** Tells {@code @after TIME <GRACE}, even a mistyped one, from {@code @after 5m}. */
    static boolean hasTime(String after) {
        return after.indexOf(':') >= 0 || after.indexOf('<') >= 0;
    }

    private static At atWithGrace(String text) throws Refusal {
        List<String> words = words(text);
        if (words.size() != 3 || !words.get(2).startsWith("<")) {
            throw new Refusal("@after requires a time and a grace period, as in @after 2030-01-02T03:04:05Z <PT2H,"
                    + " or only a duration, as in @after 5m; got: " + CronField.shown(text));
        }
        Instant instant = instant(text, words.get(1));
        String grace = words.get(2).substring(1);
        return IsoDuration.parse(grace)
                .filter(length -> !length.isZero() && length.compareTo(MAX_GRACE) <= 0)
                .map(length -> new At(instant, length))
                .orElseThrow(() -> new Refusal("failed to parse grace period in @after: " + CronField.shown(grace)
                        + ": not an ISO 8601 duration such as PT2H or P1DT30M, above zero and up to 292 years"));
    }

    private static Instant instant(String text, String time) throws Refusal {
        return Rfc3339.parse(time)
                .orElseThrow(() -> new Refusal("failed to parse date " + CronField.shown(text)
                        + ": not a time with offset such as 2030-01-02T03:04:05Z"));
    }

    private static Duration duration(String text) throws Refusal {
        StringBuilder reason = new StringBuilder();
        Optional<Duration> duration = GoDuration.parse(text.substring(text.indexOf(' ') + 1), reason::append);
        return duration.orElseThrow(() -> new Refusal(
                "failed to parse duration " + CronField.shown(text) + ": " + CronField.shown(reason.toString())));
    }

    private static int blankAt(String text) {
        int at = 0;
        while (at < text.length() && !isBlank(text.charAt(at))) {
            at++;
        }
        return at;
    }

    /** The words between white space. */
    static List<String> words(String text) {
        List<String> words = new ArrayList<>();
        int from = 0;
        for (int at = 0; at <= text.length(); at++) {
            if (at == text.length() || isBlank(text.charAt(at))) {
                if (at > from) {
                    words.add(text.substring(from, at));
                }
                from = at + 1;
            }
        }
        return words;
    }

    /** White space as in Go; Java's definition lacks the no-break space. */
    private static boolean isBlank(char c) {
        return (c >= '\t' && c <= '\r') || c == '\u0085' || Character.isSpaceChar(c);
    }
}
