package io.dkron.connectors.embedded;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.h2.mvstore.SFChunk;
import org.h2.mvstore.SingleFileStore;

/**
 * MVStore's file, with a choice of the chunks that are rewritten. MVStore itself never empties the end of the file, which is the
 * only part that it can give back. The format does not change. Only the writing thread may {@link #evacuate}.
 */
final class ShrinkingFileStore extends SingleFileStore {
    /** Chunks with less live data than this are rewritten first, in percent. */
    private static final int MIN_FILL = 75;

    private Optional<List<SFChunk>> chosen = Optional.empty();

    ShrinkingFileStore(int cacheMegabytes) {
        super(Map.of("cacheSize", cacheMegabytes));
    }

    List<SFChunk> chunksUpTo(long version) {
        return getChunks().values().stream()
                .filter(chunk -> chunk.version <= version)
                .toList();
    }

    boolean isLive(SFChunk chunk) {
        return getChunks().containsKey(chunk.id) && chunk.maxLenLive > 0;
    }

    /** An estimate of what the pages in use take. */
    long liveBytes() {
        return getChunks().values().stream()
                .mapToLong(ShrinkingFileStore::liveBytes)
                .sum();
    }

    /** MVStore counts pages by the upper bounds of their sizes, so only the ratio is exact enough. */
    private static long liveBytes(SFChunk chunk) {
        return chunk.maxLenLive <= 0 ? 0 : (long) ((double) bytes(chunk) * chunk.maxLenLive / chunk.maxLen);
    }

    private static long bytes(SFChunk chunk) {
        return (long) chunk.len * FoundChunk.BLOCK;
    }

    /**
     * Marks the live pages of some chunks as changed, so that the next commit writes them into the first gap that fits: of the
     * emptiest chunks, or else of those at the end of the file.
     *
     * @param limit of the bytes to move, which only a single chunk exceeds
     * @return how many bytes that are
     */
    long evacuate(long limit) {
        List<SFChunk> live = getChunks().values().stream()
                .filter(chunk -> chunk.maxLenLive > 0)
                .toList();
        long used = live.stream().mapToLong(ShrinkingFileStore::bytes).sum();
        long kept = liveBytes();
        boolean isSparse = kept * 100 < used * MIN_FILL;
        List<SFChunk> candidates = new ArrayList<>(live);
        if (isSparse) {
            candidates.removeIf(chunk -> liveBytes(chunk) * 100 >= bytes(chunk) * MIN_FILL);
            candidates.sort(Comparator.comparingDouble(chunk -> (double) chunk.maxLenLive / chunk.maxLen));
        } else {
            candidates.removeIf(chunk -> chunk.block * FoundChunk.BLOCK < used);
            candidates.sort(
                    Comparator.comparingLong((SFChunk chunk) -> chunk.block).reversed());
        }
        List<SFChunk> step = new ArrayList<>();
        long moved = 0;
        for (SFChunk chunk : candidates) {
            if (moved > 0 && moved + liveBytes(chunk) > limit) {
                break;
            }
            step.add(chunk);
            moved += liveBytes(chunk);
        }
        chosen = Optional.of(step);
        try {
            return compact(Integer.MAX_VALUE, Integer.MAX_VALUE) ? moved : 0;
        } finally {
            chosen = Optional.empty();
        }
    }

    @Override
    public Collection<SFChunk> getRewriteCandidates() {
        return chosen.isPresent() ? chosen.get() : super.getRewriteCandidates();
    }
}
