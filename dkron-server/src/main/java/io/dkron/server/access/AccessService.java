package io.dkron.server.access;

import io.dkron.core.access.Account;
import io.dkron.core.access.Account.Kind;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.engine.AccountChange;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.server.secret.SecretService;
import io.dkron.server.service.route.LeaderRoute;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Accounts: who has access, and changes of that. Safe for many threads. */
public final class AccessService {
    /** How long a login to the dashboard lasts. */
    public static final Duration SESSION = Duration.ofHours(12);

    /** How often the leader is told when tokens were last used. */
    public static final Duration USES_EACH = Duration.ofMinutes(5);

    private static final Logger LOG = System.getLogger(AccessService.class.getName());
    private static final Duration LAST_USES = Duration.ofSeconds(3); // a stop does not wait longer for that
    private static final int USES_AT_ONCE = 16; // every store takes so many in a batch
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private final AccessDirectory directory;
    private final Authentication authentication;
    private final Secrets secrets;
    private final NodeKey nodeKey;
    private final SecretService jobSecrets;
    private final LeaderRoute leader;
    private final InstantSource clock;
    private final Executor workers;

    AccessService(
            AccessDirectory directory,
            Authentication authentication,
            Secrets secrets,
            NodeKey nodeKey,
            SecretService jobSecrets,
            LeaderRoute leader,
            InstantSource clock,
            Executor workers) {
        this.directory = Objects.requireNonNull(directory, "directory");
        this.authentication = Objects.requireNonNull(authentication, "authentication");
        this.secrets = Objects.requireNonNull(secrets, "secrets");
        this.nodeKey = Objects.requireNonNull(nodeKey, "nodeKey");
        this.jobSecrets = Objects.requireNonNull(jobSecrets, "jobSecrets");
        this.leader = Objects.requireNonNull(leader, "leader");
        this.clock = Objects.requireNonNull(clock, "clock");
        this.workers = Objects.requireNonNull(workers, "workers");
    }

    /**
     * What became of a request that makes a secret.
     *
     * @param secret in clear, told this once; empty where nothing was stored
     * @param account as it is stored if {@code outcome} is {@link Outcome#done}
     */
    public record Made(Outcome outcome, Optional<String> secret, Account account) {
        @Override
        public String toString() {
            return "Made[" + account + "]";
        }
    }

    /** @param basedOn see {@link AccountChange.Put} */
    public record GrantChange(List<Grant> wanted, List<Grant> basedOn) {}

    /** Whether a text that is sent as a password is taken for a token. */
    public static boolean looksLikeToken(String password) {
        return password.startsWith(Secrets.PREFIX);
    }

    public Authentication authentication() {
        return authentication;
    }

    /** The secrets that jobs get. */
    public SecretService jobSecrets() {
        return jobSecrets;
    }

    /** All users or all tokens, by name, with the latest use that this server knows. */
    public List<Account> all(Kind kind) {
        return directory.all(kind).stream().map(authentication.uses()::complete).toList();
    }

    public Optional<Account> find(Kind kind, String name) {
        return directory.find(new Account.Owner(kind, name));
    }

    /** Calls back whenever accounts change; must return at once. @return ends it */
    public Runnable onChange(Runnable watcher) {
        return directory.onChange(watcher);
    }

    /** Whether this is the key that only a user of this machine can know. */
    public boolean isNodeKey(Optional<String> shown) {
        return nodeKey.matches(shown);
    }

    /** A secret of 256 random bits, stored nowhere. */
    public String newSecret() {
        return secrets.newToken();
    }

    /** Creates a token. */
    public CompletionStage<Made> createToken(
            Request request, String name, List<Grant> grants, Optional<Instant> expires, String creator) {
        String token = secrets.newToken();
        Account account = new Account(
                Kind.TOKEN, name, grants, Secrets.ofToken(token), clock.instant(), creator, expires, Optional.empty());
        return make(request, token, account);
    }

    /** Creates a token that may do everything; for somebody who has shown the node's key. */
    public CompletionStage<Made> createAdmin(Request request) {
        return createToken(
                request,
                "admin-" + STAMP.format(clock.instant()),
                List.of(new Grant(Role.ADMIN, "")),
                Optional.empty(),
                "");
    }

    /** Opens a session of the dashboard. It ends with what the caller has shown. */
    public CompletionStage<Made> openSession(Request request, Identification.Known caller) {
        Account.Owner owner = caller.shown();
        String token = secrets.newToken();
        String hash = Secrets.ofToken(token);
        Instant now = clock.instant();
        Instant latest = now.plus(SESSION);
        Account session = new Account(
                Kind.SESSION,
                hash,
                caller.until().isPresent() ? caller.caller().grants() : List.of(),
                hash,
                now,
                Authentication.name(owner),
                caller.until().filter(end -> end.isBefore(latest)).or(() -> Optional.of(latest)),
                Optional.of(owner));
        return make(request.verifiedBy(authentication.verified(caller)), token, session);
    }

