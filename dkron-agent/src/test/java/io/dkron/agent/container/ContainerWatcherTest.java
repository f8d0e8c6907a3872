package io.dkron.agent.container;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.ResultValues;
import io.dkron.core.job.SecretValues;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ContainerWatcherTest {
    private static Optional<String> copied(byte[] file) {
        return ResultValues.decode(ContainerWatcher.masked(file, new SecretValues(Map.of("db", "hunter22"), "")));
    }

    @Test
    void aRetryFileIsDecodedBeforeItIsMasked() {
        assertThat(copied("\uFEFFhunter22\r\nnever".getBytes(UTF_16LE))).contains("***\r\nnever");
    }

    @Test
    void aRetryFileThatCannotBeMaskedIsNotCopied() {
        assertThat(copied(new byte[] {'a', '=', 'b', (byte) 0xff})).isEmpty();
        assertThat(copied("a".repeat(ResultValues.MAX_BYTES).getBytes(UTF_16LE)))
                .isEmpty();
    }
}
