package io.dkron.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Account;
import io.dkron.core.access.Account.Kind;
import io.dkron.core.access.AccountRecords;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.engine.AccountChange;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Keys;
import io.dkron.core.store.MemoryStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TokenUsesTest {
    private static final Instant HOUR = Instant.parse("2026-01-15T10:00:00Z");
    private static final String TOKEN = "dkron_x";
    private static final String HASH = Secrets.ofToken(TOKEN);

    private final Keys keys = new Keys("dkron");
    private final AccessDirectory directory = new AccessDirectory(keys, new MemoryStore());
    private Instant now = HOUR.plusSeconds(600);
    private final Authentication authentication = new Authentication(
            directory,
            new CatchUpGate(Optional::empty),
            new StaleAccountsRule(() -> false, () -> Duration.ZERO, Duration.ZERO),
            new Secrets(),
            Optional.empty(),
            Optional.empty(),
            true,
            () -> now,
            () -> 0);
    private final Account deploy = account(Kind.TOKEN, "deploy", HASH, Optional.empty());

    private static Account account(Kind kind, String name, String secret, Optional<Account.Owner> owner) {
        List<Grant> grants = owner.isPresent() ? List.of() : List.of(new Grant(Role.READ, ""));
        return new Account(kind, name, grants, secret, HOUR, "", Optional.empty(), owner);
    }

    @BeforeEach
    void readTheEmptyStore() {
        directory.replaced(0);
    }

    private void put(Account account) {
        String key = keys.account(account.kind().text(), account.name());
        directory.applied(1, new Batch().put(key, AccountRecords.JSON.write(account)), 1);
    }

    private Identification.Known show(String token, boolean session) {
        return (Identification.Known) authentication.identify(new Credentials.Token(token, session), "a");
    }

    private List<AccountChange.Used> unsaved() {
        return authentication.uses().unsaved(directory::find);
    }

    private static AccountChange.Used used(Instant hour) {
        return new AccountChange.Used("deploy", HASH, hour);
    }

    @Test
    void aUseIsToldOnceAnHourUntilTheStoreHasIt() {
        put(deploy);
        assertThat(unsaved()).isEmpty();
        show(TOKEN, false);
        now = HOUR.plusSeconds(3_599);
        show(TOKEN, false);
        assertThat(unsaved()).containsExactly(used(HOUR));
        assertThat(unsaved()).containsExactly(used(HOUR)); // the leader may have refused it
        assertThat(authentication.uses().complete(deploy).lastUsed()).contains(HOUR);

        Account stored = deploy.lastUsed(Optional.of(HOUR));
        put(stored);
        show(TOKEN, false);
        assertThat(unsaved()).isEmpty();
        now = HOUR.plusSeconds(3_600);
        show(TOKEN, false);
        assertThat(unsaved()).containsExactly(used(now));
        assertThat(authentication.uses().complete(stored).lastUsed()).contains(now);
    }

    @Test
    void tokensThatAreGoneAreForgotten() {
        put(deploy);
        show(TOKEN, false);
        put(account(Kind.TOKEN, "deploy", "another", Optional.empty()));
        assertThat(unsaved()).isEmpty();
        put(deploy);
        assertThat(unsaved()).isEmpty();
    }

    @Test
    void openStreamsAndSessionsUseTheirToken() {
        put(deploy);
        Identification.Known stream = show(TOKEN, false);
        now = HOUR.plusSeconds(7_200);
        assertThat(authentication.holds(stream)).isTrue();
        assertThat(unsaved()).containsExactly(used(now));

        put(account(Kind.SESSION, "s", Secrets.ofToken("cookie"), Optional.of(deploy.id())));
        now = HOUR.plusSeconds(10_800);
        show("cookie", true);
        assertThat(unsaved()).containsExactly(used(now));
    }

    @Test
    void usersAndRefusedCallersLeaveNothing() {
        directory.replaced(0);
        put(new Account(Kind.TOKEN, "old", deploy.grants(), HASH, HOUR, "", Optional.of(HOUR), Optional.empty()));
        assertThat(authentication.identify(new Credentials.Token(TOKEN, false), "a"))
                .isInstanceOf(Identification.Unknown.class);
        Account anna = account(Kind.USER, "anna", "hash", Optional.empty());
        put(anna);
        put(account(Kind.SESSION, "s", Secrets.ofToken("cookie"), Optional.of(anna.id())));
        show("cookie", true);
        assertThat(unsaved()).isEmpty();
    }
}
