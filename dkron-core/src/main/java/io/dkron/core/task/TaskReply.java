package io.dkron.core.task;

import io.dkron.core.json.ResponseBody;
import java.util.List;
import java.util.Map;

/** The responses to each {@link TaskRequest}. */
public sealed interface TaskReply extends ResponseBody {

    /**
     * A task that existed before the request.
     *
     * @param replayed a request with the client's idempotency key has changed it before
     */
    record Shown(Task task, TaskTotals totals, boolean replayed) implements TaskReply {
        @Override
        public Map<String, Object> toJson() {
            Map<String, Object> json = TaskJson.shown(task, totals);
            if (replayed) {
                json.put("replayed", true);
            }
            return json;
        }
    }

    /** @param created whether its key was new */
    record Stored(Shown task, boolean created) implements TaskReply {
        @Override
        public Map<String, Object> toJson() {
            Map<String, Object> json = task.toJson();
            json.put("created", created);
            return json;
        }
    }

    /** @param tasks in the order of the request */
    record Added(List<Stored> tasks) implements TaskReply {
        public Added {
            tasks = List.copyOf(tasks);
        }

        @Override
        public Map<String, Object> toJson() {
            return Map.of("tasks", tasks.stream().map(Stored::toJson).toList());
        }
    }

    /**
     * @param count the tasks that a bulk change applies to; for a repeated request, those that are left
     * @param replayed see {@link Shown#replayed}
     */
    record Counted(long count, boolean replayed) implements TaskReply {
        @Override
        public Map<String, Object> toJson() {
            return replayed ? Map.of("count", count, "replayed", true) : Map.of("count", count);
        }
    }
}
