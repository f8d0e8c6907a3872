package io.dkron.cli.file;

import io.dkron.core.json.Json;
import io.dkron.core.problem.Problem;
import java.util.List;
import java.util.Map;

/** A job in a file. Stored in a compact form, since there may be tens of thousands. Immutable. */
public final class JobSource {
    private final Place place;
    private final String name;
    private final List<String> parents;
    private final byte[] json;
    private final Map<String, Integer> lines;

    /**
     * @param place where the job begins
     * @param fields the job as JSON; known fields have their usual names, unknown ones are as written
     * @param lines line numbers of the fields by dotted path, as far as known
     */
    JobSource(Place place, Map<String, Object> fields, Map<String, Integer> lines) {
        this.place = place;
        this.name = fields.get("name") instanceof String text ? text : "";
        this.parents = JobParents.names(fields);
        this.json = Json.write(fields);
        this.lines = Map.copyOf(lines);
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
        return new JobSource(place, fields, lines);
    }

    /** The job as the body of a request. */
    public byte[] json() {
        return json.clone();
    }

    /** The problem as an error in the file, with the line of the field or of its nearest known parent. */
    public Fault fault(Problem problem) {
        String field = problem.field();
        Integer line = lines.get(field);
        for (int dot = field.lastIndexOf('.'); line == null && dot > 0; dot = field.lastIndexOf('.', dot - 1)) {
            line = lines.get(field.substring(0, dot));
        }
        if (line == null && field.contains("[")) {
            line = lines.get(field.substring(0, field.indexOf('[')));
        }
        return new Fault(line == null ? place : place.line(line), name(), field, problem.message());
    }
}
