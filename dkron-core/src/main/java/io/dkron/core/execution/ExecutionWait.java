package io.dkron.core.execution;

import java.time.Instant;

/** What a waiting execution waits for. */
public enum ExecutionWait {
    /** The pause before a retry. */
    RETRY,
    /** An earlier wave, or the pause after it. */
    WAVE,
    /** Its node, which is full or away. */
    NODE;

    public static ExecutionWait of(Execution waiting, Instant now) {
        if (waiting.notBefore().filter(due -> !due.isAfter(now)).isPresent()) {
            return NODE;
        }
        return waiting.attempt() > 1 ? RETRY : WAVE;
    }
}
