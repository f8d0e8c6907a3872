package io.dkron.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AttemptKeyTest {
    @Test
    void aLongNameTakesNoMoreMemoryAndStillHasItsOwnKey() {
        String name = "a".repeat(1 << 20);
        assertThat(AttemptKey.of("192.0.2.1", name))
                .hasSameSizeAs(AttemptKey.of("192.0.2.1", "a"))
                .isNotEqualTo(AttemptKey.of("192.0.2.1", name + "b"));
    }
}
