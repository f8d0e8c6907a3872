package io.dkron.web.filter;

import io.dkron.core.config.PathPrefix;
import io.dkron.core.config.Settings;
import io.dkron.server.service.model.NotLoadedException;
import io.dkron.web.page.Route;
import io.dkron.web.page.Shell;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;

/**
 * Handles all requests to the dashboard: sets the security headers, serves assets, and forwards all other requests to the view
 * for their address. Unknown addresses get 404, and so do the files of the views.
 */
@ApplicationScoped
public class Router {
    private static final String ASSETS = "/assets/";
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
            + "connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'; "
            + "require-trusted-types-for 'script'";

    @Inject
    private Instance<Settings> settings;

    @Inject
    private AssetSender assets;

    void route(ServletContext context, HttpServletRequest request, HttpServletResponse response)
            throws IOException, ServletException {
        response.setHeader("Content-Security-Policy", POLICY);
        response.setHeader("X-Content-Type-Options", "nosniff");
        response.setHeader("Referrer-Policy", "no-referrer");
        String path = request.getRequestURI().substring(Shell.ROOT.length());
        Optional<PathPrefix> prefix =
                PathPrefix.resolve(configured(), Optional.ofNullable(request.getHeader(PathPrefix.HEADER)));
        if (!request.getMethod().equals("GET") && !request.getMethod().equals("HEAD")) {
            response.setHeader("Allow", "GET, HEAD");
            response.setStatus(HttpServletResponse.SC_METHOD_NOT_ALLOWED);
        } else if (prefix.isEmpty()) {
            response.setStatus(HttpServletResponse.SC_BAD_REQUEST);
            response.setContentType("text/plain; charset=utf-8");
            response.getWriter().println("Header " + PathPrefix.HEADER + " " + PathPrefix.RULE + ".");
        } else if (path.isEmpty()) {
            response.setHeader("Vary", PathPrefix.HEADER);
            response.setHeader("Location", prefix.get().link(Shell.ROOT + "/"));
            response.setStatus(HttpServletResponse.SC_MOVED_PERMANENTLY);
        } else if (path.startsWith(ASSETS)) {
            assets.send(path.substring(ASSETS.length()), request, response);
        } else {
            Route route = Route.of(path);
            response.setHeader("Cache-Control", "no-cache");
            response.setHeader("Vary", "Accept-Language, " + PathPrefix.HEADER);
            if (route.page() == Route.Page.NOT_FOUND) {
                response.setStatus(HttpServletResponse.SC_NOT_FOUND);
            }
            request.setAttribute(Shell.ROUTE, route);
            request.setAttribute(Shell.PREFIX, prefix.get());
            context.getRequestDispatcher("/views/" + route.page().text() + ".xhtml")
                    .forward(request, response);
        }
    }

    private Optional<PathPrefix> configured() {
        try {
            return PathPrefix.configured(settings.get());
        } catch (NotLoadedException invalidSettings) {
            return Optional.empty(); // the log names them, and the server does not start
        }
    }
}
