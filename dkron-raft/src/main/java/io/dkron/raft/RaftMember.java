package io.dkron.raft;

import io.dkron.agent.gossip.ObjectFilter;
import io.dkron.core.store.Batch;
import io.dkron.raft.consensus.Payload;
import io.dkron.raft.consensus.Progress;
import io.dkron.raft.jgroups.EntryApplier;
import io.dkron.raft.jgroups.GroupGate;
import io.dkron.raft.jgroups.GroupPing;
import io.dkron.raft.jgroups.GroupRaft;
import io.dkron.raft.jgroups.GroupTcp;
import io.dkron.raft.jgroups.Heartbeat;
import io.dkron.raft.jgroups.RaftListener;
import io.dkron.raft.jgroups.SafeElection;
import io.dkron.raft.jgroups.SafeRaft;
import io.dkron.raft.jgroups.ServerStatus;
import io.dkron.raft.log.SegmentLog;
import io.dkron.raft.log.SnapshotReference;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.JChannel;
import org.jgroups.View;
import org.jgroups.protocols.FRAG4;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.raft.util.Utils;
import org.jgroups.stack.IpAddress;
import org.jgroups.stack.Protocol;
import org.jgroups.util.Util;

/**
 * This server's connection to its group, from joining the channel until it is closed. The channel's name contains the
 * cluster id, so servers of two clusters never connect (protocol P10). Safe for many threads.
 */
final class RaftMember implements AutoCloseable {
    private static final Logger LOG = System.getLogger(RaftMember.class.getName());
    private static final int JOIN_MILLIS = 1500;
    private static final int VERIFY_MILLIS = 300;
    private static final int MERGE_MILLIS = 2000; // how long a server that is cut off again can delay a merge

    /**
     * What a member needs.
     *
     * @param cluster id of the cluster
     * @param raftId of this server
     * @param members Raft ids of the voters
     * @param log must be open
     * @param machine applies entries
     * @param hosts current addresses of the other servers
     * @param encryption protocols directly above the transport; empty for none
     * @param removed whether the server of a Raft id was removed for good
     * @param rule which servers may lead
     */
    record Parts(
            RaftSettings settings,
            String cluster,
            String raftId,
            Collection<String> members,
            SegmentLog log,
            Machine machine,
            Supplier<Collection<InetSocketAddress>> hosts,
            List<Protocol> encryption,
            Predicate<String> removed,
            LeaderRule rule,
            Heartbeat.Listener heartbeats) {
        Parts {
            Objects.requireNonNull(settings, "settings");
            Objects.requireNonNull(cluster, "cluster");
            Objects.requireNonNull(raftId, "raftId");
            members = List.copyOf(members);
            encryption = List.copyOf(encryption);
        }
    }

    /** What Raft needs from this server; called on Raft's threads. */
    interface Machine extends EntryApplier, RaftListener, GroupRaft.Members {
        /** This server's status for the others. */
        ServerStatus status(long term, boolean leads, long lastAppended);

        /** The leader may have changed. Must return at once. */
        void leaderMoved();
    }

    private final Parts parts;
    private final GroupRaft raft;
    private final SafeElection election;
    private final Heartbeat heartbeat;
    private final JChannel channel;

    private RaftMember(Parts parts) throws Exception {
        this.parts = parts;
        raft = new GroupRaft(parts.machine());
        election = new SafeElection(parts.machine()::leaderMoved);
        heartbeat = new Heartbeat(parts.settings().silence(), this::status, parts.heartbeats());
        ObjectFilter.install();
        channel = new JChannel(stack());
        channel.getProtocolStack().getTransport().getDiagnosticsHandler().setEnabled(false);
        channel.setName(parts.settings().nodeName());
    }

    /**
     * Connects to the other servers.
     *
     * @throws Exception if the port cannot be used, or another running server has the same Raft id
     */
    static RaftMember open(Parts parts) throws Exception {
        RaftMember member = new RaftMember(parts);
        try {
            member.channel.connect("dkron-" + parts.cluster());
            return member;
        } catch (Exception e) {
            member.channel.close();
            throw parts.settings().port() > 0 && isTaken(e)
                    ? new IOException(
                            "raft-port " + parts.settings().port() + " is in use on "
                                    + parts.settings().bindHost()
                                    + "; stop the process that uses it, or choose another --raft-port",
                            e)
                    : e;
        }
    }

