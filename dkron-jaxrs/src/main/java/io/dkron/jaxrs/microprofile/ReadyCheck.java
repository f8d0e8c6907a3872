package io.dkron.jaxrs.microprofile;

import io.dkron.server.service.cluster.Readiness;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;

/** Up while the node is ready; otherwise it gives the reasons. */
@org.eclipse.microprofile.health.Readiness
@ApplicationScoped
public class ReadyCheck implements HealthCheck {
    @Inject
    private Instance<Readiness> node;

    @Override
    public HealthCheckResponse call() {
        Readiness readiness = node.get();
        List<String> reasons = readiness.reasons();
        Map<String, Object> data = new LinkedHashMap<>();
        if (!reasons.isEmpty()) {
            data.put("reason", String.join("; ", reasons));
        }
        if (!readiness.notices().isEmpty()) {
            data.put("notice", String.join("; ", readiness.notices()));
        }
        return HealthResponses.of("dkron-ready", reasons.isEmpty(), data);
    }
}
