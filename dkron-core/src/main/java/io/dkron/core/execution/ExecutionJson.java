package io.dkron.core.execution;

import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.Rfc3339;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Converts executions from and to JSON, for the API and for the store. Stateless, safe from any thread. */
public final class ExecutionJson {
    private static final Set<String> KNOWN = Set.of(
            "job_name",
            "started_at",
            "finished_at",
            "success",
            "output",
            "node_name",
            "group",
            "attempt",
            "uid",
            "cause",
            "trigger",
            "scheduled_at",
            "not_before",
            "state",
            "journal",
            "cancel_asked",
            "replacement",
            "processor_errors",
            "output_size",
            "reason",
            "exit_code",
            "started_by",
            "cancelled_by",
            RunInputJson.FIELD,
            "result",
            "wave",
            "first_node",
            "details",
            "notifications");
    private static final Set<String> NOTIFICATION = Set.of("channel", "event", "state", "attempts", "at", "error");
    private static final String DELIVERED = "delivered";

    private ExecutionJson() {}

    /** Where the API returns an execution; determines some fields. */
    public enum View {
        /** In a list; always contains {@code output_truncated}. */
        LISTED,
        /**
         * As a single execution, or in {@code busy}; contains {@code output_truncated} only if the output was
         * truncated.
         */
        SINGLE,
        /** In events; without output, and with the group as text. */
        EVENT
    }

    /**
     * Writes an execution as the API returns it.
     *
     * @param profile {@link Profile#V4} or {@link Profile#V1}
     * @param outputLimit write only the last bytes of the output, up to this number, and only whole characters;
     *     negative for all
     */
    public static void write(JsonOut json, Execution e, Profile profile, View view, int outputLimit) {
        write(json, e, profile, view, outputLimit, Optional.empty());
    }

    /** @param runStatus that of its whole group, where all of the group is at hand */
    public static void write(
            JsonOut json, Execution e, Profile profile, View view, int outputLimit, Optional<JobStatus> runStatus) {
        boolean v4 = profile == Profile.V4;
        json.startObject();
        if (v4) {
            json.text("id", e.id().toString());
        }
        json.text("job_name", e.job().value())
                .time("started_at", e.startedAt())
                .timeOrZero("finished_at", e.finishedAt())
                .bool("success", e.success());
        byte[] output = view == View.EVENT ? new byte[0] : last(e.output().bytes(), outputLimit);
        boolean cut = view != View.EVENT && output.length < e.output().size();
        if (output.length > 0 && v4) {
            json.text("output", text(output));
        } else if (output.length > 0) {
            json.name("output").base64(output);
        }
        json.text("node_name", e.node());
        if (view == View.EVENT) {
            json.text("group", Long.toString(e.group()));
        } else {
            json.number("group", e.group());
        }
        json.number("attempt", e.attempt());
        if (v4 && view != View.EVENT && (cut || view == View.LISTED)) {
            json.bool("output_truncated", cut);
        }
        if (v4) {
            json.timeOrNull("scheduled_at", e.scheduledAt())
                    .text("trigger", e.trigger().text())
                    .text("state", e.state().text());
            runStatus.ifPresent(status -> json.text("run_status", status.text()));
            terminationAndCallers(json, e);
            e.input().backfill().ifPresent(id -> json.text("backfill", id));
            e.input()
                    .task()
                    .ifPresent(task -> TaskInput.itemIndex(task.key())
                            .ifPresentOrElse(
                                    index -> json.number("item", index).text("item_of", Long.toString(task.sequence())),
                                    () -> json.text("task", task.key())));
            if (e.repeats() > 0) {
                json.number("lost_attempts", e.repeats());
            }
            placement(json, e);
            e.notBefore().ifPresent(time -> json.time("not_before", time));
            WorkerClaim.of(e).ifPresent(claim -> json.text("worker", claim.worker()));
            e.replacement().ifPresent(node -> json.text("replacement", node));
            e.details().write(json);
        }
        if (v4 && cut) {
            json.number("output_size", e.output().size());
        }
        if (v4) {
            processorErrors(json, e);
        }
        boolean full = v4 && view != View.EVENT;
        if (full) {
            notifications(json, e);
        }
        if (v4 && !e.input().isNone()) {
            json.time("at", e.worksFor());
            e.input().unit().ifPresent(unit -> json.text("timezone", unit.timezone()));
        }
        if (full) {
            inputAndResult(json, e);
        }
        json.endObject();
    }

    private static void inputAndResult(JsonOut json, Execution e) {
        if (!e.input().params().isEmpty()) {
            json.name("params").map(e.input().params());
        }
        if (!e.input().chain().isEmpty()) {
            json.text("chain_run", e.input().chain());
        }
        if (!e.result().isEmpty()) {
            json.name("result").map(e.result());
        }
        RunTicket ticket = e.input().ticket();
        if (!ticket.pools().isEmpty()) {
            json.name("pools").value(ticket.pools());
        }
        ticket.queuedAt()
                .ifPresent(at -> json.time("queued_at", at)
                        .text(
                                "queue_id",
                                PendingRun.id(e.job(), e.key().original().cause())));
    }

