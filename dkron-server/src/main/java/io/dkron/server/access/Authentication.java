package io.dkron.server.access;

import io.dkron.core.access.Account;
import io.dkron.core.access.Account.Kind;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.access.VerifiedAccess;
import io.dkron.server.oidc.OidcLogin;
import io.dkron.server.oidc.OidcUser;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

/** Finds out who sent a request. Answers from memory; only a password that it does not know yet takes long. Safe for many threads. */
public final class Authentication {
    /** How long a request waits for this server to catch up with the leader. */
    public static final Duration CATCH_UP_WAIT = Duration.ofSeconds(10);

    private static final String COMPANY = "oidc:"; // no account has a colon in its name
    private static final String LOG_IN = "this server requires a login";

    private final AccessDirectory directory;
    private final CatchUpGate gate;
    private final StaleAccountsRule staleness;
    private final Optional<Account> fixed;
    private final Optional<OidcLogin> company;
    private final boolean required;
    private final InstantSource clock;
    private final PasswordChecker passwords;
    private final TokenUses uses = new TokenUses();
    private final String nobody;

    /**
     * @param fixed the admin of this server's settings; it is in no store
     * @param company knows people who have no account here
     * @param required whether callers must show who they are even before there is an account
     */
    Authentication(
            AccessDirectory directory,
            CatchUpGate gate,
            StaleAccountsRule staleness,
            Secrets secrets,
            Optional<Account> fixed,
            Optional<OidcLogin> company,
            boolean required,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.directory = directory;
        this.gate = gate;
        this.staleness = staleness;
        this.fixed = fixed;
        this.company = company;
        this.required = required || fixed.isPresent() || company.isPresent();
        this.clock = clock;
        this.passwords = new PasswordChecker(Secrets::matches, secrets.bytes(32), nanoTime);
        this.nobody = secrets.ofNobody();
    }

    /** The login that the settings name; empty for none. */
    public Optional<OidcLogin> company() {
        return company;
    }

    /** When tokens were used here. */
    TokenUses uses() {
        return uses;
    }

    /** Whether a stored user, or the admin of the settings, has this name. */
    public boolean isUser(String name) {
        return find(new Account.Owner(Kind.USER, name)).isPresent();
    }

    /** Whether callers must show who they are. That is assumed until the accounts are read. */
    public boolean required() {
        return required || !directory.loaded() || directory.controlled();
    }

    /**
     * Who shows these credentials.
     *
     * @param address where the request comes from
     */
    public Identification identify(Credentials credentials, String address) {
        Optional<String> unusable = whyAccountsAreUnusable();
        if (unusable.isEmpty()) {
            return required() ? check(credentials, address) : new Identification.Anybody();
        } else if (!required) {
            return new Identification.NotLoaded(unusable.get());
        }
        Identification found = check(credentials, address);
        // A client that is told 401 gives up, although its token may be among those that this server lacks.
        boolean undecided = found instanceof Identification.Unknown
                ? !(credentials instanceof Credentials.None)
                : verified(found).isPresent();
        return undecided ? new Identification.NotLoaded(unusable.get()) : found;
    }

    private Optional<String> whyAccountsAreUnusable() {
        return directory.loaded()
                ? staleness.refusal(required())
                : Optional.of("the accounts are not read from the store yet; if that lasts, /health/ready says why");
    }

    /** Whether a change is admitted without waiting for this server to catch up. */
    public boolean isCaughtUp() {
        return gate.isOpen();
    }

    /** Waits until this server has caught up after its start. @return the refusal if it has not in time */
    public Optional<Identification> awaitCatchUp(Duration limit) {
        return gate.await(limit);
    }

    /**
     * Checks the caller of a change once this server has caught up after its start. A leader of an earlier version checks nothing.
     *
     * @return the refusal; empty if the change may go on
     */
    public Optional<Identification> recheckChange(Identification admitted, Duration limit) {
        return gate.await(limit).or(() -> refusalIfRevoked(admitted));
    }

    /**
     * Checks the caller of a read after the data were read, because they may be newer than the accounts that admitted it.
     * An anonymous read also waits for a server that joins: its replay of the log brings jobs before their accounts.
     *
     * @return the refusal; empty if the caller may have the data
     */
    public Optional<Identification> recheckRead(Identification admitted, Duration limit) {
        if (admitted instanceof Identification.Known known && known.until().isPresent()) {
            return Optional.empty(); // it does not depend on the copy
        }
        boolean replays = admitted instanceof Identification.Anybody && directory.filledSinceStart() && !gate.isOpen();
        return replays ? recheckChange(admitted, limit) : refusalIfRevoked(admitted);
    }

    private Optional<Identification> refusalIfRevoked(Identification admitted) {
        if (stillAdmits(admitted)) {
            return Optional.empty();
        }
        return Optional.of(new Identification.Unknown(
                admitted instanceof Identification.Known ? "the login was revoked, changed or has expired" : LOG_IN));
    }

    private Identification check(Credentials credentials, String address) {
        return switch (credentials) {
            case Credentials.Token token -> token(token.text(), token.session());
            case Credentials.Password password ->
                AccessService.looksLikeToken(password.password())
                        ? token(password.password(), false)
                        : checkPassword(password, address);
            case Credentials.None _ -> new Identification.Unknown(LOG_IN);
            case Credentials.Malformed _ -> new Identification.Unknown("the Authorization header cannot be read");
        };
    }

