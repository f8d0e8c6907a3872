package io.dkron.server.calendar;

import static java.time.DayOfWeek.MONDAY;
import static java.time.DayOfWeek.SUNDAY;
import static java.time.temporal.TemporalAdjusters.dayOfWeekInMonth;

import de.focus_shift.jollyday.core.Holiday;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** Where a law contradicts Jollyday's data. Run {@code tools/compare_holidays.py} after a change. */
final class HolidayCorrections {
    /** 365.242194 days, the mean time from an equinox to the same one of the next year. */
    private static final long TROPICAL_YEAR_SECONDS = 31_556_926;

    /** Applied in this order. */
    private static final List<Correction> TABLE = List.of(
            // Act on National Holidays (178 of 1948), articles 2 and 3.
            new Correction("JP", 2019, remove("EMPERORS_BIRTHDAY")),
            new Correction("JP", 2020, add(year -> LocalDate.of(year, 2, 23))),
            new Correction("JP", 2000, equinox("1980-03-20T20:14")),
            new Correction("JP", 2000, equinox("1980-09-23T05:58")),
            new Correction("JP", 2000, HolidayCorrections::addBridgesAndSubstitutes),
            // Ley Federal del Trabajo, article 74.
            new Correction("MX(-.*)?", 2000, HolidayCorrections::removeSubstitutes),
            // Law 2429, article 2 B: four whole days.
            new Correction("TR", 2000, addRelative("islamic.ID_UL_ADHA", 1, 2, 3)),
            // 5 U.S.C. 6103(a): Columbus Day. It does not bind the states.
            new Correction("US", 2000, add(year -> LocalDate.of(year, 10, 1).with(dayOfWeekInMonth(2, MONDAY)))));

    /** @param codes a regular expression */
    private record Correction(String codes, int firstYear, Rule rule) {}

    private interface Rule {
        void apply(int year, Set<Holiday> holidays, Set<LocalDate> days);
    }

    private HolidayCorrections() {}

    /** The corrected days of the holidays of one year. A holiday that is observed on another day counts on both. */
    static Set<LocalDate> days(String code, int year, Set<Holiday> holidays) {
        Set<LocalDate> days = new HashSet<>();
        for (Holiday holiday : holidays) {
            days.add(holiday.getActualDate());
            days.add(holiday.getDate());
        }
        TABLE.stream()
                .filter(correction -> year >= correction.firstYear() && code.matches(correction.codes()))
                .forEach(correction -> correction.rule().apply(year, holidays, days));
        return days;
    }

    private static Rule add(IntFunction<LocalDate> dayInYear) {
        return (year, holidays, days) -> days.add(dayInYear.apply(year));
    }

    private static Rule addRelative(String key, int... offsetsInDays) {
        return (year, holidays, days) -> {
            for (int offset : offsetsInDays) {
                datesOf(key, holidays).forEach(day -> days.add(day.plusDays(offset)));
            }
        };
    }

    private static Rule remove(String key) {
        return (year, holidays, days) -> datesOf(key, holidays).forEach(days::remove);
    }

    /** A forecast from one equinox in local time; the official day is announced a year ahead. */
    private static Rule equinox(String knownEquinox) {
        LocalDateTime known = LocalDateTime.parse(knownEquinox);
        return add(year -> known.plusSeconds((year - known.getYear()) * TROPICAL_YEAR_SECONDS)
                .toLocalDate());
    }

    /** Adds a day between two holidays, and for a holiday on a Sunday the next day that is none. */
    private static void addBridgesAndSubstitutes(int year, Set<Holiday> holidays, Set<LocalDate> days) {
        removeSubstitutes(year, holidays, days);
        remove("BRIDGING_HOLIDAY").apply(year, holidays, days);
        Set<LocalDate> national = Set.copyOf(days);
        for (LocalDate day : national) {
            if (national.contains(day.plusDays(2))) {
                days.add(day.plusDays(1));
            }
            if (day.getDayOfWeek() == SUNDAY) {
                LocalDate next = day;
                while (national.contains(next)) {
                    next = next.plusDays(1);
                }
                days.add(next);
            }
        }
    }

    private static void removeSubstitutes(int year, Set<Holiday> holidays, Set<LocalDate> days) {
        holidays.stream()
                .filter(holiday -> !holiday.getDate().equals(holiday.getActualDate()))
                .forEach(holiday -> days.remove(holiday.getDate()));
    }

    private static Stream<LocalDate> datesOf(String key, Set<Holiday> holidays) {
        return holidays.stream()
                .filter(holiday -> key.equals(holiday.getPropertiesKey()))
                .map(Holiday::getActualDate);
    }
}
