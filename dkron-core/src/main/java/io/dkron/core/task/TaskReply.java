package io.dkron.core.task;

import io.dkron.core.json.ResponseBody;
import java.util.List;
import java.util.Map;

/** The responses to each {@link TaskRequest}. */
public sealed interface TaskReply extends ResponseBody {

    /** A task that existed before the request. */
    record Shown(Task task, TaskTotals totals) implements TaskReply {
        @Override
        public Map<String, Object> toJson() {
            return TaskJson.shown(task, totals);
        }
    }

    /** @param created whether its key was new */
    record Stored(Task task, TaskTotals totals, boolean created) implements TaskReply {
        @Override
        public Map<String, Object> toJson() {
            Map<String, Object> json = TaskJson.shown(task, totals);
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

    /** @param count the tasks that a bulk change applies to */
    record Counted(long count) implements TaskReply {
        @Override
        public Map<String, Object> toJson() {
            return Map.of("count", count);
        }
    }
}
