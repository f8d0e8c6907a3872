package io.dkron.core.schedule;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;

/**
 * When a job fires. The job's zone and anchor are arguments of each call; {@link BoundSchedule} binds them once.
 */
public sealed interface Schedule permits Cron, Every, At, Manual {
    /**
     * The first instant strictly after {@code after} at which this schedule fires. Pure, safe from any thread.
     *
     * @param zone the zone of the fields, chosen by {@link #zone(JobZone, ZoneId)}, which considers a {@code TZ=}
     *     prefix; no effect on {@code @every} and {@code @at}
     * @param anchor the time at which the job got this schedule; {@code @every} counts from it, and a grace period is compared with it
     * @return whole seconds, except for an {@code @at} with a fraction. Empty if a cron expression does not fire within
     *     8 years, or if there is no further firing before the year 10000
     * @see "crontab(5): day of month and day of week are joined by OR"
     */
    Optional<Instant> next(Instant after, ZoneId zone, Instant anchor);

    /**
     * The number of firings after {@code after}, up to and including {@code until}. Takes microseconds even for 200
     * days of a job that runs every second. Parameters as in {@link #next}.
     */
    long count(Instant after, Instant until, ZoneId zone, Instant anchor);

    /**
     * The zone of this schedule: that of its own prefix, else the job's.
     *
     * @param job the job's {@code timezone} field
     * @param server the zone of this server
     */
    default ZoneId zone(JobZone job, ZoneId server) {
        return job.in(server);
    }

    /** Calls the function for this kind of schedule. */
    <R> R match(Cases<R> cases);

    /** One function for each kind of schedule. */
    interface Cases<R> {
        R cron(Cron cron);

        R every(Every every);

        R at(At at);

        R manual(Manual manual);
    }
}
