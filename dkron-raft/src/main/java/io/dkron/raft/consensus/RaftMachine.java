package io.dkron.raft.consensus;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Raft's decisions for one member (protocol P7, P8, P10, P22, P25): {@link #step} takes an event and returns the
 * effects to perform. Use it from one thread at a time.
 *
 * <p>Nothing is answered before it is on disk. If an event needs a write, the machine requests it and keeps all later
 * events until {@link Event.Persisted}. Then it handles the event again, with the disk's new content.
 */
public final class RaftMachine {
    private static final int MAX_WAITING = 10_000;
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long ALONE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final Optional<Event> DONE = Optional.empty();

    private final State state;
    private final Replication replication;
    private final Following following;
    private final Leadership leadership;
    private final Election election;
    private final Deque<Event> waiting = new ArrayDeque<>();
    private long tickAt;

    /**
     * A member as it was restored from disk; it knows no leader yet.
     *
     * @param random for pauses between elections
     * @param now as in {@link Event}
     */
    public RaftMachine(
            Node self, LogView log, RestoredState restored, Settings settings, RandomGenerator random, long now) {
        state = new State(self, log, restored, now);
        replication = new Replication(state);
        following = new Following(state);
        leadership = new Leadership(state, replication);
        election = new Election(state, leadership, random);
        tickAt = now;
        settings(settings);
    }

    /** Changes the settings. */
    public void settings(Settings settings) {
        leadership.silence(settings.silence());
        election.patience(settings.patience());
        election.polls(settings.polls());
        election.eligibility(settings.eligibility());
    }

    /**
     * Handles an event.
     *
     * @return the effects to perform, in this order
     */
    public List<Effect> step(Event event) {
        if (event.now() - state.now > 0) {
            state.now = event.now();
        }
        switch (event) {
            case Event.Failed _ -> end();
            case Event.Persisted done -> persisted(done);
            case Event.Applied done -> {
                state.digests.add(done.index(), state.log.termOf(done.index()), done.digest());
                leadership.applied(done.index());
            }
            default -> take(event);
        }
        while (!state.writing() && !state.stopped() && (leadership.open() || !waiting.isEmpty())) {
            if (!state.writing()) {
                handle(waiting.removeFirst()).ifPresent(waiting::addFirst);
            }
        }
        return state.takeEffects();
    }

    /** The newest term that this member knows. */
    public long term() {
        return state.term;
    }

    /** The leader in that term, if it is known. */
    public Optional<Node> leader() {
        return state.leader;
    }

    /** The term in which this member leads and has applied all earlier commits; 0 while it does not. */
    public long readyTerm() {
        return leadership.readyTerm();
    }

    /** Whether this member stepped down since no majority answered, and no leader is known since then. */
    public boolean gaveUp() {
        return leadership.gaveUp();
    }

    /** Raft ids of the voters: the newest member list in the log, committed or not. */
    public List<String> voters() {
        return state.voters.newest();
    }

    /** Progress of the other nodes; empty unless this member leads. */
    public List<Progress> progress(long now) {
        return replication.progress(now);
    }

    /** The newest digest of what was applied here. */
    public AppliedHash.Block newestDigest() {
        return state.digests.newest();
    }

    /** Whether a snapshot must be fetched before anything can be applied. */
    public boolean stateMissing() {
        return state.stateMissing();
    }

    /** Whether a snapshot of that entry may replace the store. Ask this before replacing it. */
    public boolean accepts(long index) {
        return state.stateMissing() ? index + 1 >= state.log.first() : index >= state.committed();
    }

    private void persisted(Event.Persisted done) {
        state.persisted(done.write());
        if (state.leads()) {
            replication.advance();
        }
        if (election.persisted()) {
            look();
        }
    }

    private void take(Event event) {
        boolean again = event instanceof Event.Tick && waiting.peekLast() instanceof Event.Tick;
        boolean full = event instanceof Event.Received && waiting.size() >= MAX_WAITING;
        if (!again && !full) { // what is missing is sent again
            waiting.add(event);
        }
    }

    /** @return the part of the event that must be handled again once its write is on disk; empty if it is done */
    private Optional<Event> handle(Event event) {
        switch (event) {
            case Event.Received received -> {
                return receive(received);
            }
            case Event.Propose proposed -> {
                return propose(proposed);
            }
            case Event.LeaderNamed named -> {
                return named(named);
            }
            case Event.Reachable seen -> reachable(seen.nodes());
            case Event.Installed installed -> {
                state.installed(installed.index(), installed.members());
                if (installed.restarted()) {
                    following.restarted(installed.index());
                }
            }
            case Event.Transfer transfer -> election.transfer(transfer.to());
            case Event.Wake _ -> {
                election.wake();
                look();
            }
            case Event.Tick _ -> tick();
            case Event.Failed _, Event.Persisted _, Event.Applied _ -> {} // never wait: step handles them at once
        }
        return DONE;
    }

