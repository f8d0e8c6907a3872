package io.dkron.agent.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** When outputs are cut. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "outputs are cut with fallocate")
class OutputLimiterTest {
    private static final int MOST = 1 << 16;

    @TempDir
    Path directory;

    private static void flood(OutputFile output) {
        output.write(new byte[4 * MOST], 0, 4 * MOST);
    }

    @Test
    void oneCostlyCheckDoesNotDelayTheNext() throws IOException {
        OutputFile output = new OutputFile(directory, MOST);
        AtomicInteger readings = new AtomicInteger();
        long hour = Duration.ofHours(1).toNanos();
        try (OutputLimiter limiter = new OutputLimiter(
                () -> List.of(output),
                OutputDisk.of(directory),
                MOST,
                () -> readings.incrementAndGet() > 1 ? hour : 0)) {
            limiter.start();
            await("the first check to end").until(() -> readings.get() > 1);
            flood(output);
            await("the cut").atMost(Duration.ofSeconds(60)).until(() -> !output.isOver(MOST));
        }
    }

    @Test
    void whatARunPrintedSinceTheLastCheckIsCutAtItsEnd() throws IOException {
        OutputFile output = new OutputFile(directory, MOST);
        try (OutputLimiter limiter = new OutputLimiter(List::of, OutputDisk.of(directory), MOST, () -> 0)) {
            flood(output);
            limiter.ended(output);
        }
        assertThat(Files.readString(directory.resolve(OutputFile.CUT)).strip()).isEqualTo(Integer.toString(3 * MOST));
    }
}
