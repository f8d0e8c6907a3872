package io.dkron.connectors.zookeeper;

import java.net.InetSocketAddress;
import java.util.Collection;
import org.apache.curator.utils.ZookeeperFactory;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.StaticHostProvider;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * The servers that a client tries in turn. If all have failed, the library waits for a second, in addition to up to one
 * second before each try. With a single server that would double the time without a store, so the pause is shorter
 * here.
 */
final class Servers implements HostProvider {
    private static final long LONGEST_REST_MILLIS = 100;

    private final HostProvider all;
    private final ClientSettings settings;

    private Servers(HostProvider all, ClientSettings settings) {
        this.all = all;
        this.settings = settings;
    }

    /** Creates clients that try the servers in this way. */
    static ZookeeperFactory factory(ClientSettings settings) {
        ZKClientConfig config = settings.config();
        return new ZookeeperFactory() {
            @Override
            public ZooKeeper newZooKeeper(
                    String connectString, int sessionTimeout, Watcher watcher, boolean canBeReadOnly) throws Exception {
                HostProvider servers =
                        new StaticHostProvider(new ConnectStringParser(connectString).getServerAddresses());
                return new ZooKeeper(
                        connectString, sessionTimeout, watcher, canBeReadOnly, new Servers(servers, settings), config);
            }

            @Override
            public ZooKeeper newZooKeeper(
                    String connectString,
                    int sessionTimeout,
                    Watcher watcher,
                    boolean canBeReadOnly,
                    ZKClientConfig same)
                    throws Exception {
                return newZooKeeper(connectString, sessionTimeout, watcher, canBeReadOnly);
            }
        };
    }

    @Override
    public int size() {
        return all.size();
    }

    @Override
    public InetSocketAddress next(long restMillis) {
        InetSocketAddress server = all.next(Math.min(restMillis, LONGEST_REST_MILLIS));
        settings.prepareFor(server.getHostString());
        return server;
    }

    @Override
    public void onConnected() {
        all.onConnected();
    }

    @Override
    public boolean updateServerList(Collection<InetSocketAddress> servers, InetSocketAddress current) {
        return all.updateServerList(servers, current);
    }
}
