package io.dkron.connectors.embedded;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.Page;
import org.h2.mvstore.RootReference;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.StringDataType;

/**
 * An open store file. Reads see the newest published state and may run on many threads; everything else runs on one
 * thread at a time. A disk error closes MVStore, and the file must be opened again.
 *
 * <p>By default, MVStore also commits by time and by memory use, which would separate a batch from its index (protocol
 * P9). Both are off, and only {@link #commit} writes. Between two commits, changes can wait in memory and in a {@link RedoFile}.
 *
 * <p>Space: a chunk without live data is reused at once (retention 0). Two usage counters make that safe. One protects
 * the last forced version until the next {@link #force}. The other protects what readers see, until there is a newer
 * version and nobody reads the old one.
 */
final class StoreFile implements StoreEngine {
    private static final System.Logger LOG = System.getLogger(StoreFile.class.getName());
    private static final String APPLIED = "applied";
    /** Below this size a file is not compacted. */
    private static final long SMALL_FILE = 8L << 20;
    /** Maximum number of bytes that compaction rewrites between two groups of batches. */
    private static final int COMPACT_STEP = 4 << 20;
    /** Minimum number of bytes written between two compactions. */
    private static final long COMPACT_AFTER = 2L << 20;
    /** The same after a commit that was not forced. */
    private static final long COMPACT_UNFORCED_AFTER = 128L << 20;
    /** What a put writes besides its value: the page that contains it. */
    private static final int PAGE = 4096;
    /** Chunks with less live data than this are rewritten, in percent. At 50 the file outgrows three times its content. */
    private static final int MIN_FILL = 75;

    /** Bytes that one step of shrinking moves. Batches wait meanwhile. */
    private static final int SHRINK_STEP = 2 << 20;
    /** With more written between two checkpoints, the file would soon grow again. */
    private static final long QUIET_BYTES = 1L << 20;

    private final MVStore store;
    private final ShrinkingFileStore file;
    private final ShrinkPolicy shrinking = new ShrinkPolicy();
    private final MVMap<byte[], StoredValue> data;
    private final MVMap<String, byte[]> state;
    private volatile Published published;
    /** Protects the last forced version from being overwritten. */
    private MVStore.TxCounter unforced;

    private long writtenSinceCompaction;
    private long writtenSinceCheckpoint;

    private volatile Optional<RedoFile> redo = Optional.empty();
    private boolean changed;
    /** Commits that are incomplete. The opened one needs none of them. */
    private List<FoundChunk> incomplete = List.of();

    /**
     * A version that readers see. MVStore does not overwrite it while it is the newest one, or while a reader uses it.
     */
    private static final class Published {
        final RootReference<byte[], StoredValue> root;
        final Applied applied;
        private final MVStore store;
        private final MVStore.TxCounter usage;
        private final AtomicInteger users = new AtomicInteger(1);

        /** Must be created by the writing thread, before that makes further changes. */
        Published(MVStore store, MVMap<byte[], StoredValue> data, Applied applied) {
            this.store = store;
            this.usage = store.registerVersionUsage();
            this.root = data.flushAndGetRoot();
            this.applied = applied;
        }

        /** @return false if it was released already, since there is a newer one */
        boolean use() {
            return users.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
        }

        void release() {
            if (users.decrementAndGet() == 0) {
                store.deregisterVersionUsage(usage);
            }
        }
    }

    private StoreFile(MVStore store) {
        this.store = store;
        file = (ShrinkingFileStore) store.getFileStore();
        store.setRetentionTime(0);
        data = store.openMap(
                "data",
                new MVMap.Builder<byte[], StoredValue>()
                        .keyType(KeyType.INSTANCE)
                        .valueType(ValueType.INSTANCE));
        state = store.openMap(
                "state",
                new MVMap.Builder<String, byte[]>()
                        .keyType(new CheckedType<>(StringDataType.INSTANCE))
                        .valueType(new CheckedType<>(ByteArrayDataType.INSTANCE)));
    }

    /** Writes a new, empty store to a file that does not exist. */
    static void create(Path file, UUID storeId) {
        try (StoreFile created = new StoreFile(NewestCommit.openStore(file, FileOverlay.plain()))) {
            created.commit(Applied.none(storeId));
            created.store.sync();
        }
    }

    /**
     * Opens the file of a store at its newest complete commit; see {@link NewestCommit}.
     *
     * @throws MVStoreException if it is damaged, in use or cannot be read
     */
    static StoreFile open(Path file) throws IOException {
        return NewestCommit.open(file);
    }

