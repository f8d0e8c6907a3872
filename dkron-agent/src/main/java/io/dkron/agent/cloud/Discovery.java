package io.dkron.agent.cloud;

import io.dkron.agent.pem.OutboundTls;
import io.dkron.core.config.HostPort;
import io.dkron.core.config.JoinQuery;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Answers queries for members. It creates nothing before the first one. For one thread at a time. */
public final class Discovery {
    private final Map<String, String> environment;
    private final OutboundTls tls;
    private Optional<CloudClient> client = Optional.empty();

    public Discovery(Map<String, String> environment, OutboundTls tls) {
        this.environment = Map.copyOf(environment);
        this.tls = tls;
    }

    /**
     * The gossip addresses that match now. Blocks.
     *
     * @throws IOException if the provider cannot be asked or refuses
     */
    public List<HostPort> find(JoinQuery query) throws IOException {
        try {
            return switch (query.provider()) {
                case AWS -> onUsualPort(new Ec2Instances(client(), query).addresses());
                case GCE -> onUsualPort(new GceInstances(client(), query).addresses());
                case AZURE -> onUsualPort(new AzureMachines(client(), query).addresses());
                case K8S -> new KubernetesPods(client(), query).addresses();
                case SRV -> ServiceRecords.addresses(query);
            };
        } catch (IllegalArgumentException | FileSystemException e) { // a wrong address, pattern or file
            throw new IOException(e.getClass().getSimpleName() + ": " + e.getMessage(), e);
        }
    }

    private CloudClient client() throws IOException {
        if (client.isEmpty()) {
            client = Optional.of(new CloudClient(environment, tls.context()));
        }
        return client.get();
    }

    private static List<HostPort> onUsualPort(List<String> hosts) {
        return hosts.stream()
                .filter(host -> !host.isEmpty())
                .map(host -> new HostPort(host, Settings.GOSSIP_PORT))
                .toList();
    }
}
