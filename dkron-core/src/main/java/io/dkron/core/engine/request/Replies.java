package io.dkron.core.engine.request;

import io.dkron.core.engine.ChangeTarget;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.engine.RequestRecord.Kind;
import io.dkron.core.engine.RequestRecord.Told;
import io.dkron.core.engine.commit.RequestMemory;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Answers requests, and remembers those that are done (protocol P16). */
public final class Replies {
    private final Writes writes;
    private final ChangeTargets targets;

    public Replies(Writes writes, ChangeTargets targets) {
        this.writes = writes;
        this.targets = targets;
    }

    /**
     * Answers the request once everything written so far is stored. A late one may have waited in a stalled server that
     * does not know yet that it was replaced, so a refusal such as "no such job" waits for a commit too.
     */
    void answer(Event.Command asked, Outcome outcome) {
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
        Duration kept = asked.request().clientKey() ? RequestMemory.CLIENT_KEY : RequestMemory.SERVER_ID;
        writes.done(new RequestRecord(
                asked.request().id(),
                kind(asked),
                job(asked),
                job.map(j -> j.state().revision()).orElse(0L),
                group,
                asked.request().clientKey(),
                asked.now().plus(kept),
                told,
                targets.recorded(asked)));
    }

    /**
     * Answers a request that is carried out again if it is repeated. What it changed is recorded all the same, under
     * {@link #changeId}.
     */
    void answerRepeatable(Event.Command asked, Outcome outcome) {
        List<ChangeTarget> changed = targets.recorded(asked);
        if (outcome.done() && !changed.isEmpty()) {
            writes.done(new RequestRecord(
                    changeId(asked),
                    Kind.CANCEL, // earlier versions cannot read a new kind, and this one implies no change
                    Optional.empty(),
                    0,
                    OptionalLong.empty(),
                    false,
                    asked.now().plus(RequestMemory.SERVER_ID),
                    Told.NOTHING,
                    changed));
        }
        answer(asked, outcome);
    }

    /** No request has this id, since a client's key cannot start with a space. */
    static String changeId(Event.Command asked) {
        return " " + asked.request().id();
    }

    static Kind kind(Event.Command asked) {
        if (asked instanceof Event.Save) {
            return Kind.SAVE;
        } else if (asked instanceof Event.Delete) {
            return Kind.DELETE;
        } else if (asked instanceof Event.Toggle) {
            return Kind.TOGGLE;
        } else if (asked instanceof Event.Run) {
            return Kind.RUN;
        } else if (asked instanceof Event.DeleteExecutions) {
            return Kind.DELETE_EXECUTIONS;
        } else if (asked instanceof Event.Restore) {
            return Kind.RESTORE;
        }
        return asked instanceof Event.Pause ? Kind.PAUSE : Kind.CANCEL;
    }

    /** The job that the request is about; empty where it is about none, or about several. */
    static Optional<JobName> job(Event.Command asked) {
        if (asked instanceof Event.Save e) {
            return Optional.of(e.definition().name());
        } else if (asked instanceof Event.Delete e) {
            return Optional.of(e.job());
        } else if (asked instanceof Event.Toggle e) {
            return Optional.of(e.job());
        } else if (asked instanceof Event.Run e) {
            return Optional.of(e.job());
        } else if (asked instanceof Event.DeleteExecutions e) {
            return Optional.of(e.job());
        }
        return asked instanceof Event.CancelExecutions e ? Optional.of(e.job()) : Optional.empty();
    }
}
