package io.dkron.raft.consensus;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** What a member knows in any role, and what the current step has decided so far. */
final class State {
    private static final long ASK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

    final Node self;
    final LogView log;
    final Voters voters = new Voters();
    final AppliedHash digests;
    /** Tickets of callers that wait for entries which are not committed yet, by index. */
    private final Map<Long, Long> tickets = new HashMap<>();

    private List<Effect> effects = new ArrayList<>();
    private long writes;
    private boolean writing;
    private boolean stopped;
    private boolean stateMissing;
    private long committed;
    private Optional<Long> stateAskedAt = Optional.empty();

    long now;
    long term;
    /** The candidate that this member voted for in that term. */
    Optional<Node> vote;

    Optional<Node> leader = Optional.empty();

    State(Node self, LogView log, RestoredState restored, long now) {
        this.self = self;
        this.log = log;
        this.digests = restored.digests();
        this.now = now;
        term = restored.term();
        vote = restored.vote();
        committed = restored.committed();
        stateMissing = restored.stateMissing();
        voters.restore(log, committed, restored.members());
    }

    boolean leads() {
        return leader.isPresent() && leader.get().equals(self);
    }

    /** The last entry that is known to be committed. */
    long committed() {
        return committed;
    }

    /** The commands that are not known to be committed, newest first. Each is read from the log on demand. */
    Stream<Payload.Command> uncommitted() {
        long oldest = Math.max(committed + 1, log.first());
        return LongStream.iterate(log.last(), index -> index >= oldest, index -> index - 1)
                .mapToObj(index -> log.read(index, 1, 1).get(0).payload())
                .filter(Payload.Command.class::isInstance)
                .map(Payload.Command.class::cast);
    }

    /** Whether a snapshot must be fetched before anything can be applied. */
    boolean stateMissing() {
        return stateMissing;
    }

    /** Whether something is being written to disk, so that nothing else may be decided. */
    boolean writing() {
        return writing;
    }

    boolean stopped() {
        return stopped;
    }

    void send(Node to, Message message) {
        effects.add(new Effect.Send(to, message));
    }

    void tell(Effect.News news, Optional<String> member, long ofTerm) {
        effects.add(new Effect.Tell(news, member, ofTerm));
    }

    void refuse(long ticket, Effect.Reason reason) {
        effects.add(new Effect.Refuse(ticket, reason));
    }

    void wakeAt(long at) {
        effects.add(new Effect.WakeAt(at));
    }

    /** Stops this member, since something contradicts the rules. */
    void stop(String reason) {
        stopped = true;
        effects.add(new Effect.Stop(reason));
    }

    /** Ends all decisions, and drops those of an unfinished step. */
    void end() {
        stopped = true;
        effects.clear();
    }

    void persistVote() {
        effects.add(new Effect.PersistVote(beginWrite(), term, vote));
    }

    /** Appends entries to the log, after removing those from {@code cutFrom} on. */
    void persist(OptionalLong cutFrom, List<Entry> entries) {
        long first = cutFrom.orElse(log.last() + 1);
        cutFrom.ifPresent(voters::cut);
        voters.appended(first, entries);
        effects.add(new Effect.PersistEntries(beginWrite(), cutFrom, entries));
    }

    void persisted(long write) {
        if (!writing || write != writes) {
            throw new IllegalStateException("write " + write + " was not requested; the last one is " + writes);
        }
        writing = false;
    }

    /** A caller waits until that entry is applied. */
    void expect(long index, long ticket) {
        tickets.put(index, ticket);
    }

    /** Tells all waiting callers that the outcome of their entries is unknown. */
    void forgetTickets() {
        tickets.values().forEach(ticket -> refuse(ticket, Effect.Reason.UNKNOWN));
        tickets.clear();
    }

    /** Commits entries up to that one, as far as the log has them; false if nothing can be applied. */
    boolean commit(long index) {
        if (stateMissing) {
            askForState();
            return false;
        }
        long to = Math.min(index, log.last());
        while (committed < to) {
            committed++;
            Long ticket = tickets.remove(committed);
            effects.add(new Effect.Apply(committed, ticket == null ? OptionalLong.empty() : OptionalLong.of(ticket)));
        }
        return true;
    }

    /** A snapshot of that entry was installed. */
    void installed(long index, List<String> members) {
        committed = index;
        stateMissing = false;
        voters.restore(log, index, members);
    }

    /** Requests the leader's snapshot, again after a while. */
    void askForState() {
        boolean lately = stateAskedAt.isPresent() && now - stateAskedAt.get() < ASK_AGAIN_NANOS;
        if (leader.isPresent() && !lately) {
            stateAskedAt = Optional.of(now);
            tell(Effect.News.STATE_NEEDED, leader.map(Node::raftId), term);
        }
    }

    /** What was decided since the last call. */
    List<Effect> takeEffects() {
        List<Effect> taken = effects;
        effects = new ArrayList<>();
        return taken;
    }

    private long beginWrite() {
        if (writing) {
            throw new IllegalStateException("write " + writes + " is not on the disk yet");
        }
        writing = true;
        return ++writes;
    }
}
