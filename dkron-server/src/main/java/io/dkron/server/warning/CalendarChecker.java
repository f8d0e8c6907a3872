package io.dkron.server.warning;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.schedule.BoundSchedule;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.warning.ResourceWarning;
import io.dkron.core.warning.WarningRules;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the jobs whose calendars run out. A search can be slow, so it runs in the background, and its result is kept until
 * the job, one of its calendars or the hour changes. One thread calls {@link #run}.
 */
public final class CalendarChecker implements Runnable {
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    private record Input(String version, List<WorkCalendar> calendars, Instant hour) {}

    private record Result(Input input, JobDefinition job, Optional<String> text) {}

    private final ScheduleTimetables timetables = new ScheduleTimetables(ZoneId.systemDefault());
    private final Supplier<Stream<Job>> jobs;
    private final Supplier<Map<String, WorkCalendar>> calendars;
    private final InstantSource clock;
    private volatile Map<JobName, Result> results = Map.of();

    public CalendarChecker(
            Supplier<Stream<Job>> jobs, Supplier<Map<String, WorkCalendar>> calendars, InstantSource clock) {
        this.jobs = jobs;
        this.calendars = calendars;
        this.clock = clock;
    }

    @Override
    public void run() {
        Map<String, WorkCalendar> all = calendars.get();
        results = all.isEmpty()
                ? Map.of()
                : jobs.get()
                        .filter(job -> !job.definition().days().calendars().isEmpty()
                                && !job.definition().disabled()
                                && !job.definition().hasParents())
                        .collect(Collectors.toMap(Job::name, job -> check(job, all), (older, newer) -> newer));
    }

    private Result check(Job job, Map<String, WorkCalendar> all) {
        Instant now = clock.instant();
        JobDefinition definition = job.definition();
        Input input = new Input(
                job.version(),
                definition.days().calendars().stream().map(all::get).toList(),
                now.truncatedTo(ChronoUnit.HOURS));
        Result known = results.get(job.name());
        if (known != null && known.input().equals(input)) {
            return known;
        }
        BoundSchedule plain = timetables.plain(definition, job.state().anchor());
        return new Result(input, definition, WarningRules.calendar(definition, plain, all, now));
    }

    /** The warnings of the jobs that the caller may read. */
    Stream<ResourceWarning> visibleTo(Caller caller) {
        return results.values().stream()
                .filter(result -> result.text().isPresent() && caller.may(Role.READ, result.job()))
                .map(result -> new ResourceWarning(
                        ResourceWarning.Kind.CALENDAR,
                        result.job().name().value(),
                        result.text().orElseThrow()));
    }
}