    private static void terminationAndCallers(JsonOut json, Execution e) {
        e.termination().write(json);
        if (!e.startedBy().isEmpty()) {
            json.text("started_by", e.startedBy());
        }
        if (!e.cancelledBy().isEmpty()) {
            json.text("cancelled_by", e.cancelledBy());
        }
    }

    private static void placement(JsonOut json, Execution e) {
        if (e.wave() > 0) {
            json.number("wave", e.wave());
        }
        e.firstNode().ifPresent(node -> json.text("first_node", node));
    }

    private static void processorErrors(JsonOut json, Execution e) {
        if (!e.processorErrors().isEmpty()) {
            json.textsOrNull("processor_errors", e.processorErrors());
        }
    }

    private static void notifications(JsonOut json, Execution e) {
        if (e.notifications().isEmpty()) {
            return;
        }
        json.name("notifications").startArray();
        for (Notification each : e.notifications()) {
            json.startObject()
                    .text("channel", each.channel().text())
                    .text("event", each.moment().text())
                    .text("state", each.delivered() ? DELIVERED : "failed")
                    .number("attempts", each.tries())
                    .time("at", each.at());
            if (!each.error().isEmpty()) {
                json.text("error", each.error());
            }
            json.endObject();
        }
        json.endArray();
    }

    /** As {@link #write(JsonOut, Execution, Profile, View, int)}, with the whole output. */
    public static byte[] write(Execution e, Profile profile, View view) {
        return Json.render(json -> write(json, e, profile, view, -1));
    }

    /** The stored form. It begins with the fields of Dkron 1.x, in its format. */
    public static byte[] store(Execution e) {
        return Json.render(json -> {
            json.startObject()
                    .text("job_name", e.job().value())
                    .time("started_at", e.startedAt())
                    .timeOrZero("finished_at", e.finishedAt())
                    .bool("success", e.success());
            if (e.output().bytes().length > 0) {
                json.name("output").base64(e.output().bytes());
            }
            json.text("node_name", e.node())
                    .number("group", e.group())
                    .number("attempt", e.attempt())
                    .text("uid", e.key().jobUid())
                    .text("cause", e.key().cause())
                    .text("trigger", e.trigger().text())
                    .text("state", e.state().text());
            terminationAndCallers(json, e);
            placement(json, e);
            e.details().write(json);
            e.scheduledAt().ifPresent(t -> json.time("scheduled_at", t));
            RunInputJson.write(json, e.input());
            if (!e.result().isEmpty()) {
                json.name("result").map(e.result());
            }
            e.notBefore().ifPresent(t -> json.time("not_before", t));
            if (!e.journal().isEmpty()) {
                json.text("journal", e.journal());
            }
            if (e.cancelAsked()) {
                json.bool("cancel_asked", true);
            }
            e.replacement().ifPresent(node -> json.text("replacement", node));
            processorErrors(json, e);
            if (e.output().truncated()) {
                json.number("output_size", e.output().size());
            }
            notifications(json, e);
            json.endObject();
        });
    }

    /**
     * Reads the stored form, ours or that of Dkron 1.x. The latter has no run key, and an execution without an end
     * counts as running.
     *
     * @param id from the record's key
     * @throws io.dkron.core.problem.InvalidInputException if the bytes are not an execution
     */
    public static Execution read(ExecutionId id, byte[] stored) {
        return read(id, stored, -1);
    }

    /**
     * As {@link #read(ExecutionId, byte[])}, but with only the end of the output.
     *
     * @param most number of bytes of the output, see {@link OutputTail#end}
     */
    public static Execution read(ExecutionId id, byte[] stored, int most) {
        Optional<StoredOutput> output = StoredOutput.in(stored);
        if (output.isPresent()) {
            try {
                byte[] end = output.get().end(stored, most);
                Execution rest = whole(id, output.get().without(stored));
                long size = Math.max(rest.output().size(), output.get().size(stored));
                return rest.with().output(new OutputTail(end, size)).build();
            } catch (IllegalArgumentException e) {
                // not base64: reported below
            }
        }
        Execution all = whole(id, stored);
        return all.with().output(all.output().end(most)).build();
    }

    private static Execution whole(ExecutionId id, byte[] stored) {
        Map<String, Object> object = Json.readObject(stored);
        Problems problems = new Problems();
        JsonFields in = new JsonFields(object, KNOWN, "", problems);
        Execution execution = execution(id, in, problems);
        if (!problems.isEmpty()) {
            throw new MalformedInputException(problems.list());
        }
        return execution;
    }

