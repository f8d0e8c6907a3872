package io.dkron.core.engine.request;

import io.dkron.core.access.Account;
import io.dkron.core.access.Account.Kind;
import io.dkron.core.access.AccountRecords;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.engine.AccountChange;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.state.ManagedRecords;
import io.dkron.core.history.Change;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.secret.Secret;
import io.dkron.core.store.Keys;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Changes who has access. Requests are not remembered: storing the same account twice is one change, and removing one twice
 * says that it is gone.
 */
public final class AccessRequests {
    private final Keys keys;
    private final Writes writes;
    private final ChangeLog changes;
    private final ManagedRecords records;
    private Map<Account.Owner, Account> accounts = new LinkedHashMap<>();

    /** @param stored all accounts */
    public AccessRequests(
            Keys keys, Writes writes, ChangeLog changes, ManagedRecords records, Collection<Account> stored) {
        this.records = records;
        this.keys = keys;
        this.writes = writes;
        this.changes = changes;
        stored.forEach(account -> accounts.put(account.id(), account));
    }

    public void register(CommandHandlers handlers) {
        handlers.on(Event.ChangeAccess.class, this::change);
    }

    boolean controlled() {
        return isControlled(accounts);
    }

    private static boolean isControlled(Map<Account.Owner, Account> accounts) {
        return accounts.values().stream().anyMatch(account -> account.kind() != Kind.SESSION);
    }

    Optional<Account> find(Account.Owner id) {
        return Optional.ofNullable(accounts.get(id));
    }

    private Outcome change(Event.ChangeAccess event) {
        Map<Account.Owner, Account> changed = new LinkedHashMap<>(accounts);
        for (AccountChange change : event.changes()) {
            String refusal = apply(change, changed);
            if (!refusal.isEmpty()) {
                return new Outcome.AccessRefused(refusal);
            }
        }
        boolean administered = changed.values().stream().anyMatch(account -> account.administers(event.now()))
                || bySettings(event.request().caller());
        boolean changesAccess = !event.changes().stream().allMatch(AccountChange.Used.class::isInstance);
        if (changesAccess && isControlled(changed) && !administered) {
            return new Outcome.AccessRefused("this would leave nobody with the role admin; create another admin first");
        }
        store(changed, event);
        return new Outcome.AccessChanged();
    }

    /** Whether the caller is the admin that a server's settings name, who stays whatever is stored. */
    private boolean bySettings(Caller caller) {
        return !caller.name().isEmpty()
                && caller.mayAlways(Role.ADMIN)
                && accounts.keySet().stream().noneMatch(id -> id.callerName().equals(caller.name()));
    }

    /** @return why the change is refused; empty if it is not */
    private static String apply(AccountChange change, Map<Account.Owner, Account> accounts) {
        return switch (change) {
            case AccountChange.Put put -> {
                Account before = accounts.get(put.account().id());
                if (before != null && put.conflictsWith(before)) {
                    yield "the grants of " + name(before.id()) + " were changed at the same time; try again";
                }
                Account account = before == null ? put.account() : withUseOf(before, put.over(before));
                accounts.put(account.id(), account);
                if (before != null && !before.secret().equals(account.secret())) {
                    removeSessions(account.id(), accounts);
                }
                boolean exists = before != null && !before.equals(account);
                if (exists && put.exists().filter(wanted -> !wanted).isPresent()) {
                    yield "there is a " + name(account.id()) + " already";
                }
                yield before == null && put.exists().filter(wanted -> wanted).isPresent()
                        ? "there is no " + name(account.id())
                        : "";
            }
            case AccountChange.Remove remove -> {
                boolean open =
                        removeSessions(remove.id(), accounts); // somebody from the company's login has sessions alone
                yield accounts.remove(remove.id()) == null && !open ? "there is no " + name(remove.id()) : "";
            }
            case AccountChange.Used used -> {
                accounts.computeIfPresent(
                        used.id(),
                        (id, token) -> used.isNewTo(token) ? token.lastUsed(Optional.of(used.hour())) : token);
                yield "";
            }
            case AccountChange.RemoveAll _ -> {
                accounts.clear();
                yield "";
            }
        };
    }

