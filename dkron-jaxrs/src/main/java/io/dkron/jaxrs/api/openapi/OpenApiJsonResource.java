package io.dkron.jaxrs.api.openapi;

import io.dkron.core.access.Role;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;

/**
 * The OpenAPI document as JSON. It needs its own class: JAX-RS selects a class first, for this path the one at
 * {@code v1}, and then looks at no other.
 */
@Path("v1/openapi.json")
@ApplicationScoped
public class OpenApiJsonResource {
    @GET
    @Needs(Role.READ)
    public Response json(@Context HttpServletRequest http) {
        return OpenApiResource.json(Call.of(http));
    }
}
