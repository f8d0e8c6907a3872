package io.dkron.connectors.embedded;

import io.dkron.connectors.embedded.GroupCommit.Pending;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.ConvertibleStore;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Keys;
import io.dkron.core.store.LocalStore;
import io.dkron.core.store.Page;
import io.dkron.core.store.StoreClient;
import io.dkron.core.store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Stores data on this machine, in one of the {@linkplain EngineType engines}. Each batch gets the next index, which is part of its transaction.
 * Callers that commit at the same time share one disk commit, each with its own preconditions and result. The version
 * of a key is the index of the batch that put it, so no version is ever used twice.
 *
 * <p>If the disk fails, the current group of batches is discarded. The file is opened again as soon as the disk works.
 * If forcing the file failed, the outcome of the group is unknown until then: opening the file trusts only what is
 * known to be on disk, and writes the rest again ({@link FileRewriter}).
 *
 * <p>Safe for use by many threads. The file belongs to one process at a time.
 */
public final class EmbeddedStore implements LocalStore, StoreClient, ConvertibleStore {
    private static final System.Logger LOG = System.getLogger(EmbeddedStore.class.getName());
    private static final long TELL_EVERY_NANOS = Duration.ofMinutes(1).toNanos();
    /**
     * The size at which a page ends, in bytes. Outputs are large, and a few requests at the same time must not fill the
     * memory.
     */
    private static final long PAGE_BYTES = 4 << 20;

    private static final long FORCE_EVERY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long SHRINK_PAUSE_NANOS = Duration.ofMinutes(10).toNanos();

    /** The size at which deferred changes are committed. More would outgrow the buffer that MVStore reuses. */
    private static final long MAX_DEFERRED_BYTES = 2 << 20;

    private final StoreDirectory directory;
    private final boolean fsync;
    private final long maxDeferredBytes;
    private final CurrentFile file;
    private final GroupCommit commits;
    private final DamageChecker checker;
    private final Object writing = new Object();
    private String told = "";
    private long toldAt;
    private long lastForce = System.nanoTime();
    private boolean needsForce;
    private long shrinkAfter = System.nanoTime();

    private EmbeddedStore(StoreDirectory directory, boolean fsync, Duration longestWait, long maxDeferredBytes) {
        this.directory = directory;
        this.maxDeferredBytes = maxDeferredBytes;
        this.file = new CurrentFile(directory);
        this.fsync = fsync;
        this.commits = new GroupCommit(this::write, longestWait);
        this.checker = new DamageChecker(directory, System.nanoTime());
    }

    /**
     * Opens the store in a folder, or creates it.
     *
     * @param folder created, accessible only to its owner, if it does not exist
     * @param fsync whether each commit is forced to disk before it is acknowledged. Without it, a failure of the
     *     machine can lose the last second; a killed process never loses anything
     * @param longestWait time after which a commit that waits for others fails
     * @param preferred the engine of a new store, if it works on this machine; an existing store keeps its own
     * @throws StoreException if it is in use, damaged or cannot be written; the message names the file and what to do
     */
    public static EmbeddedStore open(Path folder, boolean fsync, Duration longestWait, EngineType preferred) {
        return open(new StoreDirectory(folder, preferred, fsync), fsync, longestWait, MAX_DEFERRED_BYTES);
    }

    /** The same, with MVStore for a new store. */
    public static EmbeddedStore open(Path folder, boolean fsync, Duration longestWait) {
        return open(folder, fsync, longestWait, EngineType.MVSTORE);
    }

    static EmbeddedStore open(Path folder, boolean fsync, Duration longestWait, long maxDeferredBytes) {
        return open(new StoreDirectory(folder, EngineType.MVSTORE, fsync), fsync, longestWait, maxDeferredBytes);
    }

    private static EmbeddedStore open(
            StoreDirectory directory, boolean fsync, Duration longestWait, long maxDeferredBytes) {
        EmbeddedStore store = new EmbeddedStore(directory, fsync, longestWait, maxDeferredBytes);
        LOG.log(
                System.Logger.Level.INFO,
                "store opened file={0} applied={1} bytes={2} engine={3}",
                store.directory.file(),
                Long.toString(store.applied()),
                Long.toString(store.size()),
                store.engine());
        return store;
    }

    @Override
    public Optional<Entry> get(String key) {
        Keys.check(key);
        return file.reading(f -> f.get(key)).map(value -> new Entry(key, value.bytes(), value.version()));
    }

