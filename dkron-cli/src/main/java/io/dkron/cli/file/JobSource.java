package io.dkron.cli.file;

import io.dkron.core.job.ComputedField;
import io.dkron.core.job.SafeDefaults;
import io.dkron.core.json.Json;
import io.dkron.core.problem.Problem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** A job in a file. Stored in a compact form, since there may be tens of thousands. Immutable. */
public final class JobSource {

    /** The key in a head's {@code metadata} that lists the pipelines whose last steps it follows. */
    public static final String AFTER_KEY = "dkron_after";

    private final Place place;
    private final String name;
    private final List<String> parents;
    private final byte[] json;
    private final Function<String, Optional<Place>> places;
    private final Optional<String> pipeline;
    private final boolean omitsNodeCount;

    /**
     * @param place where the job begins
     * @param fields the job as JSON; known fields have their usual names, unknown ones are as written
     * @param lines line numbers of the fields by dotted path, as far as known
     */
    JobSource(Place place, Map<String, Object> fields, Map<String, Integer> lines) {
        this(place, fields, field -> Optional.ofNullable(lines.get(field)).map(place::line), Optional.empty(), false);
    }

    private JobSource(
            Place place,
            Map<String, Object> fields,
            Function<String, Optional<Place>> places,
            Optional<String> pipeline,
            boolean omitsNodeCount) {
        this.place = place;
        this.name = fields.get("name") instanceof String text ? text : "";
        this.parents = JobParents.names(fields);
        this.json = Json.write(fields);
        this.places = places;
        this.pipeline = pipeline;
        this.omitsNodeCount = omitsNodeCount;
    }

    /**
     * A step or the head of a pipeline. Its fields may come from several files.
     *
     * @throws JobFileException if a value has no form in JSON
     */
    public static JobSource ofStep(String pipeline, SourceValue step) {
        Map<String, Place> places = new HashMap<>();
        FieldValues values = FieldValues.forStep();
        Map<String, Object> fields = values.of(Json.object(step.unwrap("", places)));
        JobSource job = new JobSource(
                step.place(), fields, field -> Optional.ofNullable(places.get(field)), Optional.of(pipeline), false);
        if (!values.problems().isEmpty()) {
            throw new JobFileException(
                    values.problems().stream().map(job::fault).toList());
        }
        return job;
    }

    public boolean isHead() {
        return pipeline.equals(Optional.of(name));
    }

    /** The pipeline that it was expanded from. */
    public Optional<String> pipeline() {
        return pipeline;
    }

    public Place place() {
        return place;
    }

    /** The name; empty if it is missing or not a string. */
    public String name() {
        return name;
    }

    /** The names in {@code parent_job} and {@code needs}. */
    public List<String> parents() {
        return parents;
    }

    /** A problem with this parent, at the field that names it. */
    public Fault parentFault(String parent, String message) {
        return fault(new Problem(JobParents.of(fields()).getOrDefault(parent, "parent_job"), message));
    }

    /** The job as JSON. */
    public Map<String, Object> fields() {
        return Json.readObject(json);
    }

    /** This job with a further field. */
    public JobSource with(String field, Object value) {
        Map<String, Object> fields = fields();
        fields.put(field, value);
        return new JobSource(place, fields, places, pipeline, omitsNodeCount);
    }

    /** This job with the {@link SafeDefaults}. A job as the API returns it is complete, so it stays as it is. */
    public JobSource withSafeDefaults() {
        Map<String, Object> fields = fields();
        return fields.containsKey(ComputedField.SUCCESS_COUNT.jsonName())
                ? this
                : new JobSource(
                        place, SafeDefaults.apply(fields), places, pipeline, SafeDefaults.omitsNodeCount(fields));
    }

    /** Whether {@link #withSafeDefaults} has chosen one node, because the file does not say how many. */
    public boolean omitsNodeCount() {
        return omitsNodeCount;
    }

    /** The job as the body of a request. */
    public byte[] json() {
        return json.clone();
    }

    /** The problem as an error in the file, with the line of the field or of its nearest known parent. */
    public Fault fault(Problem problem) {
        String field = problem.field();
        Optional<Place> at = places.apply(field);
        if (at.isEmpty() && field.equals(ScriptFields.SCRIPT)) {
            at = places.apply(ScriptFields.RUN);
        }
        for (int dot = field.lastIndexOf('.'); at.isEmpty() && dot > 0; dot = field.lastIndexOf('.', dot - 1)) {
            at = places.apply(field.substring(0, dot));
        }
        if (at.isEmpty() && field.contains("[")) {
            at = places.apply(field.substring(0, field.indexOf('[')));
        }
        return new Fault(at.orElse(place), name(), field, problem.message());
    }
}
