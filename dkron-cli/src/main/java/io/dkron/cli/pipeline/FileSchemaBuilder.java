package io.dkron.cli.pipeline;

import io.dkron.core.job.JobField;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.MisfirePolicy;
import io.dkron.core.job.SafeDefaults;
import io.dkron.core.job.ValueCondition;
import io.dkron.core.job.ValueSchema;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonNumber;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Builds the JSON Schema of the files that {@code apply} reads, from {@link JobFields}. Editors know draft 7 best. */
public final class FileSchemaBuilder {
    private static final Map<String, Object> SCALAR = Map.of("type", List.of("string", "number", "boolean"));
    private static final Map<String, Object> TEXT = Map.of("type", "string");
    private static final Map<String, Object> NULL = Map.of("type", "null");
    private static final String RUN_HELP =
            "A script that stops at its first error, also in a pipe. It may begin with #!.";
    private static final String ALL_NODES_HELP = "The job runs on all matching nodes instead of one.";
    private static final String LAST_COMMAND_HELP =
            "Accepts a command with shell that succeeds after a failure in a pipe or an earlier command.";
    private static final String DURATION = "^([-+]?([0-9.]+(ns|us|\\u00b5s|\\u03bcs|ms|s|m|h|d))+|0)?$";

    /** Whether it describes a pipeline, in which a variable or null can stand for any value. */
    private final boolean inPipeline;

    private FileSchemaBuilder(boolean inPipeline) {
        this.inPipeline = inPipeline;
    }

    public static Map<String, Object> build() {
        Map<String, Object> definitions = new TreeMap<>();
        definitions.put("job", job());
        definitions.put("pipeline", part(PipelineKeys.PIPELINE, "name", "steps"));
        definitions.put("steps", part(PipelineKeys.STEPS_FILE, "steps"));
        definitions.put(
                "step",
                branch(
                        Map.of("required", List.of("use")),
                        part(PipelineKeys.USE, "name"),
                        part(PipelineKeys.STEP, "name")));
        Map<String, Object> other = Map.of("required", List.of("name"));
        Map<String, Object> withKind = branch(
                kind("pipeline"),
                ref("pipeline"),
                branch(kind("steps"), ref("steps"), Map.of("allOf", List.of(kind("calendar", "pool"), other))));
        definitions.put("document", branch(Map.of("required", List.of("kind")), withKind, ref("job")));
        pipelineKeys().forEach((key, schema) -> definitions.put("key-" + key, schema));

        Map<String, Object> schema = new LinkedHashMap<>();
        schema.put("$schema", "http://json-schema.org/draft-07/schema#");
        schema.put("title", "Dkron jobs and pipelines");
        schema.putAll(branch(Map.of("type", "array"), Map.of("items", ref("document")), ref("document")));
        schema.put("definitions", definitions);
        return Json.object(sorted(schema));
    }

    private static Map<String, Object> job() {
        Map<String, Object> properties = new FileSchemaBuilder(false).fields();
        properties.put("run", described(SCALAR, RUN_HELP));
        properties.put(SafeDefaults.ALL_NODES, described(Map.of("type", "boolean"), ALL_NODES_HELP));
        properties.put(SafeDefaults.LAST_COMMAND_DECIDES, described(Map.of("type", "boolean"), LAST_COMMAND_HELP));
        // An exported job has them, and the server ignores them.
        JobJson.computedFields().forEach(field -> properties.put(field, Map.of("readOnly", true)));
        return object(properties, "name");
    }

    private static Map<String, Object> pipelineKeys() {
        FileSchemaBuilder builder = new FileSchemaBuilder(true);
        Map<String, Object> keys = builder.fields();
        Map<String, Object> need =
                anyOf(SCALAR, builder.value(JobFields.NEEDS.schema().items().orElseThrow()));
        keys.put(
                "needs",
                described(
                        anyOf(need, arrayOf(need)),
                        "The steps to wait for; * stands for any text. Without it, the step before."));
        keys.put("name", described(SCALAR, "A step's job is named PIPELINE-STEP."));
        keys.put("kind", described(TEXT, "pipeline, or steps for a file that pipelines use."));
        keys.put("cron", described(TEXT, "The five time fields of a crontab, in place of schedule."));
        keys.put(
                "vars",
                described(mapOf(anyOf(SCALAR, NULL)), "Values for ${var:NAME}. One without a value must be given."));
        keys.put(
                "defaults",
                described(
                        part(PipelineKeys.DEFAULTS), "Fields of all steps. Maps merge, lists replace, null removes."));
        keys.put("steps", described(arrayOf(ref("step")), "Each becomes a job."));
        keys.put("run", described(anyOf(SCALAR, NULL), RUN_HELP));
        keys.put("all_nodes", described(nullable(builder.value(JobFields.DISABLED.schema())), ALL_NODES_HELP));
        keys.put(
                SafeDefaults.LAST_COMMAND_DECIDES,
                described(nullable(builder.value(JobFields.DISABLED.schema())), LAST_COMMAND_HELP));
        keys.put(
                "repeat",
                described(mapOf(arrayOf(SCALAR)), "One copy of the step for each combination of these values."));
        keys.put(
                "after",
                described(
                        anyOf(SCALAR, arrayOf(SCALAR)),
                        "The jobs or pipelines that it follows, in place of a schedule."));
        keys.put("on_failure", described(SCALAR, "The step that runs once, after all others, if any of them failed."));
        keys.put("use", described(TEXT, "A file with kind: steps, relative to this one."));
        return keys;
    }

