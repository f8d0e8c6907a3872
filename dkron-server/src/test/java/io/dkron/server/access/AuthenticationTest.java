package io.dkron.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Account;
import io.dkron.core.access.Account.Kind;
import io.dkron.core.access.AccountRecords;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.access.VerifiedAccess;
import io.dkron.core.config.SettingSource;
import io.dkron.core.config.Settings;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Keys;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.testing.LoginProvider;
import io.dkron.server.oidc.OidcLoginFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AuthenticationTest {
    private static final Instant START = Instant.parse("2026-01-15T10:00:00Z");
    private static final Credentials ANNA = new Credentials.Password("anna", "correct horse");
    /** Of that password with the salt "salt". One iteration, since a real hash is slow on purpose. */
    private static final String ANNAS_HASH = "pbkdf2-sha512$1$c2FsdA==$JBwuFBbGAQrRq/aO3rL7nkCQHfkS4qpfFbDrLDRXEI4=";

    private static final List<Grant> ADMIN = List.of(new Grant(Role.ADMIN, ""));

    private static final Identification ANYBODY = new Identification.Anybody();
    private static final Identification NOT_CAUGHT_UP = new Identification.NotCaughtUp(Optional.empty());

    private final Keys keys = new Keys("dkron");
    private final MemoryStore store = new MemoryStore();
    private final AccessDirectory directory = new AccessDirectory(keys, store);
    private final Secrets secrets = new Secrets();
    private Instant now = START;
    private long nanos;
    private Optional<String> storeTrouble = Optional.empty();
    private final CatchUpGate gate = new CatchUpGate(() -> storeTrouble);
    private boolean removed;
    private Duration copyAge = Duration.ZERO;
    private StaleAccountsRule staleness = new StaleAccountsRule(() -> removed, () -> copyAge, Duration.ofHours(1));
    private final Authentication authentication = authentication(Optional.empty(), false);

    private Authentication authentication(Optional<Account> fixed, boolean required) {
        return new Authentication(
                directory, gate, staleness, secrets, fixed, Optional.empty(), required, () -> now, () -> nanos);
    }

    private Account account(Kind kind, String name, String secret, Optional<Instant> expires, List<Grant> grants) {
        return new Account(kind, name, grants, secret, START, "", expires, Optional.empty());
    }

    private Account anna() {
        return account(Kind.USER, "anna", ANNAS_HASH, Optional.empty(), ADMIN);
    }

    private void put(Account account) {
        String key = keys.account(account.kind().text(), account.name());
        directory.applied(1, new Batch().put(key, AccountRecords.JSON.write(account)), 1);
    }

    private void remove(Account account) {
        directory.applied(1, new Batch().delete(keys.account(account.kind().text(), account.name())), 1);
    }

    private Identification identify(Credentials credentials) {
        return authentication.identify(credentials, "192.0.2.1");
    }

    @BeforeEach
    void readTheEmptyStore() {
        directory.replaced(0);
    }

    @Test
    void nobodyIsAdmittedOrTurnedAwayBeforeTheAccountsAreRead() {
        AccessDirectory unread = new AccessDirectory(keys, store);
        Authentication open = new Authentication(
                unread, gate, staleness, secrets, Optional.empty(), Optional.empty(), false, () -> now, () -> nanos);
        Authentication closed = new Authentication(
                unread, gate, staleness, secrets, Optional.of(anna()), Optional.empty(), true, () -> now, () -> nanos);
        Credentials token = new Credentials.Token("dkron_stored", false);
        assertThat(open.identify(new Credentials.None(), "a")).isInstanceOf(Identification.NotLoaded.class);
        assertThat(closed.identify(token, "a")).isInstanceOf(Identification.NotLoaded.class);
        assertThat(closed.identify(new Credentials.None(), "a")).isInstanceOf(Identification.Unknown.class);
        assertThat(closed.identify(ANNA, "a")).as("the admin of the settings").isInstanceOf(Identification.Known.class);
        unread.replaced(0);
        assertThat(open.identify(new Credentials.None(), "a")).isEqualTo(new Identification.Anybody());
        assertThat(closed.identify(token, "a")).isInstanceOf(Identification.Unknown.class);
    }

    @Test
    void p54AnOldCopyAdmitsNoStoredAccount() {
        copyAge = Duration.ofDays(1);
        assertThat(identify(new Credentials.None())).as("there are no accounts").isEqualTo(ANYBODY);
        put(anna());
        copyAge = Duration.ofHours(1);
        Identification anna = identify(ANNA);
        assertThat(anna).isInstanceOf(Identification.Known.class);

        copyAge = copyAge.plusSeconds(1);

        assertThat(identify(ANNA))
                .isInstanceOfSatisfying(
                        Identification.NotLoaded.class,
                        refused -> assertThat(refused.reason()).contains("more than 1h", "accounts-max-age"));
        assertThat(authentication(Optional.empty(), true).identify(ANNA, "a"))
                .as("with require-login")
                .isEqualTo(identify(ANNA));
        assertThat(authentication.holds(anna)).as("an open stream").isFalse();
        copyAge = Duration.ZERO;
        assertThat(identify(ANNA)).isEqualTo(anna);
    }

    @Test
    void p54ARemovedServerAdmitsOnlyThoseWhomItsSettingsIdentify() {
        Authentication withAdmin = authentication(Optional.of(anna()), false);
        removed = true;

        assertThat(identify(new Credentials.None())).isInstanceOf(Identification.NotLoaded.class);
        assertThat(authentication.holds(ANYBODY)).isFalse();
        Identification admin = withAdmin.identify(ANNA, "a");
        assertThat(admin).isInstanceOf(Identification.Known.class);
        assertThat(withAdmin.holds(admin)).isTrue();
        assertThat(withAdmin.identify(new Credentials.None(), "a")).isInstanceOf(Identification.Unknown.class);
    }

    @Test
    void withoutALimitAnyCopyIsTrusted() {
        put(anna());
        staleness = new StaleAccountsRule(() -> true, () -> Duration.ofDays(400), Duration.ZERO);

        assertThat(authentication(Optional.empty(), false).identify(ANNA, "a"))
                .isInstanceOf(Identification.Known.class);
    }

    @Test
    void p54AChangeIsAdmittedOnlyByACopyThatHasCaughtUpSinceTheStart() {
        assertThat(authentication.recheckChange(ANYBODY, Duration.ZERO)).contains(NOT_CAUGHT_UP);
        put(anna());
        Identification anna = identify(ANNA);
        assertThat(authentication.recheckChange(anna, Duration.ZERO)).contains(NOT_CAUGHT_UP);
        storeTrouble = Optional.of("No space left on device");
        assertThat(authentication.recheckChange(anna, Duration.ZERO))
                .contains(new Identification.NotCaughtUp(storeTrouble));
        assertThat(authentication.recheckRead(anna, Duration.ZERO))
                .as("an operator can still look at the server")
                .isEmpty();
        gate.open();
        assertThat(authentication.recheckChange(anna, Duration.ZERO)).isEmpty();
    }

    @Test
    void p54AnAnonymousReadOfAJoiningServerCountsOnlyOnceItHasCaughtUp() {
        assertThat(authentication.recheckRead(ANYBODY, Duration.ZERO))
                .as("nothing to protect yet")
                .isEmpty();
        directory.applied(1, new Batch().put("dkron/jobs/older-than-the-accounts", new byte[1]), 1);
        assertThat(authentication.recheckRead(ANYBODY, Duration.ZERO)).contains(NOT_CAUGHT_UP);
        gate.open();
        assertThat(authentication.recheckRead(ANYBODY, Duration.ZERO)).isEmpty();
        put(anna());
        assertThat(authentication.recheckRead(ANYBODY, Duration.ZERO)).containsInstanceOf(Identification.Unknown.class);
    }

    @Test
    void p54AReadIsWithheldIfItsAccountHasChangedSinceItWasAdmitted() {
        put(anna());
        put(account(Kind.USER, "other", ANNAS_HASH, Optional.empty(), ADMIN));
        Identification admitted = identify(ANNA);
        List<Runnable> changes = List.of(
                () -> remove(anna()),
                () -> put(account(Kind.USER, "anna", "another hash", Optional.empty(), ADMIN)),
                () -> put(account(Kind.USER, "anna", ANNAS_HASH, Optional.empty(), List.of(new Grant(Role.READ, "")))));
        for (Runnable change : changes) {
            put(anna());
            assertThat(authentication.recheckRead(admitted, Duration.ZERO)).isEmpty();
            change.run();
            assertThat(authentication.recheckRead(admitted, Duration.ZERO))
                    .containsInstanceOf(Identification.Unknown.class);
        }
    }

    @Test
    void p54AnAddedGrantRefusesNoRequestButEndsAStream() {
        Grant run = new Grant(Role.RUN, "billing-*");
        put(account(Kind.USER, "anna", ANNAS_HASH, Optional.empty(), List.of(run)));
        Identification admitted = identify(ANNA);
        put(account(Kind.USER, "anna", ANNAS_HASH, Optional.empty(), List.of(run, new Grant(Role.READ, ""))));

        assertThat(authentication.recheckRead(admitted, Duration.ZERO)).isEmpty();
        assertThat(authentication.holds(admitted)).isFalse();
    }

    @Test
    void p54TheLeaderIsToldWhatOfTheCallersAccessIsStored() {
        assertThat(authentication.verified(ANYBODY)).contains(new VerifiedAccess.Anonymous());
        put(anna());
        assertThat(authentication.verified(identify(ANNA)))
                .contains(new VerifiedAccess.ByAccount(anna().id(), ANNAS_HASH, ADMIN));

        Authentication bySettings = authentication(Optional.of(anna()), true);
        assertThat(bySettings.verified(bySettings.identify(ANNA, "a"))).isEmpty();
        String hash = Secrets.ofToken("cookie");
        Account session = new Account(
                Kind.SESSION, hash, List.of(), hash, START, "anna", Optional.empty(), Optional.of(anna().id()));
        put(session);
        Credentials cookie = new Credentials.Token("cookie", true);
        assertThat(bySettings.verified(bySettings.identify(cookie, "a")))
                .contains(new VerifiedAccess.ByAccount(session.id(), hash, List.of()));
        assertThat(authentication.verified(identify(cookie)))
                .contains(new VerifiedAccess.ByAccount(session.id(), hash, ADMIN));
    }

    @Test
    void p54ChangesThatWaitedAreJudgedByTheAccountsThatHaveArrivedAndOnlyAFewWait() throws Exception {
        List<FutureTask<Optional<Identification>>> changes = new ArrayList<>();
        for (int i = 0; i < CatchUpGate.MAX_WAITING; i++) {
            changes.add(new FutureTask<>(() -> authentication.recheckChange(ANYBODY, Duration.ofMinutes(1))));
            Thread request = new Thread(changes.get(i));
            request.start();
            while (request.isAlive() && request.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }
        }
        assertThat(authentication.recheckChange(ANYBODY, Duration.ofMinutes(2))).contains(NOT_CAUGHT_UP);

        put(anna());
        gate.open();
        for (FutureTask<Optional<Identification>> change : changes) {
            assertThat(change.get()).containsInstanceOf(Identification.Unknown.class);
        }
    }

    @Test
    void anybodyMayComeWhileThereIsNoAccount() {
        assertThat(identify(new Credentials.None())).isEqualTo(new Identification.Anybody());
        assertThat(identify(ANNA)).isEqualTo(new Identification.Anybody());
        assertThat(authentication(Optional.empty(), true).identify(new Credentials.None(), "a"))
                .isInstanceOf(Identification.Unknown.class);
        Account anna = anna();
        put(anna);
        assertThat(identify(new Credentials.None())).isInstanceOf(Identification.Unknown.class);
        assertThat(identify(new Credentials.Malformed())).isInstanceOf(Identification.Unknown.class);
        remove(anna);
        assertThat(identify(new Credentials.None())).isEqualTo(new Identification.Anybody());
    }

    @Test
    void aBrokenRecordDoesNotOpenTheDoor() {
        directory.applied(1, new Batch().put(keys.account("user", "anna"), "{}".getBytes(StandardCharsets.UTF_8)), 1);
        assertThat(identify(new Credentials.None())).isInstanceOf(Identification.Unknown.class);
        assertThat(identify(new Credentials.Token("", false))).isInstanceOf(Identification.Unknown.class);
        directory.applied(2, new Batch().put(keys.accounts() + "later/x", "{}".getBytes(StandardCharsets.UTF_8)), 1);
        directory.applied(3, new Batch().delete(keys.account("user", "anna")), 1);
        assertThat(identify(new Credentials.None())).isInstanceOf(Identification.Unknown.class);
    }

    @Test
    void aUserIsKnownByNameAndPassword() {
        put(account(Kind.USER, "anna", secrets.ofPassword("correct horse"), Optional.empty(), ADMIN));
        Identification.Known known = (Identification.Known) identify(ANNA);
        assertThat(known.caller()).isEqualTo(new Caller("anna", ADMIN));
        assertThat(identify(ANNA)).isEqualTo(known);
        assertThat(identify(new Credentials.Password("anna", "correct horse ")))
                .isInstanceOf(Identification.Unknown.class);
        assertThat(identify(new Credentials.Password("ben", "correct horse")))
                .isInstanceOf(Identification.Unknown.class);
        put(account(Kind.USER, "anna", secrets.ofPassword("another one"), Optional.empty(), ADMIN));
        assertThat(identify(ANNA)).isInstanceOf(Identification.Unknown.class);
    }

    @Test
    void whoGuessesHasToWaitAndOthersHaveNot() {
        put(anna());
        for (int i = 0; i < 5; i++) {
            assertThat(identify(new Credentials.Password("anna", "guess " + i)))
                    .isInstanceOf(Identification.Unknown.class);
        }
        assertThat(identify(ANNA)).isEqualTo(new Identification.Later(Duration.ofSeconds(1)));
        assertThat(authentication.identify(ANNA, "192.0.2.2")).isInstanceOf(Identification.Known.class);
        assertThat(identify(ANNA)).as("now cached").isEqualTo(new Identification.Later(Duration.ofSeconds(1)));
        nanos += Duration.ofSeconds(1).toNanos();
        assertThat(identify(ANNA)).isInstanceOf(Identification.Known.class);
    }

    @Test
    void aTokenIsKnownByItselfUntilItExpiresOrIsRevoked() {
        String token = secrets.newToken();
        Account deploy = account(
                Kind.TOKEN,
                "deploy",
                Secrets.ofToken(token),
                Optional.of(START.plusSeconds(60)),
                List.of(new Grant(Role.EDIT, "billing-*")));
        put(anna());
        put(deploy);
        Identification.Known known = (Identification.Known) identify(new Credentials.Token(token, false));
        assertThat(known.caller()).isEqualTo(new Caller("token:deploy", deploy.grants()));
        assertThat(identify(new Credentials.Password("", token))).isEqualTo(known); // for clients that know Basic alone
        assertThat(identify(new Credentials.Token(token, true))).isInstanceOf(Identification.Unknown.class);
        assertThat(identify(new Credentials.Token(token + "x", false))).isInstanceOf(Identification.Unknown.class);
        now = START.plusSeconds(60);
        assertThat(identify(new Credentials.Token(token, false))).isInstanceOf(Identification.Unknown.class);
        assertThat(authentication.holds(known)).isFalse();
        now = START;
        assertThat(authentication.holds(known)).isTrue();
        remove(deploy);
        assertThat(authentication.holds(known)).isFalse();
    }

    @Test
    void aSessionHasWhatItsOwnerHas() {
        Account anna = anna();
        put(anna);
        String token = secrets.newToken();
        String hash = Secrets.ofToken(token);
        put(new Account(
                Kind.SESSION,
                hash,
                List.of(),
                hash,
                START,
                "anna",
                Optional.of(START.plusSeconds(60)),
                Optional.of(anna.id())));
        Identification.Known known = (Identification.Known) identify(new Credentials.Token(token, true));
        assertThat(known.caller()).isEqualTo(new Caller("anna", ADMIN));
        put(account(Kind.USER, "anna", anna.secret(), Optional.empty(), List.of(new Grant(Role.READ, ""))));
        assertThat(authentication.holds(known)).isFalse();
        assertThat(((Identification.Known) identify(new Credentials.Token(token, true)))
                        .caller()
                        .may(Role.RUN))
                .isFalse();
        assertThat(identify(new Credentials.Token(token, false))).isInstanceOf(Identification.Unknown.class);
    }

    @Test
    void theAdminOfTheSettingsIsKnownWithoutAStore() {
        Account fixed = Authentication.fixedAdmin("ops", "correct horse", secrets);
        Authentication here = authentication(Optional.of(fixed), false);
        assertThat(here.identify(new Credentials.None(), "a")).isInstanceOf(Identification.Unknown.class);
        assertThat(here.identify(new Credentials.Password("ops", "correct horse"), "a"))
                .isInstanceOf(Identification.Known.class);
    }

    @Test
    void somebodyFromTheCompanysLoginNeedsNoAccount() {
        try (LoginProvider provider = new LoginProvider()) {
            Settings settings = Settings.from(List.of(flags(Map.of(
                            "oidc-issuer",
                            provider.issuer(),
                            "oidc-client-id",
                            LoginProvider.CLIENT,
                            "oidc-grants",
                            "ops=admin"))))
                    .orThrow();
            Authentication here = new Authentication(
                    directory,
                    gate,
                    staleness,
                    secrets,
                    Optional.empty(),
                    OidcLoginFactory.create(settings, InstantSource.system()),
                    false,
                    () -> now,
                    () -> nanos);
            assertThat(here.identify(new Credentials.None(), "a")).isInstanceOf(Identification.Unknown.class);
            String token = provider.token(claims -> {});
            Identification.Known anna = (Identification.Known) here.identify(new Credentials.Token(token, false), "a");
            assertThat(anna.caller()).isEqualTo(new Caller("oidc:anna", ADMIN));
            assertThat(anna.login()).isEqualTo("token");
            now = anna.until().orElseThrow().minusSeconds(1);
            assertThat(here.holds(anna)).isTrue();

            String cookie = secrets.newToken();
            String hash = Secrets.ofToken(cookie);
            put(new Account(
                    Kind.SESSION, hash, ADMIN, hash, START, "oidc:anna", anna.until(), Optional.of(anna.shown())));
            Credentials session = new Credentials.Token(cookie, true);
            assertThat(((Identification.Known) here.identify(session, "a")).caller())
                    .isEqualTo(anna.caller());
            assertThat(authentication(Optional.empty(), true).identify(session, "a")) // without a company's login
                    .isInstanceOf(Identification.Unknown.class);
            now = anna.until().orElseThrow();
            assertThat(here.holds(anna)).isFalse();
            assertThat(here.identify(session, "a")).isInstanceOf(Identification.Unknown.class);
            assertThat(here.identify(new Credentials.Token(token + "x", false), "a"))
                    .isInstanceOf(Identification.Unknown.class);
        }
    }

    private static SettingSource flags(Map<String, String> flags) {
        return setting -> Optional.ofNullable(flags.get(setting.key()))
                .map(text -> new SettingSource.Given(setting.flag(), List.of(text)));
    }

    @Test
    void whatIsInTheStoreIsReadWhereTheCopyWasReplaced() {
        store.commit(new Batch().put(keys.account("user", "anna"), AccountRecords.JSON.write(anna())));
        directory.replaced(7);
        assertThat(directory.controlled()).isTrue();
        assertThat(identify(ANNA)).isInstanceOf(Identification.Known.class);
    }
}
