package io.dkron.core.schedule;

import io.dkron.core.schedule.CronField.Range;
import io.dkron.core.schedule.CronField.Refusal;
import java.time.DayOfWeek;
import java.time.format.TextStyle;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A day that depends on its month: {@code L}, {@code L-2}, {@code LW}, {@code L-2W}, {@code 15W}, {@code TUE#2}, {@code FRIL}.
 *
 * @param weekday 0 for Sunday
 */
record SpecialDay(Kind kind, int number, int weekday) {
    private static final Pattern OF_MONTH = Pattern.compile("L(?:-(\\d{1,9}))?(W)?|(\\d{1,9})W");
    private static final Pattern OF_WEEK = Pattern.compile("([0-7]|[A-Z]{3})(?:L|#(\\d{1,9}))");
    private static final List<String> ORDINALS = List.of("first", "second", "third", "fourth", "fifth");
    private static final int SATURDAY = 6;

    enum Kind {
        BEFORE_LAST,
        LAST_WEEKDAY,
        NEAREST_WEEKDAY,
        NTH,
        LAST_OF
    }

    /** Moves the special items of a field to the list. @return the other items */
    static String extract(String field, Range range, List<SpecialDay> found) throws Refusal {
        if (range != Range.DAY && range != Range.WEEKDAY) {
            return field;
        }
        StringJoiner rest = new StringJoiner(",");
        for (String item : field.split(",", -1)) {
            Matcher form = (range == Range.DAY ? OF_MONTH : OF_WEEK).matcher(item.toUpperCase(Locale.ROOT));
            if (form.matches()) {
                found.add(range == Range.DAY ? ofMonth(form) : ofWeek(form));
            } else {
                rest.add(item);
            }
        }
        return rest.toString();
    }

    private static SpecialDay ofMonth(Matcher form) throws Refusal {
        if (form.group(3) != null) {
            return new SpecialDay(Kind.NEAREST_WEEKDAY, number(form, 3, 31), 0);
        }
        int before = form.group(1) == null ? 0 : number(form, 1, 30);
        return new SpecialDay(form.group(2) == null ? Kind.BEFORE_LAST : Kind.LAST_WEEKDAY, before, 0);
    }

    private static SpecialDay ofWeek(Matcher form) throws Refusal {
        int weekday = Range.WEEKDAY.named(form.group(1)).orElse(CronField.digits(form.group(1))) % 7;
        if (weekday < 0) {
            throw new Refusal("no day of the week: " + form.group());
        }
        return form.group(2) == null
                ? new SpecialDay(Kind.LAST_OF, 0, weekday)
                : new SpecialDay(Kind.NTH, number(form, 2, ORDINALS.size()), weekday);
    }

    private static int number(Matcher form, int group, int most) throws Refusal {
        int number = Integer.parseInt(form.group(group));
        if (number < 1 || number > most) {
            throw new Refusal("the number must be from 1 to " + most + ": " + form.group());
        }
        return number;
    }

    /**
     * The bit of this day; 0 if the month has none.
     *
     * @param first the weekday on which the month begins
     */
    long in(int first, int length) {
        int earliest = 1 + Math.floorMod(weekday - first, 7);
        int day = switch (kind) {
            case BEFORE_LAST -> length - number;
            case LAST_WEEKDAY -> number >= length ? 0 : nearestWeekday(length - number, first, length);
            case NEAREST_WEEKDAY -> number > length ? 0 : nearestWeekday(number, first, length);
            case NTH -> earliest + 7 * (number - 1);
            case LAST_OF -> earliest + (length - earliest) / 7 * 7;
        };
        return day < 1 || day > length ? 0 : 1L << day;
    }

    /** Never in another month. */
    private static int nearestWeekday(int day, int first, int length) {
        return switch ((first + day - 1) % 7) {
            case SATURDAY -> day == 1 ? 3 : day - 1;
            case 0 -> day == length ? day - 2 : day + 1;
            default -> day;
        };
    }

    String text() {
        String name = DayOfWeek.SUNDAY.plus(weekday).getDisplayName(TextStyle.FULL, Locale.ENGLISH);
        String days = number + (number == 1 ? " day" : " days");
        return switch (kind) {
            case BEFORE_LAST -> (number == 0 ? "on" : days + " before") + " the last day";
            case LAST_WEEKDAY ->
                number == 0 ? "on the last weekday" : "on the weekday nearest to " + days + " before the last day";
            case NEAREST_WEEKDAY -> "on the weekday nearest to day " + number;
            case NTH -> "on the " + ORDINALS.get(number - 1) + " " + name;
            case LAST_OF -> "on the last " + name;
        };
    }
}
