package io.dkron.jaxrs.microprofile;

import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponse.Status;

/**
 * Creates responses of health checks without their builder, which would need a feature of the application server.
 * Stateless.
 */
final class HealthResponses {
    private HealthResponses() {}

    static HealthCheckResponse of(String name, boolean up, Map<String, Object> data) {
        return new HealthCheckResponse(
                name, up ? Status.UP : Status.DOWN, Optional.of(data).filter(all -> !all.isEmpty()));
    }
}
