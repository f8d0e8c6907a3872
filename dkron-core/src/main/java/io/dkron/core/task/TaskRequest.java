package io.dkron.core.task;

import java.util.List;

/** What a client wants done with the tasks of a job. */
public sealed interface TaskRequest {
    int MAX_TASKS = 1_000;

    /** A letter that tells it from other kinds of change. It is stored. */
    char kind();

    /** Whether a server needs the feature {@code task-controls} to understand it. */
    default boolean needsControls() {
        return false;
    }

    /** @param replace a known key takes the new time and payload */
    record Add(List<TaskSpec> tasks, boolean replace) implements TaskRequest {
        public Add {
            tasks = List.copyOf(tasks);
        }

        @Override
        public char kind() {
            return replace ? 'p' : 'a';
        }
    }

    record Cancel(String key) implements TaskRequest {
        @Override
        public char kind() {
            return 'c';
        }
    }

    /** Schedules a failed task again, or releases a held one. */
    record Retry(String key) implements TaskRequest {
        @Override
        public char kind() {
            return 'r';
        }
    }

    /** Makes a scheduled task due. */
    record RunNow(String key) implements TaskRequest {
        @Override
        public char kind() {
            return 'n';
        }

        @Override
        public boolean needsControls() {
            return true;
        }
    }

    record Bulk(BulkChange change) implements TaskRequest {
        @Override
        public char kind() {
            return switch (change) {
                case RETRY_FAILED -> 'R';
                case CANCEL_FAILED -> 'F';
                case RETRY_HELD -> 'H';
                case CANCEL_HELD -> 'C';
                case CANCEL_SCHEDULED -> 'S';
                case DELETE_ENDED -> 'D';
            };
        }

        @Override
        public boolean needsControls() {
            return change == BulkChange.DELETE_ENDED;
        }
    }
}
