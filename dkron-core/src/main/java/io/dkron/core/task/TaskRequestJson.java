package io.dkron.core.task;

import io.dkron.core.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** The form of a {@link TaskRequest} between servers. */
public final class TaskRequestJson {
    private TaskRequestJson() {}

    public static Map<String, Object> json(TaskRequest request) {
        return switch (request) {
            case TaskRequest.Add add ->
                Map.of("add", add.tasks().stream().map(TaskRequestJson::json).toList(), "replace", add.replace());
            case TaskRequest.Cancel cancel ->
                Map.of(
                        "cancel",
                        cancel.key(),
                        "state",
                        cancel.ifState().map(TaskState::text).orElse(""));
            case TaskRequest.Retry retry -> Map.of("retry", retry.key());
            case TaskRequest.RunNow run -> Map.of("run", run.key());
            case TaskRequest.Bulk bulk -> Map.of("bulk", bulk.change().text());
        };
    }

    public static TaskRequest request(Map<String, Object> fields) {
        TaskJsonReader in = new TaskJsonReader(fields);
        if (fields.containsKey("add")) {
            return new TaskRequest.Add(
                    in.list("add").stream()
                            .map(each -> spec(new TaskJsonReader(Json.object(each))))
                            .toList(),
                    in.flag("replace"));
        } else if (fields.containsKey("cancel")) {
            return new TaskRequest.Cancel(in.text("cancel"), TaskState.named(in.text("state")));
        } else if (fields.containsKey("retry")) {
            return new TaskRequest.Retry(in.text("retry"));
        } else if (fields.containsKey("run")) {
            return new TaskRequest.RunNow(in.text("run"));
        }
        return new TaskRequest.Bulk(BulkChange.named(in.text("bulk")).orElseThrow());
    }

    private static Map<String, Object> json(TaskSpec spec) {
        TaskJsonWriter json = new TaskJsonWriter()
                .put("key", spec.key())
                .put("at", spec.at().map(Instant::toString)) // not checked yet, so it may not fit a number
                .put("delay", spec.delay().toString())
                .put("partition", spec.partition());
        json.fields.putAll(TaskJson.json(spec.payload()));
        return json.fields;
    }

    private static TaskSpec spec(TaskJsonReader in) {
        return new TaskSpec(
                in.text("key"),
                Optional.of(in.text("at")).filter(text -> !text.isEmpty()).map(Instant::parse),
                Duration.parse(in.text("delay")),
                in.text("partition"),
                TaskJson.payload(in));
    }
}
