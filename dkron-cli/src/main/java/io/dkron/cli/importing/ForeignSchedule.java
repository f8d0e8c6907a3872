package io.dkron.cli.importing;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.dkron.core.schedule.Schedule;
import io.dkron.core.schedule.ScheduleParser;
import io.dkron.core.schedule.ScheduleParser.FiveFields;
import io.dkron.core.schedule.WrittenSchedule;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A schedule of another scheduler in our form. cron-utils reads the original, so the two lists of firings are
 * independent of each other.
 */
record ForeignSchedule(String ours, List<ZonedDateTime> before, List<ZonedDateTime> after) {
    private static final int SHOWN = 3;
    private static final List<String> WEEKDAYS = List.of("SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT");
    private static final Map<String, String> NAMED = Map.of(
            "@yearly",
            "0 0 1 1 *",
            "@annually",
            "0 0 1 1 *",
            "@monthly",
            "0 0 1 * *",
            "@weekly",
            "0 0 * * 0",
            "@daily",
            "0 0 * * *",
            "@midnight",
            "0 0 * * *",
            "@hourly",
            "0 * * * *");

    /** @throws IllegalArgumentException if it is wrong, or has no equal */
    static ForeignSchedule of(CronType type, String written, ZonedDateTime now) {
        String text = written.strip().replaceAll("\\s+", " ");
        if (text.startsWith("@")) {
            require(NAMED.containsKey(text.toLowerCase(Locale.ROOT)), text + " has no equal");
            return of(CronType.UNIX, NAMED.get(text.toLowerCase(Locale.ROOT)), now);
        }
        ExecutionTime old =
                ExecutionTime.forCron(new CronParser(CronDefinitionBuilder.instanceDefinitionFor(type)).parse(text));
        String ours = WrittenSchedule.plain(translated(type, text), "", FiveFields.REFUSED);
        Schedule schedule = ScheduleParser.parse(ours, "", FiveFields.REFUSED).match(valid -> valid, problems -> {
            throw new IllegalArgumentException(
                    "it has no equal: " + problems.get(0).message());
        });
        return new ForeignSchedule(
                ours,
                firings(now, old::nextExecution),
                firings(
                        now,
                        at -> schedule.next(at.toInstant(), at.getZone(), Instant.EPOCH)
                                .map(next -> next.atZone(at.getZone()))));
    }

    private static String translated(CronType type, String text) {
        String[] fields = ((type == CronType.UNIX ? "0 " : "") + text).split(" ");
        require(
                fields.length == 6 || fields[6].equals("*"),
                "a year has no equal; leave it out, and set starts_at and expires_at");
        boolean restricted = !fields[3].matches("[*?](/1)?") && !fields[5].matches("[*?](/1)?");
        // cron joins the two by or, as we do, unless one begins with a star.
        require(
                !restricted || type == CronType.UNIX && !fields[3].startsWith("*") && !fields[5].startsWith("*"),
                "it has no equal: day of month and day of week must both match there, and either here; use a calendar");
        if (type == CronType.QUARTZ) { // whose Sunday is 1
            fields[5] = fields[5].equalsIgnoreCase("L")
                    ? "SAT"
                    : Pattern.compile("(?<![#/])[1-7]")
                            .matcher(fields[5])
                            .replaceAll(day -> WEEKDAYS.get(Integer.parseInt(day.group()) - 1));
        } else if (type != CronType.UNIX) { // Spring's steps go from Monday to Sunday
            fields[5] = fields[5].matches("\\*/1")
                    ? "*"
                    : fields[5].replace("*/", "1/").replaceAll("(^|,)(\\w+)/", "$1$2-7/");
        }
        return String.join(" ", List.of(fields).subList(0, 6));
    }

    private static List<ZonedDateTime> firings(
            ZonedDateTime now, Function<ZonedDateTime, Optional<ZonedDateTime>> next) {
        return Stream.iterate(next.apply(now.withNano(0)), Optional::isPresent, last -> last.flatMap(next))
                .limit(SHOWN)
                .flatMap(Optional::stream)
                .toList();
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** Lines of comment for the job's file. */
    List<String> remarks() {
        return List.of(
                "next there: " + text(before),
                "next here:  " + text(after) + (before.equals(after) ? "" : "  (these differ: check the schedule)"));
    }

    private static String text(List<ZonedDateTime> firings) {
        return firings.isEmpty()
                ? "never"
                : firings.stream()
                        .map(DateTimeFormatter.ofPattern("EEE yyyy-MM-dd HH:mm:ss", Locale.ENGLISH)::format)
                        .collect(Collectors.joining(", "));
    }
}
