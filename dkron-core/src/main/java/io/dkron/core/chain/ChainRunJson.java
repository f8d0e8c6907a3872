package io.dkron.core.chain;

import io.dkron.core.execution.ItemSummary;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.job.Need;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonNumber;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problems;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The stored forms of chain runs, their steps and pending joins. Reading ignores unknown fields, and throws on damage. */
public final class ChainRunJson {
    private ChainRunJson() {}

    public static byte[] write(ChainRun run) {
        return object(json -> {
            ChainRun.Origin origin = run.origin();
            json.text("id", run.id())
                    .text("root", run.root().value())
                    .text("trigger", origin.trigger().text())
                    .text("started_by", origin.startedBy())
                    .time("at", origin.at())
                    .name("params")
                    .map(origin.params())
                    .time("started_at", run.startedAt())
                    .text("state", run.state().text())
                    .number("resumes", run.resumes())
                    .bool("resetting", run.resetting())
                    .number("steps", run.steps());
            origin.backfill().ifPresent(id -> json.text("backfill", id));
            run.resume().from().ifPresent(job -> json.text("from", job.value()));
            if (run.resume().waiting()) {
                json.bool("waiting", true);
            }
            if (run.resume().inTurn()) {
                json.bool("in_turn", true);
            }
            if (origin.rerun()) {
                json.bool("rerun", true);
            }
            run.finishedAt().ifPresent(at -> json.time("finished_at", at));
            origin.unit().ifPresent(unit -> unit.write(json));
            origin.previous().ifPresent(at -> json.time("previous", at));
            origin.task().ifPresent(task -> task.write(json, "task"));
            run.resume().timedFrom().ifPresent(at -> json.time("timed_from", at));
            if (run.resume().rootNumber() != 0) {
                json.number("root_number", run.resume().rootNumber());
            }
        });
    }

    public static ChainRun readRun(byte[] stored) {
        return read(
                Json.readObject(stored),
                in -> new ChainRun(
                        in.text("id", ""),
                        new JobName(in.text("root", "")),
                        new ChainRun.Origin(
                                Trigger.named(in.text("trigger", "")).orElse(Trigger.MANUAL),
                                in.text("started_by", ""),
                                required(in, "at"),
                                in.texts("params"),
                                Optional.of(in.text("backfill", "")).filter(id -> !id.isEmpty()),
                                in.bool("rerun", false),
                                WorkUnit.read(in),
                                in.time("previous"),
                                TaskInput.read(in, "task")),
                        required(in, "started_at"),
                        in.time("finished_at"),
                        ChainRun.State.valueOf(constant(in)),
                        new ChainRun.Resume(
                                count(in, "resumes"),
                                in.bool("resetting", false),
                                job(in, "from"),
                                in.bool("waiting", false),
                                in.integer("root_number", 0, Long.MAX_VALUE, 0),
                                in.time("timed_from"),
                                in.bool("in_turn", false)),
                        count(in, "steps")));
    }

    public static byte[] write(ChainStep step) {
        return object(json -> {
            json.text("job", step.job().value()).text("uid", step.uid());
            json.name("needs").startObject();
            step.needs().forEach(need -> json.text(need.job().value(), need.on().text()));
            json.endObject();
            end(json, step.status());
            if (!step.reason().equals(StepReason.NONE)) {
                json.text("reason", step.reason().code())
                        .textsOrNull("parents", step.reason().parents());
            }
            if (!step.reason().note().isEmpty()) {
                json.text("note", step.reason().note());
            }
            step.run().ifPresent(run -> {
                json.number("group", run.group()).time("started_at", run.startedAt());
                run.finishedAt().ifPresent(at -> json.time("finished_at", at));
            });
            if (!step.joined().isEmpty()) {
                ends(json.name("joined"), step.joined());
            }
            if (step.followersDue()) {
                json.bool("followers_due", true);
            }
            step.unit().ifPresent(unit -> unit.write(json));
            step.earlier().ifPresent(end -> {
                end(json.name("earlier").startObject(), end);
                json.endObject();
            });
            step.workspace().ifPresent(place -> json.text("workspace", place));
        });
    }

