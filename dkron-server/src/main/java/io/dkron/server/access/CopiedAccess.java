package io.dkron.server.access;

import io.dkron.core.access.Account;
import io.dkron.core.access.VerifiedAccess;
import io.dkron.server.secret.SecretDirectory;
import java.time.Instant;
import java.util.Optional;

/** The accounts and secrets in this server's copy of the store. They are the newest if this server is elected. */
public record CopiedAccess(AccessDirectory accounts, SecretDirectory secrets) implements VerifiedAccess.Source {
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
        return secrets.changed(name);
    }
}
