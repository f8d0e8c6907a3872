package io.dkron.jaxrs.microprofile;

import io.dkron.server.service.cluster.Readiness;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import java.util.Map;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Startup;

/** Up once the jobs were read. */
@Startup
@ApplicationScoped
public class StartedCheck implements HealthCheck {
    @Inject
    private Instance<Readiness> node;

    @Override
    public HealthCheckResponse call() {
        return HealthResponses.of("dkron-started", node.get().started(), Map.of());
    }
}
