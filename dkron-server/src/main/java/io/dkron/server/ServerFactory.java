package io.dkron.server;

import io.dkron.agent.gossip.GossipConfig;
import io.dkron.agent.gossip.SelfMember;
import io.dkron.agent.node.AgentSettings;
import io.dkron.agent.node.ClusterPorts;
import io.dkron.agent.node.LifeCycle;
import io.dkron.agent.node.NodeData;
import io.dkron.agent.node.Reload;
import io.dkron.agent.process.ProcessBridge;
import io.dkron.agent.rpc.RpcClients;
import io.dkron.agent.rpc.RpcSecurity;
import io.dkron.agent.telemetry.Telemetry;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.store.Layout;
import io.dkron.core.store.LocalStore;
import io.dkron.core.store.StoreConnection;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import io.dkron.server.cluster.ClusterPart;
import io.dkron.server.cluster.Clusters;
import io.dkron.server.cluster.EmbeddedCluster;
import io.dkron.server.cluster.GossipedCluster;
import io.dkron.server.cluster.SharedCluster;
import io.dkron.server.leader.Engines;
import io.dkron.server.lease.Nonces;
import io.dkron.server.rpc.AgentPart;
import io.dkron.server.store.PooledStore;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Makes a process's server from its settings, and holds what was opened for it: the data directory, connections to
 * other nodes, a timer. Close it after the server has stopped.
 */
public final class ServerFactory implements AutoCloseable {
    private static final Logger LOG = System.getLogger(ServerFactory.class.getName());

    /**
     * A server that is not started.
     *
     * @param reload applies settings that were read again
     */
    public record Made(Server server, Reload reload) {}

    private final Settings settings;
    private final Container container;
    private final Consumer<String> fatal;
    private final LifeCycle opened = new LifeCycle("server resources");

    /** @param fatal ends the process: the node cannot be a member, for the reason given */
    public ServerFactory(Settings settings, Container container, Consumer<String> fatal) {
        this.settings = Objects.requireNonNull(settings, "settings");
        this.container = Objects.requireNonNull(container, "container");
        this.fatal = Objects.requireNonNull(fatal, "fatal");
    }

    /**
     * Call once.
     *
     * @throws IOException when the data directory or a certificate cannot be used
     */
    public synchronized Made make() throws IOException {
        Path directory = settings.path(Setting.DATA_DIR).orElseThrow();
        NodeData data = NodeData.open(directory, !ProcessBridge.isLaunched());
        opened.add("data directory", data);
        PortGuard.prepare(settings);
        data.claim(settings);
        RpcSecurity security = RpcSecurity.from(settings);
        EngineThreads workers = new EngineThreads(container.threads(), System::nanoTime);
        EngineTimer later = new EngineTimer(container.threads(), workers);
        opened.add("timer", later::shutdownNow);
        EngineThreads answers = AnswerThreads.of(container.threads(), later);
        EngineThreads runs = EngineThreads.growingBy(later, container.threads());
        List.of(workers, answers, runs).forEach(threads -> opened.add("threads", threads.reserve()));
        RpcClients clients = new RpcClients(workers, security);
        opened.add("RPC connections", clients);
        Timers limits = new Timers(container.threads(), answers);
        limits.prestartCoreThread();
        opened.add("time limits", limits::shutdownNow);
        Telemetry telemetry = Telemetry.of(settings, SelfMember.name(settings), Version.text());
        opened.add("telemetry", telemetry);
        GossipConfig gossip =
                GossipConfig.from(settings).remembering(data.directory().resolve(NodeData.MEMBERS));
        ClusterPart cluster = cluster(data, new GossipedCluster.Contact(gossip, clients, fatal), workers, later);
        Server server = new Server(new ServerParts(
                settings,
                data.identity(),
                Version.text(),
                cluster,
                new AgentPart(
                        AgentSettings.from(settings, security),
                        SelfMember.name(settings),
                        cluster.peers(),
                        clients,
                        later,
                        new ManagedRunExecutor(container.runs(), runs, later),
                        telemetry),
                (wanted, node, layout) ->
                        Engines.leader(wanted, node, layout, new ScheduleTimetables(ZoneId.systemDefault())),
                workers,
                answers,
                container::loop,
                container.threads(),
                later,
                limits,
                ProcessBridge::exit));
        if (ClusterPorts.areOpen(settings)) {
            PortGuard guard = new PortGuard(settings, cluster.peers(), gossip.encryption(), security, fatal);
            opened.add("port guard", cluster.peers().onChange(guard::gossipStarted));
            server.access().onChange(() -> {
                if (server.hasAccounts()) {
                    guard.loginBegan();
                }
            });
        }
        return new Made(server, new Reload(cluster.peers(), security, Version.text()));
    }

    private ClusterPart cluster(
            NodeData data, GossipedCluster.Contact contact, EngineThreads workers, EngineTimer later)
            throws IOException {
        StoreRequest request = request(data.directory());
        String leaderKey = Layout.json(settings.string(Setting.KEYSPACE)).keys().leader();
        if (Clusters.embedded(settings)) {
            Clusters.oldFile(settings, data)
                    .ifPresent(file -> LOG.log(
                            Level.WARNING,
                            "data file of Dkron 1.x ignored file={0}; to migrate it, stop this server, empty its data"
                                    + " directory and run: dkron store migrate --from boltdb:{0} --to embedded:{1}",
                            file.toAbsolutePath(),
                            data.directory().toAbsolutePath()));
            return new EmbeddedCluster(new EmbeddedCluster.Parts(
                    Clusters.raft(settings, data),
                    contact,
                    () -> local(request),
                    leaderKey,
                    store -> Clusters.knownBy(store, settings),
                    workers,
                    later));
        }
        return new SharedCluster(new SharedCluster.Parts(
                new PooledStore(container.stores(), request),
                leaderKey,
                Nonces.open(
                        data.directory().resolve("leads"),
                        () -> UUID.randomUUID().toString()),
                contact,
                container::loop));
    }

    /** The store on this node's disk. Replication needs more methods than a connection offers. */
    private LocalStore local(StoreRequest request) {
        try (StoreConnection connection = container.stores().connect(request)) {
            return connection
                    .unwrap(LocalStore.class)
                    .orElseThrow(() -> new StoreException(
                            "backend " + request.backend() + " does not keep its data on this machine"));
        }
    }

    private StoreRequest request(Path directory) {
        List<String> machines = settings.isGiven(Setting.BACKEND_MACHINE)
                ? settings.list(Setting.BACKEND_MACHINE)
                : settings.list(Setting.BACKEND_MACHINES);
        return new StoreRequest(
                settings.string(Setting.BACKEND),
                machines,
                settings.string(Setting.KEYSPACE),
                settings.string(Setting.BACKEND_USERNAME),
                settings.string(Setting.BACKEND_PASSWORD),
                new StoreRequest.Tls(
                        settings.bool(Setting.BACKEND_TLS),
                        settings.string(Setting.TRUSTED_CA_FILE),
                        settings.string(Setting.CERT_FILE),
                        settings.string(Setting.KEY_FILE)),
                settings.string(Setting.BACKEND_REGION),
                settings.string(Setting.BACKEND_ENDPOINT),
                directory.toString(),
                settings.bool(Setting.FSYNC),
                settings.duration(Setting.BACKEND_TIMEOUT));
    }

    @Override
    public synchronized void close() {
        opened.stop();
    }
}
