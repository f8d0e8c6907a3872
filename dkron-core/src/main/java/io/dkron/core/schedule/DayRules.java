package io.dkron.core.schedule;

import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * On which days a job's schedule counts. Immutable.
 *
 * @param exclude calendars on whose days it does not fire
 * @param only calendars outside of whose days it does not fire
 * @param everyWeeks 1 for every week
 */
public record DayRules(List<String> exclude, List<String> only, OnExcluded onExcluded, int everyWeeks) {
    public static final DayRules NONE = new DayRules(List.of(), List.of(), OnExcluded.SKIP, 1);
    private static final int MOST_CALENDARS = 10;
    private static final int MOST_WEEKS = 104;
    private static final int MOST_MOVED = 48; // each is looked at by itself

    /** What becomes of a firing that is excluded. */
    public enum OnExcluded {
        SKIP,
        BEFORE,
        AFTER;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public DayRules {
        exclude = List.copyOf(exclude);
        only = List.copyOf(only);
    }

    /** The names of all its calendars. */
    public List<String> calendars() {
        return exclude.isEmpty()
                ? only
                : Stream.concat(exclude.stream(), only.stream()).distinct().toList();
    }

    /** From the fields of a job. */
    public static DayRules read(JsonFields in) {
        String word = in.text("on_excluded", "").strip();
        Optional<OnExcluded> move = word.isEmpty()
                ? Optional.of(OnExcluded.SKIP)
                : Stream.of(OnExcluded.values())
                        .filter(each -> each.name().equalsIgnoreCase(word))
                        .findFirst();
        if (move.isEmpty()) {
            in.wrong("on_excluded", "must be skip, before or after");
        }
        DayRules read = new DayRules(names(in, "exclude"), names(in, "only"), move.orElse(OnExcluded.SKIP), (int)
                in.integer("every_weeks", 1, MOST_WEEKS, 1));
        return read.equals(NONE) ? NONE : read;
    }

    private static List<String> names(JsonFields in, String field) {
        List<?> given = in.raw(field).orElse("") instanceof String text ? List.of(text.split(",")) : in.list(field);
        if (given.size() > MOST_CALENDARS) {
            in.wrong(field, "must name at most " + MOST_CALENDARS + " calendars");
        }
        return given.stream()
                .map(name -> name.toString().strip())
                .filter(name -> !name.isEmpty())
                .toList();
    }

    /** Writes the fields that are set. */
    public void write(JsonOut json) {
        if (!exclude.isEmpty()) {
            json.textsOrNull("exclude", exclude);
        }
        if (!only.isEmpty()) {
            json.textsOrNull("only", only);
        }
        if (onExcluded != OnExcluded.SKIP) {
            json.text("on_excluded", onExcluded.text());
        }
        if (everyWeeks > 1) {
            json.number("every_weeks", everyWeeks);
        }
    }

    /** Whether firings of that schedule can move to other days. */
    public static boolean canMove(Schedule schedule) {
        return schedule instanceof Cron cron && cron.masks().perDay() <= MOST_MOVED;
    }

    /** In words, to follow those of the schedule; empty without rules. */
    public String text() {
        return (everyWeeks > 1 ? ", every " + everyWeeks + " weeks" : "")
                + (only.isEmpty() ? "" : ", only on the days of " + String.join(" or ", only))
                + (exclude.isEmpty() ? "" : ", except on the days of " + String.join(" or ", exclude))
                + (onExcluded == OnExcluded.SKIP || calendars().isEmpty()
                        ? ""
                        : ", else on the nearest free day " + onExcluded.text());
    }
}
