package io.dkron.agent.executor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
class SignalsTest {
    @Timeout(60)
    @ParameterizedTest
    @CsvSource({"TERM,143", "KILL,137"})
    void aSignalArrivesThoughKillCannotBeStarted(String signal, int status) throws Exception {
        Process process = new ProcessBuilder("sleep", "100").start();
        try {
            // So many ids, which no process can have, make the argument of the shell too long.
            ProcessTable.Entry none = new ProcessTable.Entry(Integer.MAX_VALUE, 0, 0, 0, 'S', 0);
            List<ProcessTable.Entry> tree = new ArrayList<>(Collections.nCopies(12_000, none));
            tree.add(ProcessTable.find(process.pid()).orElseThrow());

            Signals.send(signal, process.pid(), tree);

            assertThat(process.waitFor()).isEqualTo(status);
        } finally {
            process.destroyForcibly();
        }
    }
}
