package io.dkron.raft.consensus;

import io.dkron.raft.consensus.Message.Campaign;
import io.dkron.raft.consensus.Message.Campaign.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Elects as the Raft paper does (protocol P7, P10):
 *
 * <ol>
 *   <li>A member that sees no leader polls the others; their answers do not bind them. If a majority sees no leader
 *       either, the member with the longest log is asked to start an election. So a member that was away does not
 *       disturb a working group, and the first election usually succeeds.
 *   <li>The candidate raises the term, votes for itself, and asks for votes. A member grants one vote per term, and
 *       only to a log that is at least as complete as its own. The candidate counts by the newest member list in its
 *       own log, committed or not: all commits were counted by this list or the one before it. A vote must be written
 *       to disk. So a candidate that lost gives the voters twice the time in its next election, up to eight times. It
 *       also waits for a random time, up to twice as long after each loss, before it polls again. Otherwise two
 *       candidates with slow disks could refuse each other forever, each while the other still writes its own vote.
 *   <li>A member that voted for another waits for it to announce its victory, up to the {@linkplain #patience
 *       patience}. Until then it starts neither polls nor elections, and refuses those of others. Otherwise a leader
 *       that transferred its leadership could take it back before it learns of the election (protocol P22).
 *   <li>A member that is not in its own member list starts neither polls nor elections, unless its removal is not
 *       committed yet. It still answers, since the asking member knows whether the answer counts. A member that was
 *       just added may not know it yet.
 *   <li>A member that is not {@linkplain LeaderEligibility eligible} does not stand. Older versions do not know this rule,
 *       so the others enforce it too: they refuse its polls and its requests for votes, never ask it to stand, and do
 *       not count it as a leader if it won all the same. Its votes count as usual (protocol P26).
 * </ol>
 *
 * <p>The reachable members are known, so that a failed leader is noticed at once. A leader that is reachable but silent
 * for too long counts as failed too.
 */
final class Election {
    private static final long TURN_MILLIS = 150;
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(600);
    private static final int MAX_DOUBLINGS = 3;

    private enum Activity {
        IDLE,
        POLLING,
        /** Its own vote is being written to disk. */
        VOTING_FOR_SELF,
        ASKING_FOR_VOTES
    }

    private final State state;
    private final Leadership leadership;
    private final RandomGenerator random;
    private LeaderEligibility eligibility = LeaderEligibility.ALL;
    private boolean polls;
    private Activity activity = Activity.IDLE;
    private Tally tally;
    private long round;
    private long electionTerm;
    private boolean despite;
    private long patienceNanos = TimeUnit.MILLISECONDS.toNanos(400);
    private Optional<Long> votedAt = Optional.empty();
    private Optional<Boolean> askedToStand = Optional.empty();
    private Optional<Long> wantedSince = Optional.empty();
    private long pollsAt;
    private long pausesUntil;
    private int lost; // elections that this member lost since there was a leader

    Election(State state, Leadership leadership, RandomGenerator random) {
        this.state = state;
        this.leadership = leadership;
        this.random = random;
        round = random.nextLong(1L << 40);
        tally = new Tally(round, List.of(), state.now, 0);
        pollsAt = state.now;
        pausesUntil = state.now;
    }

    /** Sets how long to wait for the candidate that got this member's vote to announce that it won. */
    void patience(Duration limit) {
        patienceNanos = limit.toNanos();
    }

    /** Sets whether this member polls by itself. It always starts an election when it is asked to. */
    void polls(boolean whether) {
        polls = whether;
    }

    /** Sets which members may lead. */
    void eligibility(LeaderEligibility rule) {
        eligibility = rule;
    }

    /** Checks soon whether a leader must be elected. */
    void wake() {
        pollsAt = state.now;
    }

    /**
     * Does what is due.
     *
     * @return when something may be due again
     */
    long look() {
        settle();
        if (state.writing() || state.stopped()) {
            return state.now + LOOK_NANOS;
        }
        if (activity == Activity.IDLE && askedToStand.isPresent()) {
            boolean asked = askedToStand.get();
            askedToStand = Optional.empty();
            stand(asked);
        } else if (activity == Activity.IDLE && polls && wanted()) {
            long since = wantedSince.orElse(state.now);
            wantedSince = Optional.of(since);
            long due =
                    latest(latest(pausesUntil, pollsAt), since + TimeUnit.MILLISECONDS.toNanos(rank() * TURN_MILLIS));
            if (state.now - due < 0) {
                return due;
            }
            poll();
        } else if (activity == Activity.IDLE) {
            wantedSince = Optional.empty();
            lost = 0;
        }
        return activity == Activity.POLLING || activity == Activity.ASKING_FOR_VOTES
                ? tally.until(hasMajority())
                : state.now + LOOK_NANOS;
    }

