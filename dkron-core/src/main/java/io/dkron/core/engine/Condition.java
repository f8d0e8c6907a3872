package io.dkron.core.engine;

import io.dkron.core.job.JobState;
import io.dkron.core.kind.RecordChange;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * What must hold for the stored job, or another record, before a change applies.
 *
 * @param revision the job must exist with this revision ({@code If-Match}); empty for any
 * @param absent the job must not exist ({@code If-None-Match: *})
 * @param uid the job must exist with this uid, since one that is deleted and created again counts its revisions anew
 * @param followers how many jobs a cascading deletion must take along
 */
public record Condition(OptionalLong revision, boolean absent, Optional<String> uid, OptionalInt followers) {
    /** No condition. */
    public static final Condition NONE =
            new Condition(OptionalLong.empty(), false, Optional.empty(), OptionalInt.empty());

    /** {@code If-None-Match: *}. */
    public static final Condition ABSENT =
            new Condition(OptionalLong.empty(), true, Optional.empty(), OptionalInt.empty());

    /** {@code If-Match}. */
    public static Condition revision(long revision) {
        return new Condition(OptionalLong.of(revision), false, Optional.empty(), OptionalInt.empty());
    }

    public Condition withUid(Optional<String> value) {
        return new Condition(revision, absent, value, followers);
    }

    public Condition withFollowers(OptionalInt value) {
        return new Condition(revision, absent, uid, value);
    }

    /** @param stored empty if there is no such job */
    public boolean holdsFor(Optional<JobState> stored) {
        if (stored.isEmpty()) {
            return absent || equals(NONE);
        }
        JobState job = stored.get();
        return !absent
                && revision.orElse(job.revision()) == job.revision()
                && uid.orElse(job.uid()).equals(job.uid());
    }

    /** The change of a record, made only if this condition holds for its revision. */
    public <T> RecordChange<T> on(RecordChange<T> change) {
        return change.onlyIf(revision.stream().mapToObj(Long::toString).findFirst(), absent);
    }
}
