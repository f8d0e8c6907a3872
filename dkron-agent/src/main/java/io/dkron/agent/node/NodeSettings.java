package io.dkron.agent.node;

import io.dkron.agent.gossip.RememberedMembers;
import io.dkron.core.config.HostPort;
import io.dkron.core.config.NetAddress;
import io.dkron.core.config.Setting;
import io.dkron.core.config.SettingSource;
import io.dkron.core.config.Settings;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a node that is about to start. If nothing protects gossip, RPC and Raft, and nobody said where they
 * listen, then only this machine reaches them. A node that was in a cluster over the network before stays reachable.
 */
public final class NodeSettings {
    private static final List<Setting> DECIDED = List.of(
            Setting.ENCRYPT,
            Setting.CERT_FILE,
            Setting.BIND_ADDR,
            Setting.INTERFACE,
            Setting.ADVERTISE_ADDR,
            Setting.ADVERTISE_RPC_PORT);
    private static final String LOOPBACK = "127.0.0.1:" + Settings.GOSSIP_PORT;

    private NodeSettings() {}

    /** As {@link Settings#from(List, List)}; also looks into the data directory. */
    public static Validated<Settings> read(List<SettingSource> sources, List<NetAddress> machine) {
        Validated<Settings> read = Settings.from(sources, machine);
        return read.match(settings -> isDecided(settings) ? read : onLoopback(settings, sources, machine), all -> read);
    }

    private static boolean isDecided(Settings settings) {
        return settings.bool(Setting.INSECURE) || DECIDED.stream().anyMatch(settings::isGiven);
    }

    private static Validated<Settings> onLoopback(
            Settings settings, List<SettingSource> sources, List<NetAddress> machine) {
        Path data = settings.path(Setting.DATA_DIR).orElseThrow();
        Optional<String> elsewhere = settings.joinAddresses().stream()
                .filter(address -> !address.isLoopback())
                .map(HostPort::host)
                .findFirst()
                .or(() -> settings.joinQueries().stream()
                        .map(query -> "by " + query)
                        .findFirst());
        if (RememberedMembers.onNetwork(data.resolve(NodeData.MEMBERS))
                || elsewhere.isPresent() && Files.exists(data.resolve(NodeData.IDENTITY))) {
            return new Validated.Valid<>(settings);
        }
        if (elsewhere.isPresent()) {
            Setting join = settings.isGiven(Setting.JOIN) ? Setting.JOIN : Setting.RETRY_JOIN;
            return new Validated.Invalid<>(List.of(new Problem(
                    join.key(),
                    "needs the cluster's key to join " + elsewhere.get()
                            + ": set encrypt to the value that the other nodes have; for a new cluster, set it on all"
                            + " nodes to the output of dkron keygen. To join without protection, set bind-addr")));
        }
        List<SettingSource> all = new ArrayList<>(sources);
        all.add(setting -> setting == Setting.BIND_ADDR
                ? Optional.of(new SettingSource.Given(Setting.BIND_ADDR.key(), List.of(LOOPBACK)))
                : Optional.empty());
        return Settings.from(all, machine);
    }
}
