package io.dkron.core.job;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problems;
import io.dkron.core.schedule.PinnedRun;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The stored form of a job. It begins with the fields of Dkron 1.x in their old format, so that both versions can read
 * each other's data. Newer fields follow, unless they have their default value.
 */
final class JobRecord {
    /** The stored fields that the API does not show. */
    static final List<String> STATE_FIELDS = List.of(
            "uid",
            "revision",
            "anchor",
            "last_due",
            "last_instant",
            "reset_term",
            "reset_due",
            "last_group",
            "last_number",
            "last_alone",
            "last_outcome",
            "last_undone",
            "live",
            "last_nodes",
            "reruns",
            "packed_recent",
            "packed_reruns",
            "missed",
            "tally",
            "watch",
            "former_schedules",
            "pinned_runs",
            "tasks_failed_since",
            "last_task_attempt");

    private static final String PACKED = "packed_";
    private static final Set<String> KNOWN = known();

    private JobRecord() {}

    /** @param packed whether the last groups get the form of {@link RecentGroupsPacker} */
    static void write(JsonOut json, Job job, boolean packed) {
        JobState s = job.state();
        JobWriter.writeFields(json.startObject(), job, List.of(), Profile.STORE);
        state(json, s, packed);
        s.unknown().forEach((name, value) -> json.name(name).raw(value));
        json.endObject();
    }

    private static void state(JsonOut json, JobState s, boolean packed) {
        json.text("uid", s.uid()).number("revision", s.revision()).time("anchor", s.anchor());
        s.lastDue().ifPresent(t -> json.time("last_due", t));
        s.lastInstant().ifPresent(t -> json.time("last_instant", t));
        s.clockReset()
                .ifPresent(reset -> json.number("reset_term", reset.term()).time("reset_due", reset.lastDue()));
        json.number("last_group", s.lastGroup()).number("last_number", s.lastNumber());
        if (s.lastAlone() != 0) {
            json.number("last_alone", s.lastAlone());
        }
        s.lastOutcome().ifPresent(t -> json.number("last_outcome", t.getEpochSecond()));
        s.lastUndone().ifPresent(t -> json.number("last_undone", t.getEpochSecond()));
        if (!s.live().isEmpty()) {
            json.textsOrNull("live", s.live());
        }
        if (!s.lastNodes().isEmpty()) {
            json.textsOrNull("last_nodes", s.lastNodes());
        }
        if (s.missedCount() != 0) {
            json.number("missed_count", s.missedCount());
        }
        if (s.skippedCount() != 0) {
            json.number("skipped_count", s.skippedCount());
        }
        if (!s.tally().isEmpty()) {
            json.name("tally").base64(s.tally().bytes());
        }
        if (!s.watch().equals(JobWatch.NONE)) {
            s.watch().write(json.name("watch"));
        }
        if (!s.formerSchedules().isEmpty()) {
            json.name("former_schedules").startArray();
            s.formerSchedules().forEach(former -> former.write(json));
            json.endArray();
        }
        if (!s.pinned().isEmpty()) {
            json.name("pinned_runs").startArray();
            s.pinned().forEach(pin -> {
                json.startObject().time("scheduled", pin.scheduled());
                pin.runsAt().ifPresent(at -> json.time("runs_at", at));
                json.endObject();
            });
            json.endArray();
        }
        s.tasks().failedSince().ifPresent(t -> json.time("tasks_failed_since", t));
        if (s.tasks().lastAttempt() != 0) {
            json.number("last_task_attempt", s.tasks().lastAttempt());
        }
        groups(json, "recent", s.recent(), packed);
        groups(json, "reruns", s.reruns(), packed);
        if (!s.missed().isEmpty()) {
            json.name("missed").startArray();
            s.missed().forEach(m -> {
                m.write(json.startObject());
                m.worksFor().ifPresent(at -> json.number("for", at.getEpochSecond()));
                json.endObject();
            });
            json.endArray();
        }
    }

