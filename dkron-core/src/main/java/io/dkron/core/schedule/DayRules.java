package io.dkron.core.schedule;

import java.util.List;
import java.util.Locale;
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
