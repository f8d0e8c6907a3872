package io.dkron.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.worker.OutputTail.Slice;
import java.io.PrintWriter;
import org.junit.jupiter.api.Test;

class OutputTailTest {
    private final OutputTail tail = new OutputTail();
    private final PrintWriter out = new PrintWriter(tail);

    @Test
    void aCharacterIsNeverSplit() {
        out.print("a\ud83d");
        assertThat(tail.since(0, 100)).isEqualTo(new Slice("a", 0, 1));

        out.print("\ude00b");
        assertThat(tail.since(1, 100)).isEqualTo(new Slice("😀b", 1, 6));
        assertThat(tail.since(0, 4)).isEqualTo(new Slice("b", 5, 6));
    }

    @Test
    void theEndOfALongOutputIsKeptWithItsOffset() {
        out.print("€".repeat(1_000_000));
        out.print("end");

        int kept = (OutputTail.MAX_BYTES - 3) / 3;
        assertThat(tail.since(0, Integer.MAX_VALUE))
                .isEqualTo(new Slice("€".repeat(kept) + "end", 3_000_000 - 3L * kept, 3_000_003));
    }
}
