package io.dkron.jaxrs.api.job;

import io.dkron.core.access.Role;
import io.dkron.core.job.ComputedField;
import io.dkron.core.job.FieldGroup;
import io.dkron.core.job.JobField;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.SafeDefaults;
import io.dkron.core.job.ValueSchema;
import io.dkron.core.json.JsonOut;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Rendered;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.Map;

/** The table of job fields, from which the editor and other forms are built. */
@Path("v1/job-fields")
@ApplicationScoped
public class JobFieldsResource {
    @GET
    @Needs(Role.READ)
    public Response jobFields(@Context HttpServletRequest http) {
        return Call.of(http).ok(Rendered.json(JobFieldsResource::write)).build();
    }

    static void write(JsonOut json) {
        json.startObject().name("groups").startArray();
        for (FieldGroup group : FieldGroup.values()) {
            startNamed(json, group.text(), group.label(), group.help()).endObject();
        }
        json.endArray().name("fields").startArray();
        JobFields.all().forEach(field -> field(json, field));
        json.endArray().name("computed").startArray();
        for (ComputedField field : ComputedField.values()) {
            json.text(field.jsonName());
        }
        json.endArray().name("initial").value(SafeDefaults.apply(Map.of()));
        json.endObject();
    }

    private static void field(JsonOut json, JobField<?> field) {
        startNamed(json, field.jsonName(), field.label(), field.help())
                .text("group", field.group().text())
                .bool("advanced", field.isAdvanced());
        json.name("default").value(field.defaultJson());
        json.name("example").value(field.exampleJson());
        values(json, field.schema()).endObject();
    }

    private static JsonOut startNamed(JsonOut json, String name, String label, String help) {
        return json.startObject().text("name", name).text("label", label).text("help", help);
    }

    /** Adds to an open object what describes the values. Whatever does not apply is omitted. */
    private static JsonOut values(JsonOut json, ValueSchema schema) {
        json.text("type", schema.type().text());
        if (!schema.format().isEmpty()) {
            json.text("format", schema.format());
        }
        if (!schema.limits().isEmpty()) {
            json.name("limits").value(schema.limits());
        }
        if (!schema.choices().isEmpty()) {
            json.name("choices").startArray();
            schema.choices().stream()
                    .filter(choice -> !choice.value().isEmpty())
                    .forEach(choice -> json.startObject()
                            .text("value", choice.value())
                            .text("label", choice.label())
                            .endObject());
            json.endArray();
        }
        if (!schema.keys().isEmpty()) {
            json.name("keys").startArray();
            schema.keys()
                    .forEach(key -> values(startNamed(json, key.name(), key.label(), key.help()), key.schema())
                            .endObject());
            json.endArray();
        }
        schema.items()
                .ifPresent(
                        items -> values(json.name("items").startObject(), items).endObject());
        return json;
    }
}
