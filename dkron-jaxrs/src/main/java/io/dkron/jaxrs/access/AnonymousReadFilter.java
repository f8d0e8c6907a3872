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

/**
 * Withholds the answer to an anonymous read if accounts have arrived since it was admitted. That happens on a server that
 * joins a cluster, and a backup or a consistent read even waits for it.
 */
@Provider
public class AnonymousReadFilter implements ContainerResponseFilter {
    private static final String MARK = AnonymousReadFilter.class.getName();

    @Inject
    private AccessService access;

    /** Notes that the request was admitted only because there were no accounts. */
    static void mark(ContainerRequestContext request, Call call) {
        request.setProperty(MARK, call);
    }

    @Override
    public void filter(ContainerRequestContext request, ContainerResponseContext response) {
        if (!(request.getProperty(MARK) instanceof Call call)) {
            return;
        }
        Identification now = access.authentication().recheckAnonymous(Authentication.CATCH_UP_WAIT);
        if (!(now instanceof Identification.Anybody)) {
            // Not thrown: the container maps only one exception for each request, and the answer may be a 404 already.
            Response refusal = Failures.of(call, AccessCheck.refusal(now));
            response.setStatus(refusal.getStatus());
            response.setEntity(refusal.getEntity(), new Annotation[0], refusal.getMediaType());
            response.getHeaders().clear();
            response.getHeaders().putAll(refusal.getHeaders());
        }
    }
}
