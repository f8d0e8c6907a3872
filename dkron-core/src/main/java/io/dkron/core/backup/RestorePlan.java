package io.dkron.core.backup;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.leader.TakeoverAttempt;
import io.dkron.core.job.Footprint;
import io.dkron.core.job.Job;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.secret.Secret;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Limits;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import io.dkron.core.upkeep.ValueFitter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The records that a backup becomes in one store. Creating the plan checks all of them against that store's limits and
 * the memory, so that a restore does not fail halfway. Records are copied unchanged, even damaged ones, except for
 * {@link UnfinishedRuns}, {@link InterruptedDays} and what the {@link ValueFitter} cuts.
 */
public final class RestorePlan {
    private final BackupArchive archive;
    private final Layout layout;
    private final BackupScope scope;
    private final Limits limits;
    private final ValueFitter fitter;
    private final UnfinishedRuns unfinished;
    private final DroppedWorkCounter dropped = new DroppedWorkCounter();
    private final InterruptedDays interrupted = new InterruptedDays();
    private final Map<String, Long> counts = new HashMap<>();
    private final Map<String, Long> executionsByJob = new HashMap<>();
    private final Set<String> jobs = new HashSet<>();
    private final List<Secret> secrets = new ArrayList<>();
    private final AccountMerger accounts;
    private long footprint;

    /**
     * Reads the backup once.
     *
     * @param limits of the target
     * @param jobsHeap how many bytes of memory all jobs together may take
     * @throws BackupException if something does not fit
     */
    public RestorePlan(BackupArchive archive, String keyspace, Limits limits, long jobsHeap) throws IOException {
        this.archive = archive;
        this.layout = Layout.json(keyspace);
        this.scope = new BackupScope(layout.keys());
        this.limits = limits;
        this.fitter = new ValueFitter(layout, limits);
        this.unfinished = new UnfinishedRuns(archive.info().taken());
        this.accounts = new AccountMerger(layout.keys(), archive.info());
        forEachIncluded(this::inspect);
        if (footprint > jobsHeap) {
            throw tooLarge("the jobs of the backup count as " + (footprint >> 20) + " MB of memory, more than the "
                    + (jobsHeap >> 20) + " MB that this server has for them: " + Footprint.remedy(footprint));
        }
        unfinished.unrecorded().forEach(run -> executionsByJob.merge(run.job().value(), 1L, Long::sum));
        executionsByJob.keySet().retainAll(jobs);
        executionsByJob.values().forEach(count -> counts.merge(StoredKinds.EXECUTIONS.name(), count, Long::sum));
    }

    private void forEachIncluded(BiConsumer<String, byte[]> records) throws IOException {
        archive.forEach((path, value) -> {
            String key = scope.absolute(path);
            if (scope.includes(key)) {
                records.accept(key, value);
            }
        });
    }

    private void inspect(String key, byte[] value) {
        if (!scope.isUserData(key)) {
            read(StoredKinds.REMAINING_WORK, key, value).orElse(List.of()).forEach(unfinished::note);
            read(StoredKinds.BACKFILLS, key, value).ifPresent(dropped::note);
            read(StoredKinds.OPEN_CHAIN_RUNS, key, value).ifPresent(run -> {
                dropped.note(run);
                interrupted.note(run);
            });
            return;
        }
        fit(key, value);
        if (scope.is(StoredKinds.EXECUTIONS, key)) {
            executionsByJob.merge(jobOfExecution(key), 1L, Long::sum);
            read(StoredKinds.EXECUTIONS, key, value).ifPresent(execution -> {
                unfinished.note(execution);
                dropped.note(execution);
            });
            return;
        }
        counts.merge(scope.kindOf(key).map(StoredKind::name).orElse("other"), 1L, Long::sum);
        StoredKinds.JOBS.nameOf(layout.keys(), key).ifPresent(jobs::add);
        read(StoredKinds.JOBS, key, value).ifPresent(this::inspect);
        read(StoredKinds.QUEUED_RUNS, key, value).ifPresent(dropped::note);
        read(StoredKinds.TASK_TOTALS, key, value).ifPresent(dropped::note);
        read(StoredKinds.SECRETS, key, value).ifPresent(secrets::add);
        accounts.note(key, value);
    }

