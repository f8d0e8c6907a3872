package io.dkron.server;

import io.dkron.agent.config.OwnKey;
import io.dkron.agent.gossip.Encryption;
import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.Peers;
import io.dkron.agent.node.ClusterPorts;
import io.dkron.agent.rpc.RpcSecurity;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.AccountChange;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.problem.Problem;
import io.dkron.server.service.route.LeaderRoute;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Closes gossip, RPC and Raft of a server that started without a key, when its store turns out to have a user or token. A single
 * server makes its own key and uses it at once.
 *
 * <p>Several nodes cannot agree on a key while they run, because nothing tells a member from a stranger. Their first account is
 * therefore refused. So is a restore with accounts. If they are in the data of an older release, the server exits.
 * Safe for many threads.
 */
final class PortGuard {
    private static final Logger LOG = System.getLogger(PortGuard.class.getName());

    private final Settings settings;
    private final Peers peers;
    private final Encryption gossipAndRaft;
    private final RpcSecurity rpc;
    private final Consumer<String> fatal;
    private boolean acted;
    private volatile Map<String, String> attributes = Map.of();
    private volatile boolean gossips;

    /** @param fatal ends the process, for the reason given */
    PortGuard(Settings settings, Peers peers, Encryption gossipAndRaft, RpcSecurity rpc, Consumer<String> fatal) {
        this.settings = settings;
        this.peers = peers;
        this.gossipAndRaft = gossipAndRaft;
        this.rpc = rpc;
        this.fatal = fatal;
    }

    /** Makes the key of a single server whose settings call for one. Call it before any port is opened. */
    static void prepare(Settings settings) throws IOException {
        if (ClusterPorts.areOpen(settings) && ClusterPorts.needKey(settings) && ClusterPorts.isSingleServer(settings)) {
            createKey(settings);
        }
    }

    /** Whether the cluster has a key, needs none, or can make one. */
    static boolean mayHaveLogin(Settings settings, Peers peers) {
        return !ClusterPorts.areOpen(settings) || isAlone(settings, peers);
    }

    /** A route that refuses the first account of a cluster that has no key and cannot make one. */
    static LeaderRoute refusingOpenLogin(LeaderRoute leader, Settings settings, Peers peers, BooleanSupplier accounts) {
        return (request, event) -> {
            boolean refused = !accounts.getAsBoolean()
                    && event.apply(Instant.EPOCH) instanceof Event.ChangeAccess change
                    && change.changes().stream().anyMatch(AccountChange.Put.class::isInstance)
                    && !mayHaveLogin(settings, peers);
            return refused
                    ? CompletableFuture.completedStage(
                            new Outcome.Invalid(List.of(new Problem("", ClusterPorts.refusalOfLogin()))))
                    : leader.ask(request, event);
        };
    }

    /**
     * The store has an account. The ports are closed when this returns, so the request that created the account is answered only
     * after that.
     */
    synchronized void loginBegan() {
        if (acted) {
            return;
        }
        acted = true;
        if (!isAlone(settings, peers)) {
            fatal.accept(ClusterPorts.refusalOfLogin());
            return;
        }
        try {
            String key = createKey(settings);
            gossipAndRaft.adopt(key);
            rpc.adopt(key);
            attributes = RpcSecurity.attributes(settings);
        } catch (IOException e) {
            fatal.accept("a login needs a cluster key, but " + OwnKey.FILE + " cannot be written: " + e);
            return;
        }
        announce();
    }

    /** Gossip has started, which may be after the store was read. */
    void gossipStarted() {
        if (!gossips) {
            gossips = true;
            announce();
        }
    }

    /** Without the attribute, nodes of 1.0.0 that join would call this one in clear text. */
    private void announce() {
        if (gossips && !attributes.isEmpty()) {
            peers.update(self -> {
                Map<String, String> all = new TreeMap<>(self.attributes());
                all.putAll(attributes);
                return self.with(all);
            });
        }
    }

    private static boolean isAlone(Settings settings, Peers peers) {
        return peers.all().stream().filter(Peer::expectedBack).count() <= 1 && ClusterPorts.isSingleServer(settings);
    }

    private static String createKey(Settings settings) throws IOException {
        Path data = settings.path(Setting.DATA_DIR).orElseThrow().toAbsolutePath();
        String key = OwnKey.create(data);
        LOG.log(
                Level.INFO,
                "cluster key created; to print it for other nodes: dkron keygen --show --data-dir {0}",
                data);
        return key;
    }
}
