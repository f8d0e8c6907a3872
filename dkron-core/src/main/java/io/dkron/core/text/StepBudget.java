package io.dkron.core.text;

/**
 * The work that some regular expressions may cause together. A step takes a few nanoseconds. Unlike a timeout, counting
 * gives the same result on every server and under any load. Not thread-safe.
 */
public final class StepBudget {
    private long remaining;

    public StepBudget(long steps) {
        remaining = steps;
    }

    /** Whether that many steps were left. After one refusal, all further calls are refused too. */
    boolean spend(long steps) {
        remaining -= steps;
        return remaining >= 0;
    }
}