    private static boolean removeSessions(Account.Owner owner, Map<Account.Owner, Account> accounts) {
        return accounts.values()
                .removeIf(account -> account.owner().filter(owner::equals).isPresent());
    }

    /** Who changes a token does not know of its latest use. */
    private static Account withUseOf(Account before, Account after) {
        return before.secret().equals(after.secret()) ? after.lastUsed(before.lastUsed()) : after;
    }

    private static String name(Account.Owner id) {
        return id.kind() == Kind.SESSION ? "such session" : id.kind().text() + " " + id.name();
    }

    /** Writes what differs. Sessions whose time is over go with it. */
    private void store(Map<Account.Owner, Account> changed, Event.ChangeAccess event) {
        Instant now = event.now();
        changed.values().removeIf(account -> account.kind() == Kind.SESSION && account.expired(now));
        List<Account> gone = accounts.values().stream()
                .filter(account -> !changed.containsKey(account.id()))
                .sorted(adminsLast(now))
                .toList();
        for (Account account : gone) {
            removeFromSecrets(account, event);
            writes.delete(key(account));
            note(event, account, Change.DELETED, "");
            writes.part(); // they may be too many for one batch
        }
        for (Account account : changed.values()) {
            Optional<Account> before = Optional.ofNullable(accounts.get(account.id()));
            if (before.filter(account::equals).isEmpty()) {
                writes.put(key(account), AccountRecords.JSON.write(account));
                if (before.filter(old -> withUseOf(account, old).equals(account))
                        .isEmpty()) {
                    note(event, account, before.isEmpty() ? Change.CREATED : Change.CHANGED, detail(before, account));
                }
            }
        }
        accounts = changed;
    }

    /** A later account of the same name must not inherit the right to use a secret. */
    private void removeFromSecrets(Account account, Event.ChangeAccess event) {
        String caller = account.id().callerName();
        List<Secret> named = records.all(StoredKinds.SECRETS).values().stream()
                .filter(secret -> secret.callers().contains(caller))
                .toList();
        for (Secret secret : named) {
            records.apply(
                    RecordChange.of(StoredKinds.SECRETS, secret.name(), Optional.of(secret.without(Set.of(caller)))));
            Subject subject = new Subject(StoredKinds.SECRETS.name(), secret.name());
            changes.note(event, subject, Change.CHANGED, "removed the caller " + caller);
            writes.part();
        }
    }

    /** Sessions first and admins last: if the removal of many is interrupted, somebody may still go on with it. */
    private static Comparator<Account> adminsLast(Instant now) {
        return Comparator.comparing((Account account) -> account.kind() != Kind.SESSION)
                .thenComparing(account -> account.administers(now));
    }

    /** Logins and logouts are no changes of who has access. */
    private void note(Event.ChangeAccess event, Account account, String action, String detail) {
        if (account.kind() != Kind.SESSION) {
            changes.note(event, new Subject(account.kind().text(), account.name()), action, detail);
        }
    }

    private static String detail(Optional<Account> before, Account after) {
        List<String> details = new ArrayList<>();
        if (before.map(Account::grants).filter(after.grants()::equals).isEmpty()) {
            details.add("grants " + texts(after)
                    + before.map(old -> ", before " + texts(old)).orElse(""));
        }
        if (before.map(Account::secret)
                .filter(old -> !old.equals(after.secret()))
                .isPresent()) {
            details.add("new password");
        }
        return String.join("; ", details);
    }

    private static String texts(Account account) {
        return account.grants().stream().map(Grant::toString).collect(Collectors.joining(" "));
    }

    private String key(Account account) {
        return keys.account(account.kind().text(), account.name());
    }
}
