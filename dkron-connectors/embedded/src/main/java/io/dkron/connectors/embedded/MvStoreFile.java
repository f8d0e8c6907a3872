package io.dkron.connectors.embedded;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.Page;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.StringDataType;

/**
 * A store in an MVStore file, as releases up to 1.0.0 could write it. It is only read: {@link NewestCommit} opens it, and
 * {@link StoreConverter} copies it before the first write.
 */
final class MvStoreFile implements StoreEngine {
    private final MVStore store;
    private final MVMap<byte[], StoredValue> data;
    private volatile Applied applied;

    /**
     * Reads all pages that may not have been forced before a power failure.
     *
     * @param header shows which commits were forced
     * @throws org.h2.mvstore.MVStoreException if one of them is damaged
     */
    MvStoreFile(MVStore store, StoreHeader header) {
        this.store = store;
        data = store.openMap(
                "data",
                new MVMap.Builder<byte[], StoredValue>()
                        .keyType(KeyType.INSTANCE)
                        .valueType(ValueType.INSTANCE));
        MVMap<String, byte[]> state = store.openMap(
                "state",
                new MVMap.Builder<String, byte[]>()
                        .keyType(new CheckedType<>(StringDataType.INSTANCE))
                        .valueType(new CheckedType<>(ByteArrayDataType.INSTANCE)));
        applied = Applied.of(state.get("applied"));
        verify(state.getRootPage(), header);
        verify(data.getRootPage(), header);
    }

    /** The trees are copied on write, so all unforced pages can be reached from the root through unforced ones. */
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

    /** Applies, in memory, the changes that followed the last commit. Call it before any read. */
    void replay(Path redoFile) throws IOException {
        applied = RedoFile.replay(
                redoFile,
                applied,
                (key, value) -> value.ifPresentOrElse(put -> data.put(key, put), () -> data.remove(key)));
    }

    @Override
    public Applied applied() {
        return applied;
    }

    @Override
    public Optional<StoredValue> get(String key) {
        return Optional.ofNullable(data.get(KeyType.bytes(key)));
    }

    @Override
    public void scan(String prefix, String from, BiPredicate<String, StoredValue> visitor) {
        Cursor<byte[], StoredValue> cursor = data.cursor(KeyType.bytes(from));
        while (cursor.hasNext()) {
            String key = KeyType.text(cursor.next());
            if (!key.startsWith(prefix) || !visitor.test(key, cursor.getValue())) {
                break;
            }
        }
    }

    @Override
    public void visit(ImageStart begin, ImageEntry each) throws IOException {
        begin.at(applied);
        Cursor<byte[], StoredValue> cursor = data.cursor(null);
        while (cursor.hasNext()) {
            each.entry(KeyType.text(cursor.next()), cursor.getValue());
        }
    }

    @Override
    public long size() {
        return store.getFileStore().size();
    }

    @Override
    public boolean isClosed() {
        return store.isClosed();
    }

    @Override
    public void abandon() {
        store.closeImmediately();
    }
}