    /**
     * Wraps a store that was just opened.
     *
     * @param header shows which commits were forced
     * @param incomplete commits that cannot be used
     */
    static StoreFile of(MVStore store, StoreHeader header, List<FoundChunk> incomplete) {
        StoreFile opened = new StoreFile(store);
        opened.verifySince(header);
        opened.read();
        opened.incomplete = incomplete;
        return opened;
    }

    /**
     * Permanently removes the incomplete commits. Call this before the first commit, which may take the number of one of
     * them. Otherwise later commits of both could be confused.
     */
    void removeIncomplete(Path file) throws IOException {
        FoundChunk.remove(file, incomplete);
        incomplete = List.of();
    }

    /**
     * Reads all pages that may not have been forced before a power failure. The trees are copied on write, so all these
     * pages can be reached from their root.
     */
    private void verifySince(StoreHeader header) {
        Applied.of(state.get(APPLIED));
        verify(state.getRootPage(), header);
        verify(data.getRootPage(), header);
    }

    private static void verify(Page<?, ?> page, StoreHeader header) {
        if (page.isLeaf()) {
            return;
        }
        for (int i = 0; i < page.getRawChildPageCount(); i++) {
            long child = page.getChildPagePos(i);
            if (DataUtils.isPageSaved(child) && !header.isForced(DataUtils.getPageChunkId(child))) {
                verify(page.getChildPage(i), header);
            }
        }
    }

    private void read() {
        published = new Published(store, data, Applied.of(state.get(APPLIED)));
        unforced = store.registerVersionUsage();
    }

    /** Applies the changes that followed the last commit, and keeps that file for {@link #defer}. */
    void resume(RedoFile changes) throws IOException {
        redo = Optional.of(changes);
        publish(changes.replay(
                applied(), (key, value) -> value.ifPresentOrElse(put -> put(key, put), () -> delete(key))));
    }

    @Override
    public EngineType type() {
        return EngineType.MVSTORE;
    }

    @Override
    public Applied applied() {
        return published.applied;
    }

    @Override
    public Optional<StoredValue> current(String key) {
        return Optional.ofNullable(data.get(KeyType.bytes(key)));
    }

    @Override
    public void put(String key, StoredValue value) {
        data.put(KeyType.bytes(key), value);
        writtenSinceCompaction += PAGE + value.bytes().length;
        writtenSinceCheckpoint += PAGE + value.bytes().length;
    }

    @Override
    public void delete(String key) {
        data.remove(KeyType.bytes(key));
        writtenSinceCheckpoint += PAGE;
    }

    @Override
    public void commit(Applied now) {
        state.put(APPLIED, now.toBytes());
        changed = true;
        write();
        redo.ifPresent(RedoFile::rewind);
        writtenSinceCompaction += 2 * PAGE;
    }

    /** In place of a commit: records the changes since the published state, which a later commit will contain. */
    @Override
    public void defer(Applied now, List<RedoFile.Change> changes) {
        changed = true;
        redo.orElseThrow().append(applied(), now, changes);
    }

    @Override
    public boolean isChanged() {
        return changed;
    }

    /** Whether changes wait for a commit. */
    private boolean hasDeferred() {
        return redo.filter(file -> file.size() > 0).isPresent();
    }

    /** What waits for a commit takes this many bytes, in memory or in the redo file. */
    @Override
    public long uncommittedBytes() {
        return Math.max(store.getUnsavedMemory(), redo.orElseThrow().size());
    }

    private void write() {
        StoreHeader.writeWithNextCommit(store.getStoreHeader());
        store.commit();
    }

    @Override
    public void force() {
        if (hasDeferred()) {
            commit(applied());
            publish(applied()); // readers no longer hold on to the older version
        }
        store.sync();
        StoreHeader.noteForced(store.getStoreHeader());
        store.deregisterVersionUsage(unforced);
        unforced = store.registerVersionUsage();
    }

    @Override
    public void publish(Applied now) {
        Published before = published;
        published = new Published(store, data, now);
        before.release();
    }

    @Override
    public Optional<StoredValue> get(String key) {
        return reading(now -> Optional.ofNullable(data.get(now.root.root, KeyType.bytes(key))));
    }