    /**
     * Handles a message.
     *
     * @return false if it must be handled again once a vote or term is on disk
     */
    boolean receive(Node from, Campaign said) {
        switch (said.kind()) {
            case POLL -> tell(from, Kind.POLL_ANSWER, said.round(), !decided() && isEligible(from));
            case POLL_ANSWER, VOTE -> tally.add(from, said);
            case STAND -> {
                askedToStand = Optional.of(said.yes());
                activity = activity == Activity.POLLING ? Activity.IDLE : activity; // the sender has polled already
            }
            case VOTE_REQUEST -> {
                return vote(from, said);
            }
            case LEADER -> {
                return follow(from, said);
            }
        }
        return true;
    }

    /** Asks that node to start an election although this member leads. It wins only if its log is complete. */
    void transfer(Node to) {
        if (isEligible(to)) {
            tell(to, Kind.STAND, 0, true);
        }
    }

    /** Tells these nodes that this member leads. */
    void claim(List<Node> nodes) {
        nodes.stream().filter(node -> !node.equals(state.self)).forEach(node -> tell(node, Kind.LEADER, 0, true));
    }

    /**
     * The requested write is on disk.
     *
     * @return whether it was this member's vote for itself; then it asks for those of the others now
     */
    boolean persisted() {
        boolean stands = activity == Activity.VOTING_FOR_SELF;
        if (stands) {
            ask(Activity.ASKING_FOR_VOTES, Kind.VOTE_REQUEST, despite, ANSWER_NANOS << Math.min(lost, MAX_DOUBLINGS));
            tally.add(state.self, message(Kind.VOTE, tally.round(), true));
        }
        return stands;
    }

    private void poll() {
        boolean yes = !decided();
        ask(Activity.POLLING, Kind.POLL, false, ANSWER_NANOS);
        tally.add(state.self, message(Kind.POLL_ANSWER, tally.round(), yes));
        settle();
    }

    private void ask(Activity question, Kind kind, boolean yes, long timeoutNanos) {
        List<Node> others = others();
        tally = new Tally(++round, others, state.now, timeoutNanos);
        activity = question;
        others.forEach(node -> tell(node, kind, round, yes));
    }

    /** Ends a poll or an election that has its answers, or whose time is up. */
    private void settle() {
        if (activity != Activity.ASKING_FOR_VOTES && activity != Activity.POLLING) {
            return;
        }
        boolean over = state.now - tally.until(hasMajority()) >= 0;
        if (activity == Activity.ASKING_FOR_VOTES && (over || state.term != electionTerm)) {
            activity = Activity.IDLE;
            count();
        } else if (activity == Activity.POLLING && over) {
            activity = Activity.IDLE;
            pollsAt = state.now + TimeUnit.MILLISECONDS.toNanos(random.nextLong(TURN_MILLIS / 2, TURN_MILLIS));
            if (hasMajority()) {
                Node best = best();
                if (best.equals(state.self)) {
                    stand(false);
                } else {
                    tell(best, Kind.STAND, 0, false);
                }
            }
        }
    }

    private void stand(boolean despiteLeader) {
        if (mayLead() && (despiteLeader || !decided())) {
            despite = despiteLeader;
            electionTerm = state.term + 1;
            activity = Activity.VOTING_FOR_SELF;
            leadership.store(electionTerm, Optional.of(state.self));
        }
    }

    private void count() {
        long highest = tally.answers().values().stream()
                .mapToLong(Campaign::term)
                .max()
                .orElse(0);
        if (state.term == electionTerm
                && highest <= electionTerm
                && state.leader.isEmpty()
                && hasMajority()
                && mayLead()) {
            lost = 0;
            askedToStand = Optional.empty();
            leadership.follow(Optional.of(state.self));
            state.tell(Effect.News.ELECTED, Optional.empty(), state.term);
            claim(leadership.reachable());
            return;
        }
        lost++;
        long longest = TURN_MILLIS << Math.min(lost, MAX_DOUBLINGS);
        pausesUntil = state.now + TimeUnit.MILLISECONDS.toNanos(random.nextLong(TURN_MILLIS / 2, longest));
        if (highest > state.term) {
            leadership.store(highest, Optional.empty());
        }
    }

