package io.dkron.core.access;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What a server found in its copy of the store when it admitted a request. That copy may be behind, so the leader compares
 * this with its own data (protocol P54).
 */
public sealed interface VerifiedAccess {
    /** The newest accounts and secrets. */
    interface Source {
        /** Whether there is a user or a token. */
        boolean controlled();

        Optional<Account> account(Account.Owner id);

        /** When the value of that secret was set; empty if there is no such secret. */
        Optional<Instant> secretChanged(String name);
    }

    /** Whether these data would admit the request too. */
    boolean holdsIn(Source current, Instant now);

    /** There was no user or token, so the caller needed no login. */
    record Anonymous() implements VerifiedAccess {
        @Override
        public boolean holdsIn(Source current, Instant now) {
            return !current.controlled();
        }
    }

    /**
     * The caller showed a stored user, token or session.
     *
     * @param secret the account's hash, which tells it from a later account or password
     * @param grants those that the account must still have; it may have gained others
     */
    record ByAccount(Account.Owner id, String secret, List<Grant> grants) implements VerifiedAccess {
        public ByAccount {
            Objects.requireNonNull(id, "id");
            Objects.requireNonNull(secret, "secret");
            grants = List.copyOf(grants);
        }

        @Override
        public boolean holdsIn(Source current, Instant now) {
            return current.account(id)
                    .filter(account -> account.secret().equals(secret) && !account.expired(now))
                    .filter(account -> grantsOf(account, current, now).containsAll(grants))
                    .isPresent();
        }

        /** A session without grants of its own has those of its owner. */
        private static List<Grant> grantsOf(Account account, Source current, Instant now) {
            return account.grants().isEmpty()
                    ? account.owner()
                            .flatMap(current::account)
                            .filter(owner -> !owner.expired(now))
                            .map(Account::grants)
                            .orElse(List.of())
                    : account.grants();
        }

        @Override
        public String toString() {
            return "ByAccount[" + id.kind() + "]";
        }
    }

    /**
     * The sender of a webhook knew a secret.
     *
     * @param changed when its value was set; this survives a new encryption and a change of its scopes
     */
    record BySecret(String name, Instant changed) implements VerifiedAccess {
        public BySecret {
            Objects.requireNonNull(name, "name");
            Objects.requireNonNull(changed, "changed");
        }

        @Override
        public boolean holdsIn(Source current, Instant now) {
            return current.secretChanged(name).filter(changed::equals).isPresent();
        }
    }
}
