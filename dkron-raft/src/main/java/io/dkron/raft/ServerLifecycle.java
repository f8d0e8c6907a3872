package io.dkron.raft;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.cluster.ClusterIds;
import io.dkron.core.store.LocalStore;
import io.dkron.raft.LeadershipNotifier.Role;
import io.dkron.raft.RaftGroup.Parts;
import io.dkron.raft.RaftMembership.Phase;
import io.dkron.raft.ServerState.Notice;
import io.dkron.raft.jgroups.SafeRaft;
import io.dkron.raft.log.SegmentLog;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Manages a server's membership on one thread: opens the store, finds or creates the cluster, joins the channel,
 * reports who leads, and does the regular maintenance.
 */
final class ServerLifecycle {
    private static final Logger LOG = System.getLogger(ServerLifecycle.class.getName());
    private static final long TURN_MILLIS = 500;
    private static final long RETRY_MILLIS = 1000;
    /** Longer than an election, during which the recovery of a copy must not end this server. */
    private static final Duration LEADER_LOST_AFTER = Duration.ofSeconds(15);

    private final Parts parts;
    private final LeadershipNotifier notifier;
    private final ServerState serverState;
    private final GroupCalls calls;
    private final Snapshots snapshots;
    private final MemberCallbacks callbacks;
    private final LogOpener logOpener;
    private final RunningMarker runningMarker;
    private final SyncMarker syncMarker;
    private final GroupOperations operations;
    private final GroupRequestHandler requestHandler;
    private final String incarnation = UUID.randomUUID().toString();
    private final Object turn = new Object();
    private final RestartPolicy restartPolicy = new RestartPolicy();
    private volatile Optional<JoinProcess> joining = Optional.empty();
    private Optional<Maintenance> maintenance = Optional.empty();
    private volatile boolean removed;
    private volatile boolean closing;
    private volatile Thread thread;
    private boolean signalled;

    ServerLifecycle(Parts parts) {
        this.parts = Objects.requireNonNull(parts, "parts");
        notifier = new LeadershipNotifier(parts.leadership(), parts.workers());
        serverState = new ServerState(parts, notifier);
        calls = new GroupCalls(parts.clients());
        snapshots = new Snapshots(parts.settings().folder());
        AppliedIndexes appliedIndexes = new AppliedIndexes();
        SnapshotFetcher fetcher = new SnapshotFetcher(parts, serverState, calls, snapshots, () -> closing);
        callbacks = new MemberCallbacks(serverState, appliedIndexes, fetcher, this::signal);
        logOpener = new LogOpener(parts, serverState, fetcher, this::waits);
        runningMarker = new RunningMarker(parts.settings().folder());
        syncMarker = new SyncMarker(parts.settings().folder(), InstantSource.system(), System::nanoTime);
        operations = new GroupOperations(serverState, parts, calls);
        requestHandler = new GroupRequestHandler(
                parts, serverState, appliedIndexes, () -> joining, operations, snapshots, incarnation);
    }

    void start() {
        Thread started = new Thread(this::run, "dkron-raft-group");
        started.setDaemon(true);
        thread = started;
        started.start();
    }

    ServerState serverState() {
        return serverState;
    }

    GroupOperations operations() {
        return operations;
    }

    GroupRequestHandler requestHandler() {
        return requestHandler;
    }

    Duration copyAge() {
        return serverState.isSoleMember() ? Duration.ZERO : syncMarker.age();
    }

    boolean removed() {
        return removed;
    }

    void close() {
        end(RaftMember::close);
        runningMarker.stoppedNormally();
    }

    void kill() {
        end(RaftMember::kill);
    }

