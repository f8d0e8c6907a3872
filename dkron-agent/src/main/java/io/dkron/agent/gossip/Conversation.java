package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Gossip.Forgotten;
import io.dkron.agent.gossip.Gossip.Picture;
import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.MemberStatus;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jgroups.stack.IpAddress;

/**
 * This node as a member: builds the parts of gossip, takes the node's own words, and does what is due each second.
 * Methods that say so are for gossip's thread ({@link #run}, {@link #submit}), the others are safe for many threads.
 */
final class Conversation implements Joining.Door {
    private static final Logger LOG = System.getLogger(Gossip.class.getName());
    private static final long TICK_MILLIS = 1_000;
    /** Publishing takes time for each member, here and in every listener. This pause keeps its share of time constant. */
    private static final long PUBLISH_PAUSE_PER_MEMBER = TimeUnit.MICROSECONDS.toNanos(250);

    private final GossipConfig config;
    private final GossipNetwork network;
    private final long begun;
    private final MemberMemory memory;
    private final MemberTable table;
    private final GossipThread thread;
    private final GossipContext context;
    private final Neighbours neighbours;
    private final MemberDirectory directory = new MemberDirectory();
    private final Publication publication;
    private final Heartbeats heartbeats;
    private final Joining joining;
    private final NewsSender news;
    private final Greetings greetings;
    private final Reconnecting reconnecting;
    private final DigestComparison digests;
    private final PacketReader reader;
    private volatile boolean newServer;

    Conversation(
            GossipConfig config,
            Peer self,
            GossipNetwork network,
            GossipRuntime runtime,
            GossipHost host,
            ChangeListeners listeners,
            Consumer<Picture> readers) {
        this.config = config;
        this.network = network;
        this.begun = runtime.now();
        this.thread = new GossipThread(runtime, this::publish);
        MemberRecord own = new MemberRecord(
                self, runtime.random().nextLong(), runtime.wall().millis(), 1, Optional.empty(), false, begun);
        this.memory = MemberMemory.open(config.memory(), own.id(), begun);
        this.table = new MemberTable(own, this::changed);
        this.neighbours = new Neighbours(table);
        this.context = new GossipContext(
                thread, table, new MemberMessages(table, network), new Participation(host, listeners), runtime);
        this.publication = new Publication(table, memory, host, listeners, readers);
        HeartbeatMessages messages = new HeartbeatMessages(directory, network, this::failed);
        this.heartbeats = new Heartbeats(config.timing(), messages, runtime);
        this.joining = new Joining(config, network.address(), this, runtime);
        this.news = new NewsSender(context, neighbours);
        this.greetings = new Greetings(context, config.timing(), joining);
        this.reconnecting =
                new Reconnecting(context, neighbours, greetings, config.timing().reconnect());
        this.digests = new DigestComparison(
                context, neighbours, news, messages, config.timing().sync());
        NewsMerger merger = new NewsMerger(context, heartbeats, news, config.timing());
        JoinRequests requests = new JoinRequests(context, merger, neighbours, heartbeats);
        PacketHandler handler = new PacketHandler(context, requests, greetings, merger, neighbours, heartbeats, news);
        this.reader = new PacketReader(directory, thread, heartbeats, messages, digests, handler);
        publish();
    }

    void start() {
        heartbeats.start();
        thread.repeat(this::tick, TICK_MILLIS);
        joining.start();
    }

    void run(Runnable task) {
        thread.run(task);
    }

    /** @throws IllegalStateException once gossip is closed */
    <T> Future<T> submit(Callable<T> task) {
        return thread.submit(task);
    }

    private void changed(MemberTable.Change change) {
        thread.changed();
        news.add(change.after());
        publication.changed(change);
        if (!change.after().id().equals(table.self().id())) {
            otherChanged(change.after());
        }
    }

    private void otherChanged(MemberRecord member) {
        boolean wasPresent = directory.byId(member.id()).isPresent();
        directory.changed(member);
        if (wasPresent != member.present()) {
            neighbours.changed(member, context.now());
        }
        if (wasPresent && !member.present()) {
            heartbeats.forget(member);
            if (member.status() == MemberStatus.FAILED) {
                network.hangUp(MessageSender.addressOf(member));
            }
        }
    }

    private void publish() {
        directory.updateHeartbeat(table);
        Ring ring = neighbours.ring(context.now());
        heartbeats.watch(ring.watched(), ring.next(Heartbeats.HELPERS + 1)); // one of them may be the silent one
        if (!alone()) {
            joining.met();
        }
        Peer self = table.self().peer();
        newServer = self.member().server() && self.clusterId().isEmpty();
        publication.publish(joining.joined(), context.now());
        thread.pausePublishing(directory.size() * PUBLISH_PAUSE_PER_MEMBER);
    }

