package io.dkron.core.execution;

import io.dkron.core.job.ParameterValues;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.InputLimits;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** A {@link RunInput} in a request, and its stored form: the field {@value #FIELD} of the record that holds it. */
public final class RunInputJson {
    public static final String FIELD = "input";

    private static final Set<String> FIELDS = Set.of(
            "at",
            "params",
            "chain",
            "alone",
            "backfill",
            "upstream",
            "pools",
            "queued_at",
            "zone",
            "rerun",
            "task",
            "unit",
            "used",
            "repeats",
            "previous",
            "parents",
            "deadline",
            "chain_task",
            "workspace",
            "items",
            "item_source");

    private RunInputJson() {}

    /** Reads {@code at}, {@code alone} and {@code params} of a request, and adds what is wrong with them to the problems. */
    public static RunInput requested(JsonFields in, Problems problems) {
        Optional<Instant> at = in.time("at");
        at.ifPresent(time -> InputLimits.checkManualRun("at", time, problems));
        boolean alone = in.bool("alone", false);
        SortedMap<String, String> values = new TreeMap<>();
        in.object("params").orElse(Map.of()).forEach((name, value) -> {
            if (value != Json.NULL) {
                ParameterValues.text(value, why -> problems.add("params." + name, why))
                        .ifPresent(text -> values.put(name, text));
            }
        });
        RunInput input = RunInput.NONE.withParams(values).withAlone(alone);
        return at.map(input::withAt).orElse(input);
    }

    /** Writes the field into an open object, unless the input is empty. */
    public static void write(JsonOut json, RunInput input) {
        if (input.equals(RunInput.NONE)) {
            return;
        }
        json.name(FIELD).startObject();
        input.at().ifPresent(at -> json.time("at", at));
        if (!input.params().isEmpty()) {
            json.name("params").map(input.params());
        }
        if (!input.chain().isEmpty()) {
            json.text("chain", input.chain());
        }
        if (input.alone()) {
            json.bool("alone", true);
        }
        input.backfill().ifPresent(id -> json.text("backfill", id));
        if (!input.upstream().isEmpty()) {
            json.name("upstream").value(input.upstream());
        }
        if (!input.ticket().pools().isEmpty()) {
            json.name("pools").startObject();
            input.ticket().pools().forEach((pool, slots) -> json.number(pool, (long) slots));
            json.endObject();
        }
        input.ticket().queuedAt().ifPresent(at -> json.time("queued_at", at));
        if (input.ticket().repeats() > 0) {
            json.number("repeats", input.ticket().repeats());
        }
        input.zone().ifPresent(zone -> json.text("zone", zone.getId()));
        if (input.rerun()) {
            json.bool("rerun", true);
        }
        input.task().ifPresent(task -> task.write(json, "task"));
        input.unit().ifPresent(unit -> unit.write(json));
        UsedRun.write(json, input.used());
        input.context().write(json);
        json.endObject();
    }

    /** An object with this field alone. */
    public static byte[] write(RunInput input) {
        return Json.render(json -> {
            write(json.startObject(), input);
            json.endObject();
        });
    }

    /** @throws io.dkron.core.problem.InvalidInputException if {@link #write(RunInput)} did not write it */
    public static RunInput read(byte[] written) {
        Problems problems = new Problems();
        RunInput input = read(new JsonFields(Json.readObject(written), Set.of(FIELD), "", problems), problems);
        problems.orThrow();
        return input;
    }

    /** Reads the field of that record. Fields of later versions are ignored. */
    public static RunInput read(JsonFields record, Problems problems) {
        return record.object(FIELD)
                .map(object -> new JsonFields(object, FIELDS, FIELD + ".", problems))
                .map(in -> new RunInput(
                        in.time("at"),
                        in.texts("params"),
                        in.text("chain", ""),
                        in.bool("alone", false),
                        Optional.of(in.text("backfill", "")).filter(id -> !id.isEmpty()),
                        new TreeMap<>(in.textMaps("upstream")),
                        new RunTicket(pools(in, problems), in.time("queued_at"), (int)
                                in.integer("repeats", 0, Integer.MAX_VALUE, 0)),
                        zone(in),
                        in.bool("rerun", false),
                        TaskInput.read(in, "task"),
                        WorkUnit.read(in),
                        UsedRun.read(in),
                        ChainContext.read(in)))
                .orElse(RunInput.NONE);
    }

    private static SortedMap<String, Integer> pools(JsonFields input, Problems problems) {
        SortedMap<String, Integer> pools = new TreeMap<>();
        input.object("pools").ifPresent(object -> {
            JsonFields in = new JsonFields(object, object.keySet(), FIELD + ".pools.", problems);
            object.keySet().forEach(pool -> pools.put(pool, (int) in.integer(pool, 1, Integer.MAX_VALUE, 1)));
        });
        return pools;
    }

    /** A server with older time zone data must still read the record. */
    private static Optional<ZoneId> zone(JsonFields input) {
        try {
            return input.raw("zone").map(id -> ZoneId.of(id.toString()));
        } catch (DateTimeException unknownHere) {
            return Optional.empty();
        }
    }
}
