package io.dkron.server.live;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.Keys;

/**
 * Tells watchers that a cordon, a suspension or a run of a deleted job changed. The event has no data, since not everybody
 * may see each one.
 */
public record MaintenanceEvents(Keys keys, LiveHub live) implements BatchListener {
    @Override
    public void applied(long index, Batch batch, long version) {
        if (batch.writes().keySet().stream().anyMatch(this::isMaintenance)) {
            live.tell(LiveEvent.Type.MAINTENANCE, "{}");
        }
    }

    private boolean isMaintenance(String key) {
        return StoredKinds.CORDONS.nameOf(keys, key).isPresent()
                || StoredKinds.SUSPENSIONS.nameOf(keys, key).isPresent()
                || StoredKinds.ORPHANED_RUNS.nameOf(keys, key).isPresent();
    }

    @Override
    public void replaced(long index) {
        // watchers get a reset, and read everything again
    }
}
