package io.dkron.spring;

import io.dkron.worker.JobDeclaration;
import io.dkron.worker.Overlap;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/** Finds the schedule that fires when Spring would, or throws {@link IllegalArgumentException} if there is none. */
final class ScheduleTranslator {
    private static final Set<String> EVERY_DAY = Set.of("*", "?", "*/1", "1/1", "1-31");
    private static final LocalDate A_MONDAY = LocalDate.of(2024, 1, 1);
    private static final int DAY = 3;
    private static final int WEEKDAY = 5;

    private final StringValueResolver resolver;

    ScheduleTranslator(StringValueResolver resolver) {
        this.resolver = resolver;
    }

    /** Empty if the annotation is switched off. Spring never lets a method overlap itself, so neither does the job. */
    Optional<JobDeclaration> translate(Scheduled scheduled, JobDeclaration job) {
        String cron = resolve(scheduled.cron());
        Optional<Duration> rate = period(scheduled.fixedRate(), scheduled.fixedRateString(), scheduled);
        Optional<Duration> delay = period(scheduled.fixedDelay(), scheduled.fixedDelayString(), scheduled);
        if (Stream.of(!cron.isEmpty(), rate.isPresent(), delay.isPresent())
                        .filter(set -> set)
                        .count()
                != 1) {
            throw new IllegalArgumentException("it must have exactly one of cron, fixedRate and fixedDelay");
        }
        JobDeclaration single = job.withOverlap(Overlap.SKIP);
        if (rate.isPresent()) {
            return Optional.of(single.withSchedule("@every " + seconds(rate.get())));
        } else if (delay.isPresent()) {
            return Optional.of(single.withSchedule("@after " + seconds(delay.get())));
        } else if (cron.equals(Scheduled.CRON_DISABLED)) {
            return Optional.empty();
        }
        String zone = resolve(scheduled.zone());
        return Optional.of(single.withSchedule(cron(cron))
                .withTimezone(named(
                        zone.isEmpty()
                                ? ZoneId.systemDefault()
                                : StringUtils.parseTimeZoneString(zone).toZoneId())));
    }

    private String resolve(String text) {
        return Objects.requireNonNullElse(resolver.resolveStringValue(text), "").strip();
    }

    private Optional<Duration> period(long number, String text, Scheduled scheduled) {
        if (number >= 0) {
            return Optional.of(Duration.of(number, scheduled.timeUnit().toChronoUnit()));
        }
        return Optional.of(resolve(text))
                .filter(value -> !value.isEmpty())
                .map(value ->
                        DurationStyle.detectAndParse(value, scheduled.timeUnit().toChronoUnit()));
    }

    private static String seconds(Duration period) {
        if (period.getNano() != 0 || period.getSeconds() < 1) {
            throw new IllegalArgumentException("a period must be whole seconds, not " + period.toMillis() + " ms");
        }
        return period.getSeconds() + "s";
    }

    static String cron(String expression) {
        CronExpression.parse(expression);
        if (expression.startsWith("@")) {
            return expression.toLowerCase(Locale.ROOT);
        }
        String[] fields = expression.toUpperCase(Locale.ROOT).split("\\s+");
        fields[WEEKDAY] = weekdays(fields[WEEKDAY]);
        if (EVERY_DAY.contains(fields[DAY])) {
            fields[DAY] = "*";
        } else if (!fields[WEEKDAY].equals("*")) {
            throw new IllegalArgumentException(
                    "Spring requires day of month and day of week to match, but for Dkron either suffices");
        }
        return String.join(" ", fields);
    }

    /** Spring counts steps from Monday and Dkron from Sunday, so Spring is asked which days it means. */
    private static String weekdays(String field) {
        if (field.contains("L") || field.contains("#")) {
            if (field.contains("/")) {
                throw new IllegalArgumentException("the day of week has a step together with L or #");
            }
            return field;
        }
        CronExpression midnights = CronExpression.parse("0 0 0 * * " + field);
        StringJoiner names = new StringJoiner(",");
        int count = 0;
        for (DayOfWeek day : DayOfWeek.values()) {
            LocalDateTime midnight = A_MONDAY.with(day).atStartOfDay();
            if (midnight.equals(midnights.next(midnight.minusSeconds(1)))) {
                names.add(day.name().substring(0, 3));
                count++;
            }
        }
        return count == DayOfWeek.values().length ? "*" : names.toString();
    }

    /** Dkron takes no offsets. In the names of the IANA database their sign is inverted. */
    private static ZoneId named(ZoneId zone) {
        if (!(zone.normalized() instanceof ZoneOffset offset)) {
            return zone;
        } else if (offset.getTotalSeconds() % 3600 != 0) {
            throw new IllegalArgumentException("the time zone must be a name such as Asia/Kolkata, not " + zone);
        }
        int hours = offset.getTotalSeconds() / 3600;
        return ZoneId.of(hours == 0 ? "UTC" : "Etc/GMT" + (hours > 0 ? "-" : "+") + Math.abs(hours));
    }
}
