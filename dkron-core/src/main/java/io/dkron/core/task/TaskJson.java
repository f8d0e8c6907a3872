package io.dkron.core.task;

import io.dkron.core.execution.Termination;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.store.Codec;
import io.dkron.core.time.Nanos;
import io.dkron.core.time.Rfc3339;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The stored forms of tasks, and that of a request between servers. Readers ignore unknown fields, and throw on damage. */
public final class TaskJson {
    public static final Codec<Task> TASK = codec(TaskJson::json, TaskJson::task);
    public static final Codec<TaskTotals> TOTALS = codec(TaskJson::json, TaskJson::totals);
    public static final Codec<TaskPayload> PAYLOAD = codec(TaskJson::json, TaskJson::payload);
    public static final Codec<TaskIndexEntry> INDEX_ENTRY = codec(TaskJson::json, TaskJson::entry);

    private TaskJson() {}

    private static <T> Codec<T> codec(Function<T, Map<String, Object>> writer, Function<Reader, T> reader) {
        return Codec.of(
                value -> Json.write(writer.apply(value)), bytes -> reader.apply(new Reader(Json.readObject(bytes))));
    }

    /** Builds an object without the fields that are empty, 0 or false. */
    private static final class Writer {
        private static final Set<Object> DEFAULTS = Set.of("", 0L, 0, false, Map.of(), List.of());

        final Map<String, Object> fields = new LinkedHashMap<>();

        Writer put(String name, Object value) {
            if (value instanceof Optional<?> optional) {
                optional.ifPresent(present -> put(name, present));
            } else if (value instanceof Instant time) {
                fields.put(name, Nanos.of(time)); // parsing a time's text would take longer than all other fields
            } else if (!DEFAULTS.contains(value)) {
                fields.put(name, value);
            }
            return this;
        }
    }

    private record Reader(Map<String, Object> fields) {
        String text(String name) {
            return (String) fields.getOrDefault(name, "");
        }

        long number(String name) {
            return Long.parseLong(fields.getOrDefault(name, "0").toString());
        }

        int integer(String name) {
            return Math.toIntExact(number(name));
        }

        boolean flag(String name) {
            return (Boolean) fields.getOrDefault(name, false);
        }

        Optional<Instant> time(String name) {
            return fields.containsKey(name) ? Optional.of(Nanos.instant(number(name))) : Optional.empty();
        }

        Optional<Reader> object(String name) {
            return Optional.ofNullable(fields.get(name)).map(Json::object).map(Reader::new);
        }

        List<?> list(String name) {
            return (List<?>) fields.getOrDefault(name, List.of());
        }

        SortedMap<String, String> texts(String name) {
            SortedMap<String, String> texts = new TreeMap<>();
            object(name).ifPresent(in -> in.fields.keySet().forEach(key -> texts.put(key, in.text(key))));
            return texts;
        }
    }

    private static Map<String, Object> json(Task task) {
        return new Writer()
                .put("key", task.key())
                .put("work", json(task.work()))
                .put("state", task.state().text())
                .put("epoch", task.epoch())
                .put("time", task.time())
                .put("attempts", task.attempts().count())
                .put("unstarted", task.attempts().unstarted())
                .put("repeats", task.attempts().repeats())
                .put("run_cancelled", task.attempts().runCancelled())
                .put("cancel_requested", task.attempts().cancelRequested())
                .put("last", task.attempts().last().map(TaskJson::json))
                .put("successor", task.successor().map(TaskJson::json))
                .put("requests", task.requests())
                .fields;
    }

    private static Task task(Reader in) {
        return new Task(
                in.text("key"),
                work(in.object("work").orElseThrow()),
                TaskState.named(in.text("state")).orElseThrow(),
                in.integer("epoch"),
                in.time("time").orElseThrow(),
                new Task.Attempts(
                        in.integer("attempts"),
                        in.integer("unstarted"),
                        in.integer("repeats"),
                        in.flag("cancel_requested"),
                        in.flag("run_cancelled"),
                        in.object("last").map(TaskJson::result)),
                in.object("successor").map(TaskJson::work),
                in.list("requests").stream().map(String.class::cast).toList());
    }

    private static Map<String, Object> json(Task.Work work) {
        return new Writer()
                .put("sequence", work.sequence())
                .put("at", work.at())
                .put("partition", work.partition())
                .put("bytes", work.payloadBytes())
                .fields;
    }

    private static Task.Work work(Reader in) {
        return new Task.Work(
                in.number("sequence"), in.time("at").orElseThrow(), in.text("partition"), in.integer("bytes"));
    }

    /** The API has the same fields. */
    private static Map<String, Object> json(TaskResult result) {
        Writer json = new Writer()
                .put("execution", result.execution())
                .put("reason", result.termination().reasonText())
                .put("error", result.error())
                .put("result", result.values());
        result.termination().exitCode().ifPresent(code -> json.fields.put("exit_code", code));
        return json.fields;
    }

    private static TaskResult result(Reader in) {
        OptionalInt exitCode =
                in.fields().containsKey("exit_code") ? OptionalInt.of(in.integer("exit_code")) : OptionalInt.empty();
        return new TaskResult(
                in.text("execution"),
                Termination.parse(in.text("reason"), exitCode),
                in.text("error"),
                in.texts("result"));
    }