    public static ChainStep readStep(byte[] stored) {
        return read(
                Json.readObject(stored),
                in -> new ChainStep(
                        new JobName(in.text("job", "")),
                        in.text("uid", ""),
                        needs(in),
                        end(in),
                        new StepReason(
                                in.text("reason", ""),
                                in.list("parents").stream()
                                        .map(name -> new JobName((String) name))
                                        .toList(),
                                in.text("note", "")),
                        in.time("started_at")
                                .map(start -> new ChainStep.Run(
                                        in.integer("group", Long.MIN_VALUE, Long.MAX_VALUE, 0),
                                        start,
                                        in.time("finished_at"))),
                        ends(in, "joined"),
                        in.bool("followers_due", false),
                        WorkUnit.read(in),
                        in.object("earlier").map(end -> read(end, ChainRunJson::end)),
                        in.raw("workspace").map(Object::toString)));
    }

    private static List<Need> needs(JsonFields in) {
        return in.object("needs").orElse(Map.of()).entrySet().stream()
                .map(need -> new Need(
                        new JobName(need.getKey()),
                        Need.Condition.parse((String) need.getValue()).orElseThrow()))
                .toList();
    }

    public static byte[] write(PendingJoin join) {
        return object(json -> {
            ends(json.text("job", join.job().value()).text("uid", join.uid()).name("ends"), join.ends());
            join.opener().ifPresent(root -> json.text("opener", root.value()));
        });
    }

    public static PendingJoin readJoin(byte[] stored) {
        return read(
                Json.readObject(stored),
                in -> new PendingJoin(
                        new JobName(in.text("job", "")), in.text("uid", ""), ends(in, "ends"), job(in, "opener")));
    }

    public static byte[] write(PeriodJoin join) {
        return object(json -> {
            json.text("job", join.job().value())
                    .text("uid", join.uid())
                    .text("period", join.period().name().toLowerCase(Locale.ROOT))
                    .number("from", join.range().from().getEpochSecond())
                    .number("until", join.range().until().getEpochSecond())
                    .bool("joined", join.joined());
            join.deadline().ifPresent(at -> json.number("deadline", at.getEpochSecond()));
            if (!join.gaps().equals(PeriodGaps.NONE)) {
                json.name("gaps").startObject();
                join.gaps()
                        .byParent()
                        .forEach((parent, instants) -> json.name(parent.value())
                                .value(instants.stream()
                                        .map(Instant::getEpochSecond)
                                        .toList()));
                json.endObject();
            }
            if (!join.date().isEmpty()) {
                json.text("date", join.date());
            }
            ends(json.name("ends"), join.ends());
        });
    }

    public static PeriodJoin readPeriod(byte[] stored) {
        return read(
                Json.readObject(stored),
                in -> new PeriodJoin(
                        new JobName(in.text("job", "")),
                        in.text("uid", ""),
                        JoinPeriod.valueOf(in.text("period", "").toUpperCase(Locale.ROOT)),
                        new JoinPeriod.Range(
                                second(in, "from").orElseThrow(),
                                second(in, "until").orElseThrow()),
                        ends(in, "ends"),
                        in.bool("joined", false),
                        second(in, "deadline"),
                        in.text("date", ""),
                        gaps(in)));
    }

    private static PeriodGaps gaps(JsonFields in) {
        SortedMap<JobName, SortedSet<Instant>> byParent = new TreeMap<>();
        in.object("gaps")
                .orElse(Map.of())
                .forEach((parent, seconds) -> byParent.put(
                        new JobName(parent),
                        ((List<?>) seconds)
                                .stream()
                                        .map(second -> Instant.ofEpochSecond(Long.parseLong(second.toString())))
                                        .collect(Collectors.toCollection(TreeSet::new))));
        return new PeriodGaps(byParent);
    }

    public static byte[] write(PendingResult result) {
        return object(json -> {
            json.text("job", result.job().value()).text("uid", result.uid());
            json.name("values").map(new TreeMap<>(result.params()));
            result.unit().write(json);
            end(json, result.end());
        });
    }

