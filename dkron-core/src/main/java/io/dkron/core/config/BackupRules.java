package io.dkron.core.config;

import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import io.dkron.core.schedule.BoundSchedule;
import io.dkron.core.schedule.Cron;
import io.dkron.core.schedule.Every;
import io.dkron.core.schedule.JobZone;
import io.dkron.core.schedule.Schedule;
import io.dkron.core.schedule.ScheduleParser;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.Function;

/** Checks the settings of automatic backups. */
public final class BackupRules {
    private BackupRules() {}

    /** The schedule of checked settings. {@code @every} counts from the epoch, so a restart does not move it. */
    public static BoundSchedule schedule(Settings settings, ZoneId server) {
        return BoundSchedule.of(parse(settings).orThrow(), JobZone.SERVER, server, Instant.EPOCH);
    }

    /** Where a server writes its backups. */
    public static Path folder(Settings settings) {
        return settings.path(Setting.BACKUP_DIR)
                .orElseGet(() -> settings.path(Setting.DATA_DIR).orElseThrow().resolve("backups"));
    }

    /** @param origin where a setting was written */
    static void check(Settings settings, Problems problems, List<String> warnings, Function<Setting, String> origin) {
        Validated<Schedule> schedule = parse(settings);
        String field = origin.apply(Setting.BACKUP_SCHEDULE);
        schedule.problems()
                .forEach(problem -> problems.add(field, problem.message().replace("job schedule", "schedule")));
        if (schedule.problems().isEmpty()) {
            problems.unless(repeats(schedule.orThrow()), field, "must repeat, as @daily or \"0 30 2 * * *\" does");
        }
        if (settings.path(Setting.BACKUP_DIR).isPresent() && !settings.bool(Setting.SERVER)) {
            warnings.add(origin.apply(Setting.BACKUP_DIR) + " has no effect on an agent: set it on a server");
        }
    }

    private static Validated<Schedule> parse(Settings settings) {
        return ScheduleParser.parse(
                settings.string(Setting.BACKUP_SCHEDULE),
                settings.string(Setting.NODE_NAME),
                ScheduleParser.FiveFields.REFUSED);
    }

    private static boolean repeats(Schedule schedule) {
        if (schedule instanceof Every every) {
            return !every.afterRun();
        }
        return schedule instanceof Cron
                && schedule.next(Instant.EPOCH, ZoneOffset.UTC, Instant.EPOCH).isPresent();
    }
}
