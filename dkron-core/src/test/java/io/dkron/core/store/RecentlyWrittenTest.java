package io.dkron.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RecentlyWrittenTest {
    private final AtomicInteger decoded = new AtomicInteger();
    private final Codec<String> codec = new RecentlyWritten<String>().around(new Codec<>() {
        @Override
        public byte[] write(String value) {
            return value.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public String read(byte[] bytes) {
            decoded.incrementAndGet();
            return new String(bytes, StandardCharsets.UTF_8);
        }
    });

    @Test
    void whatWasWrittenIsReadOnceWithoutDecoding() {
        String written = "a job";
        byte[] copy = codec.write(written).clone();
        assertThat(codec.read(copy)).isSameAs(written);
        assertThat(decoded).hasValue(0);
        assertThat(codec.read(copy)).isEqualTo(written);
        assertThat(decoded).hasValue(1);
    }

    @Test
    void otherBytesAreDecodedEvenIfTheirHashIsTheSame() {
        codec.write("ejllgbhgl"); // both have the same CRC32C
        assertThat(codec.read("xykusouwg".getBytes(StandardCharsets.UTF_8))).isEqualTo("xykusouwg");
        assertThat(decoded).hasValue(1);
    }

    @Test
    void fourMegabytesAreRememberedHoweverFewValuesTheyAre() {
        String large = "x".repeat(1_800_000);
        for (int i = 0; i < 4; i++) {
            codec.write(i + large);
            codec.write(i + large); // the same again takes no more
        }
        for (int i = 0; i < 4; i++) {
            assertThat(codec.read((i + large).getBytes(StandardCharsets.UTF_8))).isEqualTo(i + large);
        }
        assertThat(decoded).as("the two oldest").hasValue(2);
        codec.write("y".repeat(5 << 20));
        assertThat(codec.read("y".repeat(5 << 20).getBytes(StandardCharsets.UTF_8)))
                .startsWith("y");
        assertThat(decoded).as("one that is too large alone").hasValue(3);
    }
}
