package io.dkron.jaxrs.microprofile;

import io.dkron.agent.metrics.MetricSet;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The virtual host without a port that {@code microprofile.xml} defines. It has the modules of mpHealth and mpMetrics,
 * and the dashboard, through which the API finds them. Safe for many threads.
 */
@ApplicationScoped
public class InternalHost {
    private static final Pattern SELECTOR = Pattern.compile("[\\w.]{1,200}");

    @Inject
    private CompletableFuture<ServletContext> dashboard;

    private Optional<RegistryMirror> mirror = Optional.empty(); // guarded by this

    private record Exchange(HttpServletRequest request, HttpServletResponse response) {}

    /** Keeps the container's own objects with the request: resources get proxies, which a dispatcher refuses. */
    public static void attach(HttpServletRequest request, HttpServletResponse response) {
        request.setAttribute(Exchange.class.getName(), new Exchange(request, response));
    }

    /** The dashboard's module; empty until it has started. */
    public Optional<ServletContext> dashboard() {
        return Optional.ofNullable(dashboard.getNow(null));
    }

    /**
     * The response of mpHealth.
     *
     * @param path below {@code /health}; empty for all checks
     * @throws ApiProblem if the feature is off or still starting
     */
    public Response health(String path, HttpServletRequest request) {
        return get(module("/health"), path, request);
    }

    /**
     * The response of mpMetrics, with the server's metrics of this moment. Only for clients that may read all jobs.
     *
     * @throws ApiProblem if the feature is off or still starting, or the query is invalid
     */
    public Response metrics(Supplier<MetricSet> own, HttpServletRequest request) {
        for (String parameter : List.of("scope", "name")) {
            // mpMetrics writes unknown values to the log as they are.
            String[] values = request.getParameterValues(parameter);
            if (values != null && !Arrays.stream(values).allMatch(SELECTOR.asMatchPredicate())) {
                throw ApiProblem.of(
                        ProblemType.MALFORMED,
                        "Parameter " + parameter + " must be 1 to 200 letters, digits, dots and underscores.");
            }
        }
        ServletContext module = module("/metrics");
        update(own);
        return get(module, "", request);
    }

    /** Collects under the lock: older values after newer ones would look like a reset of the counters. */
    private synchronized void update(Supplier<MetricSet> own) {
        if (mirror.isEmpty()) {
            mirror = Optional.of(RegistryMirror.ofApplication());
        }
        mirror.get().update(own.get());
    }

    private ServletContext module(String root) {
        return dashboard()
                .map(neighbour -> neighbour.getContext(root))
                .filter(found -> found.getContextPath().equals(root))
                .orElseThrow(() -> ApiProblem.of(
                        ProblemType.STORE_UNAVAILABLE,
                        "Open Liberty has not started its " + root
                                + ". The setting microprofile needs microprofile.xml included in server.xml."));
    }

    private static Response get(ServletContext module, String path, HttpServletRequest request) {
        Exchange exchange = (Exchange) request.getAttribute(Exchange.class.getName());
        ModuleRequest inner = new ModuleRequest(exchange.request(), module, path);
        BufferedResponse buffer = new BufferedResponse(exchange.response());
        try {
            module.getRequestDispatcher(inner.getPathInfo()).include(inner, buffer);
        } catch (IOException | ServletException e) {
            throw new IllegalStateException("Open Liberty's " + inner.getRequestURI() + " failed", e);
        }
        return buffer.toResponse();
    }
}
