package io.dkron.core.engine.request;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.job.MaintenanceHandler;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.maintenance.Cordon;
import java.time.Instant;
import java.util.List;

/** Has waiting runs judged again when a cordon changes. */
public record CordonHooks(MaintenanceHandler maintenance) implements RecordHooks<Cordon> {
    @Override
    public StoredKind<Cordon> kind() {
        return StoredKinds.CORDONS;
    }

    @Override
    public void apply(RecordChange<Cordon> change, Runnable write, List<JobEntry> users, Instant now) {
        write.run();
        maintenance.cordonsChanged();
    }

    @Override
    public String auditDetail(Cordon cordon) {
        return cordon.window().summary();
    }
}
