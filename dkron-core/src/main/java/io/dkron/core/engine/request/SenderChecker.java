package io.dkron.core.engine.request;

import io.dkron.core.access.Account;
import io.dkron.core.access.VerifiedAccess;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.state.ManagedRecords;
import io.dkron.core.secret.Secret;
import java.time.Instant;
import java.util.Optional;

/** Checks the sender of a request against the leader's accounts and secrets (protocol P54). */
public final class SenderChecker implements VerifiedAccess.Source {
    private final AccessRequests accounts;
    private final ManagedRecords records;

    public SenderChecker(AccessRequests accounts, ManagedRecords records) {
        this.accounts = accounts;
        this.records = records;
    }

    /** Whether the sender has lost the access with which a server admitted it. */
    public boolean isRevoked(Request request, Instant now) {
        return request.verified().filter(access -> !access.holdsIn(this, now)).isPresent();
    }

    @Override
    public boolean controlled() {
        return accounts.controlled();
    }

    @Override
    public Optional<Account> account(Account.Owner id) {
        return accounts.find(id);
    }

    @Override
    public Optional<Instant> secretChanged(String name) {
        return Optional.ofNullable(records.all(StoredKinds.SECRETS).get(name)).map(Secret::changed);
    }
}