    private static Execution execution(ExecutionId id, JsonFields in, Problems problems) {
        long group = in.integer("group", Long.MIN_VALUE, Long.MAX_VALUE, 0);
        ExecutionState state = state(in);
        RunKey key =
                new RunKey(in.text("uid", ""), in.text("cause", "v1:" + group), in.text("node_name", id.node()), (int)
                        Math.max(1, in.integer("attempt", 0, Integer.MAX_VALUE, 1)));
        byte[] output = bytes(in);
        return new Execution(
                id,
                job(in),
                key,
                group,
                trigger(in),
                in.time("scheduled_at"),
                in.time("not_before"),
                state,
                in.time("started_at").orElse(Rfc3339.ZERO),
                state.ended() ? Optional.of(in.time("finished_at").orElse(Rfc3339.ZERO)) : Optional.empty(),
                in.text("journal", ""),
                in.bool("cancel_asked", false),
                Optional.of(in.text("replacement", "")).filter(node -> !node.isEmpty()),
                in.list("processor_errors").stream().map(Object::toString).toList(),
                readNotifications(in, problems),
                new OutputTail(output, in.integer("output_size", output.length, Long.MAX_VALUE, output.length)),
                Termination.parse(in.text("reason", ""), exitCode(in)),
                in.text("started_by", ""),
                in.text("cancelled_by", ""),
                RunInputJson.read(in, problems),
                in.texts("result"),
                (int) in.integer("wave", 0, Integer.MAX_VALUE, 0),
                Optional.of(in.text("first_node", "")).filter(node -> !node.isEmpty()),
                RunDetails.of(in.texts("details")));
    }

    private static OptionalInt exitCode(JsonFields in) {
        return in.has("exit_code")
                ? OptionalInt.of((int) in.integer("exit_code", Integer.MIN_VALUE, Integer.MAX_VALUE, 0))
                : OptionalInt.empty();
    }

    /** Ignores channels and events that only a later version knows. */
    private static List<Notification> readNotifications(JsonFields in, Problems problems) {
        List<Notification> notifications = new ArrayList<>();
        for (Object each : in.list("notifications")) {
            JsonFields one = new JsonFields(Json.object(each), NOTIFICATION, "notifications.", problems);
            Optional<Notification.Channel> channel = Notification.Channel.of(one.text("channel", ""));
            Optional<Notification.Moment> moment = Notification.Moment.of(one.text("event", ""));
            if (channel.isPresent() && moment.isPresent()) {
                notifications.add(new Notification(
                        channel.get(),
                        moment.get(),
                        one.text("state", "").equals(DELIVERED),
                        (int) one.integer("attempts", 0, Integer.MAX_VALUE, 1),
                        one.time("at").orElse(Rfc3339.ZERO),
                        one.text("error", "")));
            }
        }
        return notifications;
    }

    private static JobName job(JsonFields in) {
        String name = in.text("job_name", "");
        if (name.isEmpty()) {
            throw MalformedInputException.whole("the name of the job is missing");
        }
        return new JobName(name);
    }

    private static ExecutionState state(JsonFields in) {
        boolean success = in.bool("success", false);
        if (!in.has("state")) {
            return in.time("finished_at").isEmpty()
                    ? ExecutionState.RUNNING
                    : success ? ExecutionState.SUCCESS : ExecutionState.FAILED;
        }
        String word = in.text("state", "");
        Optional<ExecutionState> state = ExecutionState.named(word);
        if (state.isEmpty()) {
            in.wrong("state", "is unknown: " + word);
        }
        return state.orElse(ExecutionState.RUNNING);
    }

    private static Trigger trigger(JsonFields in) {
        String word = in.text("trigger", Trigger.SCHEDULE.text()); // Dkron 1.x does not store it
        for (Trigger each : Trigger.values()) {
            if (each.text().equals(word)) {
                return each;
            }
        }
        in.wrong("trigger", "is unknown: " + word);
        return Trigger.SCHEDULE;
    }

    private static byte[] bytes(JsonFields in) {
        String text = in.text("output", "");
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            in.wrong("output", "is not base64");
            return new byte[0];
        }
    }

    /** The output as text; bytes that are not UTF-8 become U+FFFD. */
    public static String text(byte[] output) {
        return new String(output, StandardCharsets.UTF_8);
    }

    /**
     * The last bytes, up to {@code limit}, without a part of a character at the start; all if the limit is negative.
     */
    static byte[] last(byte[] bytes, int limit) {
        if (limit < 0 || bytes.length <= limit) {
            return bytes;
        }
        int from = bytes.length - limit;
        for (int i = 0; i < 3 && from < bytes.length && (bytes[from] & 0xC0) == 0x80; i++) {
            from++;
        }
        return Arrays.copyOfRange(bytes, from, bytes.length);
    }
}
