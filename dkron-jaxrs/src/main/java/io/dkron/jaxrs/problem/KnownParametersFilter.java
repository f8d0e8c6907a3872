package io.dkron.jaxrs.problem;

import io.dkron.core.problem.Problem;
import io.dkron.core.text.UnknownNames;
import io.dkron.jaxrs.message.Call;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.ext.Provider;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

/** Refuses an unknown query parameter on a route with {@link KnownParameters}. */
@Provider
public class KnownParametersFilter implements ContainerRequestFilter {
    @Context
    private ResourceInfo matched;

    @Override
    public void filter(ContainerRequestContext request) {
        Method route = matched.getResourceMethod();
        if (!route.isAnnotationPresent(KnownParameters.class)) {
            return;
        }
        List<String> known = new ArrayList<>(
                List.of(route.getAnnotation(KnownParameters.class).value()));
        if (route.isAnnotationPresent(AcceptsDryRun.class)) {
            known.add("dry_run");
        }
        known.add("pretty");
        List<String> unknown = Call.current().query().names().stream()
                .filter(name -> !known.contains(name) && !name.equals("dry_run")) // DryRunFilter decides on that one
                .toList();
        List<Problem> problems = UnknownNames.problems(unknown, known, "this route");
        if (!problems.isEmpty()) {
            throw ApiProblem.parameters(problems);
        }
    }
}
