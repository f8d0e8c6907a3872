package io.dkron.agent.node;

import io.dkron.agent.config.OwnKey;
import io.dkron.agent.gossip.RememberedMembers;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;

/**
 * When gossip, RPC and Raft need a key. Whoever reaches them without one can run commands, so they need one on a network address
 * and with a login, unless the network is trusted. A single server then makes its {@link OwnKey}. Any other node is refused, since
 * a key of its own would cut it off from its cluster.
 */
public final class ClusterPorts {
    private ClusterPorts() {}

    /**
     * Whether the node has no key, and nobody said that it needs none.
     *
     * @throws java.io.UncheckedIOException if its own key cannot be read
     */
    public static boolean areOpen(Settings settings) {
        return !settings.bool(Setting.TRUSTED_NETWORK)
                && OwnKey.orEncrypt(settings).isEmpty();
    }

    /** Whether the settings alone call for a key. Users and tokens do too, but only the store knows them. */
    public static boolean needKey(Settings settings) {
        return !settings.bindAddress().isLoopback() || (settings.bool(Setting.SERVER) && settings.mustLogIn());
    }

    /** Whether this is a server that neither looks for other nodes nor remembers any. */
    public static boolean isSingleServer(Settings settings) {
        return settings.bool(Setting.SERVER)
                && settings.joinAddresses().isEmpty()
                && settings.joinQueries().isEmpty()
                && settings.integer(Setting.BOOTSTRAP_EXPECT) <= 1
                && !RememberedMembers.anyExpected(
                        settings.path(Setting.DATA_DIR).orElseThrow().resolve(NodeData.MEMBERS));
    }

    /** The refusal of a cluster that has no key for its login. */
    public static String refusalOfLogin() {
        return refusal("a login needs a cluster key, or local users could bypass it through gossip, RPC and Raft");
    }

    /** A refusal, with the commands that fix it. */
    static String refusal(String why) {
        return why + ". Start all nodes with the same key: dkron agent --encrypt KEY ... (\"dkron keygen --show\" on a"
                + " server prints the key of its cluster, \"dkron keygen\" a new one). If you trust everyone who can"
                + " reach these ports, or to upgrade a cluster without a key node by node: dkron agent"
                + " --trusted-network ...";
    }
}