    private void end(Consumer<RaftMember> way) {
        closing = true;
        signal();
        Thread running = thread;
        if (running != null && running != Thread.currentThread()) {
            try {
                running.join(Duration.ofSeconds(5).toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        serverState.member().ifPresent(way);
        serverState.member(Optional.empty());
    }

    private void signal() {
        synchronized (turn) {
            signalled = true;
            turn.notifyAll();
        }
    }

    private void run() {
        while (!closing) {
            long pause = TURN_MILLIS;
            try {
                observeCopy();
                if (restartPolicy.due(System.nanoTime())) {
                    comeBack();
                }
                if (serverState.member().isEmpty() && serverState.broken().isEmpty()) {
                    enter();
                }
                if (serverState.member().isPresent()) {
                    attend(serverState.member().get());
                }
                if (serverState.member().isPresent()) { // it may have ended meanwhile
                    serverState.takesPart();
                }
            } catch (Exception | Error e) {
                if (serverState.member().isEmpty() && RestartPolicy.isDamage(e)) {
                    serverState.damagedAtStart(String.valueOf(e.getMessage()));
                }
                waits(e instanceof Error ? e.toString() : String.valueOf(e.getMessage()));
                LOG.log(Level.DEBUG, "server is not in its group", e);
                pause = RETRY_MILLIS;
            }
            rest(pause);
        }
    }

    /** Notes whether this server's copy is current, and whether it can still become so. */
    private void observeCopy() {
        Phase phase = serverState.membership().phase();
        if (phase.isOut()) {
            removed = true;
        } else if (serverState.isSoleMember()) {
            syncMarker.soleMember();
            removed = false;
        } else if (serverState.isInSync()) {
            syncMarker.inSync();
            removed = false;
        } else if (phase == Phase.MEMBER) {
            syncMarker.outOfSync();
        }
    }

    private void rest(long millis) {
        synchronized (turn) {
            if (!signalled && !closing) {
                try {
                    turn.wait(millis);
                } catch (InterruptedException e) {
                    closing = true; // told to end
                }
            }
            signalled = false;
        }
    }

    private void waits(String reason) {
        if (serverState.waits(reason)) {
            LOG.log(Level.INFO, "server waits reason=\"{0}\"", reason);
        }
    }

    private void enter() throws Exception {
        prepare();
        RaftMembership membership = serverState.membership();
        if (endIfSuperseded()) {
            return;
        }
        // Kubernetes restarts a server that has left, which would then get a vote again just before its pod is deleted.
        Path marker = parts.settings().retiredFile();
        boolean retired = membership.phase() != Phase.MEMBER && Files.exists(marker);
        if (retired != parts.peers().self().attribute(Peer.RETIRED).isPresent()) {
            parts.peers().update(peer -> peer.withRetired(retired));
        }
        if (retired) {
            waits("this server is retired; to let it join again, delete " + marker);
            return;
        }
        LocalStore local = serverState.machine().orElseThrow().store();
        boolean alone = !parts.settings().joins() && parts.settings().expect() <= 1;
        if (membership.phase() == Phase.FRESH && local.applied() > 0 && !alone) {
            waits("the store holds data, but its Raft log is missing; to create a cluster from this data, start once"
                    + " without join and bootstrap-expect; to join as a new server, empty the data directory");
            return;
        }
        if (membership.phase() == Phase.FRESH && alone) {
            String fresh = UUID.randomUUID().toString();
            // Without its log the store may be a copy of one that is still in use, so the cluster gets a new id.
            String cluster = parts.knownCluster()
                    .apply(local)
                    .map(known -> ClusterIds.successor(known, fresh))
                    .orElse(fresh);
            joining.orElseThrow().begin(cluster, local.applied());
        }
        Optional<String> missing = joining.orElseThrow().proceed(serverState.successor());
        if (membership.phase() == Phase.MEMBER && serverState.membership().phase() == Phase.GONE) {
            logOpener.beginAnew(serverState.file().orElseThrow()); // it was removed while it was down
            tellGossip(parts.settings().port());
        }
        if (missing.isPresent()) {
            waits(missing.get());
            return;
        }
        join();
    }

    /** The process ends, since agents could otherwise follow it back into the old cluster. */
    private boolean endIfSuperseded() throws IOException {
        Optional<String> refusal = new SupersededMarker(parts.settings().folder()).refusal(serverState.membership());
        refusal.ifPresent(reason -> {
            removed = true;
            serverState.stops(reason);
            parts.fatal().accept(reason);
        });
        return refusal.isPresent();
    }

    private void prepare() throws IOException {
        if (serverState.machine().isEmpty()) {
            // Before the store opens, since its accounts admit callers from then on.
            removed = !Recovery.isAsked(parts.settings())
                    && RaftMembershipFile.peek(parts.settings().folder())
                            .filter(known -> known.phase().isOut())
                            .isPresent();
            LocalStore store = parts.store().get();
            store.upgrade();
            StoreStateMachine opened = new StoreStateMachine(store, parts.listeners());
            serverState.machine(Optional.of(opened)); // listeners read the store as soon as they are told
            try {
                opened.replaced();
            } catch (RuntimeException e) {
                serverState.machine(Optional.empty());
                throw e;
            }
        }
        if (serverState.file().isEmpty()) {
            snapshots.clean();
            RaftMembershipFile opened = RaftMembershipFile.open(
                    parts.settings().folder(), parts.settings().nodeName());
            if (opened.membership().phase() == Phase.GONE) {
                logOpener.beginAnew(opened);
            }
            Recovery.run(parts.settings(), opened, serverState.machine().get());
            joining = Optional.of(new JoinProcess(parts.settings(), opened, parts.peers(), calls, incarnation));
            maintenance = Optional.of(new Maintenance(opened, parts.peers()));
            serverState.file(opened);
            lookAtName(opened.membership());
            tellGossip(parts.settings().port());
        }
    }

    private void lookAtName(RaftMembership membership) {
        String before = Maintenance.node(membership.raftId());
        String now = parts.settings().nodeName();
        if (!before.equals(now)) {
            serverState.notice(
                    Notice.NAME,
                    "the data directory belongs to node " + before + ", but this node is called " + now
                            + ". Executions of " + before
                            + " keep that name, and jobs that require it find no node. To keep the name, start with"
                            + " --node-name "
                            + before);
        }
    }

    private void join() throws Exception {
        Optional<SegmentLog> log = logOpener.open(joining.orElseThrow().rejoinCheck());
        if (log.isEmpty()) {
            return;
        }
        RaftMembership membership = serverState.membership();
        RaftMembershipFile file = serverState.file().orElseThrow();
        RaftMember opened;
        try {
            opened = RaftMember.open(new RaftMember.Parts(
                    parts.settings(),
                    membership.cluster().orElseThrow(),
                    membership.raftId(),
                    membership.members().keySet(),
                    log.get(),
                    callbacks,
                    new Addresses(file, parts.peers())::all,
                    parts.encryption().get(),
                    id -> file.membership().removed().contains(id),
                    parts.rule(),
                    callbacks));
        } catch (Exception e) {
            log.get().close();
            throw e;
        }
        if (closing) { // close() may have stopped waiting while this server joined
            opened.close();
            return;
        }
        serverState.member(Optional.of(opened));
        boolean newer = opened.committed() >= serverState.membership().index();
        if (newer && !serverState.membership().members().keySet().equals(Set.copyOf(opened.members()))) {
            callbacks.changed(opened.committed(), opened.members());
        }
        serverState.takesPart();
        tellGossip(opened.port());
    }

    private void tellGossip(int port) {
        RaftMembership membership = serverState.membership();
        String host = parts.settings().advertiseHost();
        String address = (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        parts.peers().update(peer -> {
            TreeMap<String, String> attributes = new TreeMap<>(peer.attributes());
            attributes.put(Peer.RAFT_ID, membership.raftId());
            attributes.put(Peer.RAFT_ADDRESS, address);
            if (parts.settings().expect() > 0) {
                attributes.put(Peer.EXPECT, Integer.toString(parts.settings().expect()));
            }
            membership.predecessor().ifPresent(id -> attributes.put(Peer.PREDECESSOR, id));
            Peer told = peer.with(attributes);
            return membership.cluster().map(told::inCluster).orElse(told);
        });
    }

    private void attend(RaftMember now) throws IOException {
        Optional<Peer> successor = serverState.successor();
        if (successor.isPresent() && now.leader().isEmpty() && copyAge().compareTo(LEADER_LOST_AFTER) > 0) {
            joining.orElseThrow().checkRecovery(successor.get());
            endIfSuperseded();
        }
        if (serverState.membership().phase() == Phase.GONE
                && serverState.broken().isEmpty()) {
            serverState.staysOut("this server is no longer a member; start it again to join as a new one");
        }
        if (serverState.broken().isPresent() || now.stopped().isPresent()) {
            if (serverState.broken().isEmpty()) {
                now.failure().ifPresent(this::ended);
            }
            now.close(); // so that the others elect a leader without this member
            serverState.member(Optional.empty());
            return;
        }
        boolean leadsAlone = now.leads() && now.isAlone(); // then no election or change of members can be due
        if (!leadsAlone) {
            now.wake();
            maintenance.orElseThrow().observe();
        }
        if (now.leads() || now.leader().isPresent()) {
            runningMarker.leaderKnown();
        }
        if (!now.leads()) {
            serverState.quiet(false);
            notifier.tell(new Role.Follower(now.leader()));
        } else if (now.ready()) {
            notifier.tell(new Role.Leader(now.term()));
            if (!leadsAlone) {
                maintenance.orElseThrow().lead(now);
            }
        }
        rememberAddresses(now);
        LocalStore store = serverState.machine().orElseThrow().store();
        Maintenance.bound(now, store);
        store.checkpoint();
    }

    /** Decides what this server does after its member stopped by itself. */
    private void ended(SafeRaft.Failure failure) {
        switch (restartPolicy.ended(failure, System.nanoTime())) {
            case WHEN_DISK_WORKS -> serverState.leaves(outage(failure.reason()));
            case AFTER_PAUSE -> serverState.leaves(failure.reason() + "; this server starts again from its disk");
            case STAY_OUT -> serverState.stops(failure.reason());
            case END_PROCESS -> {
                serverState.stops(failure.reason());
                parts.fatal().accept("the same error keeps coming back; only a restart can help: " + failure.reason());
            }
        }
    }

    private String outage(String reason) {
        Optional<String> damage = serverState.damage();
        if (damage.isPresent()) { // the server still tries, but neither room nor waiting repairs it
            return reason.contains(damage.get()) ? reason : reason + "; " + damage.get();
        }
        return reason + room() + "; this server continues by itself when that disk accepts writes again";
    }

    /** The free space on the disk, for messages. */
    private String room() {
        try {
            FileStore disk = Files.getFileStore(parts.settings().folder());
            return " (" + (disk.getUsableSpace() >> 20) + " of " + (disk.getTotalSpace() >> 20) + " MB free on " + disk
                    + ")";
        } catch (IOException e) {
            return "";
        }
    }

    /** Tests the disk, and starts again from the data on it. */
    private void comeBack() {
        StoreStateMachine copy = serverState.machine().orElseThrow();
        try {
            serverState
                    .file()
                    .orElseThrow()
                    .change(membership -> membership); // written again, since the last write may have failed
            copy.store().probe();
            copy.replaced();
        } catch (RuntimeException e) {
            restartPolicy.failed(System.nanoTime());
            serverState.staysAway(outage(String.valueOf(e.getMessage())));
            LOG.log(Level.DEBUG, "the disk still fails", e);
            return;
        }
        Duration away = restartPolicy.returned(System.nanoTime());
        serverState.returns();
        LOG.log(
                Level.INFO,
                "server rejoined its cluster applied={0} away={1}ms",
                Long.toString(copy.position().index()),
                Long.toString(away.toMillis()));
    }

    private void rememberAddresses(RaftMember now) {
        Map<String, String> seen = new TreeMap<>(now.addresses());
        RaftMembership known = serverState.membership();
        seen.keySet().retainAll(known.members().keySet());
        if (!known.at(seen).equals(known)) {
            serverState.file().orElseThrow().change(membership -> membership.at(seen));
        }
    }
}
