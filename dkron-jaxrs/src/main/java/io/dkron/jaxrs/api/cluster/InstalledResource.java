package io.dkron.jaxrs.api.cluster;

import io.dkron.core.access.Role;
import io.dkron.core.job.SafeDefaults;
import io.dkron.core.json.JsonOut;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.cluster.Installed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Map;

/** The installed executors and processors, with a description of their settings for forms. */
@Path("v1")
@ApplicationScoped
public class InstalledResource {
    @Inject
    private ClusterService cluster;

    /** Executors of live members, by name. */
    @GET
    @Needs(Role.READ)
    @Path("executors")
    public Response executors(@Context HttpServletRequest http) {
        return list(Call.of(http), cluster.executors());
    }

    /** Processors of the server that answers, by name. */
    @GET
    @Needs(Role.READ)
    @Path("processors")
    public Response processors(@Context HttpServletRequest http) {
        return list(Call.of(http), cluster.processors());
    }

    private static Response list(Call call, List<Installed> all) {
        return call.ok(Rendered.json(json -> {
                    json.startArray();
                    all.forEach(each -> write(json, each));
                    json.endArray();
                }))
                .header("X-Total-Count", all.size())
                .build();
    }

    static void write(JsonOut json, Installed installed) {
        json.startObject().text("name", installed.name()).name("keys").startArray();
        installed
                .keys()
                .forEach(key -> json.startObject()
                        .text("name", key.name())
                        .bool("required", key.required())
                        .bool("secret", key.secret())
                        .text("text", key.text())
                        .endObject());
        json.endArray().name("members").startArray();
        installed.members().forEach(json::text);
        json.endArray();
        Object initial =
                SafeDefaults.apply(Map.of("executor", installed.name())).get("executor_config");
        if (initial != null) {
            json.name("initial").value(initial);
        }
        json.endObject();
    }
}