    @Override
    public void scan(String prefix, String from, BiPredicate<String, StoredValue> visitor) {
        Published now = newest();
        try {
            Cursor<byte[], StoredValue> cursor = data.cursor(now.root, KeyType.bytes(from), null, false);
            while (cursor.hasNext()) {
                String key = KeyType.text(cursor.next());
                if (!key.startsWith(prefix) || !visitor.test(key, cursor.getValue())) {
                    break;
                }
            }
        } finally {
            now.release();
        }
    }

    @Override
    public void visit(ImageStart begin, ImageEntry each) throws IOException {
        Published now = newest();
        try {
            begin.at(now.applied);
            Cursor<byte[], StoredValue> cursor = data.cursor(now.root, null, null, false);
            while (cursor.hasNext()) {
                String key = KeyType.text(cursor.next());
                each.entry(key, cursor.getValue());
            }
        } finally {
            now.release();
        }
    }

    private <R> R reading(Function<Published, R> read) {
        Published now = newest();
        try {
            return read.apply(now);
        } finally {
            now.release();
        }
    }

    /** The newest published version, marked as used. */
    private Published newest() {
        while (true) {
            Published now = published;
            if (now.use()) {
                return now;
            }
        }
    }

    /**
     * Frees space, if enough was written since the last time: rewrites chunks with few live pages, so that their space
     * can be reused. Chunks are not moved, since MVStore frees the old space before the move is forced, and a power
     * failure could then destroy a commit. Does a limited amount of work. Call this between batches, when nothing is
     * uncommitted.
     */
    @Override
    public void compactSome(boolean force) {
        // Between forces no space comes free and the file only looks emptier, so the same pages would move again and
        // again.
        long after = Math.max(force ? COMPACT_AFTER : COMPACT_UNFORCED_AFTER, file.size() / 32);
        if (file.size() < SMALL_FILE || writtenSinceCompaction < after) {
            return;
        }
        writtenSinceCompaction = 0;
        if (store.compact(MIN_FILL, COMPACT_STEP)) {
            commit(applied());
            publish(applied());
            if (force) {
                force();
            }
        }
    }

    /** Whether much of the file is unused, and little was written since the last call. */
    @Override
    public boolean needsShrinking() {
        boolean isQuiet = writtenSinceCheckpoint <= QUIET_BYTES;
        writtenSinceCheckpoint = 0;
        return isQuiet && shrinking.wantsStep(file.size(), file.liveBytes());
    }

    /** Moves some pages by an ordinary commit, and forces that. Call this between batches, when nothing is uncommitted. */
    @Override
    public void shrinkSome() {
        shrinking.moved(file.evacuate(SHRINK_STEP));
        commit(applied());
        publish(applied());
        force();
    }

    @Override
    public long size() {
        return file.size();
    }

    /** An estimate, as of the last commit. */
    @Override
    public long liveBytes() {
        return file.liveBytes();
    }

    @Override
    public Check check() {
        return new ChunkCheck(file, published.usage.version);
    }

    @Override
    public boolean isClosed() {
        return store.isClosed();
    }

    @Override
    public void abandon() {
        store.closeImmediately();
        try {
            if (redo.isPresent()) {
                redo.get().close();
            }
        } catch (IOException e) { // nothing was buffered
            LOG.log(System.Logger.Level.WARNING, "redo file not closed", e);
        }
    }

    /**
     * Forces all changes. MVStore's clean shutdown is left out: the next start would rely on it, and could go
     * back to an old commit if a killed process overwrote obsolete chunks.
     */
    @Override
    public void close() {
        if (unforced != null) { // not while a new file is written
            force();
        }
        abandon();
    }

    /** Fills a new file. */
    static final class Filling implements Loader {
        private static final long PART = 8L << 20;

        private final StoreFile file;
        private long bytes;

        /** @param path does not exist */
        Filling(Path path) {
            file = new StoreFile(NewestCommit.openStore(path, FileOverlay.plain()));
        }

        @Override
        public void put(String key, StoredValue value) {
            file.data.put(KeyType.bytes(key), value);
            bytes += PAGE / 8 + value.bytes().length;
            if (bytes > PART) {
                bytes = 0;
                file.write();
            }
        }

        @Override
        public void end(Applied applied) {
            file.commit(applied);
            file.store.sync();
            StoreHeader.noteForced(
                    file.store.getStoreHeader()); // otherwise opening it would read and write everything again
            file.commit(applied);
            file.store.sync();
        }

        @Override
        public void close() {
            file.store.closeImmediately();
        }
    }
}
