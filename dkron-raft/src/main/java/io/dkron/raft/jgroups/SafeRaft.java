package io.dkron.raft.jgroups;

import io.dkron.raft.consensus.AppliedHash;
import io.dkron.raft.consensus.Event;
import io.dkron.raft.consensus.LeaderEligibility;
import io.dkron.raft.consensus.Node;
import io.dkron.raft.consensus.Progress;
import io.dkron.raft.consensus.Proposal;
import io.dkron.raft.consensus.RaftMachine;
import io.dkron.raft.consensus.RestoredState;
import io.dkron.raft.consensus.Settings;
import io.dkron.raft.log.LogFailedException;
import io.dkron.raft.log.SnapshotReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jgroups.Address;
import org.jgroups.View;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.Role;
import org.jgroups.raft.util.Utils;

/**
 * jgroups-raft's protocol, with the rules of the Raft paper where the library deviates from them (protocol P7, P8,
 * P25); {@code docs/development/raft.md} lists its faults. Roles, members, life cycle and attributes are the library's.
 * Replication, commit and apply are ours, and so are the headers, so this class cannot form a group with the stock one.
 *
 * <p>One lock protects term, vote, log, role and members, so a member that granted a vote can no longer acknowledge
 * entries of the old term. The only foreign code that runs under it is the {@link EntryApplier}. The first error of
 * disk or store stops the member: it answers nothing more, {@link RaftListener#stopped} is called, and the channel must
 * be closed.
 *
 * <p>Order of calls: {@link #log}, {@link #applier}, {@link #listener}, {@link #raftId}, {@link #members} (the initial
 * ones; later ones in the log take precedence), then connect the channel. Messages must be in order per sender only.
 */
public class SafeRaft extends StoringRaft {
    private static final System.Logger LOG = System.getLogger(SafeRaft.class.getName());

