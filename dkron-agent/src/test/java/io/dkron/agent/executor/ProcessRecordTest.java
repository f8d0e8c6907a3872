package io.dkron.agent.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.executor.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessRecordTest {
    @Test
    void aRecordOfAReleaseWithoutGroupsIsRead(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("processes"), "1000\n7:900 8:950\nCANCEL\n");
        assertThat(ProcessRecord.read(directory))
                .contains(new ProcessRecord(
                        Instant.ofEpochSecond(1), "7:900 8:950", Optional.of(Run.StopReason.CANCEL), ""));
    }
}
