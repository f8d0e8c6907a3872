package io.dkron.connectors.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.store.Batch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A power failure keeps both ends of a commit and loses a block between them. What stood there before looks right. */
@Tag("P9")
class TornCommitTest {
    private static final int BLOCK = FoundChunk.BLOCK;
    private static final int FORCED = 30;

    @TempDir
    Path folder;

    private Path left;

    @Test
    void theValuesOfAnOlderPageOfTheSameLengthAreNotTakenForNewOnes() throws IOException {
        byte[] content = killedAfter(List.of(round(FORCED + 1)));
        FoundChunk newest = FoundChunk.in(left).get(0);
        int older = indexOfValue(content, FORCED);
        int newer = indexOfValue(content, FORCED + 1);
        int withVersionAndSum = 3 + value(0).length + Integer.BYTES;
        System.arraycopy(content, older - 3, content, newer - 3, withVersionAndSum);
        assertThat(newest.covers(newer)).isTrue();

        assertOpensAtTheForcedCommit(content);
    }

    @Test
    void aWholeCommitIsLeftOutIfItBuildsOnATornOne() throws IOException {
        byte[] content = killedAfter(List.of(round(FORCED + 1), new Batch()));
        int older = indexOfValue(content, FORCED);
        int newer = indexOfValue(content, FORCED + 1);
        System.arraycopy(content, older - 3, content, newer - 3, 3 + value(0).length + Integer.BYTES);

        assertOpensAtTheForcedCommit(content);
    }

    @Test
    void noByteOfACommitCanChangeUnnoticed() throws IOException {
        byte[] content = killedAfter(List.of(round(FORCED + 1)));
        List<FoundChunk> newest = FoundChunk.in(left).subList(0, 1);
        assertThat(CommitChecksum.wrong(left, newest)).isEmpty();
        int start = (int) newest.get(0).block() * BLOCK;
        int last = start + (int) newest.get(0).length() * BLOCK - FoundChunk.FOOT - 1;
        for (int at = last; at >= start; at -= at - start < 300 ? 1 : 61) {
            content[at] ^= 1;
            Files.write(left, content);
            assertThat(CommitChecksum.wrong(left, newest))
                    .as("byte %d", at - start)
                    .isEqualTo(newest);
            content[at] ^= 1;
        }
    }

    @Test
    void commitsOfOlderVersionsHaveNoChecksumAndCount() throws IOException {
        killedAfter(List.of(round(FORCED + 1)));
        OlderFormat.removeChecksums(left);
        try (EmbeddedStore store = open(left.getParent())) {
            assertThat(store.get("k").orElseThrow().value()).isEqualTo(value(FORCED + 1));
        }
    }

    private void assertOpensAtTheForcedCommit(byte[] content) throws IOException {
        Files.write(left, content);
        for (int start = 0; start < 3; start++) {
            try (EmbeddedStore store = open(left.getParent())) {
                assertThat(store.applied()).isEqualTo(FORCED + start);
                assertThat(store.get("k").orElseThrow().value()).isEqualTo(value(FORCED));
                store.commit(new Batch().put("more", new byte[start]));
            }
        }
    }

    /** The file of a store with these batches after its last force. */
    private byte[] killedAfter(List<Batch> unforced) throws IOException {
        left = Files.createDirectories(folder.resolve("left")).resolve("dkron.store");
        try (MvStoreWriter store = new MvStoreWriter(folder.resolve("whole"))) {
            for (int i = 1; i <= FORCED; i++) {
                store.commit(round(i));
            }
            store.force();
            for (Batch batch : unforced) {
                store.commit(batch);
            }
            Files.copy(folder.resolve("whole/dkron.store"), left);
        }
        return Files.readAllBytes(left);
    }

    private static EmbeddedStore open(Path place) {
        return EmbeddedStore.open(place, true, Duration.ofSeconds(10));
    }

    private static Batch round(int number) {
        return new Batch().put("k", value(number));
    }

    /** In the file, one byte of version and two of length come before it. */
    private static byte[] value(int round) {
        byte[] value = new byte[2 * BLOCK];
        Arrays.fill(value, (byte) (0x80 + round));
        return value;
    }

    private static int indexOfValue(byte[] content, int round) {
        byte[] value = value(round);
        for (int at = 0; at + value.length <= content.length; at++) {
            if (Arrays.equals(content, at, at + value.length, value, 0, value.length)) {
                return at;
            }
        }
        throw new AssertionError("the file lacks the value of round " + round);
    }
}
