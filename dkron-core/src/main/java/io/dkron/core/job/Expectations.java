package io.dkron.core.job;

import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What somebody wants to hear of if it does not hold. Texts are as the user wrote them, and empty where nothing is
 * expected.
 *
 * @param startWithin a run starts within so long after it was due
 * @param doneBy a time of day by which a due job has succeeded
 * @param longest an attempt ends within so long
 * @param unusual a run takes at most so many times the usual, and at least that part of it; 0 for none
 */
public record Expectations(String startWithin, String doneBy, String longest, double unusual) {
    public static final Expectations NONE = new Expectations("", "", "", 0);
    private static final List<String> FIELDS =
            Stream.of(Alert.Kind.values()).map(Alert.Kind::text).toList();
    private static final int MOST_UNUSUAL = 1_000;

    static Expectations read(Map<String, Object> object, String prefix, Problems problems) {
        JsonFields in = new JsonFields(object, FIELDS, prefix, problems);
        in.unknown().forEach(name -> problems.add(name, "is unknown; expect has " + String.join(", ", FIELDS)));
        Expectations read = new Expectations(
                in.text("start_within", "").strip(),
                in.text("done_by", "").strip(),
                in.text("longest", "").strip(),
                in.number("unusual", 0));
        String duration = "must be a duration of 1s or more, such as 5m or 1h30m";
        problems.unless(read.startWithin.isEmpty() || read.startLimit().isPresent(), prefix + "start_within", duration)
                .unless(read.longest.isEmpty() || read.runLimit().isPresent(), prefix + "longest", duration)
                .unless(
                        read.doneBy.isEmpty() || read.timeOfDay().isPresent(),
                        prefix + "done_by",
                        "must be a time of day from 00:00 to 23:59")
                .unless(
                        read.unusual == 0 || read.unusual > 1 && read.unusual <= MOST_UNUSUAL,
                        prefix + "unusual",
                        "must be a number above 1, up to " + MOST_UNUSUAL);
        return read;
    }

    void write(JsonOut json) {
        if (!any()) {
            return;
        }
        json.name("expect").startObject();
        new TreeMap<>(Map.of("start_within", startWithin, "done_by", doneBy, "longest", longest))
                .forEach((name, value) -> {
                    if (!value.isEmpty()) {
                        json.text(name, value);
                    }
                });
        if (unusual > 0) {
            json.number("unusual", unusual);
        }
        json.endObject();
    }

    public boolean any() {
        return unusual > 0 || !startWithin.isEmpty() || !doneBy.isEmpty() || !longest.isEmpty();
    }

    public boolean has(Alert.Kind kind) {
        return switch (kind) {
            case START_WITHIN -> !startWithin.isEmpty();
            case DONE_BY -> !doneBy.isEmpty();
            case LONGEST -> !longest.isEmpty();
            case UNUSUAL -> unusual > 0;
        };
    }

    public Optional<Duration> startLimit() {
        return GoDuration.parse(startWithin).filter(limit -> limit.toSeconds() > 0);
    }

    public Optional<Duration> runLimit() {
        return GoDuration.parse(longest).filter(limit -> limit.toSeconds() > 0);
    }

    private Optional<LocalTime> timeOfDay() {
        return Optional.of(doneBy.indexOf(':') == 1 ? "0" + doneBy : doneBy)
                .filter(time -> time.matches("([01]\\d|2[0-3])(:[0-5]\\d){1,2}"))
                .map(LocalTime::parse);
    }

    /** The first {@link #doneBy} after a due instant. Where the clock changes, the later reading counts. */
    public Optional<Instant> deadline(Instant due, ZoneId zone) {
        return timeOfDay()
                .flatMap(time -> Stream.iterate(LocalDate.ofInstant(due, zone), day -> day.plusDays(1))
                        .map(day -> day.atTime(time)
                                .atZone(zone)
                                .withLaterOffsetAtOverlap()
                                .toInstant())
                        .filter(due::isBefore)
                        .findFirst());
    }
}
