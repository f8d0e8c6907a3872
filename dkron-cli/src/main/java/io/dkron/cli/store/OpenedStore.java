package io.dkron.cli.store;

import io.dkron.agent.platform.Platform;
import io.dkron.connectors.backends.Backends;
import io.dkron.core.store.Connector;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreClient;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import io.dkron.core.upkeep.ReplicaReader;
import io.dkron.core.upkeep.ReplicaReader.Replica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A store opened by a command. Its client's libraries are unpacked to a temporary directory until it is closed. */
public final class OpenedStore implements AutoCloseable {
    private final Path dataDir;
    private final StoreClient client;
    private final Path libraries;
    private final Optional<Connector> connector;

    private OpenedStore(Path dataDir, StoreClient client, Path libraries, Optional<Connector> connector) {
        this.connector = connector;
        this.dataDir = dataDir;
        this.client = client;
        this.libraries = libraries;
    }

    /**
     * @param adapter the archive of the resource adapter, which contains the embedded store
     * @throws StoreException if the backend is unknown or the store cannot be opened
     */
    public static OpenedStore open(StoreRequest request, Path adapter) {
        Path libraries = temporary();
        Optional<Connector> connector = Optional.empty();
        try {
            Backends backends = Backends.packed();
            connector = backends.load(request.backend(), libraries)
                    .or(() -> Backends.fromArchive(adapter, request.backend(), libraries));
            return new OpenedStore(
                    Path.of(request.dataDir()),
                    connector
                            .orElseThrow(() -> new StoreException("backend " + request.backend()
                                    + ": unknown; must be one of embedded, " + String.join(", ", backends.names())))
                            .open(request),
                    libraries,
                    connector);
        } catch (RuntimeException e) {
            remove(libraries, connector);
            throw e;
        }
    }

    /** The store alone, without a Raft log. */
    public StoreClient store() {
        return client;
    }

    /**
     * The data, including what an embedded store has only in its Raft log.
     *
     * @throws StoreException if that log cannot be applied
     */
    public Store content(Consumer<String> notices) {
        return replica().map(replica -> content(replica, notices)).orElse(client);
    }

    private Store content(Replica replica, Consumer<String> notices) {
        if (replica.replayed() > 0) {
            notices.accept(dataDir + ": entries read from the Raft log: " + replica.replayed());
        }
        if (replica.clustered()) {
            notices.accept("warning: " + dataDir + " belongs to one server of a cluster, and lacks any changes that"
                    + " the others made without it. Only the last leader is sure to have all of them");
        }
        return replica.content();
    }

    /**
     * The {@link #content(Consumer)} to copy.
     *
     * @throws StoreException also for a killed server of a cluster: its files do not show whether the others went on
     */
    public Store asSource(Consumer<String> notices) {
        Optional<Replica> found = replica();
        if (found.filter(replica -> replica.clustered() && replica.killed()).isPresent()) {
            throw new StoreException(
                    dataDir + ": this server of a cluster was not stopped normally, and may lack"
                            + " changes that the others acknowledged. Start a majority of the servers and wait until they are"
                            + " ready. Then stop the followers, stop the leader, and copy from the leader's data directory. If"
                            + " the majority is lost, first recover the cluster with raft/peers.json (docs/5-operations/clustering.md)");
        }
        return found.map(replica -> content(replica, notices)).orElse(client);
    }

    /**
     * The store to copy into.
     *
     * @throws StoreException if the copy would take the indexes of log entries, or be replaced by a cluster's data
     */
    public Store asTarget() {
        if (replica()
                .filter(replica -> replica.clustered() || replica.replayed() > 0)
                .isPresent()) {
            throw new StoreException(dataDir + ": the target belongs to a cluster, or has changes in its Raft log;"
                    + " copy into an empty data directory");
        }
        return client;
    }

    private Optional<Replica> replica() {
        return Backends.local(client)
                .map(local -> ServiceLoader.load(ReplicaReader.class)
                        .findFirst()
                        .orElseThrow(() -> new StoreException("lib/dkron-raft-*.jar is missing; install Dkron again"))
                        .read(dataDir, local));
    }

    @Override
    public void close() {
        client.close();
        remove(libraries, connector);
    }

    private static Path temporary() {
        try {
            return Files.createTempDirectory("dkron-backend-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A failure here must not hide the command's result. */
    private static void remove(Path tree, Optional<Connector> connector) {
        try (Stream<Path> all = Files.walk(tree)) {
            if (connector.isPresent() && !Platform.canDeleteOpenFiles()) {
                Backends.unload(connector.get());
            }
            for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            System.err.println("dkron: warning: " + tree + " was not removed: " + e.getMessage());
        }
    }
}
