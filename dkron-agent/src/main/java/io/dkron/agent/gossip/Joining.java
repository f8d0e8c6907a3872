package io.dkron.agent.gossip;

import io.dkron.agent.cloud.Discovery;
import io.dkron.agent.log.VisibleText;
import io.dkron.agent.process.RepeatedTask;
import io.dkron.core.config.HostPort;
import io.dkron.core.config.JoinQuery;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jgroups.stack.IpAddress;

/**
 * Greets the nodes to join, again and again while this node is alone: every {@code retry-interval}, and more often
 * before the second time, since after an outage of all nodes the others may be up some seconds later. Looks up names
 * each time. An agent without a server greets them as often as {@link Reconnecting} greets the servers that it knows.
 * A new server continues until it has a cluster, since the members that it has met may all be new too.
 */
final class Joining implements AutoCloseable {
    private static final Logger LOG = System.getLogger(Gossip.class.getName());
    private static final long ANSWER_MILLIS = 2_000;
    private static final long FIRST_PAUSE_MILLIS = 1_000;

    /** A provider may list hundreds of addresses, and each silent one occupies a thread that dials. */
    private static final int MAX_EXTRA_GREETINGS = 3;

    private final GossipConfig config;
    private final IpAddress self;
    private final Door door;
    private final Discovery discovery;
    private final Map<IpAddress, String> failures = new ConcurrentHashMap<>();
    private final Set<IpAddress> own = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService thread;
    private final Random random;
    private volatile boolean joined;
    private volatile boolean onlyItself;
    private int tries;
    private List<HostPort> lastCandidates;

    /** What joining needs of the rest of gossip. */
    interface Door {
        void knock(IpAddress address);

        void gaveUp(String reason);

        boolean alone();

        /** Whether neither this node nor any present member is a server. */
        boolean withoutServer();

        /** Whether this node is a server that belongs to no cluster yet. */
        boolean newServer();

        boolean isPresent(IpAddress address);

        void joinedChanged();
    }

    Joining(GossipConfig config, IpAddress self, Door door, GossipRuntime runtime) {
        this.config = config;
        this.self = self;
        this.door = door;
        thread = runtime.threads().apply("dkron-gossip-join");
        random = runtime.random();
        discovery = new Discovery(System.getenv(), config.tls());
        own.add(self);
        lastCandidates = config.join();
        joined = !config.joins();
    }

    void start() {
        if (config.joins()) {
            long pause = Math.max(100, config.retryInterval().toMillis());
            thread.scheduleWithFixedDelay(this::attempt, 0, pause, TimeUnit.MILLISECONDS);
            long often = Reconnecting.LONGEST_PAUSE_WITHOUT_SERVER;
            thread.scheduleWithFixedDelay(
                    new RepeatedTask("joining", this::seekServer), often, often, TimeUnit.NANOSECONDS);
            for (long after = FIRST_PAUSE_MILLIS; after < pause; after *= 2) { // no tries of their own, by retry-max
                long jittered = random.nextLong(after * 3 / 4, after * 5 / 4); // not all nodes at once
                thread.schedule(new RepeatedTask("joining", this::between), jittered, TimeUnit.MILLISECONDS);
            }
        }
    }

    private void between() {
        if (door.alone()) {
            knock(new LinkedHashMap<>());
        }
    }

    /** Asks no provider again, since their APIs limit the rate of requests. */
    private void seekServer() {
        if (door.withoutServer()) {
            List<IpAddress> addresses = new ArrayList<>(lookUp(lastCandidates, new LinkedHashMap<>()));
            addresses.removeIf(address -> own.contains(address) || door.isPresent(address));
            Collections.shuffle(addresses, random);
            addresses.stream().limit(MAX_EXTRA_GREETINGS).forEach(door::knock);
        }
    }

    boolean joined() {
        return joined;
    }

    /** See {@link Peers#joinsOnlyItself}. */
    boolean onlyItself() {
        return onlyItself;
    }

    /** Others are there. */
    void met() {
        joined = true;
    }

    /** That address is this node's. */
    void own(IpAddress address) {
        own.add(address);
    }

    void failed(IpAddress address, String reason) {
        failures.put(address, reason);
    }

    private void attempt() {
        try {
            if (!door.alone() && !door.newServer()) {
                return;
            }
            tries++;
            failures.clear();
            Map<String, String> unknown = new LinkedHashMap<>();
            Set<IpAddress> addresses = knock(unknown);
            thread.schedule(
                    new RepeatedTask("joining", () -> judge(addresses, unknown)), ANSWER_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RuntimeException | Error e) {
            LOG.log(Level.ERROR, "join attempt failed", e);
        }
    }

    private Set<IpAddress> knock(Map<String, String> unknown) {
        lastCandidates = candidates(config, discovery, unknown);
        Set<IpAddress> addresses = lookUp(lastCandidates, unknown);
        addresses.removeAll(own);
        addresses.stream().filter(address -> !door.isPresent(address)).forEach(door::knock);
        return addresses;
    }

    private static Set<IpAddress> lookUp(List<HostPort> candidates, Map<String, String> unknown) {
        Set<IpAddress> addresses = new LinkedHashSet<>();
        for (HostPort each : candidates) {
            try {
                for (InetAddress address : InetAddress.getAllByName(each.host())) {
                    addresses.add(new IpAddress(address, each.port()));
                }
            } catch (UnknownHostException e) {
                unknown.put(each.toString(), "no such host");
            }
        }
        return addresses;
    }

    /** The addresses to join now. Those that cannot be looked up are left out; joining reports them. */
    static Set<IpAddress> addresses(GossipConfig config) {
        Map<String, String> unknown = new LinkedHashMap<>();
        return lookUp(candidates(config, new Discovery(System.getenv(), config.tls()), unknown), unknown);
    }

    private static List<HostPort> candidates(GossipConfig config, Discovery discovery, Map<String, String> unknown) {
        List<HostPort> all = new ArrayList<>(config.join());
        for (JoinQuery query : config.queries()) {
            try {
                if (!all.addAll(discovery.find(query))) {
                    unknown.put(query.provider().text(), "nothing matches");
                }
            } catch (IOException e) {
                unknown.put(query.provider().text(), e.getMessage());
            }
        }
        return all;
    }

    private void judge(Set<IpAddress> addresses, Map<String, String> unknown) {
        addresses.removeAll(own);
        onlyItself =
                addresses.isEmpty() && unknown.isEmpty() && config.queries().isEmpty();
        if (!door.alone()) {
            return;
        }
        if (addresses.isEmpty() && unknown.isEmpty()) {
            if (!joined) {
                joined = true; // the list names only this node
                door.joinedChanged();
            }
            return;
        }
        String reasons = addresses.stream()
                .map(a -> a + ": " + failures.getOrDefault(a, "no answer"))
                .collect(Collectors.joining(", "));
        String all = unknown.isEmpty() ? reasons : reasons + (reasons.isEmpty() ? "" : ", ") + unknown;
        LOG.log(
                Level.WARNING,
                VisibleText.of("joined no member try=" + tries + " next="
                        + config.retryInterval().toSeconds() + "s reason=\"" + all + "\""));
        if (!joined && config.retryMax() > 0 && tries >= config.retryMax()) {
            door.gaveUp("--retry-join: joined no member in " + tries + " tries (--retry-max): " + all);
        }
    }

    IpAddress self() {
        return self;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
