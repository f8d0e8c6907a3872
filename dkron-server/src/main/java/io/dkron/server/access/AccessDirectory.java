package io.dkron.server.access;

import io.dkron.core.access.Account;
import io.dkron.core.access.AccountRecords;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * All accounts, in memory. Fed by the batches that are applied to this server's copy of the store, so a change counts on
 * every server as soon as its copy has it. Safe for many threads.
 */
public final class AccessDirectory implements BatchListener {
    private static final Logger LOG = System.getLogger(AccessDirectory.class.getName());
    private static final int PAGE = 500;

    private final Keys keys;
    private final Store copy;
    private final List<Runnable> watchers = new CopyOnWriteArrayList<>();
    private volatile Accounts accounts = new Accounts(Map.of());
    private volatile boolean loaded;
    private volatile boolean startedEmpty;
    private volatile boolean changedSinceStart;

    /** @param copy this server's copy of the store, read where it was replaced */
    public AccessDirectory(Keys keys, Store copy) {
        this.keys = keys;
        this.copy = copy;
    }

    /** The accounts at a moment, by key in the store; immutable. */
    private static final class Accounts {
        private final Map<String, Optional<Account>> byKey;
        private final Map<Account.Owner, Account> byId = new HashMap<>();
        private final Map<String, Account> byHash = new HashMap<>();
        private final boolean controlled;

        /** @param byKey empty values of kinds that a later version knows */
        Accounts(Map<String, Optional<Account>> byKey) {
            this.byKey = byKey;
            byKey.values().stream().flatMap(Optional::stream).forEach(account -> {
                byId.put(account.id(), account);
                if (account.kind() != Account.Kind.USER && !account.secret().isEmpty()) {
                    byHash.put(account.secret(), account);
                }
            });
            controlled = byKey.values().stream()
                    .anyMatch(account -> account.filter(a -> a.kind() == Account.Kind.SESSION)
                            .isEmpty());
        }
    }

    /** Whether there is a user or a token: callers must show who they are then. */
    public boolean controlled() {
        return accounts.controlled;
    }

    /** Whether the accounts were read from this server's copy. */
    boolean loaded() {
        return loaded;
    }

    /** Whether the copy started empty and has received data since. It passes through the cluster's earlier states then. */
    boolean filledSinceStart() {
        return startedEmpty && changedSinceStart;
    }

    Optional<Account> find(Account.Owner id) {
        return Optional.ofNullable(accounts.byId.get(id));
    }

    /** The token or session whose secret has this hash. */
    Optional<Account> withHash(String hash) {
        return Optional.ofNullable(accounts.byHash.get(hash));
    }

    /** All of a kind, by name. */
    List<Account> all(Account.Kind kind) {
        return accounts.byId.values().stream()
                .filter(account -> account.kind() == kind)
                .sorted(Comparator.comparing(Account::name))
                .toList();
    }

    /**
     * Calls back after each change of an account, on the thread that applies batches: it must return at once.
     *
     * @return ends it
     */
    Runnable onChange(Runnable watcher) {
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }

    @Override
    public void applied(long index, Batch batch, long version) {
        changedSinceStart = true;
        String prefix = keys.accounts();
        if (batch.writes().keySet().stream().noneMatch(key -> key.startsWith(prefix))) {
            return;
        }
        Map<String, Optional<Account>> changed = new HashMap<>(accounts.byKey);
        batch.writes().forEach((key, value) -> {
            if (key.startsWith(prefix) && value.isPresent()) {
                changed.put(key, read(key, value.get()));
            } else {
                changed.remove(key);
            }
        });
        set(changed);
    }

    @Override
    public void replaced(long index) {
        if (loaded) {
            changedSinceStart = true;
        } else {
            startedEmpty = index == 0;
        }
        Map<String, Optional<Account>> found = new HashMap<>();
        new Entries(copy, keys.accounts(), "", PAGE)
                .forEachRemaining(entry -> found.put(entry.key(), read(entry.key(), entry.value())));
        set(found);
        loaded = true;
    }

    private void set(Map<String, Optional<Account>> now) {
        boolean changed = !accounts.byKey.equals(now);
        accounts = new Accounts(Map.copyOf(now));
        if (changed) {
            watchers.forEach(Runnable::run);
        }
    }

    private Optional<Account> read(String key, byte[] value) {
        return AccountRecords.read(
                key.substring(keys.accounts().length()),
                value,
                why -> LOG.log(Level.WARNING, "account without access, its record is broken key={0}: {1}", key, why));
    }
}
