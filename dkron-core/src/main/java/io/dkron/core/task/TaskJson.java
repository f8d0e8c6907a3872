package io.dkron.core.task;

import io.dkron.core.execution.Termination;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.store.Codec;
import io.dkron.core.time.Rfc3339;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The stored forms of tasks, and a task's form in the API. Readers ignore unknown fields, and throw on damage. */
public final class TaskJson {
    public static final Codec<Task> TASK = codec(TaskJson::json, TaskJson::task);
    public static final Codec<TaskTotals> TOTALS = codec(TaskJson::json, TaskJson::totals);
    public static final Codec<TaskPayload> PAYLOAD = codec(TaskJson::json, TaskJson::payload);
    public static final Codec<TaskIndexEntry> INDEX_ENTRY = codec(TaskJson::json, TaskJson::entry);

    private TaskJson() {}

    private static <T> Codec<T> codec(Function<T, Map<String, Object>> writer, Function<TaskJsonReader, T> reader) {
        return Codec.of(
                value -> Json.write(writer.apply(value)),
                bytes -> reader.apply(new TaskJsonReader(Json.readObject(bytes))));
    }

    private static Map<String, Object> json(Task task) {
        return new TaskJsonWriter()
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
                .put("requests", task.requests().digests())
                .put("signatures", task.requests().signatures())
                .fields;
    }

    private static Task task(TaskJsonReader in) {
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
                requests(in));
    }

    private static TaskRequestLog requests(TaskJsonReader in) {
        return new TaskRequestLog(
                in.list("requests").stream().map(String.class::cast).toList(),
                in.list("signatures").stream().map(String.class::cast).toList());
    }

    private static Map<String, Object> json(Task.Work work) {
        return new TaskJsonWriter()
                .put("sequence", work.sequence())
                .put("at", work.at())
                .put("asked", unless(work.asked(), work.at()))
                .put("partition", work.partition())
                .put("bytes", work.payloadBytes())
                .put("payload", work.inlinePayload().map(TaskJson::json))
                .fields;
    }

    private static Task.Work work(TaskJsonReader in) {
        Instant at = in.time("at").orElseThrow();
        return new Task.Work(
                in.number("sequence"),
                at,
                in.time("asked").orElse(at),
                in.text("partition"),
                in.integer("bytes"),
                in.object("payload").map(TaskJson::payload));
    }

    private static Optional<Instant> unless(Instant time, Instant usual) {
        return time.equals(usual) ? Optional.empty() : Optional.of(time);
    }

    /** The API has the same fields. */
    private static Map<String, Object> json(TaskResult result) {
        TaskJsonWriter json = new TaskJsonWriter()
                .put("execution", result.execution())
                .put("reason", result.termination().reasonText())
                .put("error", result.error())
                .put("result", result.values())
                .put("result_omitted", result.omitted())
                .put("chain_run", result.chainRun());
        result.termination().exitCode().ifPresent(code -> json.fields.put("exit_code", code));
        return json.fields;
    }

    private static TaskResult result(TaskJsonReader in) {
        OptionalInt exitCode =
                in.fields().containsKey("exit_code") ? OptionalInt.of(in.integer("exit_code")) : OptionalInt.empty();
        return new TaskResult(
                in.text("execution"),
                Termination.parse(in.text("reason"), exitCode),
                in.text("error"),
                in.texts("result"),
                in.flag("result_omitted"),
                in.text("chain_run"));
    }

    static Map<String, Object> json(TaskPayload payload) {
        return new TaskJsonWriter().put("params", payload.params()).put("json", payload.json()).fields;
    }

    static TaskPayload payload(TaskJsonReader in) {
        return new TaskPayload(in.texts("params"), in.text("json"));
    }

    private static Map<String, Object> json(TaskIndexEntry entry) {
        return new TaskJsonWriter()
                .put("key", entry.key())
                .put("sequence", entry.sequence())
                .put("epoch", entry.epoch())
                .put("time", entry.time())
                .put("due", unless(entry.dueAt(), entry.time()))
                .put("partition", entry.partition())
                .put("bytes", entry.payloadBytes())
                .put("inline", entry.inlinePayload())
                .fields;
    }

    private static TaskIndexEntry entry(TaskJsonReader in) {
        Instant time = in.time("time").orElseThrow();
        return new TaskIndexEntry(
                in.text("key"),
                in.number("sequence"),
                in.integer("epoch"),
                time,
                in.time("due").orElse(time),
                in.text("partition"),
                in.integer("bytes"),
                in.flag("inline"));
    }

    private static Map<String, Object> json(TaskTotals totals) {
        TaskJsonWriter json = new TaskJsonWriter()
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
                .put("requests", totals.bulkRequests().digests())
                .put("signatures", totals.bulkRequests().signatures())
                .put("unreported", totals.digest().failures())
                .put("unreported_since", totals.digest().since())
                .put("unreported_key", totals.digest().lastKey())
                .put("reported_at", totals.digest().sentAt())
                .put("failed_before", totals.failedBefore());
        if (totals.dropped().count() > 0) {
            json.put("dropped", totals.dropped().count())
                    .put("dropped_at", totals.dropped().lastAt());
        }
        Stream.of(TaskState.values()).forEach(state -> json.put(state.text(), totals.count(state)));
        return json.fields;
    }

    private static TaskTotals totals(TaskJsonReader in) {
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
                        in.time("reported_at").orElseThrow()),
                requests(in),
                new TaskTotals.Dropped(
                        in.number("dropped"), in.time("dropped_at").orElse(Instant.EPOCH)),
                in.time("failed_before"));
    }

    /** A task in the API, without its parameters and payload. */
    public static Map<String, Object> shown(Task task, TaskTotals totals) {
        TaskJsonWriter json = new TaskJsonWriter()
                .put("key", task.key())
                .put("state", task.state().text())
                .put("at", Rfc3339.format(task.work().at()))
                .put("asked_at", unless(task.work().asked(), task.work().at()).map(Rfc3339::format))
                .put("partition", task.work().partition())
                .put("held", totals.holds(task))
                .put("retriable", task.attempts().runCancelled())
                .put(task.state().ended() ? "finished_at" : "due_at", Rfc3339.format(task.dueAt()))
                .put("cancel_requested", task.attempts().cancelRequested())
                .put("successor_at", task.successor().map(next -> Rfc3339.format(next.at())));
        json.fields.put("attempts", task.attempts().count());
        task.attempts().last().ifPresent(last -> json.fields.putAll(json(last)));
        return json.fields;
    }
}
