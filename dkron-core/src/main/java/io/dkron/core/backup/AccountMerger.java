package io.dkron.core.backup;

import io.dkron.core.access.Account;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.history.Change;
import io.dkron.core.history.ChangeRecords;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides which accounts of a backup a store gets: only those that it never had (protocol P27). The store's own accounts
 * are newer than any backup, and a missing one may have been revoked because it leaked.
 */
final class AccountMerger {
    private static final int PAGE = 500;

    private final Keys keys;
    private final BackupInfo info;
    private final Map<String, byte[]> accounts = new TreeMap<>();
    private final Set<String> auditKeys = new HashSet<>();

    /**
     * @param records to store, by key. Admins come first, so that one of them can repeat an interrupted restore
     * @param gone the caller names of the backup's accounts that were removed, even if another account has the name now
     */
    record Merge(Map<String, byte[]> records, RestoredAccounts summary, Set<String> gone) {}

    AccountMerger(Keys keys, BackupInfo info) {
        this.keys = keys;
        this.info = info;
    }

    /** Call it with each record of the backup. */
    void note(String key, byte[] value) {
        if (StoredKinds.ACCOUNTS.nameOf(keys, key).isPresent()) {
            accounts.put(key, value);
        } else if (isAuditRecord(key)) {
            auditKeys.add(key);
        }
    }

    /** Whether the key is that of an audit record of a user or token. A restore must keep these for the next one. */
    boolean isAuditRecord(String key) {
        return key.startsWith(auditPrefix(Account.Kind.USER)) || key.startsWith(auditPrefix(Account.Kind.TOKEN));
    }

    private String auditPrefix(Account.Kind kind) {
        return keys.history() + kind.text() + "/";
    }

    /** Reads the target, which may throw {@link io.dkron.core.store.StoreException}. */
    Merge merge(Store target) {
        Map<String, Optional<Account>> present = new HashMap<>();
        StoredKinds.ACCOUNTS
                .entries(target, keys)
                .forEachRemaining(entry -> present.put(entry.key(), account(entry.key(), entry.value())));
        boolean isSource = isSource(target, present);
        Map<String, byte[]> records = new LinkedHashMap<>();
        List<String> added = new ArrayList<>();
        List<String> kept = new ArrayList<>();
        List<String> revoked = new ArrayList<>();
        Set<String> gone = new HashSet<>();
        for (String key : adminsFirst()) {
            Optional<Account> saved = account(key, accounts.get(key));
            Optional<String> name = saved.map(account -> account.id().callerName());
            if (present.containsKey(key)) {
                if (!saved.map(AccountMerger::access).equals(present.get(key).map(AccountMerger::access))) {
                    name.ifPresent(kept::add);
                }
                if (!saved.map(Account::created).equals(present.get(key).map(Account::created))) {
                    name.ifPresent(gone::add);
                }
            } else if (isSource || (saved.isPresent() && wasDeleted(target, saved.get()))) {
                name.ifPresent(revoked::add);
                name.ifPresent(gone::add);
            } else {
                records.put(key, accounts.get(key));
                name.ifPresent(added::add);
            }
        }
        return new Merge(records, new RestoredAccounts(added, kept, revoked), gone);
    }

    private List<String> adminsFirst() {
        return accounts.keySet().stream()
                .sorted(Comparator.comparing(key -> account(key, accounts.get(key))
                        .filter(account -> account.administers(info.taken()))
                        .isEmpty()))
                .toList();
    }

    private static List<Object> access(Account account) {
        return List.of(account.secret(), account.grants());
    }

    /**
     * Whether the backup was taken of this very store, which then had all its accounts, even if the audit records of their
     * removal have expired. The id is not enough: servers give theirs to an external store that was emptied.
     */
    private boolean isSource(Store target, Map<String, Optional<Account>> present) {
        Instant taken = info.taken();
        return present.values().stream()
                        .flatMap(Optional::stream)
                        .anyMatch(account -> account.created().isBefore(taken))
                && target.get(keys.leader())
                        .map(entry -> LeaderRecords.JSON.read(entry.value()).clusterId())
                        .filter(info.cluster()::equals)
                        .isPresent();
    }

    /** Whether the target has recorded a removal that the backup does not know. No clock has to be right for that. */
    private boolean wasDeleted(Store target, Account account) {
        String prefix =
                ChangeRecords.prefix(keys, new Change.Subject(account.kind().text(), account.name()));
        Entries changes = new Entries(target, prefix, "", PAGE);
        while (changes.hasNext()) {
            Entry entry = changes.next();
            if (!auditKeys.contains(entry.key())
                    && read(StoredKinds.HISTORY, entry.key(), entry.value())
                            .filter(change -> change.action().equals(Change.DELETED))
                            .isPresent()) {
                return true;
            }
        }
        return false;
    }

    private Optional<Account> account(String key, byte[] value) {
        return read(StoredKinds.ACCOUNTS, key, value);
    }

    /** The servers log any damage when they read the record. */
    private <T> Optional<T> read(StoredKind<T> kind, String key, byte[] value) {
        return kind.nameOf(keys, key).flatMap(name -> kind.read(name, value, damage -> {}));
    }
}
