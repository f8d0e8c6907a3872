package io.dkron.jaxrs.microprofile;

import io.dkron.server.service.cluster.EngineLiveness;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.Map;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;

/** Up while the engine makes progress. If it is down, the process should be restarted. */
@Liveness
@ApplicationScoped
public class LiveCheck implements HealthCheck {
    @Inject
    private EngineLiveness engine;

    @Override
    public HealthCheckResponse call() {
        return HealthResponses.of("dkron-live", engine.alive(), Map.of());
    }
}
