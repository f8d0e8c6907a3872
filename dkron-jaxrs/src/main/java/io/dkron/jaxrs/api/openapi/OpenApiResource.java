package io.dkron.jaxrs.api.openapi;

import io.dkron.agent.yaml.YamlWriter;
import io.dkron.core.access.Role;
import io.dkron.core.config.PathPrefix;
import io.dkron.core.json.Json;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The OpenAPI document. It is a file, since generating it from annotations would slow down each start. A test compares
 * it with the resources. The schema of a job comes from {@link JobSchema}.
 */
@Path("/")
@ApplicationScoped
public class OpenApiResource {
    private static final String FILE = "openapi.json";

    @GET
    @Needs(Role.READ)
    @Path("openapi")
    public Response openapi(@Context HttpServletRequest http) {
        if (Call.of(http).header("Accept").orElse("").contains("json")) {
            return json(Call.of(http));
        }
        return Response.ok(YamlWriter.write(description(Call.of(http))).getBytes(StandardCharsets.UTF_8))
                .header("Content-Type", "application/yaml; charset=utf-8")
                .build();
    }

    static Response json(Call call) {
        return call.ok(Json.write(description(call))).build();
    }

    /** Without {@code servers}, tools call the root of the host. */
    private static Map<String, Object> description(Call call) {
        Map<String, Object> description = new LinkedHashMap<>(document());
        if (!call.prefix().equals(PathPrefix.NONE)) {
            description.put("servers", List.of(Map.of("url", call.prefix().path())));
        }
        return description;
    }

    static Map<String, Object> document() {
        try (InputStream in = OpenApiResource.class.getResourceAsStream(FILE)) {
            Map<String, Object> document = Json.readObject(in.readAllBytes());
            Json.object(Json.object(document.get("components")).get("schemas")).put("Job", JobSchema.build());
            return document;
        } catch (IOException e) {
            throw new UncheckedIOException(FILE, e);
        }
    }
}
