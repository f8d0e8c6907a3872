package io.dkron.connectors.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.store.Batch;
import io.dkron.core.testing.Seeds;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("P9")
class DamagedLengthTest {
    /** A length of two thousand millions, as MVStore writes it. */
    private static final byte[] HUGE = {-1, -1, -1, -1, 7};

    private static final int FORCED = 20;
    private static final int HEAD = 200; // less than the line at the beginning of a chunk has
    private static final int TRIES = Boolean.getBoolean("dkron.tests.long") ? 1_000 : 150; // of a chunk

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @DisplayName(
            "a length in a commit that was not forced may say anything: the store opens, and takes no memory for it")
    void whateverALengthSaysTheStoreOpens(boolean olderFormat) throws IOException {
        Path copy = killed();
        if (olderFormat) {
            OlderFormat.removeChecksums(copy);
        }
        byte[] content = Files.readAllBytes(copy);
        Random random = new Random(Seeds.get());
        for (FoundChunk chunk : FoundChunk.in(copy).subList(0, 2)) {
            int begin = (int) chunk.block() * FoundChunk.BLOCK;
            int step = Math.max(1, used(content, begin, chunk) / TRIES);
            for (int at = begin + HEAD + random.nextInt(step); at < begin + used(content, begin, chunk); at += step) {
                byte[] damaged = content.clone();
                ByteBuffer.wrap(damaged).position(at).put(HUGE);
                Files.write(copy, damaged);
                assertOpens(copy, chunk + " damaged at " + (at - begin));
            }
        }
    }

    @Test
    @DisplayName("nor does MVStore take memory for a length in a page of its map that nobody examined before")
    void aDamagedPageIsNoticedWhenItIsRead() throws IOException {
        Path copy = killed();
        byte[] content = Files.readAllBytes(copy);
        FoundChunk newest = FoundChunk.in(copy).get(0);
        int root;
        try (RandomAccessFile file = new RandomAccessFile(copy.toFile(), "r")) {
            root = (int) newest.block() * FoundChunk.BLOCK + DataUtils.getPageOffset(newest.layoutRoot(file));
        }
        int first = root + Integer.BYTES + Short.BYTES; // its length and check value stay right
        int end = Math.min(root + ByteBuffer.wrap(content).getInt(root) - HUGE.length, first + TRIES);
        int older = 0;
        for (int at = first; at < end; at++) {
            byte[] damaged = content.clone();
            ByteBuffer.wrap(damaged).position(at).put(HUGE);
            Files.write(copy, damaged);
            try {
                MVStore store = new OverlaidFile(new byte[0], Set.of(), Set.of()).openStore(copy);
                older += store.getCurrentVersion() < newest.version() ? 1 : 0;
                store.closeImmediately();
            } catch (MVStoreException | IllegalArgumentException refused) {
                older++; // NewestCommit then tries the commit before
            } catch (OutOfMemoryError e) {
                throw new AssertionError("damaged at " + (at - root), e);
            }
        }
        assertThat(older).isPositive();
    }

    /** The file of a store whose last two commits are not forced. */
    private Path killed() throws IOException {
        Path copy = Files.createDirectories(folder.resolve("copy")).resolve("dkron.store");
        try (MvStoreWriter store = new MvStoreWriter(folder.resolve("whole"))) {
            for (int i = 1; i <= FORCED + 2; i++) {
                store.commit(new Batch().put("k" + i, new byte[] {1}));
                if (i == FORCED) {
                    store.force();
                }
            }
            Files.copy(folder.resolve("whole/dkron.store"), copy);
        }
        return copy;
    }

    /** How much of a chunk is no padding. */
    private static int used(byte[] content, int begin, FoundChunk chunk) {
        int end = begin + (int) chunk.length() * FoundChunk.BLOCK - 2 * HEAD;
        while (content[end - 1] == 0) {
            end--;
        }
        return end - begin;
    }

    private static void assertOpens(Path copy, String what) throws IOException {
        try (EmbeddedStore store = EmbeddedStore.open(copy.getParent(), true, Duration.ofSeconds(10))) {
            long applied = store.applied();
            assertThat(applied).as(what).isBetween((long) FORCED, FORCED + 2L);
            assertThat(store.get("k" + applied)).as(what).isPresent();
            assertThat(store.get("k" + (applied + 1))).as(what).isEmpty();
        } catch (OutOfMemoryError e) {
            throw new AssertionError(what, e);
        }
    }
}
