package io.dkron.core.store;

import java.util.Objects;

/** The result of a commit. */
public sealed interface CommitResult {
    /**
     * The batch is stored durably.
     *
     * @param version the new version of all keys that the batch wrote
     */
    record Committed(long version) implements CommitResult {}

    /**
     * A precondition failed, so nothing was written.
     *
     * @param key the first key with another version than expected
     * @param actual its version; {@link Batch#ABSENT} if it does not exist
     */
    record Refused(String key, long actual) implements CommitResult {
        public Refused {
            Objects.requireNonNull(key, "key");
        }
    }

    /**
     * The store is unreachable, full or broken, and nothing was written.
     *
     * @param reason what happened and what to do, for the user
     */
    record Failed(String reason) implements CommitResult {
        public Failed {
            Objects.requireNonNull(reason, "reason");
        }
    }

    /**
     * The response was lost. The batch may have been written, or may still be. A fenced commit must settle this before
     * anything else (protocol P4).
     *
     * @param reason what happened, for the user
     */
    record Unknown(String reason) implements CommitResult {
        public Unknown {
            Objects.requireNonNull(reason, "reason");
        }
    }
}
