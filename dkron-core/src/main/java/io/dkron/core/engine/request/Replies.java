package io.dkron.core.engine.request;

import io.dkron.core.engine.ChangeTarget;
import io.dkron.core.engine.CommandType;
import io.dkron.core.engine.CommandTypes;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.KeyQuota;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.engine.RequestRecord.Kind;
import io.dkron.core.engine.RequestRecord.Told;
import io.dkron.core.engine.commit.RequestMemory;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.job.Job;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Answers requests, and remembers those that are done (protocol P16). */
public final class Replies {
    /** The kind of a record that only lists changes. Older servers cannot read a new kind, and this one implies none. */
    private static final Kind CHANGES_ONLY = Kind.CANCEL;

    private final Writes writes;
    private final ChangeTargets targets;
    private final KeyQuotaPolicy keys;

    public Replies(Writes writes, ChangeTargets targets, KeyQuotaPolicy keys) {
        this.writes = writes;
        this.targets = targets;
        this.keys = keys;
    }

    /**
     * Answers the request once everything written so far is stored. A late one may have waited in a stalled server that
     * does not know yet that it was replaced, so a refusal such as "no such job" waits for a commit too.
     */
    void answer(Event.Command asked, Outcome outcome) {
        if (outcome.done() && CommandTypes.of(asked).recordKind().isEmpty()) {
            recordChanges(asked);
        }
        Effect answer = new Effect.Answer(asked.request().id(), outcome);
        if (asked.request().isLate(asked.now()) && !outcome.done() && !(outcome instanceof Outcome.TooLate)) {
            writes.afterLeadershipConfirmed(answer);
        } else {
            writes.afterCommit(answer);
        }
    }

    /** Remembers, in the present step, that the request is done. */
    void done(Event.Command asked, Optional<Job> job, OptionalLong group) {
        done(asked, job, group, Told.NOTHING);
    }

    /** The same for a request whose answer says what the store will not say later. */
    void done(Event.Command asked, Optional<Job> job, OptionalLong group, Told told) {
        CommandType<?> type = CommandTypes.of(asked);
        KeyQuota quota = asked.request().clientKey() ? keys.quotaOf(asked) : KeyQuota.UNKNOWN;
        Duration kept = asked.request().clientKey() ? quota.room().kept() : RequestMemory.SERVER_ID;
        writes.done(new RequestRecord(
                asked.request().id(),
                type.recordKind().orElseThrow(),
                type.job(asked),
                job.map(j -> j.state().revision()).orElse(0L),
                group,
                asked.request().clientKey(),
                asked.now().plus(kept),
                told,
                targets.recorded(asked),
                quota));
    }

    /** A repeatable command has no record of its own, but what it changed is recorded, under {@link #changeId}. */
    private void recordChanges(Event.Command asked) {
        List<ChangeTarget> changed = targets.recorded(asked);
        if (!changed.isEmpty()) {
            writes.done(new RequestRecord(
                    changeId(asked),
                    CHANGES_ONLY,
                    Optional.empty(),
                    0,
                    OptionalLong.empty(),
                    false,
                    asked.now().plus(RequestMemory.SERVER_ID),
                    Told.NOTHING,
                    changed,
                    KeyQuota.UNKNOWN));
        }
    }

    /** No request has this id, since a client's key cannot start with a space. */
    static String changeId(Event.Command asked) {
        return " " + asked.request().id();
    }
}
