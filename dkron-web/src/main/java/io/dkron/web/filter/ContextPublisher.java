package io.dkron.web.filter;

import jakarta.inject.Inject;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.annotation.WebListener;
import java.util.concurrent.CompletableFuture;

/**
 * Gives this module's context to the API's module, which forwards requests to {@link PrefixedServlet}. It cannot look
 * the context up when the two are on different virtual hosts, as with the setting {@code microprofile}.
 */
@WebListener
public class ContextPublisher implements ServletContextListener {
    @Inject
    private CompletableFuture<ServletContext> dashboard;

    @Override
    public void contextInitialized(ServletContextEvent event) {
        dashboard.complete(event.getServletContext());
    }
}