    private boolean vote(Node from, Campaign asked) {
        boolean given = asked.term() == state.term && state.vote.equals(Optional.of(from));
        boolean open = (asked.yes() || !decided()) && isEligible(from);
        if (!given && open && asked.term() >= state.term) {
            boolean free = asked.term() > state.term || state.vote.isEmpty();
            boolean grants = free && !message(Kind.VOTE, 0, true).isFurtherThan(asked.lastTerm(), asked.lastIndex());
            if (grants || asked.term() > state.term) {
                leadership.store(asked.term(), grants ? Optional.of(from) : Optional.empty());
                return false;
            }
        }
        if (given) {
            votedAt = Optional.of(state.now);
        }
        tell(from, Kind.VOTE, asked.round(), given);
        return true;
    }

    private boolean follow(Node from, Campaign said) {
        boolean here =
                leadership.reachable().isEmpty() || leadership.reachable().contains(from);
        if (here && said.term() > state.term) {
            leadership.store(said.term(), Optional.empty());
            return false;
        }
        if (here && said.term() == state.term) {
            leadership.follow(Optional.of(from));
        }
        wake();
        return true;
    }

    private boolean wanted() {
        return !decided() && leadership.majorityReachable() && mayLead();
    }

    /** Whether there is a leader, or a candidate that may have won with this member's vote. */
    private boolean decided() {
        return hasEligibleLeader() || (votedAt.isPresent() && state.now - votedAt.get() < patienceNanos);
    }

    /** Asked at every tick, so it does not read the log: a leader's entries are soon applied. */
    private boolean hasEligibleLeader() {
        return leadership.isSeen()
                && (state.leads()
                        || eligibility.mayLead(state.leader.orElseThrow().raftId(), Stream.empty()));
    }

    /** Uncommitted entries count: the last leader may have committed them, and the next one will if it has them. */
    private boolean isEligible(Node node) {
        return eligibility.mayLead(node.raftId(), state.uncommitted());
    }

    /**
     * Whether this member may lead. Its removal counts only once it is committed: until then this member may be the
     * only one that has the entry, and then the others elect no member with a shorter log (Raft, chapter 4.2.2).
     */
    private boolean mayLead() {
        String self = state.self.raftId();
        return (state.voters.newest().contains(self) || state.voters.isCommitted(self)) && isEligible(state.self);
    }

    private boolean hasMajority() {
        return tally.yes(state.voters.newest()) >= state.voters.quorum();
    }

    /** The other reachable members, by this member's own list. */
    private List<Node> others() {
        return leadership.reachable().stream()
                .filter(node -> !node.equals(state.self))
                .filter(node -> state.voters.newest().contains(node.raftId()))
                .toList();
    }

    /** The eligible member with the longest log. A majority of eligible members has all committed entries. */
    private Node best() {
        Node best = state.self;
        Campaign furthest = tally.answers().get(best);
        for (Map.Entry<Node, Campaign> answer : tally.answers().entrySet()) {
            if (answer.getValue().isFurtherThan(furthest.lastTerm(), furthest.lastIndex())
                    && isEligible(answer.getKey())) {
                best = answer.getKey();
                furthest = answer.getValue();
            }
        }
        return best;
    }

    /**
     * This member's position among the reachable ones. The first one polls at once, the others wait a little in case it
     * cannot.
     */
    private long rank() {
        return leadership.reachable().stream()
                .takeWhile(node -> !node.equals(state.self))
                .filter(node -> state.voters.newest().contains(node.raftId()))
                .count();
    }

    private Campaign message(Kind kind, long ofRound, boolean yes) {
        long last = state.log.last();
        return new Campaign(kind, state.term, ofRound, state.log.termOf(last), last, yes);
    }

    private void tell(Node to, Kind kind, long ofRound, boolean yes) {
        state.send(to, message(kind, ofRound, yes));
    }

    private static long latest(long one, long other) {
        return one - other > 0 ? one : other;
    }
}
