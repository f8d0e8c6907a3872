package io.dkron.worker.internal;

import io.dkron.client.JsonMap;
import io.dkron.core.problem.Validated;
import io.dkron.core.schedule.Every;
import io.dkron.core.schedule.JobZone;
import io.dkron.core.schedule.Schedule;
import io.dkron.core.schedule.ScheduleParser;
import io.dkron.core.schedule.ScheduleParser.FiveFields;
import io.dkron.core.schedule.WrittenSchedule;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Optional;

/** When a job is due, by the server's own rules: the build copies them into this jar, under another package. */
final class JobTimes {
    /** Two leap days can be eight years apart. */
    private static final Duration LOOK_BACK = Duration.ofDays(9 * 365);

    private final Schedule schedule;
    private final ZoneId zone;
    private final Instant anchor;
    private final Instant first;
    private final Instant last;

    JobTimes(String job, JsonMap fields, Clock clock) {
        String text = fields.string("schedule").filter(s -> !s.isBlank()).orElse("@manually");
        String plain = WrittenSchedule.plain(text, job, FiveFields.REFUSED);
        schedule = valid(job, ScheduleParser.parse(plain, job, FiveFields.REFUSED));
        JobZone named =
                valid(job, JobZone.parse(JobZone.plain(fields.string("timezone").orElse(""))));
        zone = schedule.zone(named, clock.getZone());
        anchor = clock.instant();
        first = fields.instant("starts_at").orElse(anchor);
        last = fields.instant("expires_at").orElse(Instant.MAX);
    }

    private static <T> T valid(String job, Validated<T> parsed) {
        if (!parsed.problems().isEmpty()) {
            throw new IllegalArgumentException(
                    "job " + job + ": " + parsed.problems().get(0).message());
        }
        return parsed.orThrow();
    }

    /** The period of an {@code @after} schedule, which counts from the end of each run. */
    Optional<Duration> pauseAfterRun() {
        return schedule instanceof Every every && every.afterRun() ? Optional.of(every.period()) : Optional.empty();
    }

    Optional<Instant> nextAfterRun(Instant end) {
        return pauseAfterRun().map(end::plus).filter(due -> !due.isAfter(last));
    }

    LocalDate dateOf(Instant at) {
        return LocalDate.ofInstant(at, zone);
    }

    /** The last instant of a fixed schedule before this time. Bisects, since a schedule can only look ahead. */
    Optional<Instant> previous(Instant at) {
        Optional<Instant> found = Optional.empty();
        Instant from = at.minus(LOOK_BACK);
        Instant until = at;
        while (pauseAfterRun().isEmpty() && Duration.between(from, until).toMillis() > 1) {
            Instant middle = from.plus(Duration.between(from, until).dividedBy(2));
            Optional<Instant> next = schedule.next(middle, zone, anchor).filter(at::isAfter);
            if (next.isPresent()) {
                found = next;
                from = middle;
            } else {
                until = middle;
            }
        }
        return found;
    }

    Optional<Instant> next(Instant after) {
        return schedule.next(after.isBefore(first) ? first.minusNanos(1) : after, zone, anchor)
                .filter(due -> !due.isAfter(last));
    }
}