    private static Map<String, Object> json(TaskPayload payload) {
        return new Writer().put("params", payload.params()).put("json", payload.json()).fields;
    }

    private static TaskPayload payload(Reader in) {
        return new TaskPayload(in.texts("params"), in.text("json"));
    }

    private static Map<String, Object> json(TaskIndexEntry entry) {
        return new Writer()
                .put("key", entry.key())
                .put("sequence", entry.sequence())
                .put("epoch", entry.epoch())
                .put("time", entry.time())
                .put("partition", entry.partition())
                .put("bytes", entry.payloadBytes())
                .fields;
    }

    private static TaskIndexEntry entry(Reader in) {
        return new TaskIndexEntry(
                in.text("key"),
                in.number("sequence"),
                in.integer("epoch"),
                in.time("time").orElseThrow(),
                in.text("partition"),
                in.integer("bytes"));
    }

    private static Map<String, Object> json(TaskTotals totals) {
        Writer json = new Writer()
                .put("job", totals.job().value())
                .put("uid", totals.jobUid())
                .put("next_sequence", totals.nextSequence())
                .put("epoch", totals.epoch())
                .put("restored", totals.restored())
                .put("held", totals.held())
                .put("bytes", totals.payloadBytes())
                .put("next_start", totals.nextStart())
                .put("bulk", totals.bulk().map(bulk -> bulk.change().text()))
                .put("bulk_at", totals.bulk().map(TaskTotals.Bulk::at))
                .put("unreported", totals.digest().failures())
                .put("unreported_since", totals.digest().since())
                .put("unreported_key", totals.digest().lastKey())
                .put("reported_at", totals.digest().sentAt());
        Stream.of(TaskState.values()).forEach(state -> json.put(state.text(), totals.count(state)));
        return json.fields;
    }

    private static TaskTotals totals(Reader in) {
        return new TaskTotals(
                new JobName(in.text("job")),
                in.text("uid"),
                in.number("next_sequence"),
                in.integer("epoch"),
                in.time("restored"),
                Stream.of(TaskState.values())
                        .collect(Collectors.toMap(state -> state, state -> in.number(state.text()))),
                in.number("held"),
                in.number("bytes"),
                in.time("next_start").orElseThrow(),
                BulkChange.named(in.text("bulk"))
                        .map(change ->
                                new TaskTotals.Bulk(change, in.time("bulk_at").orElseThrow())),
                new TaskTotals.Digest(
                        in.number("unreported"),
                        in.time("unreported_since").orElseThrow(),
                        in.text("unreported_key"),
                        in.time("reported_at").orElseThrow()));
    }

    /** A task in the API, without its parameters and payload. */
    public static Map<String, Object> shown(Task task, TaskTotals totals) {
        Writer json = new Writer()
                .put("key", task.key())
                .put("state", task.state().text())
                .put("at", Rfc3339.format(task.work().at()))
                .put("partition", task.work().partition())
                .put("held", totals.holds(task))
                .put("retriable", task.attempts().runCancelled())
                .put(task.state().ended() ? "finished_at" : "due_at", Rfc3339.format(task.time()))
                .put("cancel_requested", task.attempts().cancelRequested())
                .put("successor_at", task.successor().map(next -> Rfc3339.format(next.at())));
        json.fields.put("attempts", task.attempts().count());
        task.attempts().last().ifPresent(last -> json.fields.putAll(json(last)));
        return json.fields;
    }

    public static Map<String, Object> json(TaskRequest request) {
        if (request instanceof TaskRequest.Add add) {
            return Map.of("add", add.tasks().stream().map(TaskJson::json).toList(), "replace", add.replace());
        } else if (request instanceof TaskRequest.Cancel cancel) {
            return Map.of("cancel", cancel.key());
        } else if (request instanceof TaskRequest.Retry retry) {
            return Map.of("retry", retry.key());
        }
        return Map.of("bulk", ((TaskRequest.Bulk) request).change().text());
    }

    public static TaskRequest request(Map<String, Object> fields) {
        Reader in = new Reader(fields);
        if (fields.containsKey("add")) {
            return new TaskRequest.Add(
                    in.list("add").stream()
                            .map(each -> spec(new Reader(Json.object(each))))
                            .toList(),
                    in.flag("replace"));
        } else if (fields.containsKey("cancel")) {
            return new TaskRequest.Cancel(in.text("cancel"));
        } else if (fields.containsKey("retry")) {
            return new TaskRequest.Retry(in.text("retry"));
        }
        return new TaskRequest.Bulk(BulkChange.named(in.text("bulk")).orElseThrow());
    }

    private static Map<String, Object> json(TaskSpec spec) {
        Writer json = new Writer()
                .put("key", spec.key())
                .put("at", spec.at().map(Instant::toString)) // not checked yet, so it may not fit a number
                .put("delay", spec.delay().toString())
                .put("partition", spec.partition());
        json.fields.putAll(json(spec.payload()));
        return json.fields;
    }

    private static TaskSpec spec(Reader in) {
        return new TaskSpec(
                in.text("key"),
                Optional.of(in.text("at")).filter(text -> !text.isEmpty()).map(Instant::parse),
                Duration.parse(in.text("delay")),
                in.text("partition"),
                payload(in));
    }
}
