package io.dkron.server.backup;

import io.dkron.core.backup.BackupException;
import io.dkron.core.backup.BackupScope;
import io.dkron.core.backup.BackupWriter;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CopyMarker;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;

/**
 * Writes the state of a store at one commit, while others follow. For one use.
 *
 * <p>Not every store can read a snapshot, so the pages of a scan are from different commits. But the scan only sees
 * commits between the leader record before it and the one after it. All of these are written too, and override the
 * scan. Leader records number the commits without gaps, which proves that none is missing.
 */
final class BackupScan {
    /** How long the commits that are in the store may take to reach this server. */
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(30);

    private final Store store;
    private final BackupScope scope;
    private final CommitFeed.Subscription commits;
    private LeaderRecord reached;

    /** @param commits must be subscribed before this reads the leader record */
    BackupScan(Store store, BackupScope scope, CommitFeed.Subscription commits) {
        this.store = store;
        this.scope = scope;
        this.commits = commits;
        this.reached = leader();
        store.get(scope.keys().copying()).ifPresent(marker -> {
            throw failure(CopyMarker.problem(marker.value()));
        });
    }

    /** @throws BackupException if the backup stays incomplete; the file then says why */
    void write(OutputStream out, String version, InstantSource clock) throws IOException {
        try (BackupWriter writer = new BackupWriter(out, version, reached.clusterId())) {
            try {
                scan(writer);
                writer.finish(reached, clock.instant());
            } catch (BackupException | StoreException e) {
                writer.abort(String.valueOf(e.getMessage()));
                throw new BackupException(BackupException.Reason.UNAVAILABLE, e.getMessage(), e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the node is shutting down");
            }
        }
    }

    private void scan(BackupWriter writer) throws IOException, InterruptedException {
        for (Entry entry : scope.scan(store)) {
            if (scope.includes(entry.key())) {
                writer.record(scope.relative(entry.key()), entry.value());
            }
            for (Optional<Batch> next = commits.poll(Duration.ZERO);
                    next.isPresent();
                    next = commits.poll(Duration.ZERO)) {
                add(next.get(), writer);
            }
        }
        LeaderRecord last = leader();
        if (last.term() != reached.term()) {
            throw failure("the leader changed");
        }
        if (last.position() < reached.position()) {
            throw failure("an outdated replica of the store answered");
        }
        while (reached.position() < last.position()) {
            add(commits.poll(COMMIT_TIMEOUT).orElseThrow(() -> failure("this server is behind the leader")), writer);
        }
    }

    private void add(Batch batch, BackupWriter writer) throws IOException {
        LeaderRecord commit = batch.writes()
                .getOrDefault(scope.keys().leader(), Optional.empty())
                .map(LeaderRecords.JSON::read)
                .orElseThrow(() -> failure("another program wrote to the store"));
        if (commit.position() <= reached.position()) {
            return; // it reached this server late, but was in the store before the scan began
        }
        if (commit.position() != reached.position() + 1) {
            throw failure(commit.term() == reached.term() ? "this server missed a commit" : "the leader changed");
        }
        for (Map.Entry<String, Optional<byte[]>> write : batch.writes().entrySet()) {
            if (scope.includes(write.getKey())) {
                writer.change(scope.relative(write.getKey()), write.getValue());
            }
        }
        reached = commit;
    }

    private LeaderRecord leader() {
        return store.get(scope.keys().leader())
                .map(entry -> LeaderRecords.JSON.read(entry.value()))
                .orElseThrow(() -> failure("no server has led yet"));
    }

    private static BackupException failure(String reason) {
        return new BackupException(BackupException.Reason.UNAVAILABLE, reason);
    }
}
