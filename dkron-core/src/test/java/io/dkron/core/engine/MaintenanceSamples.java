package io.dkron.core.engine;

import io.dkron.core.kind.RecordChange;
import io.dkron.core.maintenance.Cordon;
import io.dkron.core.maintenance.MaintenanceWindow;
import io.dkron.core.maintenance.Suspension;
import java.time.Instant;
import java.util.Optional;

/** Commands for cordons and suspensions. */
final class MaintenanceSamples {
    private MaintenanceSamples() {}

    /** The suspension's id is that of the request. */
    static Event.Command suspend(Instant now, Request request, String scope, Optional<Instant> until) {
        return new Event.Suspend(now, request, new Suspension(request.id(), scope, window(now, until)));
    }

    static Event.Command cordon(Instant now, Request request, String node, Optional<Instant> until) {
        Cordon cordon = new Cordon(node, window(now, until));
        return new Event.ChangeRecord(now, request, RecordChange.of(StoredKinds.CORDONS, node, Optional.of(cordon)));
    }

    static Event.Command uncordon(Instant now, Request request, String node) {
        return new Event.ChangeRecord(now, request, RecordChange.of(StoredKinds.CORDONS, node, Optional.empty()));
    }

    private static MaintenanceWindow window(Instant now, Optional<Instant> until) {
        return new MaintenanceWindow("upgrade", now, until, "anna");
    }
}