    // ---- what this node says of itself

    /** Changes what this node tells the others, at once. For gossip's thread. */
    void say(Function<MemberRecord, Peer> change) {
        MemberRecord self = table.self();
        Peer peer = change.apply(self);
        if (!peer.equals(self.peer())) {
            table.say(peer, self.lead(), context.now(), "this node says so");
            thread.publish();
        }
    }

    /** Claims to lead, or no longer does. For gossip's thread. */
    void claim(Optional<Fence> lead) {
        if (!lead.equals(table.self().lead())) {
            table.say(table.self().peer(), lead, context.now(), "lead");
            thread.publish();
        }
    }

    /** Tells the others that this node left, and waits for a second at most until that is on its way. */
    void farewell() {
        Future<Boolean> said = submit(() -> {
            say(self -> MemberRecord.withStatus(self.peer(), MemberStatus.LEFT));
            context.participation().end();
            news.flush();
            return true;
        });
        try {
            said.get(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.log(Level.WARNING, "gossip could not say that this node left: it will be seen as failed", e);
        }
    }

    void close() {
        joining.close();
        heartbeats.close();
        thread.close();
        memory.close();
    }

    // ---- what is heard of others

    void received(IpAddress from, byte[] bytes, int offset, int length) {
        reader.received(from, bytes, offset, length);
    }

    void received(IpAddress from, Wire.Packet packet) {
        reader.received(from, packet);
    }

    void connectionLost(IpAddress address) {
        directory.at(address).ifPresent(heartbeats::suspect);
    }

    void nobodyAt(IpAddress address) {
        joining.failed(address, "nobody listens there");
        directory.at(address).ifPresent(heartbeats::nobodyAt);
    }

    void refusedByKey(IpAddress address, String reason) {
        joining.failed(address, reason);
    }

    /** A member is gone. @param cause for the log */
    void failed(MemberRecord member, String cause) {
        run(() -> {
            Optional<MemberRecord> known =
                    table.byId(member.id()).filter(now -> now.present() && now.sameProcess(member));
            if (known.isPresent() && !context.participation().ended()) {
                table.put(known.get().in(MemberStatus.FAILED, context.now()), cause);
            }
        });
    }

    /** What this node knows of a present member. */
    Optional<MemberRecord> present(String id) {
        return directory.byId(id);
    }

    // ---- joining

    @Override
    public void knock(IpAddress address) {
        run(() -> greetings.greet(address));
    }

    @Override
    public void gaveUp(String reason) {
        run(() -> context.participation().fatal(reason));
    }

    @Override
    public boolean alone() {
        return directory.size() == 0;
    }

    @Override
    public boolean withoutServer() {
        return !directory.hasServer();
    }

    @Override
    public boolean newServer() {
        return newServer;
    }

    boolean joinsOnlyItself() {
        return joining.onlyItself();
    }

    @Override
    public boolean isPresent(IpAddress address) {
        return directory.at(address).isPresent();
    }

    @Override
    public void joinedChanged() {
        run(thread::changed);
    }

    // ---- forgetting

    /** Makes all members forget a member that failed or left. For gossip's thread. */
    Forgotten forget(String name) {
        Optional<MemberRecord> holder = table.holderOf(name)
                .or(() -> memory.missed(table.self().peer(), table.cluster()).stream()
                        .filter(member -> member.name().equals(name))
                        .findFirst());
        if (holder.isEmpty()) {
            return Forgotten.UNKNOWN;
        }
        if (holder.get().present()) {
            return Forgotten.ALIVE;
        }
        table.put(holder.get().asForgotten(context.now()), "an operator asked for it");
        thread.publish();
        return Forgotten.DONE;
    }

    private void tick() {
        if (context.participation().ended()) {
            return;
        }
        long now = context.now();
        if (neighbours.due(now)) {
            thread.changed();
        }
        forgetExpired(now);
        reconnecting.greetOne(now, withoutServer());
        digests.askOne(now);
    }

    private void forgetExpired(long now) {
        for (MemberRecord expired : table.reap(config.reconnectTimeout(), now)) {
            table.put(expired.asForgotten(now), "it was away for too long");
        }
        if (now - begun > config.reconnectTimeout().toNanos()) {
            memory.missed(table.self().peer(), table.cluster())
                    .forEach(missed -> table.put(missed.asForgotten(now), "nothing was heard of it"));
        }
    }
}
