package io.dkron.worker.test;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** An attempt that has ended. */
public final class Attempt {
    private final String name;
    private final RecordingRun run;
    private final Optional<Throwable> failure;

    Attempt(String name, RecordingRun run, Optional<Throwable> failure) {
        this.name = name;
        this.run = run;
        this.failure = failure;
    }

    /** The job's name as it was declared, without the application's. */
    public String name() {
        return name;
    }

    /** The key of its task; empty for any other run. */
    public Optional<String> taskKey() {
        return run.taskKey();
    }

    /** From 1. */
    public int number() {
        return run.attempt();
    }

    public Instant scheduledAt() {
        return run.scheduledAt();
    }

    public boolean isSuccess() {
        return failure.isEmpty();
    }

    /** What the method threw. */
    public Optional<Throwable> failure() {
        return failure;
    }

    public String output() {
        return run.printed();
    }

    public Map<String, String> result() {
        return run.result();
    }

    /** The last progress, from 0 to 1. */
    public double progress() {
        return run.fraction();
    }

    @Override
    public String toString() {
        return name + taskKey().map(key -> " " + key).orElse("") + " at " + scheduledAt() + ", attempt " + number()
                + ": " + failure.map(Throwable::toString).orElse("success");
    }
}