    private static boolean isTaken(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException) {
                return true;
            }
        }
        return false;
    }

    private List<Protocol> stack() throws Exception {
        RaftSettings settings = parts.settings();
        InetAddress bind = InetAddress.getByName(settings.bindHost());
        GroupTcp tcp = new GroupTcp(bind, settings.port());
        tcp.getThreadPool().setMinThreads(2).setMaxThreads(64);
        InetAddress told = InetAddress.getByName(settings.advertiseHost());
        if (!told.equals(bind)) {
            tcp.told(told, settings.port());
        }
        if (parts.members().equals(List.of(parts.raftId()))) {
            tcp.holdTimersUntilFirstSend();
        }
        List<Protocol> stack = new ArrayList<>();
        stack.add(tcp);
        stack.addAll(parts.encryption());
        stack.add(new GroupPing(parts.hosts()));
        stack.add(new MERGE3().setMinInterval(300).setMaxInterval(1000));
        stack.add(heartbeat);
        stack.add(new VERIFY_SUSPECT2().setTimeout(VERIFY_MILLIS));
        stack.add(new NAKACK2().useMcastXmit(false));
        stack.add(new UNICAST3());
        stack.add(new STABLE());
        stack.add(new GroupGate(parts.removed()));
        stack.add(new GMS()
                .setJoinTimeout(JOIN_MILLIS)
                .setLeaveTimeout(500)
                .setMergeTimeout(MERGE_MILLIS)
                .printLocalAddress(false));
        stack.add(new FRAG4());
        stack.add(election);
        raft.applier(parts.machine());
        raft.listener(parts.machine());
        raft.log(parts.log());
        raft.silence(settings.silence())
                .eligibility(this::mayLead)
                .raftId(parts.raftId())
                .members(parts.members())
                .logUseFsync(settings.fsync());
        stack.add(raft);
        return stack;
    }

    private boolean mayLead(String raftId, Stream<Payload.Command> unapplied) {
        Stream<Batch> batches = unapplied
                .map(Payload.Command::bytes)
                .filter(bytes -> bytes.length > 0)
                .map(bytes -> BatchCodec.read(bytes, 0, bytes.length));
        return parts.rule().objection(raftId, batches).isEmpty();
    }

    /** Why that server must not lead; empty if it may. */
    Optional<String> objection(String raftId) {
        return parts.rule().objection(raftId);
    }

    private ServerStatus status() {
        return parts.machine().status(raft.currentTerm(), raft.isLeader(), raft.lastAppended());
    }

    boolean leads() {
        return raft.isLeader();
    }

    /** Whether this server leads and has applied all earlier commits. */
    boolean ready() {
        return raft.leads();
    }

    /** Why it no longer takes part; empty while it does. */
    Optional<String> stopped() {
        return raft.whyStopped();
    }

    /** Why it stopped by itself; empty while it works, or if it was closed. */
    Optional<SafeRaft.Failure> failure() {
        return raft.failure();
    }

    /** Progress of the other servers; empty unless this one leads. */
    List<Progress> progress() {
        return raft.progress();
    }

    long term() {
        return raft.currentTerm();
    }

    long committed() {
        return raft.commitIndex();
    }

    long lastAppended() {
        return raft.lastAppended();
    }

    /** Raft ids of the members, by the committed entries. */
    List<String> members() {
        return raft.members();
    }

    /** Raft ids of the voters, including changes of members that are not committed yet. */
    List<String> voters() {
        return raft.voters();
    }

    boolean isVoter() {
        return members().contains(parts.raftId());
    }

    /** Whether the group has one member, and no other server is in the channel. */
    boolean isAlone() {
        return members().size() == 1 && view().size() <= 1;
    }

    /** Whether it stepped down since no majority answered, and no leader is known since then. */
    boolean gaveUp() {
        return raft.gaveUp();
    }

    /** Raft id of the leader. */
    Optional<String> leader() {
        return Optional.ofNullable(raft.leader()).map(Utils::extractRaftId);
    }

    /** Raft ids of all servers in the channel, in its order. */
    List<String> present() {
        return view().stream().map(Utils::extractRaftId).toList();
    }

    /** Raft ids and {@code host:port} of all servers in the channel. */
    SortedMap<String, String> addresses() {
        SortedMap<String, String> found = new TreeMap<>();
        for (Address member : view()) {
            Object physical = channel.down(new Event(Event.GET_PHYSICAL_ADDRESS, member));
            if (physical instanceof IpAddress ip) {
                found.put(
                        Utils.extractRaftId(member),
                        ip.getIpAddress().getHostAddress().contains(":")
                                ? "[" + ip.getIpAddress().getHostAddress() + "]:" + ip.getPort()
                                : ip.getIpAddress().getHostAddress() + ":" + ip.getPort());
            }
        }
        return found;
    }

    /** The last heartbeat of another server. */
    Optional<Heartbeat.Heard> heard(String raftId) {
        return address(raftId).flatMap(heartbeat::heard);
    }

    /** Time since a majority last heard this server. */
    Duration sinceMajority() {
        Address own = channel.getAddress();
        List<Address> others =
                election.voters().stream().filter(voter -> !voter.equals(own)).toList();
        return heartbeat.sinceMajority(others, raft.quorum() - 1);
    }

    /** Appends a command to the log, see {@link GroupRaft#propose}. */
    CompletableFuture<byte[]> submit(byte[] command) {
        return raft.proposeBlocking(command);
    }

    /** Completes once all earlier commits are applied here. Only the leader can do this. */
    CompletableFuture<Void> barrier() {
        return raft.barrier();
    }

    /** Adds a voter. Only the leader can do this. */
    CompletableFuture<byte[]> add(String raftId) {
        return changed(() -> raft.addServer(raftId));
    }

    /** Removes a voter. Only the leader can do this. */
    CompletableFuture<byte[]> remove(String raftId) {
        return changed(() -> raft.removeServer(raftId));
    }

    private static CompletableFuture<byte[]> changed(Callable<CompletableFuture<byte[]>> change) {
        try {
            return change.call();
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Asks a follower to take over. It does if it is up to date and a majority votes for it. */
    void transferLeadership(String raftId) {
        address(raftId).ifPresent(election::transferLeadership);
    }

    /** The newest applied entry, with the members at that point; empty before the first entry. */
    Optional<SnapshotReference> mark() {
        return raft.mark();
    }

    /** The Raft term of a log entry; negative if the log does not have it. */
    long termOf(long index) {
        return parts.log().termOf(index);
    }

    long logBytes() {
        return parts.log().sizeInBytes();
    }

    /** How many entries the log holds. */
    long logEntries() {
        return parts.log().size();
    }

    /** See {@link GroupRaft#compact}. */
    void compact(SnapshotReference reference, int keep) {
        raft.compact(reference, keep);
    }

    /** See {@link GroupRaft#install}. */
    void install(SnapshotReference reference, Callable<Void> swap) throws Exception {
        raft.install(reference, swap);
    }

    /** Checks soon whether an election is due. */
    void wake() {
        election.wake();
    }

    int port() {
        Object physical = channel.down(new Event(Event.GET_PHYSICAL_ADDRESS, channel.getAddress()));
        return physical instanceof IpAddress ip
                ? ip.getPort()
                : parts.settings().port();
    }

    /** Leaves the channel and closes the log; the server remains a member. */
    @Override
    public void close() {
        channel.close();
        try {
            parts.log().close();
        } catch (IOException e) { // nothing is written any more
            LOG.log(Level.DEBUG, "log not closed cleanly", e);
        }
    }

    /** Disconnects like a killed process, without telling the others. */
    void kill() {
        try {
            Util.shutdown(channel, false);
        } catch (Exception e) {
            throw new IllegalStateException("the channel could not be closed", e);
        }
    }

    private List<Address> view() {
        View view = channel.getView();
        return view == null ? List.of() : view.getMembers();
    }

    private Optional<Address> address(String raftId) {
        return view().stream()
                .filter(member -> Utils.extractRaftId(member).equals(raftId))
                .findFirst();
    }
}
