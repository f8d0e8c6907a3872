package io.dkron.agent.executor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The supervising script where {@code /bin/sh} is bash, as on Red Hat and its kin, whatever it is here. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
class SupervisorScriptTest {
    @TempDir
    Path directory;

    @Timeout(60)
    @Test
    void bashTellsSignalsFromExitStatusesToo() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/bin/bash")), "needs bash");
        Path sh = Files.createSymbolicLink(directory.resolve("sh"), Path.of("/bin/bash"));
        Path orders = directory.resolve("orders");
        Path events = directory.resolve("events");
        SystemPrograms.mkfifo(orders, "600");
        SystemPrograms.mkfifo(events, "600");
        String script;
        try (InputStream in = SupervisorPool.class.getResourceAsStream("supervisor.sh")) {
            script = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        try (RandomAccessFile toShell = new RandomAccessFile(orders.toFile(), "rw");
                RandomAccessFile fromShell = new RandomAccessFile(events.toFile(), "rw");
                BufferedReader heard = new BufferedReader(new InputStreamReader(
                        Channels.newInputStream(fromShell.getChannel()), StandardCharsets.UTF_8))) {
            Process shell = new ProcessBuilder(
                            sh.toString(), "-c", script, "supervisor", orders.toString(), events.toString(), "1", "")
                    .start();
            try {
                assertThat(heard.readLine()).isEqualTo("H 1 " + shell.pid());
                String[] commands = {"kill -KILL $$", "kill -TERM $$", "exit 137", "exit 130", "exit 0"};
                int[] codes = {137, 143, 137, 130, 0};
                int[] signals = {9, 15, 0, 0, 0};
                for (int i = 0; i < commands.length; i++) {
                    Path run = Files.createDirectory(directory.resolve("run" + i));
                    Files.writeString(run.resolve("order"), "exec 4>&- sh -c '" + commands[i] + "'\n");
                    toShell.write((run + "\n").getBytes(StandardCharsets.UTF_8));
                    assertThat(heard.readLine()).isEqualTo("D 1");
                    OptionalInt signal = signals[i] == 0 ? OptionalInt.empty() : OptionalInt.of(signals[i]);
                    assertThat(new RunFiles(run).readStatus())
                            .as(commands[i])
                            .contains(new RunFiles.Status(codes[i], signal));
                }
            } finally {
                shell.destroyForcibly().waitFor();
            }
        }
    }
}
