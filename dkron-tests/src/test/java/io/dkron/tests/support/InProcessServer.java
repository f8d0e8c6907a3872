package io.dkron.tests.support;

import static org.awaitility.Awaitility.await;

import io.dkron.connectors.embedded.EmbeddedConnector;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Page;
import io.dkron.core.store.StoreClient;
import io.dkron.core.store.StoreConnection;
import io.dkron.core.store.StoreRequest;
import io.dkron.core.testing.LastWords;
import io.dkron.server.Container;
import io.dkron.server.Server;
import io.dkron.server.ServerFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A server with the embedded store in the test's JVM: Raft, gossip, engine and executors, but no container and so no HTTP.
 * It costs a fraction of a process of the distribution.
 */
public final class InProcessServer implements AutoCloseable {
    private final List<String> fatal = new CopyOnWriteArrayList<>();
    private final ExecutorService runs = Executors.newCachedThreadPool(InProcessServer::daemon);
    private final ServerFactory factory;
    private final Server server;
    private StoreClient store;

    /** Starts a server on the standard ports of that address, and does not wait until it is ready. */
    public InProcessServer(String name, String address, Path data, Map<Setting, String> more) throws IOException {
        Map<String, String> properties = new HashMap<>(Map.of(
                Setting.SERVER.property(),
                "true",
                Setting.NODE_NAME.property(),
                name,
                Setting.DATA_DIR.property(),
                data.toString(),
                Setting.BIND_ADDR.property(),
                address + ":" + Settings.GOSSIP_PORT));
        more.forEach((setting, value) -> properties.put(setting.property(), value));
        Settings settings =
                Settings.from(key -> Optional.ofNullable(properties.get(key))).orThrow();
        factory = new ServerFactory(settings, new Container(InProcessServer::daemon, runs, this::connect), fatal::add);
        server = factory.make().server();
        server.start();
        LastWords.of(
                name,
                () -> "not ready because of " + server.cluster().readiness().reasons() + fatal);
    }

    /** Why the server would have ended its process. */
    public List<String> fatalErrors() {
        return List.copyOf(fatal);
    }

    /** The server, once it is ready and has applied what the cluster has committed. */
    public Server ready() {
        await("the server to be ready")
                .atMost(Duration.ofMinutes(3))
                .failFast("the server gave up", () -> !fatal.isEmpty())
                .until(() -> server.cluster().readiness().reasons().isEmpty()
                        && server.consistency()
                                .barrier()
                                .toCompletableFuture()
                                .get()
                                .isEmpty());
        return server;
    }

    private static Thread daemon(Runnable work) {
        Thread thread = new Thread(work);
        thread.setDaemon(true);
        return thread;
    }

    private synchronized StoreConnection connect(StoreRequest request) {
        if (store == null) {
            store = new EmbeddedConnector().open(request);
        }
        return new Handle(store);
    }

    @Override
    public void close() {
        server.stop();
        factory.close();
        runs.shutdown();
        synchronized (this) {
            if (store != null) {
                store.close();
            }
        }
    }

    /** As in the container, closing a connection leaves the store open. */
    private record Handle(StoreClient store) implements StoreConnection {
        @Override
        public <T> Optional<T> unwrap(Class<T> type) {
            return Optional.of(store).filter(type::isInstance).map(type::cast);
        }

        @Override
        public Optional<Entry> get(String key) {
            return store.get(key);
        }

        @Override
        public Page list(String prefix, String after, int limit) {
            return store.list(prefix, after, limit);
        }

        @Override
        public CommitResult commit(Batch batch) {
            return store.commit(batch);
        }

        @Override
        public Health health() {
            return store.health();
        }

        @Override
        public void close() {}
    }
}
