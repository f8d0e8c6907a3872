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
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Serves the {@link OpenApiDocument}, as YAML or JSON. */
@Path("/")
@ApplicationScoped
public class OpenApiResource {
    /** Loaded by the first request that needs it. Nobody may change it. */
    private static final class Loaded {
        static final Map<String, Object> DOCUMENT = OpenApiDocument.load();
    }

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
        Map<String, Object> description = new LinkedHashMap<>(Loaded.DOCUMENT);
        if (!call.prefix().equals(PathPrefix.NONE)) {
            description.put("servers", List.of(Map.of("url", call.prefix().path())));
        }
        return description;
    }
}
