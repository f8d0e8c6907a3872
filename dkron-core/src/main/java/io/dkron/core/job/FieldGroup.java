package io.dkron.core.job;

import java.util.Locale;

/** The sections in which the editor and the manual present the fields of a job, in their order. */
public enum FieldGroup {
    GENERAL("General", "Name, owner and labels."),
    EXECUTOR("Executor", "What the job runs."),
    PARAMETERS("Parameters", "Values that can differ from run to run."),
    SCHEDULE("Schedule", "When the job runs."),
    CALENDARS("Calendars", "Days on which the schedule applies."),
    DEPENDENCIES("Dependencies", "The job after which this one runs."),
    WEBHOOK("Webhook", "How another system starts the job."),
    TARGETS("Target nodes", "Where the job runs."),
    CONCURRENCY("Overlapping and missed runs", "What happens if a run cannot start when it is due."),
    QUEUE("Pools and queue", "What a run waits for, and for how long."),
    RETRIES("Timeout and retries", "What happens if a run hangs or fails."),
    ALERTS("Alerts", "When a run counts as late, stuck or unusual."),
    OUTPUT("Output", "Where the output goes and how long it is kept."),
    NOTIFICATIONS("Notifications", "Who is notified of results.");

    private final String label;
    private final String help;

    FieldGroup(String label, String help) {
        this.label = label;
        this.help = help;
    }

    /** The form in JSON. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String label() {
        return label;
    }

    public String help() {
        return help;
    }
}
