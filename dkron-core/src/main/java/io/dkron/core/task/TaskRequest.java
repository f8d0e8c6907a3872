package io.dkron.core.task;

import io.dkron.core.json.Json;
import io.dkron.core.text.Digests;
import java.util.List;
import java.util.Optional;

/** What a client wants done with the tasks of a job. */
public sealed interface TaskRequest {
    int MAX_TASKS = 1_000;

    /** Tells a repetition of this change from another change under the same request id. It is stored. */
    String signature();

    /** @param replace a known key takes the new time and payload */
    record Add(List<TaskSpec> tasks, boolean replace) implements TaskRequest {
        public Add {
            tasks = List.copyOf(tasks);
        }

        public boolean hasTaskWithoutKey() {
            return tasks.stream().anyMatch(task -> task.key().isEmpty());
        }

        /** Covers which tasks are meant, but not their times: a client may compute those anew for each attempt. */
        @Override
        public String signature() {
            String kind = replace ? "p" : "a";
            if (tasks.size() == 1 && !hasTaskWithoutKey()) {
                return kind; // it is stored with that task
            }
            return kind
                    + Digests.hex(Json.write(tasks.stream().map(Add::identity).toList()), 4);
        }

        private static Object identity(TaskSpec task) {
            return task.key().isEmpty()
                    ? List.of(
                            task.partition(),
                            task.payload().params(),
                            task.payload().json())
                    : task.key();
        }
    }

    /** @param ifState the state that the task must have, so that discarding a failed task cannot stop its retry */
    record Cancel(String key, Optional<TaskState> ifState) implements TaskRequest {
        public Cancel(String key) {
            this(key, Optional.empty());
        }

        @Override
        public String signature() {
            return "c";
        }
    }

    /** Schedules a failed task again, or releases a held one. */
    record Retry(String key) implements TaskRequest {
        @Override
        public String signature() {
            return "r";
        }
    }

    /** Makes a scheduled task due. */
    record RunNow(String key) implements TaskRequest {
        @Override
        public String signature() {
            return "n";
        }
    }

    record Bulk(BulkChange change) implements TaskRequest {
        @Override
        public String signature() {
            return switch (change) {
                case RETRY_FAILED -> "R";
                case CANCEL_FAILED -> "F";
                case RETRY_HELD -> "H";
                case CANCEL_HELD -> "C";
                case CANCEL_SCHEDULED -> "S";
                case DELETE_ENDED -> "D";
            };
        }
    }
}
