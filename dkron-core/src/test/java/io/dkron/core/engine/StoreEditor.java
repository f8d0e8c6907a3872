package io.dkron.core.engine;

import io.dkron.core.access.Origin;
import io.dkron.core.backup.BackupArchive;
import io.dkron.core.backup.BackupScope;
import io.dkron.core.backup.Backups;
import io.dkron.core.backup.RestoreOptions;
import io.dkron.core.backup.RestorePlan;
import io.dkron.core.backup.StoreRestorer;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Changes the store of a {@link Bench} as other parts of a server, or servers of the previous release, would. */
record StoreEditor(Bench bench) {
    /** The folders below {@code _dkron/} that the previous release writes. */
    private static final Set<String> RELEASED = Set.of("""
            access apps backfill-plans backfills calendars chain-runs chain-steps copying cordons days declarations
            deliveries history hourly hours join-holds joins leader open-chain-runs orphans outbox paused pending
            periods pools purges quarantine queue requests restored running-tasks secrets superseded suspensions
            tallies task-index task-partitions task-payloads task-totals tasks todo""".split("\\s+"));

    private static final Pattern NEWER_FIELDS =
            Pattern.compile(",\"unit\":\\{[^}]*}|\"unit\":\\{[^}]*},?|,?\"used\":\\[\\[.*?]]");

    /** Keeps the newest chain run, and the newest that did not succeed. */
    void expireChainRuns() {
        ChainRunRepository chains = new ChainRunRepository(bench.store, keys());
        List<ChainRun> ended = chains.list("", Integer.MAX_VALUE)
                .filter(run -> run.finishedAt().isPresent())
                .sorted(Comparator.comparing(ChainRun::startedAt).reversed())
                .toList();
        Set<ChainRun> kept = new HashSet<>(ended.stream().limit(1).toList());
        ended.stream()
                .filter(run -> run.state() != ChainRun.State.SUCCESS)
                .limit(1)
                .forEach(kept::add);
        deleteChainRuns(run -> run.finishedAt().isPresent() && !kept.contains(run));
    }

    void deleteChainRuns(Predicate<ChainRun> wanted) {
        ChainRunRepository chains = new ChainRunRepository(bench.store, keys());
        chains.list("", Integer.MAX_VALUE).filter(wanted).toList().forEach(run -> {
            Batch batch = new Batch().delete(StoredKinds.CHAIN_RUNS.key(keys(), run.id()));
            chains.steps(run)
                    .forEach(step ->
                            batch.delete(StoredKinds.CHAIN_STEPS.key(keys(), ChainRunIds.step(run.id(), step.job()))));
            commit(batch);
        });
    }

    void backUpAndRestore() {
        BackupScope scope = new BackupScope(keys());
        Map<String, byte[]> records = new TreeMap<>();
        scope.scan(bench.store).forEach(entry -> {
            if (scope.includes(entry.key())) {
                records.put(scope.relative(entry.key()), entry.value());
            }
        });
        byte[] leader = bench.store.get(keys().leader()).orElseThrow().value();
        byte[] file = Backups.file(records, LeaderRecords.JSON.read(leader), bench.now);
        try {
            RestorePlan plan = new RestorePlan(
                    new BackupArchive(() -> new ByteArrayInputStream(file), 0),
                    "dkron",
                    bench.store.limits(),
                    Long.MAX_VALUE);
            RestoreOptions options =
                    new RestoreOptions(true, false, false, false, new Origin("root", "password", "", ""));
            new StoreRestorer(bench.store, plan, options, () -> bench.now)
                    .run(Claim.of("node1", MissedFirings.Reason.DOWN), () -> "restore " + bench.now);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        bench.restart(MissedFirings.Reason.DOWN);
    }

    /**
     * Such a leader leaves the keys that it does not know as they are, and drops such fields from the records that it writes. A
     * leader of this version follows it.
     */
    void asPreviousRelease(Runnable events) {
        Map<String, byte[]> before = newerRecords();
        Map<String, Long> versions = new HashMap<>();
        new BackupScope(keys()).scan(bench.store).forEach(entry -> versions.put(entry.key(), entry.version()));
        bench.restart(MissedFirings.Reason.NO_LEADER);
        events.run();
        newerRecords().keySet().forEach(key -> commit(new Batch().delete(key)));
        for (Entry entry : new BackupScope(keys()).scan(bench.store)) {
            String value = new String(entry.value(), StandardCharsets.UTF_8);
            String older = NEWER_FIELDS.matcher(value).replaceAll("");
            if (versions.getOrDefault(entry.key(), -1L) != entry.version() && !older.equals(value)) {
                commit(new Batch().put(entry.key(), older.getBytes(StandardCharsets.UTF_8)));
            }
        }
        before.forEach((key, value) -> commit(new Batch().put(key, value)));
        bench.restart(MissedFirings.Reason.NO_LEADER);
    }

    /** Takes the store back to format 5, which has no day records, and lets a leader migrate it. */
    void migrateFromFormat5() {
        Batch batch = new Batch();
        StoredKinds.OUTCOMES.entries(bench.store, keys()).forEachRemaining(entry -> {
            if (entry.key().contains("/day-")) {
                batch.delete(entry.key());
            }
        });
        LeaderRecord leader = LeaderRecords.JSON.read(
                bench.store.get(keys().leader()).orElseThrow().value());
        commit(batch.put(keys().leader(), LeaderRecords.JSON.write(leader.with(StoreFormat.parse("queues,tasks")))));
        bench.restart(MissedFirings.Reason.NO_LEADER);
    }

    private Map<String, byte[]> newerRecords() {
        BackupScope scope = new BackupScope(keys());
        Map<String, byte[]> records = new TreeMap<>();
        scope.scan(bench.store).forEach(entry -> {
            String[] path = scope.relative(entry.key()).split("/", -1);
            if (path[0].equals("_dkron") && !RELEASED.contains(path[1])) {
                records.put(entry.key(), entry.value());
            }
        });
        return records;
    }

    private Keys keys() {
        return bench.layout.keys();
    }

    void commit(Batch batch) {
        if (!(bench.store.commit(batch) instanceof CommitResult.Committed)) {
            throw new AssertionError("not stored: " + batch);
        }
    }
}
