package io.dkron.core.upkeep;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchPacker;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.CopyMarker;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Copies a keyspace to another one, on any backends. No server may use either of them meanwhile: on the target no
 * server can lead before the copy is finished, and if the source changes, the copy fails. The progress is stored in the
 * target, so a repeated copy continues where the last one was interrupted. At the end, source and target are compared.
 * The target gets a higher term, so that orders of the source's last leader are refused (protocol P1, P21).
 */
public final class StoreCopy {
    private static final int PAGE = 100; // outputs can be 256 KB each

    private final Store source;
    private final Keys from;
    private final Store target;
    private final Layout to;
    private final ValueFitter fitter;
    private final Consumer<Progress> listener;
    private final Instant now;
    private Mark mark = new Mark("", Batch.ABSENT);
    private String lastPacked = "";
    private long copied;
    private long bytes;

    /** The keys and bytes that this run has copied so far. */
    public record Progress(long keys, long bytes) {}

    /** The result of a copy. */
    public sealed interface Result {
        /**
         * The copy is complete and equal to the source.
         *
         * @param keys number of keys in the target
         * @param copied number of keys that this run copied
         */
        record Done(long keys, long copied) implements Result {}

        /** The copy is incomplete, but can be continued by another run. The reason also says what to do. */
        record Failed(String reason) implements Result {}
    }

