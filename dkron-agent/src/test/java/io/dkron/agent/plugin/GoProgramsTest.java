package io.dkron.agent.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.testing.WholeRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Against go-plugin itself. To compile it takes a minute, so the usual run has {@link ProgramsTest} alone. */
@WholeRun
class GoProgramsTest extends ProgramContract {
    private static final Path BUILT = Path.of("target/go-plugin").toAbsolutePath();

    @BeforeAll
    static void build() throws Exception {
        Process go = new ProcessBuilder(
                        "env", "go", "build", "-C", "src/test/go", "-buildvcs=false", "-o", BUILT.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(go.getInputStream().readAllBytes(), UTF_8);
        Assumptions.assumeTrue(go.waitFor() != 127, "Go is not installed");
        assertThat(go.exitValue()).as(said).isZero();
    }

    @Override
    void install(Path file) throws IOException {
        Files.createSymbolicLink(file, BUILT);
    }

    @Test
    void anOutputOfManyWindowsGoesBothWays() throws IOException {
        try (Plugins plugins = with("processor-v2")) {
            assertThat(processed(plugins, "v2", "a".repeat(2_000_000))).isEqualTo("A".repeat(2_000_000) + FACTS);
        }
    }

    @Test
    void aProcessorOfDkron1IsRefusedInWords() throws IOException {
        try (Plugins plugins = with("processor-v1")) {
            assertThatThrownBy(() -> processed(plugins, "v1", "a")).hasMessageContaining("Dkron 1.x");
        }
    }
}
