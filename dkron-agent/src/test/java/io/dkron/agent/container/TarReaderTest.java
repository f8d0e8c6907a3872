package io.dkron.agent.container;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TarReaderTest {
    /** An extended header with its block, then a file. */
    static final String ARCHIVE = header('x') + "\0".repeat(512) + header('0') + "a=12";

    private static String header(char type) {
        return "\0".repeat(124) + "00000000004" + "\0".repeat(21) + type + "\0".repeat(355);
    }

    private static String read(String archive, int limit) throws IOException, EngineException {
        var in = new ByteArrayInputStream(archive.getBytes(US_ASCII));
        return new String(TarReader.firstFile(in, limit).orElseThrow(), US_ASCII);
    }

    @Test
    void theFileIsReadUpToTheLimit() throws IOException, EngineException {
        assertThat(read(ARCHIVE, 100)).isEqualTo("a=12");
        assertThat(read(ARCHIVE, 2)).isEqualTo("a=");
    }

    @Test
    void aLinkIsAnErrorAndNotAMissingFile() {
        assertThatThrownBy(() -> read(header('2'), 100))
                .isInstanceOf(EngineException.class)
                .hasMessage("it is not a regular file");
    }

    @ParameterizedTest
    @ValueSource(ints = {600, 1_100, 1_539})
    void aTruncatedArchiveIsAnErrorAndNotAShorterFile(int length) {
        assertThatIOException()
                .isThrownBy(() -> read(ARCHIVE.substring(0, length), 100))
                .withMessage("its archive ended within a file");
    }
}
