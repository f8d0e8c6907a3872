package io.dkron.core.engine;

import io.dkron.core.kind.RecordChange;
import java.util.OptionalLong;

/**
 * What must hold for the stored job, or another record, before a change applies.
 *
 * @param revision the job must exist with this revision ({@code If-Match}); empty for any
 * @param absent the job must not exist ({@code If-None-Match: *})
 */
public record Condition(OptionalLong revision, boolean absent) {
    /** No condition. */
    public static final Condition NONE = new Condition(OptionalLong.empty(), false);

    /** {@code If-None-Match: *}. */
    public static final Condition ABSENT = new Condition(OptionalLong.empty(), true);

    /** {@code If-Match}. */
    public static Condition revision(long revision) {
        return new Condition(OptionalLong.of(revision), false);
    }

    /** The change of a record, made only if this condition holds for its revision. */
    public <T> RecordChange<T> on(RecordChange<T> change) {
        return change.onlyIf(revision.stream().mapToObj(Long::toString).findFirst(), absent);
    }
}
