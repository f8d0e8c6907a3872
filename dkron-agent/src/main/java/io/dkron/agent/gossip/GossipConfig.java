package io.dkron.agent.gossip;

import io.dkron.agent.config.OwnKey;
import io.dkron.agent.pem.OutboundTls;
import io.dkron.core.config.HostPort;
import io.dkron.core.config.JoinQuery;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What gossip needs to know before it starts.
 *
 * @param bind where to listen; port 0 = any free one
 * @param join {@code host:port} or {@code host} each; tried at once, every {@code retryInterval}, and more often
 *     before the second time, while this node is alone
 * @param queries find further addresses to join, at each try
 * @param tls for the queries
 * @param retryMax tries after which a node that never joined gives up; 0 = no limit
 * @param reconnectTimeout how long a failed member is remembered
 * @param memory file in which the members stand for the next start; empty for a node that need not know them then
 */
public record GossipConfig(
        InetAddress bind,
        int bindPort,
        List<HostPort> join,
        List<JoinQuery> queries,
        OutboundTls tls,
        Duration retryInterval,
        int retryMax,
        GossipTiming timing,
        Duration reconnectTimeout,
        Encryption encryption,
        Optional<Path> memory) {
    public GossipConfig {
        Objects.requireNonNull(bind, "bind");
        Objects.requireNonNull(retryInterval, "retryInterval");
        Objects.requireNonNull(timing, "timing");
        Objects.requireNonNull(reconnectTimeout, "reconnectTimeout");
        Objects.requireNonNull(encryption, "encryption");
        Objects.requireNonNull(memory, "memory");
        join = List.copyOf(join);
        queries = List.copyOf(queries);
    }

    /**
     * From a node's settings.
     *
     * @throws UnknownHostException when the host of {@code bind-addr} is unknown
     */
    public static GossipConfig from(Settings settings) throws UnknownHostException {
        HostPort bind = settings.bindAddress();
        return new GossipConfig(
                InetAddress.getByName(bind.host()),
                bind.port(),
                settings.joinAddresses(),
                settings.joinQueries(),
                OutboundTls.of(settings),
                settings.duration(Setting.RETRY_INTERVAL),
                settings.integer(Setting.RETRY_MAX),
                GossipTiming.of(
                        settings.string(Setting.PROFILE), Math.max(1, settings.integer(Setting.RAFT_MULTIPLIER))),
                settings.reconnectTimeout(),
                Encryption.of(OwnKey.orEncrypt(settings)),
                Optional.empty());
    }

    /** The same, and members are remembered in this file. */
    public GossipConfig remembering(Path file) {
        return new GossipConfig(
                bind,
                bindPort,
                join,
                queries,
                tls,
                retryInterval,
                retryMax,
                timing,
                reconnectTimeout,
                encryption,
                Optional.of(file));
    }

    /** Whether this node looks for others. */
    boolean joins() {
        return !join.isEmpty() || !queries.isEmpty();
    }
}
