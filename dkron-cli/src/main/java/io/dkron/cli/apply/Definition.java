package io.dkron.cli.apply;

import io.dkron.cli.client.Fields;
import io.dkron.cli.file.JobSource;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobState;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.SafeDefaults;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The definition of a job: the API's job without computed fields. Two definitions are equal if they mean the same,
 * provided that both come from a server, which includes all defaults. Stored in a compact form, since there may be tens
 * of thousands. Immutable.
 */
public final class Definition {
    private static final Map<String, Object> DEFAULTS = defaults();

    private final String brief;

    private Definition(Map<String, Object> fields) {
        Map<String, Object> brief = new LinkedHashMap<>(inOrder(fields));
        brief.entrySet().removeIf(each -> each.getValue().equals(DEFAULTS.get(each.getKey())));
        this.brief = new String(Json.write(brief), StandardCharsets.UTF_8);
    }

    /** The definition of a job in an answer of the API. */
    public static Definition of(Map<String, Object> job) {
        Map<String, Object> fields = new LinkedHashMap<>(job);
        fields.keySet().removeAll(JobJson.computedFields());
        return new Definition(fields);
    }

    /** This definition with another value for a field. */
    Definition with(String field, Object value) {
        Map<String, Object> changed = new LinkedHashMap<>(fields());
        changed.put(field, value);
        return new Definition(changed);
    }

    /** The pipeline that its metadata names. */
    Optional<String> pipeline() {
        return Optional.ofNullable(Fields.texts(brief(), "metadata").get(PipelineHead.KEY));
    }

    /** Whether it is a head whose file names this pipeline in {@code after}. */
    boolean follows(String pipeline) {
        return List.of(Fields.texts(brief(), "metadata")
                        .getOrDefault(JobSource.AFTER_KEY, "")
                        .split(",", -1))
                .contains(pipeline);
    }

    boolean isHead() {
        return SafeDefaults.isHead(brief());
    }

    /** All fields in display order. */
    public Map<String, Object> fields() {
        return inOrder(brief());
    }

    /** Only the fields that are not at their default. */
    public Map<String, Object> brief() {
        return Json.object(Json.read(brief));
    }

    /** The job as a file from which {@code apply} makes the same job. */
    public Map<String, Object> exported() {
        Map<String, Object> file = brief();
        if (file.containsKey("retry_backoff")) { // a factor alone would lift the default limit
            file.putIfAbsent("retry_max_delay", DEFAULTS.get("retry_max_delay"));
        }
        return SafeDefaults.explicit(file);
    }

    /** The fields, completed with the defaults: the name first, then in the server's order. */
    private static Map<String, Object> inOrder(Map<String, Object> some) {
        Map<String, Object> all = new LinkedHashMap<>();
        if (some.containsKey("name")) {
            all.put("name", some.get("name"));
        }
        all.putAll(DEFAULTS);
        all.putAll(some);
        return all;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Definition definition && brief.equals(definition.brief);
    }

    @Override
    public int hashCode() {
        return brief.hashCode();
    }

    /** The definition as JSON, without defaults. */
    @Override
    public String toString() {
        return brief;
    }

    /** The fields that a server returns for a job with nothing but a name, without the name. */
    private static Map<String, Object> defaults() {
        Job job = new Job(JobDefinition.named("-").build(), JobState.created("-", Instant.EPOCH));
        Map<String, Object> fields = Json.readObject(JobJson.write(job, List.of(), Profile.V4));
        fields.remove("name");
        fields.keySet().removeAll(JobJson.computedFields());
        return fields;
    }
}