    @Override
    public Page list(String prefix, String after, int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit must be at least 1, not " + limit);
        }
        String from = KeyType.compareKeys(prefix, after) > 0 ? prefix : after;
        return file.reading(f -> {
            PageInMaking page = new PageInMaking(limit);
            f.scan(
                    prefix,
                    from,
                    (key, value) -> key.equals(after) || page.add(new Entry(key, value.bytes(), value.version())));
            return page.made();
        });
    }

    /** Collects entries until it has enough of them, or enough bytes. */
    private static final class PageInMaking {
        private final int limit;
        private final List<Entry> entries = new ArrayList<>();
        private long bytes;
        private boolean more;

        private PageInMaking(int limit) {
            this.limit = limit;
        }

        /** @return false if it was full */
        private boolean add(Entry entry) {
            more = entries.size() == limit || bytes >= PAGE_BYTES;
            if (!more) {
                entries.add(entry);
                bytes += entry.value().length;
            }
            return !more;
        }

        private Page made() {
            return new Page(entries, more);
        }
    }

    @Override
    public CommitResult commit(Batch batch) {
        return submit(batch, OptionalLong.empty());
    }

    /**
     * Like {@link #commit}, but for batches of a log, with their indexes there. The log is forced to disk, so they
     * wait in the {@link RedoFile} for a {@link #checkpoint}, or until there are many. A refused batch takes its index too.
     */
    @Override
    public List<LocalStore.Settled> apply(long first, List<Batch> batches) {
        List<Pending> pending = new ArrayList<>(batches.size());
        for (int i = 0; i < batches.size(); i++) {
            checkKeys(batches.get(i));
            pending.add(new Pending(batches.get(i), OptionalLong.of(first + i)));
        }
        commits.submitAll(pending);
        return pending.stream()
                .map(p -> new LocalStore.Settled(p.outcome(), p.hash()))
                .toList();
    }

    @Override
    public long applied() {
        return file.reading(StoreEngine::applied).index();
    }

    @Override
    public long hash() {
        return file.reading(StoreEngine::applied).hash();
    }

    @Override
    public LocalStore.Position position() {
        Applied now = file.reading(StoreEngine::applied);
        return new LocalStore.Position(now.index(), now.hash());
    }

    @Override
    public void sync() {
        synchronized (writing) {
            StoreEngine current = file.usable();
            try {
                force(current);
            } catch (RuntimeException e) {
                throw new StoreException(unforced(current, e), e);
            }
            directory.acknowledged(current.applied());
        }
    }

    @Override
    public void checkpoint() {
        synchronized (writing) {
            if (needsForce && System.nanoTime() - lastForce > FORCE_EVERY_NANOS) {
                sync();
                compact(file.usable(), true);
            }
            if (System.nanoTime() - shrinkAfter >= 0 && file.reading(StoreEngine::needsShrinking)) {
                shrink();
            }
        }
        checkFiles(System.nanoTime());
    }

    void checkFiles(long now) {
        checker.stepIfDue(file.usable(), now);
    }

    @Override
    public Optional<String> damage() {
        return directory.damage().map(StoreException::getMessage);
    }

    private void shrink() {
        if (needsForce) {
            sync();
        }
        StoreEngine current = file.usable();
        try {
            current.shrinkSome();
        } catch (RuntimeException e) { // the batches are safe; the next use opens the file again, which reads all of it
            shrinkAfter = System.nanoTime() + SHRINK_PAUSE_NANOS;
            compactionFailed(current, e);
        }
    }

    @Override
    public void probe() {
        directory.probe();
        sync();
    }

    @Override
    public LocalStore.Position writeImage(OutputStream out) throws IOException {
        try {
            return StoreImage.write(file.usable(), out);
        } catch (RuntimeException e) {
            throw directory.explain(e);
        }
    }

    @Override
    public Replacement receive(InputStream image) throws IOException {
        Path fetched = directory.fetched();
        StoreEngine current = file.usable();
        LocalStore.Position position = StoreImage.read(
                image, directory, current.type(), current.applied().storeId());
        return new Replacement() {
            @Override
            public LocalStore.Position position() {
                return position;
            }

            @Override
            public void putInPlace() throws IOException {
                swap(fetched, position);
            }
        };
    }

    private void swap(Path fetched, LocalStore.Position position) throws IOException {
        synchronized (writing) {
            file.replaceBy(fetched);
        }
        LOG.log(
                System.Logger.Level.INFO,
                "store replaced file={0} applied={1} bytes={2}",
                directory.file(),
                Long.toString(position.index()),
                Long.toString(size()));
    }

    @Override
    public String engine() {
        return file.reading(StoreEngine::type).text();
    }

    @Override
    public void convert(String engine) {
        EngineType wanted = EngineType.named(engine)
                .orElseThrow(() -> new StoreException("engine " + engine + ": must be mvstore or rocksdb"));
        synchronized (writing) {
            try {
                if (file.usable().type() != wanted) {
                    sync(); // the redo file is deleted before the switch
                    StoreConverter.copy(file.usable(), wanted, directory);
                    swap(directory.fetched(), position());
                    sync();
                }
            } catch (IOException | RuntimeException e) {
                throw directory.explain(e);
            } finally {
                directory.deleteUnused();
            }
        }
    }

    @Override
    public Health health() {
        try {
            file.reading(StoreEngine::applied);
            return Health.UP;
        } catch (StoreException e) {
            return Health.down(e.getMessage());
        }
    }

    @Override
    public long size() {
        return file.reading(StoreEngine::size);
    }

    @Override
    public long liveSize() {
        return file.reading(StoreEngine::liveBytes);
    }

    @Override
    public void close() {
        synchronized (writing) { // closing commits, and must not catch half of a batch
            file.close();
        }
    }

    private CommitResult submit(Batch batch, OptionalLong index) {
        checkKeys(batch);
        return commits.submit(new Pending(batch, index));
    }

    private void write(List<Pending> group) {
        synchronized (writing) {
            settle(group);
        }
    }

    /** Applies a group in order, writes it once, then shows it to readers and answers the callers. */
    private void settle(List<Pending> group) {
        StoreEngine current;
        try {
            current = file.usable();
        } catch (StoreException e) {
            settleAll(group, new CommitResult.Failed(e.getMessage()));
            return;
        }
        GroupWrite write = new GroupWrite(current);
        boolean logged = group.stream().allMatch(pending -> pending.index().isPresent());
        boolean committed;
        try {
            group.forEach(write::apply);
            committed = write.isChanged() && commitOrDefer(current, write, logged);
        } catch (RuntimeException | OutOfMemoryError e) {
            settleAll(group, recovered(current, write, e));
            return;
        }
        // A commit is also forced once a second, since only that frees the space of earlier ones.
        boolean force = committed && (fsync && !logged || System.nanoTime() - lastForce > FORCE_EVERY_NANOS);
        if (force && !forced(current, group)) {
            return;
        }
        current.publish(write.applied());
        if (force) {
            directory.acknowledged(write.applied());
        }
        write.settle();
        if (committed) {
            compact(current, force);
        }
    }

    /** @return whether it was committed */
    private boolean commitOrDefer(StoreEngine current, GroupWrite write, boolean logged) {
        needsForce = true;
        if (logged && current.uncommittedBytes() < maxDeferredBytes) {
            current.defer(write.applied(), write.changes());
            return false;
        }
        current.commit(write.applied());
        return true;
    }

    private void force(StoreEngine current) {
        current.force();
        lastForce = System.nanoTime();
        needsForce = false;
    }

    private boolean forced(StoreEngine current, List<Pending> group) {
        try {
            force(current);
            return true;
        } catch (RuntimeException e) {
            settleAll(group, new CommitResult.Unknown(unforced(current, e)));
            return false;
        }
    }

    /** Closes the file, since it is unknown what is on disk. The next use opens it again. */
    private String unforced(StoreEngine current, RuntimeException e) {
        String what = directory
                .explainDamage(e)
                .orElseGet(() -> directory.file() + ": could not be forced to the disk (" + reason(e) + ")");
        tell(what, e);
        current.abandon();
        return what;
    }

    /** Logs the same failure only once a minute, since a full disk fails every few seconds. */
    private void tell(String what, Throwable failure) {
        long now = System.nanoTime();
        boolean again = what.equals(told) && now - toldAt < TELL_EVERY_NANOS;
        if (!again) {
            told = what;
            toldAt = now;
        }
        LOG.log(
                again ? System.Logger.Level.DEBUG : System.Logger.Level.ERROR,
                "store commit failed reason=" + what,
                failure);
    }

    /**
     * The result of a group whose commit failed. Opening the file again shows it, since that contains all of the group
     * or nothing.
     */
    private CommitResult recovered(StoreEngine current, GroupWrite write, Throwable failure) {
        Optional<String> damage = directory.explainDamage(failure);
        String what = damage.orElseGet(() -> directory.file() + ": could not be written (" + reason(failure) + ")");
        tell(what, failure);
        current.abandon();
        try {
            StoreEngine reopened = file.usable();
            return reopened.applied().index() < write.applied().index() || !write.isChanged()
                    ? new CommitResult.Failed(
                            damage.orElse(what + "; nothing was changed. Make room or repair the disk, then try again"))
                    : new CommitResult.Unknown(what);
        } catch (StoreException e) {
            return new CommitResult.Unknown(what + "; " + e.getMessage());
        }
    }

    private void compact(StoreEngine current, boolean forced) {
        try {
            current.compactSome(forced);
        } catch (RuntimeException e) { // the batches are safe; the next use opens the file again
            compactionFailed(current, e);
        }
    }

    private void compactionFailed(StoreEngine current, RuntimeException e) {
        String why = directory.explainDamage(e).orElseGet(() -> reason(e));
        LOG.log(System.Logger.Level.WARNING, "store compaction failed file=" + directory.file() + " reason=" + why, e);
        current.abandon();
    }

    private static void settleAll(List<Pending> group, CommitResult result) {
        group.forEach(pending -> pending.settle(result));
    }

    private static String reason(Throwable failure) {
        Throwable deepest = failure;
        while (deepest.getCause() != null && deepest.getCause() != deepest) {
            deepest = deepest.getCause();
        }
        return deepest.getMessage() == null ? deepest.getClass().getSimpleName() : deepest.getMessage();
    }

    private static void checkKeys(Batch batch) {
        batch.expected().keySet().forEach(Keys::check);
        batch.writes().keySet().forEach(Keys::check);
    }
}
