package io.dkron.jaxrs.api.openapi;

import io.dkron.core.job.ComputedField;
import io.dkron.core.job.JobField;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobProperty;
import io.dkron.core.job.ValueCondition;
import io.dkron.core.job.ValueSchema;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The schema of a job in the OpenAPI document, generated from {@link JobFields}. It states no defaults, because
 * generated clients would send them in every merge patch. Stateless.
 */
final class JobSchema {
    /** Generators of clients know these formats. Some would take our {@code duration} for that of ISO 8601. */
    private static final Set<String> STANDARD_FORMATS = Set.of("date-time", "int32", "int64");

    private JobSchema() {}

    static Map<String, Object> build() {
        Map<String, Object> properties = new LinkedHashMap<>();
        JobJson.properties().forEach(field -> properties.put(field.jsonName(), property(field)));
        properties.put(
                "situation",
                onRequest(
                        "Situation", "What the job is doing and why. Only if the request has the parameter explain."));
        properties.put(
                "uid",
                Map.of("type", "string", "readOnly", true, "description", "Its Dkron-Job-Uid. Only beside situation."));
        properties.put(
                "pipeline",
                onRequest(
                        "FoldedPipeline",
                        "The jobs that this one stands for. Only in a list with the parameter fold."));
        Map<String, Object> schema = new LinkedHashMap<>();
        schema.put("type", "object");
        schema.put("properties", properties);
        schema.put("required", List.of(JobFields.NAME.jsonName()));
        return schema;
    }

    /** OpenAPI 3.0 ignores what stands beside a {@code $ref}, hence the {@code allOf}. */
    private static Map<String, Object> onRequest(String schema, String description) {
        Map<String, Object> property = new LinkedHashMap<>();
        property.put("allOf", List.of(Map.of("$ref", "#/components/schemas/" + schema)));
        property.put("description", description);
        property.put("readOnly", true);
        return property;
    }

    private static Map<String, Object> property(JobProperty field) {
        Map<String, Object> property = described(field.schema(), field.help());
        if (field.isNullable()) {
            property.put("nullable", true);
        }
        if (field instanceof ComputedField) {
            property.put("readOnly", true);
        } else if (field instanceof JobField<?> defined) {
            property.put("example", defined.exampleJson());
        }
        return property;
    }

    /** As in the top level of a job, an empty list or map is written as {@code null}. */
    private static Map<String, Object> property(ValueSchema.Key key) {
        Map<String, Object> property = described(key.schema(), key.help());
        if (key.schema().items().isPresent()) {
            property.put("nullable", true);
        }
        return property;
    }

    private static Map<String, Object> described(ValueSchema value, String help) {
        Map<String, Object> schema = schema(value);
        schema.put(
                "description",
                value.format().equals("duration")
                        ? help + " A Go duration, such as 1h30m, or days, such as 7d."
                        : help);
        return schema;
    }

    private static Map<String, Object> schema(ValueSchema value) {
        Map<String, Object> schema = new LinkedHashMap<>();
        if (!value.equals(ValueSchema.SCALAR)) {
            schema.put("type", value.type().text());
        }
        if (STANDARD_FORMATS.contains(value.format())) {
            schema.put("format", value.format());
        }
        schema.putAll(value.limits());
        if (!value.choices().isEmpty()) {
            schema.put(
                    "enum",
                    value.choices().stream().map(ValueSchema.Choice::value).toList());
        }
        if (!value.keys().isEmpty()) {
            Map<String, Object> properties = new LinkedHashMap<>();
            value.keys().forEach(key -> properties.put(key.name(), property(key)));
            schema.put("properties", properties);
        }
        String keyword = value.type() == ValueSchema.Type.ARRAY ? "items" : "additionalProperties";
        value.items().ifPresent(items -> schema.put(keyword, schema(items)));
        return value.format().equals(ValueSchema.CONDITION_VALUES) ? withOtherForms(schema) : schema;
    }

    private static Map<String, Object> withOtherForms(Map<String, Object> list) {
        List<Object> forms = new ArrayList<>(List.of(list));
        Stream.of("string", "number", "boolean").forEach(type -> forms.add(Map.of("type", type)));
        Map<String, Object> negation = new TreeMap<>(Map.of(
                "type", "object",
                "properties", Map.of(ValueCondition.NOT, Map.of("anyOf", List.copyOf(forms))),
                "required", List.of(ValueCondition.NOT)));
        forms.add(negation);
        return Map.of("anyOf", forms);
    }
}