    private static void groups(JsonOut json, String name, List<RecentGroup> groups, boolean packed) {
        if (groups.isEmpty()) {
            return;
        }
        if (packed) {
            json.name(PACKED + name).base64(RecentGroupsPacker.pack(groups));
        } else {
            RecentGroups.of(groups).write(json.name(name));
        }
    }

    static Job read(byte[] record) {
        Map<String, Object> stored = Json.readObject(record, "recent", RecentGroups::read);
        Problems problems = new Problems();
        Map<String, Object> fields = withoutOldCommand(stored);
        JsonFields in = new JsonFields(fields, KNOWN, "", problems);
        String name = in.text("name", "");
        if (name.isEmpty()) {
            throw MalformedInputException.whole("the name is missing");
        }
        JobDefinition.Builder definition = JobDefinition.named(name);
        JobFields.read(new FieldType.Input(in, problems, ""), definition);
        Job job = new Job(withoutReportingNode(definition.build()), state(in, name, unknown(in, fields)));
        if (!problems.isEmpty()) {
            throw new MalformedInputException(problems.list());
        }
        return job;
    }

    private static SortedMap<String, String> unknown(JsonFields in, Map<String, Object> fields) {
        SortedMap<String, String> unknown = new TreeMap<>();
        in.unknown()
                .forEach(name -> unknown.put(name, new String(Json.write(fields.get(name)), StandardCharsets.UTF_8)));
        return unknown;
    }

    private static JobState state(JsonFields in, String name, SortedMap<String, String> unknown) {
        boolean ours = in.has("uid");
        JobStatus status = EnumLookup.find(JobStatus.values(), JobStatus::text, in.text("status", ""))
                .orElse(JobStatus.NONE);
        return new JobState(
                in.text("uid", "v1-" + name),
                in.integer("revision", 1, Long.MAX_VALUE, 1),
                in.time("anchor").orElse(Instant.EPOCH),
                ours ? in.time("next") : Optional.empty(), // Dkron 1.x does not keep it up to date
                in.time("last_due"),
                in.time("last_instant"),
                in.time("reset_due").map(due -> new ClockReset(in.integer("reset_term", 0, Long.MAX_VALUE, 0), due)),
                in.integer("last_group", 0, Long.MAX_VALUE, 0),
                in.integer("last_number", 0, Long.MAX_VALUE, 0),
                in.integer("last_alone", 0, Long.MAX_VALUE, 0),
                second(in, "last_outcome"),
                second(in, "last_undone"),
                live(in),
                in.list("last_nodes").stream().map(Object::toString).toList(),
                status == JobStatus.RUNNING && !ours ? JobStatus.NONE : status,
                // Older versions stored counters that had wrapped.
                in.integer("success_count", Long.MIN_VALUE, Long.MAX_VALUE, 0),
                in.integer("error_count", Long.MIN_VALUE, Long.MAX_VALUE, 0),
                in.time("last_success"),
                in.time("last_error"),
                in.integer("missed_count", 0, Long.MAX_VALUE, 0),
                in.integer("skipped_count", 0, Long.MAX_VALUE, 0),
                groups(in, "recent"),
                groups(in, "reruns"),
                missed(in),
                tally(in),
                in.object("watch").map(JobWatch::read).orElse(JobWatch.NONE),
                in.list("former_schedules").stream().map(FormerSchedule::read).toList(),
                in.list("pinned_runs").stream().map(JobRecord::pinnedRun).toList(),
                taskHealth(in),
                unknown);
    }

    private static TaskHealth taskHealth(JsonFields in) {
        TaskHealth read =
                new TaskHealth(in.time("tasks_failed_since"), in.integer("last_task_attempt", 0, Long.MAX_VALUE, 0));
        return read.equals(TaskHealth.NONE) ? TaskHealth.NONE : read; // most jobs share it
    }

    private static PinnedRun pinnedRun(Object stored) {
        Map<String, Object> fields = Json.object(stored);
        Problems wrong = new Problems();
        JsonFields in = new JsonFields(fields, fields.keySet(), "", wrong);
        PinnedRun pin = new PinnedRun(in.time("scheduled").orElse(Instant.EPOCH), in.time("runs_at"));
        wrong.orThrow();
        return pin;
    }

