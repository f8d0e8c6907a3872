package io.dkron.raft.jgroups;

import io.dkron.raft.consensus.Effect;
import io.dkron.raft.consensus.Event;
import java.util.Optional;

/** Performs what the consensus code decided. Call every method with the lock of {@link SafeRaft} held. */
final class EffectHandler implements Effect.Performer {
    private static final System.Logger LOG = System.getLogger(SafeRaft.class.getName());

    private final SafeRaft raft;
    private final PendingCalls pendingCalls;
    private final ListenerThread listeners;

    EffectHandler(SafeRaft raft, PendingCalls pendingCalls, ListenerThread listeners) {
        this.raft = raft;
        this.pendingCalls = pendingCalls;
        this.listeners = listeners;
    }

    @Override
    public void send(Effect.Send effect) {
        raft.getDownProtocol().down(Translation.message(Translation.address(effect.to()), effect.message()));
    }

    @Override
    public void persist(Effect.PersistVote effect) {
        raft.store(effect.term(), effect.vote().map(Translation::address));
        raft.report(new Event.Persisted(raft.now(), effect.write()));
    }

    @Override
    public void persist(Effect.PersistEntries effect) {
        raft.store(effect.cutFrom(), Translation.entries(effect.entries()));
        raft.report(new Event.Persisted(raft.now(), effect.write()));
    }

    @Override
    public void apply(Effect.Apply effect) {
        long index = effect.index();
        try {
            CommittedEntries.Done done = raft.apply(index);
            effect.ticket().ifPresent(ticket -> pendingCalls.answer(ticket, done.answer()));
            raft.report(new Event.Applied(raft.now(), index, done.digest()));
        } catch (Exception e) {
            OutcomeUnknownException unknown =
                    new OutcomeUnknownException("entry " + index + " could not be applied here: " + e.getMessage());
            effect.ticket().ifPresent(ticket -> pendingCalls.fail(ticket, unknown));
            raft.fail("entry " + index + " could not be applied: " + e, Optional.of(e));
        }
    }

    @Override
    public void refuse(Effect.Refuse effect) {
        pendingCalls.fail(
                effect.ticket(),
                switch (effect.reason()) {
                    case NOT_LEADING -> raft.notLeading();
                    case CHANGE_IN_PROGRESS ->
                        new NotLeaderException("another change of members is in progress; nothing was written");
                    case UNKNOWN ->
                        new OutcomeUnknownException(
                                "leadership was lost before the entry was committed; it may still be applied");
                });
    }

    @Override
    public void tell(Effect.Tell effect) {
        long term = effect.term();
        Optional<String> member = effect.member();
        switch (effect.news()) {
            case ELECTED ->
                LOG.log(System.Logger.Level.INFO, "raft leader elected member=" + raft.raftId() + " term=" + term);
            case LEADING -> listeners.tell(listener -> listener.leading(term));
            case DEPOSED -> listeners.tell(listener -> listener.deposed(term));
            case LEADER -> listeners.tell(listener -> listener.leaderChanged(member, term));
            case STATE_NEEDED -> listeners.tell(listener -> listener.stateNeeded(member.orElseThrow()));
            case UNHEARD ->
                LOG.log(
                        System.Logger.Level.WARNING,
                        "raft leader stepped down member=" + raft.raftId() + " term=" + term
                                + " reason=\"no majority answers\"");
        }
    }

    @Override
    public void wakeAt(Effect.WakeAt effect) {
        raft.tickAt(effect.at());
    }

    @Override
    public void stop(Effect.Stop effect) {
        raft.fail(effect.reason(), Optional.empty());
    }
}
