package io.dkron.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyNumbersTest {
    @ParameterizedTest
    @ValueSource(longs = {0, 7, -7, 1_234_567_890, -1_234_567_890, Long.MAX_VALUE, Long.MIN_VALUE})
    void aNumberIsWrittenAsInReleasedKeys(long number) {
        assertThat(KeyNumbers.padded(number, 10)).isEqualTo(String.format(Locale.ROOT, "%010d", number));
    }
}
