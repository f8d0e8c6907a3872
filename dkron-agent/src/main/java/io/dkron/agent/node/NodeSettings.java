package io.dkron.agent.node;

import io.dkron.agent.gossip.RememberedMembers;
import io.dkron.core.config.NetAddress;
import io.dkron.core.config.Setting;
import io.dkron.core.config.SettingSource;
import io.dkron.core.config.Settings;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a node that is about to start. Gossip, RPC and Raft listen on loopback, unless the settings or the remembered
 * members point to a network. A node that lacks the key for its {@link ClusterPorts} is refused.
 */
public final class NodeSettings {
    private static final List<Setting> FOR_A_NETWORK = List.of(
            Setting.ENCRYPT,
            Setting.CERT_FILE,
            Setting.BIND_ADDR,
            Setting.INTERFACE,
            Setting.ADVERTISE_ADDR,
            Setting.ADVERTISE_RPC_PORT);
    private static final String LOOPBACK = "127.0.0.1:" + Settings.GOSSIP_PORT;

    private NodeSettings() {}

    /** As {@link Settings#from(List, List)}; also looks into the data directory, but changes nothing there. */
    public static Validated<Settings> read(List<SettingSource> sources, List<NetAddress> machine) {
        Validated<Settings> read = Settings.from(sources, machine);
        Validated<Settings> placed =
                read.match(settings -> usesNetwork(settings) ? read : onLoopback(sources, machine), all -> read);
        return placed.match(NodeSettings::checked, all -> placed);
    }

    private static boolean usesNetwork(Settings settings) {
        Path data = settings.path(Setting.DATA_DIR).orElseThrow();
        return settings.bool(Setting.TRUSTED_NETWORK)
                || FOR_A_NETWORK.stream().anyMatch(settings::isGiven)
                || !settings.joinQueries().isEmpty()
                || settings.joinAddresses().stream().anyMatch(address -> !address.isLoopback())
                || RememberedMembers.onNetwork(data.resolve(NodeData.MEMBERS));
    }

    private static Validated<Settings> onLoopback(List<SettingSource> sources, List<NetAddress> machine) {
        List<SettingSource> all = new ArrayList<>(sources);
        all.add(setting -> setting == Setting.BIND_ADDR
                ? Optional.of(new SettingSource.Given(Setting.BIND_ADDR.key(), List.of(LOOPBACK)))
                : Optional.empty());
        return Settings.from(all, machine);
    }

    private static Validated<Settings> checked(Settings settings) {
        try {
            if (!ClusterPorts.areOpen(settings)
                    || !ClusterPorts.needKey(settings)
                    || ClusterPorts.isSingleServer(settings)) {
                return new Validated.Valid<>(settings);
            }
        } catch (UncheckedIOException e) {
            return refused(Setting.DATA_DIR, e.getMessage());
        }
        return refused(
                Setting.ENCRYPT,
                settings.bindAddress().isLoopback()
                        ? ClusterPorts.refusalOfLogin()
                        : ClusterPorts.refusal("without a cluster key, anyone who reaches gossip, RPC or Raft on "
                                + settings.bindAddress().host() + " could run commands"));
    }

    private static Validated<Settings> refused(Setting setting, String message) {
        return new Validated.Invalid<>(List.of(new Problem(setting.key(), message)));
    }
}
