package io.dkron.worker;

import io.dkron.worker.internal.RetryHint;

/** How a run ended, in the terms of a report. */
record Verdict(String state, String reason, String error, RetryHint retry) {
    static final Verdict SUCCESS = new Verdict("success", "", "");
    static final Verdict CANCELLED = new Verdict("cancelled", "", "");
    static final Verdict TIMEOUT = new Verdict("failed", "timeout", "the method exceeded its timeout");
    static final Verdict SHUTDOWN = new Verdict("failed", "node-stopped", "the worker shut down");
    static final Verdict WORKSPACE_GONE = failed("the method was not called: its workspace is gone");

    // For failures that cannot be described, as while the heap is full.
    static final Verdict FAILED = failed("the method failed");
    static final Verdict OUT_OF_MEMORY = failed("java.lang.OutOfMemoryError");

    Verdict(String state, String reason, String error) {
        this(state, reason, error, RetryHint.NONE);
    }

    static Verdict thrown(Throwable failure) {
        return new Verdict("failed", "error", failure.toString(), RetryHint.of(failure));
    }

    static Verdict failed(String error) {
        return new Verdict("failed", "error", error);
    }
}
