package io.dkron.connectors.embedded;

import io.dkron.connectors.embedded.GroupCommit.Pending;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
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
 * Stores data on this machine, in RocksDB. Each batch gets the next index, which is part of its transaction.
 * Callers that commit at the same time share one disk commit, each with its own preconditions and result. The version
 * of a key is the index of the batch that put it, so no version is ever used twice.
 *
 * <p>If the disk fails, the current group of batches is discarded. The file is opened again as soon as the disk works.
 * If forcing the file failed, the outcome of the group is unknown until then.
 *
 * <p>An {@link MvStoreFile} is read as it is, and converted by {@link #upgrade} or the first write.
 *
 * <p>Safe for use by many threads. The file belongs to one process at a time.
 */
public final class EmbeddedStore implements LocalStore, StoreClient {
    private static final System.Logger LOG = System.getLogger(EmbeddedStore.class.getName());
    private static final long TELL_EVERY_NANOS = Duration.ofMinutes(1).toNanos();
    /**
     * The size at which a page ends, in bytes. Outputs are large, and a few requests at the same time must not fill the
     * memory.
     */
    private static final long PAGE_BYTES = 4 << 20;

    private static final long FORCE_EVERY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long SHRINK_PAUSE_NANOS = Duration.ofMinutes(10).toNanos();

    private final StoreDirectory directory;
    private final boolean fsync;
    private final CurrentFile file;
    private final GroupCommit commits;
    private final DamageChecker checker;
    private final Object writing = new Object();
    private String told = "";
    private long toldAt;
    private long lastForce = System.nanoTime();
    private boolean needsForce;
    private long shrinkAfter = System.nanoTime();

    private EmbeddedStore(StoreDirectory directory, boolean fsync, Duration longestWait) {
        this.directory = directory;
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
     * @throws StoreException if it is in use, damaged or cannot be written; the message names the file and what to do
     */
    public static EmbeddedStore open(Path folder, boolean fsync, Duration longestWait) {
        EmbeddedStore store = new EmbeddedStore(new StoreDirectory(folder), fsync, longestWait);
        LOG.log(
                System.Logger.Level.INFO,
                "store opened file={0} applied={1} bytes={2}",
                store.directory.file(),
                Long.toString(store.applied()),
                Long.toString(store.size()));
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
     * are forced only by a {@link #checkpoint}. A refused batch takes its index too.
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
            RocksEngine current = file.writable();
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
            }
            if (System.nanoTime() - shrinkAfter >= 0
                    && file.reading(engine -> engine instanceof RocksEngine rocks && rocks.needsShrinking())) {
                shrink();
            }
        }
        checkFiles(System.nanoTime());
    }

    void checkFiles(long now) {
        checker.stepIfDue(file.writable(), now);
    }

    @Override
    public Optional<String> damage() {
        return directory.damage().map(StoreException::getMessage);
    }

    private void shrink() {
        if (needsForce) {
            sync();
        }
        RocksEngine current = file.writable();
        try {
            current.shrinkSome();
        } catch (RuntimeException e) { // the batches are safe; the next use opens the store again
            shrinkAfter = System.nanoTime() + SHRINK_PAUSE_NANOS;
            String why = directory.explainDamage(e).orElseGet(() -> reason(e));
            LOG.log(
                    System.Logger.Level.WARNING,
                    "store compaction failed file=" + directory.file() + " reason=" + why,
                    e);
            current.abandon();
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
        LocalStore.Position position =
                StoreImage.read(image, directory, file.writable().applied().storeId());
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
    public void upgrade() {
        file.writable();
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
        RocksEngine current;
        try {
            current = file.writable();
        } catch (StoreException e) {
            settleAll(group, new CommitResult.Failed(e.getMessage()));
            return;
        }
        GroupWrite write = new GroupWrite(current);
        boolean logged = group.stream().allMatch(pending -> pending.index().isPresent());
        try {
            group.forEach(write::apply);
            if (write.isChanged()) {
                needsForce = true;
                current.commit(write.applied(), fsync && !logged);
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            settleAll(group, recovered(current, write, e));
            return;
        }
        boolean force = write.isChanged() && !logged && (fsync || System.nanoTime() - lastForce > FORCE_EVERY_NANOS);
        if (force && !forced(current, group)) {
            return;
        }
        current.publish(write.applied());
        if (force) {
            directory.acknowledged(write.applied());
        }
        write.settle();
    }

    private void force(RocksEngine current) {
        current.force();
        lastForce = System.nanoTime();
        needsForce = false;
    }

    private boolean forced(RocksEngine current, List<Pending> group) {
        try {
            force(current);
            return true;
        } catch (RuntimeException e) {
            settleAll(group, new CommitResult.Unknown(unforced(current, e)));
            return false;
        }
    }

    /** Closes the file, since it is unknown what is on disk. The next use opens it again. */
    private String unforced(RocksEngine current, RuntimeException e) {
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
    private CommitResult recovered(RocksEngine current, GroupWrite write, Throwable failure) {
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