    private static Tally tally(JsonFields in) {
        try {
            return Tally.of(Base64.getDecoder().decode(in.text("tally", "")));
        } catch (IllegalArgumentException e) {
            in.wrong("tally", "is not base64");
            return Tally.NONE;
        }
    }

    private static List<ExecutionId> live(JsonFields in) {
        List<ExecutionId> ids = new ArrayList<>();
        for (Object each : in.list("live")) {
            Optional<ExecutionId> id = ExecutionId.parse(each.toString());
            if (id.isPresent()) {
                ids.add(id.get());
            } else {
                in.wrong("live", "contains an invalid execution id: " + each);
            }
        }
        return ids;
    }

    private static List<RecentGroup> groups(JsonFields in, String name) {
        if (in.raw(name).orElse(Json.NULL) instanceof RecentGroups read) {
            return read;
        } else if (!in.has(PACKED + name)) {
            return RecentGroups.read(in.list(name));
        }
        try {
            return RecentGroupsPacker.unpack(Base64.getDecoder().decode(in.text(PACKED + name, "")));
        } catch (IllegalArgumentException e) {
            in.wrong(PACKED + name, "is damaged");
            return List.of();
        }
    }

    private static Optional<Instant> second(JsonFields in, String name) {
        return in.raw(name)
                .map(any -> Instant.ofEpochSecond(
                        in.integer(name, Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond(), 0)));
    }

    private static List<MissedFirings> missed(JsonFields in) {
        List<MissedFirings> all = new ArrayList<>();
        for (Object each : in.list("missed")) {
            Problems wrong = new Problems();
            JsonFields m = new JsonFields(
                    Json.object(each), Set.of("reason", "count", "first", "last", "for", "made_up"), "", wrong);
            Instant first = m.time("first").orElse(Instant.EPOCH);
            all.add(new MissedFirings(
                    EnumLookup.find(MissedFirings.Reason.values(), MissedFirings.Reason::text, m.text("reason", ""))
                            .orElse(MissedFirings.Reason.MISFIRE),
                    m.integer("count", 1, Long.MAX_VALUE, 1),
                    first,
                    m.time("last").orElse(first),
                    second(m, "for"),
                    m.bool("made_up", false)));
            wrong.orThrow();
        }
        return all;
    }

    /** Dkron 0.x stored the command as fields of the job; converts them to a configuration of the shell executor. */
    private static Map<String, Object> withoutOldCommand(Map<String, Object> stored) {
        if (!(stored.get("command") instanceof String command)
                || command.isEmpty()
                || stored.get("executor") instanceof String executor && !executor.isEmpty()) {
            return stored;
        }
        Map<String, Object> config = new HashMap<>();
        config.put("command", command);
        config.put("shell", String.valueOf(Boolean.TRUE.equals(stored.get("shell"))));
        if (stored.get("environment_variables") instanceof List<?> variables && !variables.isEmpty()) {
            config.put(
                    "env",
                    String.join(",", variables.stream().map(Object::toString).toList()));
        }
        Map<String, Object> job = new HashMap<>(stored);
        job.keySet().removeAll(List.of("command", "shell", "environment_variables"));
        job.put("executor", "shell");
        job.put("executor_config", config);
        return job;
    }

    /** Removes the leader's name, which Dkron 1.x adds to the configuration of each processor. */
    private static JobDefinition withoutReportingNode(JobDefinition job) {
        if (job.processors().isEmpty()
                || job.processors().values().stream().noneMatch(config -> config.containsKey("reporting_node"))) {
            return job;
        }
        Map<String, SortedMap<String, String>> cleaned = new LinkedHashMap<>();
        job.processors().forEach((name, config) -> {
            SortedMap<String, String> rest = new TreeMap<>(config);
            rest.remove("reporting_node");
            cleaned.put(name, rest);
        });
        return job.with().processors(cleaned).build();
    }

    private static Set<String> known() {
        Set<String> names = new LinkedHashSet<>(JobFields.names());
        names.addAll(JobJson.computedFields());
        names.addAll(STATE_FIELDS);
        return Collections.unmodifiableSet(names);
    }
}