    private Map<String, Object> fields() {
        Map<String, Object> fields = new TreeMap<>();
        for (JobField<?> field : JobFields.all()) {
            Map<String, Object> schema =
                    field.equals(JobFields.EXECUTOR_CONFIG) ? executorConfig() : value(field.schema());
            if (field.equals(JobFields.MISFIRE_GRACE)) {
                schema = anyOf(schema, Map.of("const", MisfirePolicy.UNLIMITED));
            }
            fields.put(field.jsonName(), described(nullable(schema), field.help()));
        }
        return fields;
    }

    private Map<String, Object> executorConfig() {
        Map<String, Object> text = entry(SCALAR);
        Map<String, Object> variables = anyOf(text, mapOf(text));
        return with(mapOf(text), "properties", Map.of("env", variables, "env_secrets", variables));
    }

    private Map<String, Object> value(ValueSchema value) {
        Map<String, Object> schema = new TreeMap<>(shape(value));
        value.limits().forEach((keyword, limit) -> schema.put(keyword, new JsonNumber(limit.toString())));
        if (value.format().equals(ValueSchema.CONDITION_VALUES)) {
            Map<String, Object> listed = anyOf(schema, value(value.items().orElseThrow()));
            return anyOf(listed, object(Map.of(ValueCondition.NOT, listed), ValueCondition.NOT));
        }
        boolean scalar = value.keys().isEmpty() && value.items().isEmpty();
        return inPipeline && scalar && !schema.equals(TEXT) && !schema.equals(SCALAR)
                ? anyOf(schema, with(TEXT, "pattern", "\\$\\{var:"))
                : schema;
    }

    private Map<String, Object> shape(ValueSchema value) {
        if (!value.choices().isEmpty()) {
            return Map.of(
                    "enum",
                    value.choices().stream().map(ValueSchema.Choice::value).toList());
        }
        if (!value.keys().isEmpty()) {
            Map<String, Object> keys = new TreeMap<>();
            value.keys().forEach(key -> keys.put(key.name(), described(nullable(value(key.schema())), key.help())));
            return object(keys);
        }
        return switch (value.type()) {
            case ARRAY -> arrayOf(value(value.items().orElseThrow()));
            case OBJECT -> mapOf(entry(value(value.items().orElseThrow())));
            // In many places a bare 30 or true counts as text, and the server reports the others.
            case STRING -> value.format().equals("duration") ? with(TEXT, "pattern", DURATION) : SCALAR;
            case BOOLEAN, INTEGER, NUMBER -> Map.of("type", value.type().text());
        };
    }

    private Map<String, Object> entry(Map<String, Object> schema) {
        return inPipeline ? nullable(schema) : schema;
    }

    private static Map<String, Object> nullable(Map<String, Object> schema) {
        return anyOf(schema, NULL);
    }

    private static Map<String, Object> part(List<String> keys, String... required) {
        return object(keys.stream().collect(Collectors.toMap(key -> key, key -> ref("key-" + key))), required);
    }

    private static Map<String, Object> object(Map<String, Object> properties, String... required) {
        return Map.of(
                "type",
                "object",
                "properties",
                properties,
                "additionalProperties",
                false,
                "required",
                List.of(required));
    }

    private static Map<String, Object> kind(String... kinds) {
        return Map.of("properties", Map.of("kind", Map.of("enum", List.of(kinds))));
    }

    /** Unlike {@code anyOf}, it lets an editor report the errors of only the form that was meant. */
    private static Map<String, Object> branch(Object condition, Object then, Object otherwise) {
        return Map.of("if", condition, "then", then, "else", otherwise);
    }

    private static Map<String, Object> mapOf(Object values) {
        return Map.of("type", "object", "additionalProperties", values);
    }

    private static Map<String, Object> arrayOf(Object items) {
        return Map.of("type", "array", "items", items);
    }

    private static Map<String, Object> anyOf(Object one, Object other) {
        return Map.of("anyOf", List.of(one, other));
    }

    private static Map<String, Object> ref(String name) {
        return Map.of("$ref", "#/definitions/" + name);
    }

    private static Map<String, Object> described(Map<String, Object> schema, String help) {
        return with(schema, "description", help);
    }

    private static Map<String, Object> with(Map<String, Object> schema, String keyword, Object value) {
        Map<String, Object> more = new TreeMap<>(schema);
        more.put(keyword, value);
        return more;
    }

    /** The order of {@code Map.of} differs between runs, but people keep the output under version control. */
    private static Object sorted(Object value) {
        if (value instanceof Map) {
            Map<String, Object> map = new TreeMap<>(Json.object(value));
            map.replaceAll((key, each) -> sorted(each));
            return map;
        }
        return value instanceof List<?> list
                ? list.stream().map(FileSchemaBuilder::sorted).toList()
                : value;
    }
}