    /** Moves the end of a session; refused if the session was removed meanwhile. */
    public CompletionStage<Outcome> extendSession(Request request, Account session, Instant ends) {
        return put(request, session.expiring(ends), Optional.of(true));
    }

    private CompletionStage<Made> make(Request request, String secret, Account account) {
        return put(request, account, Optional.of(false))
                .thenApply(
                        outcome -> new Made(outcome, outcome.done() ? Optional.of(secret) : Optional.empty(), account));
    }

    /**
     * Creates a user, or changes one: what is empty stays as it is.
     *
     * @param request asked for once the password is hashed, which takes a while
     * @param sender keeps its session, whereas a new password ends the user's others
     */
    public CompletionStage<Outcome> saveUser(
            Supplier<Request> request,
            String name,
            Optional<String> password,
            Optional<GrantChange> grants,
            String creator,
            Identification sender) {
        Optional<Account> before = find(Kind.USER, name);
        return CompletableFuture.supplyAsync(
                        () -> new Account(
                                Kind.USER,
                                name,
                                grants.map(GrantChange::wanted)
                                        .or(() -> before.map(Account::grants))
                                        .orElse(List.of()),
                                password.map(secrets::ofPassword)
                                        .or(() -> before.map(Account::secret))
                                        .orElse(""),
                                before.map(Account::created).orElseGet(clock::instant),
                                before.map(Account::createdBy).orElse(creator),
                                Optional.empty(),
                                Optional.empty()),
                        workers)
                .thenCompose(account -> {
                    List<AccountChange> changes = new ArrayList<>();
                    changes.add(new AccountChange.Put(
                            account,
                            Optional.of(before.isPresent()),
                            AccountChange.Part.of(grants.isEmpty(), password.isEmpty()),
                            grants.map(GrantChange::basedOn).orElse(List.of())));
                    sessionOf(sender)
                            .filter(session ->
                                    password.isPresent() && session.owner().equals(Optional.of(account.id())))
                            .ifPresent(session -> changes.add(new AccountChange.Put(session, Optional.empty())));
                    return change(request.get(), changes);
                });
    }

    private Optional<Account> sessionOf(Identification sender) {
        return sender instanceof Identification.Known known && known.shown().kind() == Kind.SESSION
                ? directory.find(known.shown())
                : Optional.empty();
    }

    /** Removes an account, with the sessions that it opened. */
    public CompletionStage<Outcome> remove(Request request, Account.Owner id) {
        return change(request, List.of(new AccountChange.Remove(id)));
    }

    /** Removes all accounts: callers need not show who they are any more, unless the settings demand it. */
    public CompletionStage<Outcome> removeAll(Request request) {
        return change(request, List.of(new AccountChange.RemoveAll()));
    }

    /** Has the leader store when tokens were last used here. Returns at once; what fails is sent again the next time. */
    public void saveUses() {
        sendUses();
    }

    /** Does so before this server stops, while there is a leader, and waits for it. */
    public void saveLastUses() {
        boolean saved = sendUses()
                .toCompletableFuture()
                .completeOnTimeout(false, LAST_USES.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (!saved) {
            LOG.log(Level.INFO, "the latest uses of tokens were not stored: no leader confirmed it in time");
        }
    }

    private CompletionStage<Boolean> sendUses() {
        List<AccountChange.Used> uses = authentication.uses().unsaved(directory::find);
        CompletionStage<Boolean> sent = CompletableFuture.completedStage(true);
        for (int i = 0; i < uses.size(); i += USES_AT_ONCE) {
            List<AccountChange> part = List.copyOf(uses.subList(i, Math.min(i + USES_AT_ONCE, uses.size())));
            sent = sent.thenCompose(done -> done
                    ? change(ownRequest(), part).thenApply(Outcome::done)
                    : CompletableFuture.completedStage(false));
        }
        return sent;
    }

    private static Request ownRequest() {
        return Request.system(UUID.randomUUID().toString(), false);
    }

    private CompletionStage<Outcome> put(Request request, Account account, Optional<Boolean> exists) {
        return change(request, List.of(new AccountChange.Put(account, exists)));
    }

    private CompletionStage<Outcome> change(Request request, List<AccountChange> changes) {
        return leader.ask(request, now -> new Event.ChangeAccess(now, request, changes));
    }
}