    public static PendingResult readResult(byte[] stored) {
        return read(
                Json.readObject(stored),
                in -> new PendingResult(
                        new JobName(in.text("job", "")),
                        in.text("uid", ""),
                        WorkUnit.read(in).orElseThrow(),
                        in.texts("values"),
                        end(in)));
    }

    /** Not RFC 3339, since a period can reach beyond the years that it can express. */
    private static Optional<Instant> second(JsonFields in, String field) {
        return in.raw(field).map(value -> Instant.ofEpochSecond(Long.parseLong(value.toString())));
    }

    private static Optional<JobName> job(JsonFields in, String field) {
        return in.raw(field).map(name -> new JobName(name.toString()));
    }

    private static void ends(JsonOut json, Map<JobName, ParentEnd> ends) {
        json.startObject();
        ends.forEach((job, end) -> {
            end(json.name(job.value()).startObject(), end);
            json.endObject();
        });
        json.endObject();
    }

    private static SortedMap<JobName, ParentEnd> ends(JsonFields in, String field) {
        SortedMap<JobName, ParentEnd> ends = new TreeMap<>();
        in.object(field)
                .orElse(Map.of())
                .forEach((job, end) -> ends.put(new JobName(job), read(Json.object(end), ChainRunJson::end)));
        return ends;
    }

    /** Writes its fields into an open object. */
    public static void end(JsonOut json, ParentEnd end) {
        json.text("state", end.state().text());
        if (!end.exitCodes().isEmpty()) {
            json.name("exit_codes").startArray();
            end.exitCodes().forEach(code -> json.number(code));
            json.endArray();
        }
        if (!end.result().isEmpty()) {
            json.name("result").map(end.result());
        }
        if (end.isResultOmitted()) {
            json.bool("oversized", true);
        }
        if (end.omitted() == ParentEnd.Omitted.CONFLICT) {
            json.bool("conflict", true);
        }
        end.at().ifPresent(at -> json.time("at", at));
        if (!end.params().isEmpty()) {
            json.name("params").map(end.params());
        }
        if (end.group() != 0) {
            json.number("run_group", end.group());
        }
        if (end.excused()) {
            json.bool("excused", true);
        }
        end.items().ifPresent(items -> items.write(json));
    }

    public static ParentEnd end(JsonFields in) {
        return new ParentEnd(
                StepState.valueOf(constant(in)),
                in.list("exit_codes").stream()
                        .map(code -> Integer.valueOf(((JsonNumber) code).text()))
                        .toList(),
                in.texts("result"),
                omitted(in),
                in.time("at"),
                in.texts("params"),
                in.integer("run_group", 0, Long.MAX_VALUE, 0),
                in.bool("excused", false),
                ItemSummary.read(in));
    }

    private static ParentEnd.Omitted omitted(JsonFields in) {
        if (in.bool("conflict", false)) {
            return ParentEnd.Omitted.CONFLICT;
        }
        return in.bool("oversized", false) ? ParentEnd.Omitted.TOO_LARGE : ParentEnd.Omitted.NO;
    }

    private static String constant(JsonFields in) {
        return in.text("state", "").toUpperCase(Locale.ROOT);
    }

    private static int count(JsonFields in, String field) {
        return (int) in.integer(field, 0, Integer.MAX_VALUE, 0);
    }

    private static Instant required(JsonFields in, String field) {
        return in.time(field).orElseThrow(() -> new IllegalArgumentException(field + " is missing"));
    }

    public static byte[] object(Consumer<JsonOut> fields) {
        return Json.render(json -> {
            fields.accept(json.startObject());
            json.endObject();
        });
    }

    /** @throws MalformedInputException if the reader meets a field of the wrong type */
    public static <T> T read(Map<String, Object> object, Function<JsonFields, T> reader) {
        Problems problems = new Problems();
        T value = reader.apply(new JsonFields(object, object.keySet(), "", problems));
        if (!problems.isEmpty()) {
            throw new MalformedInputException(problems.list());
        }
        return value;
    }
}
