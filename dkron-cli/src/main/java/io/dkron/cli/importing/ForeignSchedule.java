package io.dkron.cli.importing;

import io.dkron.core.schedule.Schedule;
import io.dkron.core.schedule.ScheduleParser;
import io.dkron.core.schedule.ScheduleParser.FiveFields;
import io.dkron.core.schedule.WrittenSchedule;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A schedule of another scheduler in our form.
 *
 * @param before the next firings by the other scheduler's rules
 * @param after those of {@code ours}
 * @param warnings what the user should check
 */
record ForeignSchedule(String ours, List<ZonedDateTime> before, List<ZonedDateTime> after, List<String> warnings) {
    private static final int SHOWN = 3;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("EEE yyyy-MM-dd HH:mm:ss", Locale.ENGLISH);

    /** @throws IllegalArgumentException if Dkron has no such schedule */
    static ForeignSchedule of(ForeignCron theirs, ZonedDateTime now) {
        String ours = WrittenSchedule.plain(theirs.translation(), "", FiveFields.REFUSED);
        Schedule schedule = ScheduleParser.parse(ours, "", FiveFields.REFUSED).match(valid -> valid, problems -> {
            throw new IllegalArgumentException(
                    "not supported: " + problems.get(0).message());
        });
        List<ZonedDateTime> before = firings(now, theirs::next);
        List<ZonedDateTime> after = firings(
                now,
                at -> schedule.next(at.toInstant(), at.getZone(), Instant.EPOCH)
                        .map(next -> next.atZone(at.getZone())));
        List<String> warnings = new ArrayList<>(theirs.notes());
        if (!before.equals(after)) {
            warnings.add("the next runs there and here differ: check the schedule");
        }
        return new ForeignSchedule(ours, before, after, warnings);
    }

    static List<ZonedDateTime> firings(ZonedDateTime now, Function<ZonedDateTime, Optional<ZonedDateTime>> next) {
        return Stream.iterate(next.apply(now.withNano(0)), Optional::isPresent, last -> last.flatMap(next))
                .limit(SHOWN)
                .flatMap(Optional::stream)
                .toList();
    }

    /** Lines of comment for the job's file. */
    List<String> remarks() {
        return List.of("next there: " + text(before), "next here:  " + text(after));
    }

    static String text(List<ZonedDateTime> firings) {
        return firings.isEmpty() ? "never" : firings.stream().map(TIME::format).collect(Collectors.joining(", "));
    }
}
