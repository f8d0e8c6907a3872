package io.dkron.core.engine;

import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunInputJson;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonNumber;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problems;
import io.dkron.core.store.Codec;
import io.dkron.core.store.StoreException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The stored form of remaining work: an array, to be done in its order. Stateless. */
public final class RemainingWorkJson {
    private static final Set<String> FIELDS = Set.of(
            "do",
            "job",
            "uid",
            "group",
            "trigger",
            "cause",
            "scheduled_at",
            "started_by",
            RunInputJson.FIELD,
            "at",
            "targets",
            "waves",
            "waiting",
            "after",
            "dependents");
    private static final String START = "start";
    private static final String FOLLOW = "follow";
    private static final String REMOVE = "remove";

    /** Its codec; pure. */
    public static final Codec<List<RemainingWork>> CODEC = new Codec<>() {
        @Override
        public byte[] write(List<RemainingWork> remaining) {
            return Json.render(json -> {
                json.startArray();
                remaining.forEach(t -> RemainingWorkJson.write(json, t));
                json.endArray();
            });
        }

        @Override
        public List<RemainingWork> read(byte[] bytes) {
            if (!(Json.read(bytes) instanceof List<?> list)) {
                throw new StoreException("not a list of remaining work");
            }
            return list.stream()
                    .map(each -> RemainingWorkJson.read(Json.object(each)))
                    .toList();
        }
    };

    private RemainingWorkJson() {}

    private static void write(JsonOut json, RemainingWork work) {
        json.startObject();
        switch (work) {
            case RemainingWork.Start start -> {
                json.text("do", START);
                start(json, start);
            }
            case RemainingWork.Follow follow ->
                json.text("do", FOLLOW).number("group", follow.group()).text("after", follow.after());
            case RemainingWork.Remove remove -> json.text("do", REMOVE).bool("dependents", remove.dependents());
        }
        json.text("job", work.job().value()).text("uid", work.uid()).endObject();
    }

    private static void start(JsonOut json, RemainingWork.Start start) {
        json.number("group", start.group())
                .text("trigger", start.trigger().text())
                .text("cause", start.cause())
                .time("at", start.at());
        start.scheduledAt().ifPresent(t -> json.time("scheduled_at", t));
        if (!start.startedBy().isEmpty()) {
            json.text("started_by", start.startedBy());
        }
        RunInputJson.write(json, start.input());
        json.name("targets").startArray();
        start.targets()
                .forEach(t -> json.startArray().text(t.node()).text(t.journal()).endArray());
        json.endArray();
        if (start.targets().stream().anyMatch(t -> t.wave() > 0 || t.waits())) { // older versions read only pairs
            json.name("waves").startArray();
            start.targets().forEach(t -> json.number(t.wave()));
            json.endArray().name("waiting").startArray();
            start.targets().forEach(t -> json.bool(t.waits()));
            json.endArray();
        }
    }

    private static RemainingWork read(Map<String, Object> object) {
        Problems problems = new Problems();
        JsonFields in = new JsonFields(object, FIELDS, "", problems);
        JobName job = new JobName(in.text("job", ""));
        String uid = in.text("uid", "");
        long group = in.integer("group", Long.MIN_VALUE, Long.MAX_VALUE, 0);
        RemainingWork work;
        switch (in.text("do", "")) {
            case START -> work = start(in, job, uid, group, RunInputJson.read(in, problems));
            case FOLLOW -> work = new RemainingWork.Follow(job, uid, group, in.text("after", ""));
            case REMOVE -> work = new RemainingWork.Remove(job, uid, in.bool("dependents", false));
            default -> throw new StoreException("unknown kind of remaining work: " + in.text("do", ""));
        }
        if (!problems.isEmpty()) {
            throw new MalformedInputException(problems.list());
        }
        return work;
    }

    private static RemainingWork.Start start(JsonFields in, JobName job, String uid, long group, RunInput input) {
        List<RemainingWork.Start.Target> targets = new ArrayList<>();
        List<Object> waves = in.list("waves");
        List<Object> waiting = in.list("waiting");
        for (Object each : in.list("targets")) {
            if (each instanceof List<?> pair && pair.size() == 2) {
                int i = targets.size();
                targets.add(new RemainingWork.Start.Target(
                        pair.get(0).toString(),
                        pair.get(1).toString(),
                        i < waves.size() && waves.get(i) instanceof JsonNumber wave
                                ? wave.value().intValue()
                                : 0,
                        i < waiting.size() && waiting.get(i).equals(true)));
            } else {
                in.wrong("targets", "contains an invalid pair of node and journal: " + each);
            }
        }
        Trigger trigger = Trigger.named(in.text("trigger", "")).orElse(Trigger.SCHEDULE);
        Instant at = in.time("at").orElse(Instant.EPOCH);
        return new RemainingWork.Start(
                job,
                uid,
                group,
                trigger,
                in.text("cause", ""),
                in.time("scheduled_at"),
                in.text("started_by", ""),
                input,
                at,
                targets);
    }
}