    /** Ends the copy with a reason. */
    private static final class FailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        FailedException(String message) {
            super(message);
        }
    }

    private StoreCopy(
            Store source,
            String sourceKeyspace,
            Store target,
            String keyspace,
            Instant now,
            Consumer<Progress> listener) {
        this.source = Objects.requireNonNull(source, "source");
        this.from = new Keys(sourceKeyspace);
        this.target = Objects.requireNonNull(target, "target");
        this.to = Layout.json(keyspace);
        this.fitter = new ValueFitter(to, target.limits());
        this.now = Objects.requireNonNull(now, "now");
        this.listener = Objects.requireNonNull(listener, "listener");
    }

    /**
     * Copies a keyspace, or continues an interrupted copy.
     *
     * @param now the time for the target's leader record
     * @param listener called after each commit
     */
    public static Result run(
            Store source,
            String sourceKeyspace,
            Store target,
            String targetKeyspace,
            Instant now,
            Consumer<Progress> listener) {
        try {
            return new StoreCopy(source, sourceKeyspace, target, targetKeyspace, now, listener).run();
        } catch (FailedException | StoreException e) {
            return new Result.Failed(e.getMessage());
        }
    }

    private Result run() {
        Optional<LeaderRecord> before = leader(source, from);
        String origin = before.map(LeaderRecord::clusterId).orElse("none");
        source.get(from.copying()).ifPresent(marker -> {
            throw new FailedException("the source is incomplete: " + CopyMarker.problem(marker.value()));
        });
        mark = begin(origin);
        copy(origin);
        if (!leader(source, from).equals(before)) {
            throw new FailedException("the source changed during the copy: stop its servers, then copy again");
        }
        long keys = compare();
        finish(before);
        return new Result.Done(keys, copied);
    }

    /** The last copied key, and the version of the record that contains it. */
    private record Mark(String after, long version) {}

    private Mark begin(String origin) {
        Optional<Entry> found = target.get(to.keys().copying());
        if (found.isPresent()) {
            String[] lines = new String(found.get().value(), UTF_8).split("\n", 2);
            if (!lines[0].equals(origin)) {
                throw new FailedException("the target contains an unfinished copy of another source (" + lines[0]
                        + "): finish that copy, or empty the target's keyspace");
            }
            return new Mark(lines.length > 1 ? lines[1] : "", found.get().version());
        }
        if (new Entries(target, to.keys().root(), "", PAGE).hasNext()) {
            throw new FailedException("the target's keyspace is not empty: empty it, or choose another one");
        }
        return new Mark("", committed(marked(new Batch(), origin, "")));
    }

    private Batch marked(Batch batch, String origin, String after) {
        return batch.expect(to.keys().copying(), mark.version())
                .put(to.keys().copying(), (origin + "\n" + after).getBytes(UTF_8));
    }

    private void copy(String origin) {
        BatchPacker packer = new BatchPacker(target.limits(), (batch, size) -> write(batch, size, origin));
        new Entries(source, from.root(), mark.after(), PAGE).forEachRemaining(entry -> {
            if (copies(entry.key())) {
                String key = moved(entry.key());
                packer.put(key, fitter.fit(key, entry.value()));
                lastPacked = entry.key();
            }
        });
        packer.flush();
    }

    private void write(Batch batch, int size, String origin) {
        long keys = batch.writes().size();
        mark = new Mark(lastPacked, committed(marked(batch, origin, lastPacked)));
        copied += keys;
        bytes += size;
        listener.accept(new Progress(copied, bytes));
    }

    /** Compares source and target. @return the number of keys */
    private long compare() {
        Entries here = new Entries(source, from.root(), "", PAGE);
        Entries there = new Entries(target, to.keys().root(), "", PAGE);
        long keys = 0;
        while (true) {
            Optional<Entry> wanted = next(here, this::copies);
            Optional<Entry> found = next(there, key -> !key.equals(to.keys().copying()));
            if (wanted.isEmpty() && found.isEmpty()) {
                return keys;
            }
            Optional<String> key = wanted.map(e -> moved(e.key()));
            if (!key.equals(found.map(Entry::key))) {
                throw new FailedException("source and target differ: the target has "
                        + found.map(Entry::key).orElse("no key") + " instead of " + key.orElse("no key")
                        + "; empty it, then copy again");
            }
            if (!Arrays.equals(
                    fitter.fit(key.orElseThrow(), wanted.orElseThrow().value()),
                    found.orElseThrow().value())) {
                throw new FailedException(
                        "source and target differ in " + key.orElseThrow() + ": empty the target, then copy again");
            }
            keys++;
        }
    }

    private static Optional<Entry> next(Entries entries, java.util.function.Predicate<String> counts) {
        while (entries.hasNext()) {
            Entry entry = entries.next();
            if (counts.test(entry.key())) {
                return Optional.of(entry);
            }
        }
        return Optional.empty();
    }

    private void finish(Optional<LeaderRecord> before) {
        Batch batch = new Batch()
                .expect(to.keys().copying(), mark.version())
                .delete(to.keys().copying());
        before.ifPresent(record -> batch.expect(to.keys().leader(), Batch.ABSENT)
                .put(
                        to.keys().leader(),
                        LeaderRecords.JSON.write(record.succeeded(record.node(), LeaderRecord.NOBODY, now))));
        committed(batch);
    }

    private long committed(Batch batch) {
        return switch (target.commit(batch)) {
            case CommitResult.Committed(long version) -> version;
            case CommitResult.Refused(String key, long _) ->
                throw new FailedException("another process changed the target (" + key + "): stop it, then copy again");
            case CommitResult.Failed(String reason) ->
                throw new FailedException("the target cannot be written: " + reason);
            case CommitResult.Unknown(String reason) ->
                throw new FailedException("the target did not respond: " + reason + "; copy again to continue");
        };
    }

    private static Optional<LeaderRecord> leader(Store store, Keys keys) {
        return store.get(keys.leader()).map(entry -> LeaderRecords.JSON.read(entry.value()));
    }

    /** Whether to copy this key. Keys of later versions are copied; the leader record and locks of Dkron 1.x are not. */
    private boolean copies(String key) {
        String rest = key.substring(from.root().length());
        return StoredKinds.ownerOf(from, key)
                        .filter(kind -> kind.scope() == StoredKind.Scope.STORE_LOCAL)
                        .isEmpty()
                && !rest.equals("leader")
                && !rest.startsWith("leader/")
                && !rest.startsWith("leader___lock")
                && !rest.startsWith("job_locks/");
    }

    private String moved(String key) {
        return to.keys().root() + key.substring(from.root().length());
    }
}
