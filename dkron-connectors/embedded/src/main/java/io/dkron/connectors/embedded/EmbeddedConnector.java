package io.dkron.connectors.embedded;

import io.dkron.connectors.embedded.bolt.BoltStore;
import io.dkron.core.store.Connector;
import io.dkron.core.store.StoreClient;
import io.dkron.core.store.StoreRequest;
import java.nio.file.Path;
import java.util.Set;

/** The default backend. {@code boltdb} is the name of the single-node store in Dkron 1.x. */
public final class EmbeddedConnector implements Connector {
    @Override
    public Set<String> names() {
        return Set.of("embedded", "boltdb");
    }

    /**
     * Opens the store in the folder {@code store} of the data directory. Without a data directory, the machine is the
     * path of a BoltDB file of Dkron 1.x, which is opened for reading only.
     */
    @Override
    public StoreClient open(StoreRequest request) {
        if (request.dataDir().isEmpty() && request.machines().size() == 1) {
            return BoltStore.open(Path.of(request.machines().get(0)), request.keyspace());
        }
        return EmbeddedStore.open(Path.of(request.dataDir(), "store"), request.fsync(), request.timeout());
    }
}
