package io.dkron.core.engine.stall;

import java.util.Set;

/**
 * Why a job's work cannot go on.
 *
 * @param text of the alert
 * @param causes equal for jobs that the same machine or application holds up; each gets one notification for each receiver
 * @param overdue a run does not stop; otherwise work lacks a node or worker
 */
record StallFinding(String text, Set<String> causes, boolean overdue) {
    @Override
    public String toString() {
        return "StallFinding" + causes;
    }
}
