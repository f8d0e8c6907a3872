package io.dkron.core.execution;

import java.util.Optional;

/** Why an execution exists. */
public enum Trigger {
    SCHEDULE("schedule"),
    MANUAL("manual"),
    DEPENDENT("dependent"),
    RETRY("retry"),
    CREATE("create"),
    BACKFILL("backfill"),
    HOOK("hook"),
    TASK("task");

    private final String text;

    Trigger(String text) {
        this.text = text;
    }

    /** The form in JSON. */
    public String text() {
        return text;
    }

    /** The trigger with this form in JSON; empty if there is none. */
    public static Optional<Trigger> named(String text) {
        for (Trigger each : values()) {
            if (each.text.equals(text)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }
}
