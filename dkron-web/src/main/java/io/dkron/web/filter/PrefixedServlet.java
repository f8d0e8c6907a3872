package io.dkron.web.filter;

import jakarta.inject.Inject;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/**
 * Serves the dashboard to requests that still have {@code http-path-prefix} in their path, and to all with {@code
 * microprofile}. The container gives those to the
 * API's module, which forwards them here by name, without the prefix. Its own URL is never reached: {@link RoutingFilter}
 * answers first.
 */
@WebServlet(name = "prefixed", urlPatterns = "/prefixed")
public class PrefixedServlet extends HttpServlet {
    private static final long serialVersionUID = 1L;

    @Inject
    private transient Router router;

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response)
            throws IOException, ServletException {
        router.route(getServletContext(), request, response);
    }
}
