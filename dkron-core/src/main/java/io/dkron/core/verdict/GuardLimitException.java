package io.dkron.core.verdict;

import java.time.Instant;

/** An edit affects more undone steps than the guard of a rerun can hold. The message names no job, since callers may not see them all. */
public final class GuardLimitException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    GuardLimitException(int steps, Instant at) {
        super("An edit has cut off " + steps + " undone steps for " + at
                + ", which is more than a rerun can protect from being left out. Let each edited condition take its old"
                + " value again, beside the new one, and restore deleted branches, until this work is done.");
    }
}
