package io.dkron.core.job;

import io.dkron.core.job.ValueSchema.Key;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The type of the job field {@code needs}. */
final class NeedsType extends FieldType<List<Need>> {
    private static final int MAX_NEEDS = 100;
    private static final ValueSchema NEED = ValueSchema.object(
            new Key("job", ValueSchema.TEXT.format("job"), "Job", "The name of the parent. Required."),
            new Key(
                    "on",
                    ValueSchema.TEXT.format("condition"),
                    "Condition",
                    "success (the default), failure, always, or an exit code: exit:3."),
            new Key(
                    "when",
                    ValueConditionType.SCHEMA,
                    "Result",
                    "For each key of the parent's result, the values of which it must have one."),
            new Key(
                    "optional",
                    ValueSchema.of(ValueSchema.Type.BOOLEAN),
                    "Optional",
                    "The job also starts if this parent was not needed, as long as another one ran."));
    private static final List<String> KEYS = NEED.keyNames();

    NeedsType() {
        super(ValueSchema.arrayOf(NEED).limit("maxItems", MAX_NEEDS), List.of());
    }

    @Override
    List<Need> read(Input in, String name, List<Need> fallback) {
        List<Object> elements = in.fields().list(name);
        List<Need> needs = new ArrayList<>();
        // One more than the limit is enough for check to refuse it, and bounds the number of problems.
        int count = Math.min(elements.size(), MAX_NEEDS + 1);
        for (int i = 0; i < count; i++) {
            String path = name + "[" + i + "]";
            if (!(elements.get(i) instanceof Map)) {
                in.fields().wrong(path, "must be an object with job and on, not " + Json.kind(elements.get(i)));
                return fallback;
            }
            need(Json.object(elements.get(i)), in.prefix() + path + ".", in.invalid())
                    .ifPresent(needs::add);
        }
        return needs;
    }

    private static Optional<Need> need(Map<String, Object> object, String prefix, Problems problems) {
        JsonFields need = new JsonFields(object, KEYS, prefix, problems);
        need.unknown().forEach(key -> problems.add(key, "is unknown; an entry has job, on, when and optional"));
        String job = need.text("job", "").strip();
        String text = need.text("on", "").strip();
        Optional<Need.Condition> on = text.isEmpty() ? Optional.of(Need.Outcome.SUCCESS) : Need.Condition.parse(text);
        problems.unless(!job.isEmpty(), prefix + "job", "must name a job")
                .unless(on.isPresent(), prefix + "on", "must be success, failure, always, or exit:0 to exit:255");
        // A placeholder for a wrong condition keeps the indexes of later problems right.
        return job.isEmpty()
                ? Optional.empty()
                : Optional.of(new Need(
                        new JobName(job),
                        on.orElse(Need.Outcome.SUCCESS),
                        ValueConditionType.read(need, "when"),
                        need.bool("optional", false)));
    }

    @Override
    void check(String name, List<Need> needs, Problems problems) {
        problems.unless(needs.size() <= MAX_NEEDS, name, "must have at most " + MAX_NEEDS + " entries");
        for (int i = 0; i < needs.size(); i++) {
            ValueConditionType.checkOnResult(
                    name + "[" + i + "].when", needs.get(i).when(), problems);
        }
    }

    /** The rules that involve the job's name and {@code parent_job}. */
    static void checkParents(JobDefinition job, Problems problems) {
        if (!job.isSet(JobFields.NEEDS)) {
            return;
        }
        Map<String, JobName> byPrefix = new HashMap<>();
        job.parent().ifPresent(parent -> byPrefix.put(UpstreamPrefix.of(parent.value()), parent));
        List<Need> needs = job.get(JobFields.NEEDS);
        for (int i = 0; i < needs.size(); i++) {
            String path = "needs[" + i + "].job";
            JobName parent = needs.get(i).job();
            String prefix = UpstreamPrefix.of(parent.value());
            JobName earlier = byPrefix.putIfAbsent(prefix, parent);
            if (parent.equals(job.name())) {
                problems.add(path, "the job can not have itself as parent");
            } else if (parent.equals(earlier)) {
                problems.add(path, parent + " is a parent already; name each parent once");
            } else if (earlier != null) {
                problems.add(
                        path,
                        "the results of " + earlier + " and " + parent + " would both arrive as " + prefix
                                + "*; rename one of these jobs");
            }
        }
    }

    @Override
    void write(JsonOut json, List<Need> needs, Profile profile) {
        if (needs.isEmpty()) {
            json.nothing();
            return;
        }
        json.startArray();
        for (Need need : needs) {
            json.startObject().text("job", need.job().value());
            if (need.on() != Need.Outcome.SUCCESS) {
                json.text("on", need.on().text());
            }
            if (!need.when().isEmpty()) {
                ValueConditionType.write(json.name("when"), need.when());
            }
            if (need.optional()) {
                json.bool("optional", true);
            }
            json.endObject();
        }
        json.endArray();
    }

    @Override
    long footprint(List<Need> needs) {
        return needs.stream()
                .mapToLong(need -> 2L * Footprint.ENTRY
                        + Footprint.text(need.job().value())
                        + ValueConditionType.footprintOf(need.when()))
                .sum();
    }

    @Override
    List<Need> intern(List<Need> needs) {
        return List.copyOf(needs);
    }
}
