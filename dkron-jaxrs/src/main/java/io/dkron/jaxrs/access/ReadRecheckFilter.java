package io.dkron.jaxrs.access;

import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.server.access.AccessService;
import io.dkron.server.access.Authentication;
import io.dkron.server.access.Identification;
import jakarta.inject.Inject;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.ext.Provider;
import java.lang.annotation.Annotation;
import java.util.Optional;

/**
 * Withholds the answer to a read if its caller has lost access since it was admitted. That happens on a server that catches
 * up with its cluster, and a backup or a consistent read even waits for that.
 */
@Provider
public class ReadRecheckFilter implements ContainerResponseFilter {
    private static final String MARK = ReadRecheckFilter.class.getName();

    @Inject
    private AccessService access;

    /** Notes that the request is a read, and was admitted. */
    static void mark(ContainerRequestContext request, Call call) {
        request.setProperty(MARK, call);
    }

    @Override
    public void filter(ContainerRequestContext request, ContainerResponseContext response) {
        if (!(request.getProperty(MARK) instanceof Call call)) {
            return;
        }
        Optional<Identification> refused =
                access.authentication().recheckRead(call.identification(), Authentication.CATCH_UP_WAIT);
        if (refused.isPresent()) {
            // Not thrown: the container maps only one exception for each request, and the answer may be a 404 already.
            Response refusal = Failures.of(call, AccessCheck.refusal(refused.get()));
            response.setStatus(refusal.getStatus());
            response.setEntity(refusal.getEntity(), new Annotation[0], refusal.getMediaType());
            response.getHeaders().clear();
            response.getHeaders().putAll(refusal.getHeaders());
        }
    }
}
