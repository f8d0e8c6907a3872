package io.dkron.connectors.embedded;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;

/**
 * Opens a file at its newest complete commit. After a power failure, a commit that was not forced may be incomplete.
 */
final class NewestCommit {
    private static final System.Logger LOG = System.getLogger(NewestCommit.class.getName());

    private NewestCommit() {}

    /**
     * Opens the file of a store at its newest complete commit. {@link Mark} tells whether that is new enough.
     *
     * @throws MVStoreException if it is damaged, in use or cannot be read
     */
    static MvStoreFile open(Path file) throws IOException {
        Optional<StoreHeader> header = StoreHeader.read(file);
        if (header.isEmpty()) {
            throw DataUtils.newMVStoreException(DataUtils.ERROR_FILE_CORRUPT, "its header cannot be read");
        }
        RuntimeException first = null;
        List<FoundChunk> found = FoundChunk.in(file);
        Predicate<FoundChunk> suspect = chunk -> !header.get().isForced(chunk.id());
        List<FoundChunk> unforced = found.stream().filter(suspect).toList();
        // They are hidden from the start, so that MVStore refuses every later commit that needs one of them.
        Set<FoundChunk> rejected = new HashSet<>(CommitChecksum.wrong(file, unforced));
        Set<Long> torn = LayoutPages.torn(file, found, suspect);
        for (FoundChunk chunk : found) {
            try {
                return open(file, header.get(), chunk, rejected, torn);
            } catch (RuntimeException e) { // damage can show in many ways
                if (e instanceof MVStoreException known && known.getErrorCode() == DataUtils.ERROR_FILE_LOCKED) {
                    throw e;
                }
                LOG.log(
                        first == null ? System.Logger.Level.WARNING : System.Logger.Level.DEBUG,
                        "store commit unreadable; trying the one before file=" + file + " version=" + chunk.version(),
                        e);
                first = first == null ? e : first;
                rejected.add(chunk);
            }
        }
        throw first != null
                ? first
                : DataUtils.newMVStoreException(DataUtils.ERROR_FILE_CORRUPT, "it contains no complete commit");
    }

    private static MvStoreFile open(
            Path file, StoreHeader header, FoundChunk chunk, Set<FoundChunk> rejected, Set<Long> torn) {
        if (rejected.contains(chunk)) {
            throw DataUtils.newMVStoreException(DataUtils.ERROR_FILE_CORRUPT, "checksum of a commit is wrong");
        }
        Set<Long> hidden = rejected.stream().map(FoundChunk::block).collect(Collectors.toSet());
        MVStore store = new OverlaidFile(header.pointingTo(chunk), hidden, torn).openStore(file);
        try {
            if (store.getCurrentVersion() != chunk.version()) {
                throw DataUtils.newMVStoreException(DataUtils.ERROR_FILE_CORRUPT, "its newest commit is incomplete");
            }
            if (!store.hasMap("state") || !store.hasMap("data")) {
                throw DataUtils.newMVStoreException(DataUtils.ERROR_FILE_CORRUPT, "it contains no store");
            }
            return new MvStoreFile(store, header);
        } catch (RuntimeException e) {
            store.closeImmediately();
            throw e;
        }
    }
}