    private void inspect(Job job) {
        footprint += Footprint.of(job.definition());
        interrupted.note(job);
        if (TakeoverAttempt.ignores(job, layout, limits)) {
            throw tooLarge("the job " + job.name() + " is too large for this store: make it smaller and take another"
                    + " backup, or choose another backend");
        }
    }

    private byte[] fit(String key, byte[] value) {
        try {
            return fitter.fit(key, value);
        } catch (StoreException e) {
            throw tooLarge(e.getMessage());
        }
    }

    /** Empty if the record is of another kind, or damaged. The servers log the damage when they read it. */
    private <T> Optional<T> read(StoredKind<T> kind, String key, byte[] value) {
        return kind.nameOf(layout.keys(), key).flatMap(name -> kind.read(name, value, damage -> {}));
    }

    private String jobOfExecution(String key) {
        String name = key.substring(layout.keys().executions().length());
        return name.substring(0, Math.max(0, name.lastIndexOf('/')));
    }

    private static BackupException tooLarge(String message) {
        return new BackupException(BackupException.Reason.TOO_LARGE, message);
    }

    public BackupInfo info() {
        return archive.info();
    }

    /** The secrets of the backup, sealed. */
    public List<Secret> secrets() {
        return List.copyOf(secrets);
    }

    /** @param target before the restore; reading it may throw {@link StoreException} */
    public RestoreSummary summary(Store target, List<String> lockedSecrets) {
        AccountMerger.Merge merge = accounts.merge(target);
        Map<String, Long> stored = new HashMap<>(counts);
        stored.computeIfPresent(StoredKinds.ACCOUNTS.name(), (kind, all) ->
                (long) merge.records().size());
        return new RestoreSummary(
                info().taken(),
                info().cluster(),
                stored,
                unfinished.count(),
                dropped.list(target, layout.keys()),
                dropped.heldTasks(),
                lockedSecrets,
                merge.summary());
    }

    BackupScope scope() {
        return scope;
    }

    AccountMerger accounts() {
        return accounts;
    }

    /**
     * Reads the backup again, and passes on all records to store, except for the accounts.
     *
     * @param gone callers that secrets must not name any more
     */
    void forEachRecord(Set<String> gone, BiConsumer<String, byte[]> records) throws IOException {
        BiConsumer<String, byte[]> fitted = (key, value) -> {
            // Executions of deleted jobs only waited for a purge or for a notification.
            if (!scope.is(StoredKinds.EXECUTIONS, key) || jobs.contains(jobOfExecution(key))) {
                records.accept(key, fit(key, value));
            }
        };
        forEachIncluded((key, value) -> {
            if (scope.isUserData(key) && !scope.is(StoredKinds.ACCOUNTS, key)) {
                fitted.accept(key, converted(key, value, gone));
            }
        });
        unfinished
                .unrecorded()
                .forEach(run ->
                        fitted.accept(layout.keys().execution(run.job(), run.id()), StoredKinds.EXECUTIONS.write(run)));
        interrupted
                .records()
                .forEach((name, day) ->
                        fitted.accept(StoredKinds.OUTCOMES.key(layout.keys(), name), StoredKinds.OUTCOMES.write(day)));
        if (!unfinished.deletions().isEmpty()) {
            records.accept(layout.keys().todo(), StoredKinds.REMAINING_WORK.write(unfinished.deletions()));
        }
    }

    private byte[] converted(String key, byte[] value, Set<String> gone) {
        return read(StoredKinds.EXECUTIONS, key, value)
                .flatMap(unfinished::ended)
                .map(StoredKinds.EXECUTIONS::write)
                .or(() -> read(StoredKinds.JOBS, key, value)
                        .flatMap(unfinished::counted)
                        .map(StoredKinds.JOBS::write))
                .or(() -> read(StoredKinds.SECRETS, key, value)
                        .filter(secret -> !Collections.disjoint(secret.callers(), gone))
                        .map(secret -> StoredKinds.SECRETS.write(secret.without(gone))))
                .orElse(value);
    }
}
