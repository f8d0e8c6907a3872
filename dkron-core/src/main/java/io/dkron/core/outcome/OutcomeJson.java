package io.dkron.core.outcome;

import io.dkron.core.chain.ChainRunJson;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepReason;
import io.dkron.core.execution.UsedRun;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.Problems;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The stored forms of outcomes. Reading ignores unknown fields, and throws on damage. */
public final class OutcomeJson {
    private OutcomeJson() {}

    public static byte[] write(OutcomeEntry entry) {
        return ChainRunJson.object(json -> {
            json.text("job", entry.job().value());
            switch (entry) {
                case OutcomeRecord outcome -> write(json, outcome);
                case DayRecord day -> {
                    day.unit().write(json.text("kind", "day"));
                    json.text("undone", String.join(" ", day.undone()))
                            .text("others", String.join(" ", day.others()))
                            .text("start", day.start())
                            .time("written", day.written());
                }
                case ScheduleChange change -> {
                    change.before().write(json.text("kind", "edit").time("written", change.at()));
                    Predicate<WorkUnit> hasOldZone =
                            unit -> unit.zone().equals(change.before().zone());
                    seconds(
                            json,
                            "dates",
                            change.missed().stream().filter(hasOldZone).filter(WorkUnit::isDated));
                    seconds(
                            json,
                            "times",
                            change.missed().stream().filter(hasOldZone).filter(unit -> !unit.isDated()));
                    // Only the day that the edit itself passes over is in the new zone.
                    change.missed().stream()
                            .filter(hasOldZone.negate())
                            .findFirst()
                            .ifPresent(unit -> {
                                unit.write(json.name("passed_over").startObject());
                                json.endObject();
                            });
                }
                case OutcomeEntry.Horizon horizon ->
                    json.text("kind", "horizon").number("through", horizon.through());
            }
        });
    }

    private static void seconds(JsonOut json, String name, Stream<WorkUnit> units) {
        json.name(name).startArray();
        units.forEach(unit -> json.number(unit.at().getEpochSecond()));
        json.endArray();
    }

    private static void write(JsonOut json, OutcomeRecord outcome) {
        json.text("kind", outcome.kind().name().toLowerCase(Locale.ROOT)).number("version", outcome.version());
        outcome.unit().write(json);
        ChainRunJson.end(json, outcome.end());
        unlessEmpty(json, "reason", outcome.reason().code());
        unlessEmpty(json, "note", outcome.reason().note());
        outcome.reason().parents().forEach(parent -> json.text("parent", parent.value()));
        unlessEmpty(json, "chain", outcome.chain());
        outcome.run().ifPresent(run -> write(json, run));
        json.time("written", outcome.stamp().at());
        outcome.stamp().restored().ifPresent(at -> json.time("restored", at));
        if (outcome.stamp().imported()) {
            json.bool("imported", true);
        }
    }

    private static void write(JsonOut json, OutcomeRecord.Run run) {
        json.number("group", run.times().group()).time("started_at", run.times().startedAt());
        run.times().finishedAt().ifPresent(at -> json.time("finished_at", at));
        run.execution().ifPresent(id -> json.text("execution", id.toString()));
        if (run.alone()) {
            json.bool("alone", true);
        }
        run.params().ifPresent(values -> json.name("values").map(values));
        UsedRun.write(json, run.used());
        run.backfill().ifPresent(id -> json.text("backfill", id));
    }

    private static void unlessEmpty(JsonOut json, String name, String value) {
        if (!value.isEmpty()) {
            json.text(name, value);
        }
    }

    public static OutcomeEntry read(byte[] stored) {
        return ChainRunJson.read(Json.readObject(stored), in -> {
            JobName job = new JobName(in.text("job", ""));
            return switch (in.text("kind", "")) {
                case "horizon" -> new OutcomeEntry.Horizon(job, number(in, "through"));
                case "edit" -> change(job, in);
                case "day" ->
                    new DayRecord(
                            job,
                            WorkUnit.read(in).orElseThrow(),
                            in.text("start", ""),
                            in.time("written").orElseThrow(),
                            words(in, "undone"),
                            words(in, "others"));
                default -> outcome(job, in);
            };
        });
    }

    private static List<String> words(JsonFields in, String name) {
        String text = in.text(name, "");
        return text.isEmpty() ? List.of() : List.of(text.split(" "));
    }

    private static ScheduleChange change(JobName job, JsonFields in) {
        WorkUnit before = WorkUnit.read(in).orElseThrow();
        List<WorkUnit> missed = Stream.of("dates", "times")
                .flatMap(name -> in.list(name).stream()
                        .map(second -> Instant.ofEpochSecond(Long.parseLong(second.toString())))
                        .map(at -> WorkUnit.of(at, before.zone(), name.equals("dates"))))
                .collect(Collectors.toCollection(ArrayList::new));
        in.object("passed_over")
                .flatMap(day -> WorkUnit.read(new JsonFields(day, day.keySet(), "", new Problems())))
                .ifPresent(missed::add);
        return new ScheduleChange(job, in.time("written").orElseThrow(), before, missed);
    }

    private static OutcomeRecord outcome(JobName job, JsonFields in) {
        Optional<OutcomeRecord.Run> run = in.time("started_at")
                .map(start -> new OutcomeRecord.Run(
                        new ChainStep.Run(number(in, "group"), start, in.time("finished_at")),
                        ExecutionId.parse(in.text("execution", "")),
                        in.bool("alone", false),
                        in.object("values").map(any -> in.texts("values")),
                        UsedRun.read(in),
                        in.raw("backfill").map(Object::toString)));
        return new OutcomeRecord(
                job,
                OutcomeRecord.Kind.valueOf(in.text("kind", "").toUpperCase(Locale.ROOT)),
                WorkUnit.read(in).orElseThrow(),
                number(in, "version"),
                ChainRunJson.end(in),
                new StepReason(
                        in.text("reason", ""),
                        in.raw("parent").map(name -> new JobName(name.toString())).stream()
                                .toList(),
                        in.text("note", "")),
                in.text("chain", ""),
                run,
                new OutcomeRecord.Stamp(
                        in.time("written").orElseThrow(), in.time("restored"), in.bool("imported", false)));
    }

    public static byte[] write(OutcomeMarker marker) {
        return ChainRunJson.object(json -> {
            json.number("term", marker.term()).bool("interrupted", marker.interrupted());
            json.number("written", marker.written()).number("rounds", marker.rounds());
            marker.importSince().ifPresent(at -> json.time("import_since", at));
        });
    }

    public static OutcomeMarker readMarker(byte[] stored) {
        return ChainRunJson.read(
                Json.readObject(stored),
                in -> new OutcomeMarker(
                        number(in, "term"),
                        in.time("import_since"),
                        in.bool("interrupted", false),
                        number(in, "written"),
                        number(in, "rounds")));
    }

    private static long number(JsonFields in, String name) {
        return in.integer(name, Long.MIN_VALUE, Long.MAX_VALUE, 0);
    }
}
