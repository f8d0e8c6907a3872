package io.dkron.core.engine;

import io.dkron.core.access.Account;
import io.dkron.core.access.Grant;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A change of who has access. */
public sealed interface AccountChange {
    /**
     * Store an account in place of the one of its name.
     *
     * @param exists whether there must be one already; empty where that does not matter
     * @param kept parts that the caller did not set. The leader keeps its own, since the sender's copy may be behind
     * @param basedOn the stored grants, if the caller has set only their roles or only their nodes; otherwise empty
     */
    record Put(Account account, Optional<Boolean> exists, Set<Part> kept, List<Grant> basedOn)
            implements AccountChange {
        public Put {
            Objects.requireNonNull(account, "account");
            Objects.requireNonNull(exists, "exists");
            kept = Set.copyOf(kept);
            basedOn = List.copyOf(basedOn);
        }

        public Put(Account account, Optional<Boolean> exists) {
            this(account, exists, Set.of(), List.of());
        }

        /** Whether it would undo a change of the grants that its sender had not seen. A repetition undoes none. */
        public boolean conflictsWith(Account stored) {
            return !basedOn.isEmpty()
                    && !stored.grants().equals(basedOn)
                    && !stored.grants().equals(account.grants());
        }

        /** What is stored in place of that account. */
        public Account over(Account stored) {
            return new Account(
                    account.kind(),
                    account.name(),
                    (kept.contains(Part.GRANTS) ? stored : account).grants(),
                    (kept.contains(Part.SECRET) ? stored : account).secret(),
                    account.created(),
                    account.createdBy(),
                    account.expires(),
                    account.owner(),
                    account.lastUsed());
        }
    }

    /** What can be changed of a user. */
    enum Part {
        GRANTS,
        SECRET;

        /** Those whose flag is set. */
        public static Set<Part> of(boolean grants, boolean secret) {
            return Stream.of(values())
                    .filter(part -> part == GRANTS ? grants : secret)
                    .collect(Collectors.toSet());
        }
    }

    /** Remove an account, and the sessions that it opened. One that does not exist is an error. */
    record Remove(Account.Owner id) implements AccountChange {
        public Remove {
            Objects.requireNonNull(id, "id");
        }
    }

    /** Remove all accounts: access is not controlled any more. */
    record RemoveAll() implements AccountChange {}

    /**
     * Note when a token was last used. That changes nobody's access: it is always accepted, is not recorded as a change, and says
     * nothing about a token that is gone.
     *
     * @param token its name
     * @param secret its hash, since another token may have that name by now
     * @param hour in which it was used; a time within it is cut to its beginning
     */
    record Used(String token, String secret, Instant hour) implements AccountChange {
        public Used {
            Objects.requireNonNull(token, "token");
            Objects.requireNonNull(secret, "secret");
            hour = hour.truncatedTo(ChronoUnit.HOURS);
        }

        public Account.Owner id() {
            return new Account.Owner(Account.Kind.TOKEN, token);
        }

        /** Whether this is that token, and a later use than the one it knows. */
        public boolean isNewTo(Account account) {
            return account.id().equals(id())
                    && account.secret().equals(secret)
                    && account.lastUsed().filter(last -> !last.isBefore(hour)).isEmpty();
        }

        @Override
        public String toString() {
            return "Used[" + token + "]";
        }
    }
}