    static {
        WireIds.register();
        ClassConfigurator.addProtocol(WireIds.RAFT, SafeRaft.class);
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final PendingCalls pendingCalls = new PendingCalls();
    private final Termination termination = new Termination();
    private Optional<RaftMachine> machine = Optional.empty(); // set by the start
    private EventLoop eventLoop;
    private Settings settings = Settings.DEFAULT.withPolls(false); // until an election protocol is below
    private volatile long readyTerm;
    private volatile boolean unheard;
    private Runnable leaderMoved = () -> {};
    private boolean ended;

    /**
     * Why a member stopped by itself.
     *
     * @param cause an error of disk or store; empty if a rule of the protocol was broken
     */
    public record Failure(String reason, Optional<Throwable> cause) {}

    /**
     * Sets how long a leader may be silent before it counts as lost, and how long a leader may get no answer from a
     * majority before it steps down. 5 s by default.
     */
    public SafeRaft silence(Duration limit) {
        settings(known -> known.withSilence(limit));
        return this;
    }

    /** Sets which members may lead; all by default. */
    public SafeRaft eligibility(LeaderEligibility rule) {
        settings(known -> known.withEligibility(rule));
        return this;
    }

    /** Changes the timeouts, and whether this member starts elections. */
    void settings(UnaryOperator<Settings> change) {
        locked(() -> {
            settings = change.apply(settings);
            machine.ifPresent(present -> present.settings(settings));
            return null;
        });
    }

    /** @param action called without the lock after the leader may have changed; must return at once */
    void whenLeaderMoves(Runnable action) {
        leaderMoved = action;
    }

    /** Whether this member stepped down since no majority answered, and no leader is known since then. */
    public boolean gaveUp() {
        return unheard;
    }

    /**
     * Raft ids of the voters: the newest member list in the log, committed or not. {@link #members} is the newest list
     * that is known to be committed.
     */
    public List<String> voters() {
        return locked(() -> machine.map(RaftMachine::voters).orElseGet(this::members));
    }

    /** How many {@link #voters} make a majority. */
    public int quorum() {
        return voters().size() / 2 + 1;
    }

    /** Whether this member leads and has applied its own first entry, and thus all earlier commits. */
    public boolean leads() {
        return isLeader() && readyTerm == currentTerm();
    }

    /** The Raft id of the leader, if one is known. */
    public Optional<String> leaderId() {
        return Optional.ofNullable(leader()).map(Utils::extractRaftId);
    }

    /** Why this member stopped; empty while it works. */
    public Optional<String> whyStopped() {
        return termination.reason();
    }

    /** Why this member stopped by itself; empty while it works, or if it was closed. */
    public Optional<Failure> failure() {
        return termination.failure();
    }

    /** Progress of the other members in the view; empty unless this one leads. */
    public List<Progress> progress() {
        return locked(() -> machine.map(present -> present.progress(now())).orElse(List.of()));
    }

    /**
     * Installs a snapshot that was fetched from another member. First stores the reference, so that the snapshot is
     * fetched again after a crash. Then {@code swap} replaces the store, which must be quick. Then applying continues
     * after the snapshot's entry.
     *
     * @param swap replaces the store; afterwards the applier's {@code applied()} must be the reference's index
     * @throws IllegalArgumentException if the snapshot is older than the store; then nothing changed
     * @throws Exception from {@code swap}; then the member has stopped
     */
    public void install(SnapshotReference reference, Callable<Void> swap) throws Exception {
        lock.lock();
        try {
            long index = reference.index();
            if (!machine.orElseThrow().accepts(index)) {
                throw new IllegalArgumentException("the snapshot of entry " + index + " is older than the store");
            }
            boolean restarted = replace(reference, swap);
            take(new Event.Installed(now(), index, reference.members(), restarted));
            if (!works()) {
                throw notLeading();
            }
            changeRole(members().contains(raft_id) ? Role.Follower : Role.Learner);
            tellMembers();
        } catch (IllegalArgumentException e) {
            throw e;
        } catch (Exception e) {
            fail("a fetched snapshot could not be installed: " + e.getMessage(), Optional.of(e));
            throw e;
        } finally {
            release();
        }
    }

    @Override
    public void stop() {
        // Not during a write, since the library interrupts its thread.
        lock.lock();
        try {
            termination.close();
            end();
            refuse(processing_queue, notLeading());
            super.stop();
        } finally {
            release();
        }
        listeners().close();
    }

    /** Applies all entries that are known to be committed. The library calls this once, at the start. */
    @Override
    public void initStateMachineFromLog() throws Exception {
        RestoredState restored = restore();
        Node self = Translation.node(getAddress());
        locked(() -> {
            RaftMachine made = new RaftMachine(self, entries(), restored, settings, new SplittableRandom(), now());
            eventLoop = new EventLoop(
                    made, new EffectHandler(this, pendingCalls, listeners()), this::copy, this::works, this::now);
            machine = Optional.of(made);
            return null;
        });
    }

    @Override
    public void handleView(View view) {
        lock.lock();
        try {
            super.handleView(view);
            take(new Event.Reachable(now(), Translation.nodes(view.getMembers())));
        } finally {
            release();
        }
        wake();
    }

    /** Names the leader from outside; see {@link Event.LeaderNamed}. Only the consensus code changes term and vote. */
    @Override
    public RAFT setLeaderAndTerm(Address newLeader, long newTerm) {
        handle(new Event.LeaderNamed(now(), Optional.ofNullable(newLeader).map(Translation::node), newTerm));
        return this;
    }

    /** Handles an event at once, on this thread. Work that it makes due follows soon. */
    void handle(Event event) {
        lock.lock();
        try {
            take(event);
        } finally {
            release();
        }
    }

    @Override
    <T> T locked(Supplier<T> body) {
        lock.lock();
        try {
            return body.get();
        } catch (LogFailedException e) {
            fail(e.getMessage(), Optional.of(e));
            throw e;
        } finally {
            release();
        }
    }

    @Override
    void fail(String reason, Optional<Throwable> cause) {
        if (!termination.fail(new Failure(reason, cause))) {
            return;
        }
        LOG.log(System.Logger.Level.ERROR, "raft stopped member=" + raft_id + " reason=" + reason, cause.orElse(null));
        listeners().tell(listener -> listener.stopped(reason, cause));
        if (lock.isHeldByCurrentThread()) {
            end();
        } else {
            wake();
        }
    }

    AppliedHash.Block newestHash() {
        return locked(() -> machine.orElseThrow().newestDigest());
    }

    @Override
    Optional<RaftMachine> machine() {
        return machine;
    }

    @Override
    void turn(List<Event> events, List<Proposed> proposed) {
        lock.lock();
        try {
            if (works()) {
                List<Event> all = new ArrayList<>(events);
                if (!proposed.isEmpty()) {
                    List<Proposal> proposals = proposed.stream()
                            .map(one -> new Proposal(pendingCalls.add(one.caller), one.payload))
                            .toList();
                    all.add(new Event.Propose(now(), proposals));
                }
                eventLoop.take(all, true);
            }
        } catch (RuntimeException | Error e) {
            fail(String.valueOf(e.getMessage()), Optional.of(e));
        } finally {
            if (!works()) {
                end();
            }
            release();
        }
        if (!works()) {
            refuse(proposed, notLeading());
        }
    }

    /** Handles one event. Call this with the lock held. */
    private void take(Event event) {
        if (!works() || machine.isEmpty()) {
            return;
        }
        try {
            eventLoop.take(List.of(event), false);
        } catch (RuntimeException | Error e) {
            fail(String.valueOf(e.getMessage()), Optional.of(e));
        } finally {
            if (!works()) {
                end();
            }
        }
    }

    /** Copies what was decided about the leader to the library's fields. */
    private void copy() {
        RaftMachine decided = machine.orElseThrow();
        Address leader = decided.leader().map(Translation::address).orElse(null);
        readyTerm = decided.readyTerm();
        unheard = decided.gaveUp();
        if (!Objects.equals(leader, leader())) {
            super.setLeaderAndTerm(null, 0);
            if (leader != null) {
                super.leader(leader);
            }
            pendingCalls.later(leaderMoved);
            pendingCalls.later(this::wake);
        }
    }

    /**
     * Fails all waiting calls after this member stopped. Call this with the lock held. Does nothing during a step; it
     * is called again after it.
     */
    private void end() {
        if (ended || machine.isEmpty() || eventLoop.busy()) {
            return;
        }
        ended = true;
        eventLoop.end(new Event.Failed(now()));
        copy();
        pendingCalls.failAll(new OutcomeUnknownException("this member stopped; the entry may still be applied"));
    }

    @Override
    boolean works() {
        return termination.reason().isEmpty();
    }

    private void release() {
        List<Runnable> due = lock.getHoldCount() == 1 ? pendingCalls.takeDue() : List.of();
        lock.unlock();
        due.forEach(Runnable::run);
    }

    @Override
    NotLeaderException notLeading() {
        return new NotLeaderException(termination
                .reason()
                .map(reason -> "this member stopped: " + reason)
                .orElseGet(() ->
                        "this member does not lead; the leader is " + leaderId().orElse("not known")));
    }

    /** Stores term and vote. The library keeps both too, and writes them to disk. */
    void store(long term, Optional<Address> vote) {
        super.currentTerm(term);
        vote.ifPresent(super::votedFor);
    }

    /** Reports that an effect was performed. */
    void report(Event event) {
        eventLoop.report(event);
    }

    /** Checks for due work at that time at the latest. */
    void tickAt(long at) {
        wakeAt(at);
        if (!eventLoop.ticks()) {
            pendingCalls.later(this::wake); // the thread may sleep for longer
        }
    }
}
