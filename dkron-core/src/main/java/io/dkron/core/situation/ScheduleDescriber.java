package io.dkron.core.situation;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.schedule.Manual;
import io.dkron.core.schedule.Schedule;
import io.dkron.core.schedule.ScheduleText;

/** Says in English what starts a job: its schedule with its calendars, or else its tasks and its webhook. */
public final class ScheduleDescriber {
    private ScheduleDescriber() {}

    /**
     * @param schedule the job's schedule, parsed
     * @return empty for a job that only follows its parents
     */
    public static String describe(JobDefinition job, Schedule schedule) {
        if (job.schedule().isEmpty()) {
            return "";
        }
        String triggers = (job.takesTasks() ? "when a task is due, " : "")
                + (job.isSet(JobFields.HOOK) ? "when its webhook is called, " : "");
        if (schedule instanceof Manual && !triggers.isEmpty()) {
            return triggers + "or when started by hand";
        }
        return ScheduleText.describe(schedule) + job.days().text();
    }
}
