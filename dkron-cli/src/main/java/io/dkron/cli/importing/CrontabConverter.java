package io.dkron.cli.importing;

import io.dkron.core.schedule.ScheduleParser.FiveFields;
import io.dkron.core.schedule.WrittenSchedule;

/** Converts the time fields of a crontab's line for other commands than {@code import}. Stateless. */
public final class CrontabConverter {
    private CrontabConverter() {}

    /**
     * The schedule that fires when cron would.
     *
     * @param seed chooses the values where cron would take random ones
     * @throws IllegalArgumentException if the fields are wrong, or Dkron has nothing like them
     */
    public static String schedule(String fields, long seed) {
        return WrittenSchedule.plain(
                ForeignCron.parse(Dialect.CRON, fields, seed).translation(), "", FiveFields.REFUSED);
    }
}