    /** Whether what was shown still gives the caller exactly what it had, by accounts that can still be trusted. */
    public boolean holds(Identification admitted) {
        return holds(admitted, Caller::equals)
                && (whyAccountsAreUnusable().isEmpty() || verified(admitted).isEmpty());
    }

    /** Whether a request that is under way may go on. Unlike with {@link #holds}, its caller may have gained grants. */
    public boolean stillAdmits(Identification admitted) {
        return holds(admitted, (before, now) -> now.grants().containsAll(before.grants()));
    }

    private boolean holds(Identification admitted, BiPredicate<Caller, Caller> suffices) {
        if (!(admitted instanceof Identification.Known known)) {
            return !required();
        } else if (known.until().isPresent()) {
            return clock.instant().isBefore(known.until().get());
        }
        return find(known.shown()).map(Account::secret).equals(Optional.of(known.secretHash()))
                && known(known.shown())
                        .filter(now -> suffices.test(known.caller(), now))
                        .isPresent();
    }

    /** What the leader must confirm of this caller; empty if its access depends on nothing that is stored. */
    public Optional<VerifiedAccess> verified(Identification admitted) {
        if (admitted instanceof Identification.Anybody) {
            return Optional.of(new VerifiedAccess.Anonymous());
        }
        if (!(admitted instanceof Identification.Known known) || known.until().isPresent()) {
            return Optional.empty();
        }
        boolean bySettings = fixed.filter(
                        admin -> name(admin.id()).equals(known.caller().name()))
                .isPresent();
        if (bySettings && known.shown().kind() != Kind.SESSION) {
            return Optional.empty();
        }
        List<Grant> stored = bySettings ? List.of() : known.caller().grants();
        return Optional.of(new VerifiedAccess.ByAccount(known.shown(), known.secretHash(), stored));
    }

    /** Who comes from the company's login. */
    public static Identification.Known known(OidcUser person) {
        Account.Owner id = new Account.Owner(Kind.USER, COMPANY + person.name());
        return new Identification.Known(new Caller(id.name(), person.grants()), id, person.ends());
    }

    /** Whether people of this name come from the company's login: they have sessions, but no account. */
    public static boolean isOfCompany(String name) {
        return name.startsWith(COMPANY);
    }

    private Identification token(String text, boolean session) {
        if (company.isPresent() && !session && !AccessService.looksLikeToken(text)) {
            OidcLogin.Result result = company.get().check(text);
            if (result instanceof OidcLogin.Known known) {
                return known(known.user());
            }
            return result instanceof OidcLogin.Refused refused
                    ? new Identification.Unknown("the token " + refused.reason())
                    : new Identification.Unavailable(((OidcLogin.Unavailable) result).reason());
        }
        Optional<Account> account =
                directory.withHash(Secrets.ofToken(text)).filter(found -> session == (found.kind() == Kind.SESSION));
        Optional<Caller> caller = account.flatMap(found -> known(found.id()));
        if (caller.isPresent()) {
            return new Identification.Known(caller.get(), account.get());
        }
        return new Identification.Unknown(
                session ? "the session is over; log in again" : "the token is unknown, revoked or expired");
    }

    /** What the account may do now; empty where it has no access any more. */
    private Optional<Caller> known(Account.Owner id) {
        Instant now = clock.instant();
        Optional<Account> account = find(id).filter(found -> !found.expired(now));
        if (id.kind() == Kind.SESSION) {
            boolean own = account.filter(session -> !session.grants().isEmpty()).isPresent();
            return own
                    ? account.filter(session -> company.isPresent())
                            .map(session -> new Caller(session.createdBy(), session.grants()))
                    : account.flatMap(Account::owner).flatMap(this::known);
        }
        account.ifPresent(found -> uses.seen(found, now)); // by a request, a session that it opened, or an open stream
        return account.map(found -> new Caller(name(id), found.grants()));
    }

    /** The name under which others see the account. */
    static String name(Account.Owner id) {
        return id.callerName();
    }

    private Optional<Account> find(Account.Owner id) {
        return fixed.filter(admin -> admin.id().equals(id)).or(() -> directory.find(id));
    }

    /** Checks a user's password. Unlike {@link #identify}, it accepts no token in its place. */
    public Identification checkPassword(Credentials.Password shown, String address) {
        Account.Owner id = new Account.Owner(Kind.USER, shown.name());
        Optional<Account> account = find(id);
        String stored =
                account.map(Account::secret).orElse(nobody); // an unknown name takes as long as a wrong password
        PasswordChecker.Result result = passwords.check(shown, stored, address);
        if (result instanceof PasswordChecker.Later later) {
            return new Identification.Later(later.pause());
        }
        Optional<Caller> caller =
                result instanceof PasswordChecker.Right && account.isPresent() ? known(id) : Optional.empty();
        return caller.isPresent()
                ? new Identification.Known(caller.get(), account.get())
                : new Identification.Unknown("name or password is wrong");
    }

    /** The admin that the settings name. */
    static Account fixedAdmin(String name, String password, Secrets secrets) {
        return new Account(
                Kind.USER,
                name,
                List.of(new Grant(Role.ADMIN, "")),
                secrets.ofPassword(password),
                Instant.EPOCH,
                "",
                Optional.empty(),
                Optional.empty());
    }
}