    private Optional<Event> receive(Event.Received received) {
        Message message = received.message();
        Node from = received.from();
        if (message instanceof Message.Campaign said) {
            boolean done = election.receive(from, said);
            if (done) {
                look();
            }
            return done ? DONE : Optional.of(received);
        }
        if (message.term() > state.term) {
            leadership.store(message.term(), Optional.empty());
            return Optional.of(received);
        }
        boolean present = message.term() == state.term;
        if (message instanceof Message.Append request) {
            if (!present) { // tells an outdated leader of the higher term
                long prev = request.prevIndex();
                state.send(from, new Message.AppendResponse(state.term, false, 0, prev, state.committed()));
            } else if (leadership.follow(Optional.of(from))) {
                leadership.heard(received.now());
                return following.append(from, request) ? DONE : Optional.of(received);
            }
        } else if (message instanceof Message.AppendResponse answer) {
            if (present && state.leads()) {
                replication.answered(from, answer);
            }
        } else if (message instanceof Message.SnapshotOffer offer && present && leadership.follow(Optional.of(from))) {
            leadership.heard(received.now());
            following.offered(from, offer);
        }
        return DONE;
    }

    private Optional<Event> named(Event.LeaderNamed named) {
        if (named.term() > state.term) {
            leadership.store(named.term(), Optional.empty());
            return Optional.of(named);
        }
        boolean old = named.term() > 0 && named.term() < state.term;
        boolean termOnly = named.term() == state.term && named.leader().isEmpty();
        if (!old && !termOnly) {
            leadership.follow(named.leader());
        }
        return DONE;
    }

    private void reachable(List<Node> nodes) {
        List<Node> before = leadership.reachable();
        leadership.reachable(nodes);
        if (state.leads()) {
            election.claim(nodes.stream().filter(node -> !before.contains(node)).toList());
        }
        election.wake();
    }

    private Optional<Event> propose(Event.Propose event) {
        List<Proposal> proposals = event.proposals();
        List<Entry> entries = new ArrayList<>();
        boolean changing = state.voters.changing();
        long bytes = 0;
        int done = 0;
        while (done < proposals.size()
                && entries.size() < Replication.MESSAGE_ENTRIES
                && bytes < Replication.MESSAGE_BYTES) {
            Proposal proposal = proposals.get(done++);
            boolean change = proposal.payload() instanceof Payload.MemberChange;
            if (!state.leads() || (change && leadership.readyTerm() != state.term)) {
                state.refuse(proposal.ticket(), Effect.Reason.NOT_LEADING);
            } else if (change && changing) {
                state.refuse(proposal.ticket(), Effect.Reason.CHANGE_IN_PROGRESS);
            } else {
                changing |= change;
                entries.add(new Entry(state.term, proposal.payload()));
                bytes += proposal.payload().size();
                state.expect(state.log.last() + entries.size(), proposal.ticket());
            }
        }
        if (!entries.isEmpty()) {
            replication.append(entries);
        }
        return done == proposals.size()
                ? DONE
                : Optional.of(new Event.Propose(event.now(), proposals.subList(done, proposals.size())));
    }

    private void tick() {
        boolean busy = false;
        if (state.leads()) {
            replication.flush();
            leadership.giveUpUnheard();
            busy = replication.isBehind();
        }
        tickAt = state.now + (busy ? BUSY_NANOS : isAlone() ? ALONE_NANOS : IDLE_NANOS);
        state.wakeAt(tickAt);
        look();
    }

    /** Whether this member leads a group of one that nobody wants to join. Then nothing falls due without an event. */
    private boolean isAlone() {
        return state.leads() && state.voters.newest().size() == 1 && !replication.hasFollowers();
    }

    /** Lets the election do what is due. */
    private void look() {
        if (!state.writing() && !state.stopped()) {
            long next = election.look();
            if (next - tickAt < 0 && !isAlone()) {
                tickAt = next;
                state.wakeAt(tickAt);
            }
        }
    }

    private void end() {
        state.end();
        for (Event event : waiting) {
            if (event instanceof Event.Propose proposed) {
                proposed.proposals().forEach(each -> state.refuse(each.ticket(), Effect.Reason.NOT_LEADING));
            }
        }
        waiting.clear();
        leadership.follow(Optional.empty());
        state.forgetTickets();
    }
}
