package io.dkron.jaxrs.problem;

import io.dkron.core.problem.Problem;
import io.dkron.jaxrs.message.Call;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.ext.Provider;
import java.util.List;
import java.util.Set;

/** Refuses {@code ?dry_run} on a route that would ignore it and make the change. */
@Provider
public class DryRunFilter implements ContainerRequestFilter {
    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");

    @Context
    private ResourceInfo matched;

    @Override
    public void filter(ContainerRequestContext request) {
        if (!SAFE_METHODS.contains(request.getMethod())
                && Call.current().query().flag("dry_run")
                && !matched.getResourceMethod().isAnnotationPresent(AcceptsDryRun.class)) {
            throw ApiProblem.parameters(
                    List.of(new Problem("dry_run", "is not supported by this route; nothing was changed")));
        }
    }
}
