package io.dkron.agent.run;

import static io.dkron.agent.run.TestNode.shell;
import static io.dkron.agent.run.TestNode.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs on a small disk of their own; only where the user may mount one. */
@Timeout(90)
@Tag("system")
class SmallDiskTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path base;

    private Path disk;

    private static int command(String... words) throws Exception {
        return new ProcessBuilder(words)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    private void mount(String size) throws Exception {
        disk = Files.createDirectory(base.resolve("disk"));
        assumeTrue(
                command("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", disk.toString()) == 0,
                "this user cannot mount a disk");
    }

    @AfterEach
    void unmount() throws Exception {
        if (disk != null) {
            command("umount", "-l", disk.toString());
        }
    }

    /** Starts a job that prints a line and exits with 7 once the file {@code end} exists. It holds {@code lock}. */
    private RunOrder startBystander(TestNode node) {
        RunOrder order = shell(
                "exec 9> lock; flock 9; echo before; touch started;"
                        + " while [ -e started ] && [ ! -e end ]; do sleep 0.05; done; exit 7",
                "cwd",
                base.toString());
        node.accept(order);
        await("its start").atMost(PATIENCE).until(() -> Files.exists(base.resolve("started")));
        return order;
    }

    private static void assertBystanderReported(RunReport report) {
        assertThat(report.error()).isEqualTo("exit status 7");
        assertThat(text(report)).isEqualTo("before\n");
    }

    private static void assertTakesNewRuns(TestNode node) {
        await("free space").atMost(PATIENCE).until(() -> node.journal.full().isEmpty());
        RunReport report = node.run(shell("echo after"));
        assertThat(text(report)).isEqualTo("after\n");
        assertThat(report.lost()).isEmpty();
    }

    @Test
    @DisplayName("a job prints twice the size of its disk of 300 MB at full speed, and no result is lost")
    void aFloodLosesNoResult() throws Exception {
        mount("300m");
        try (TestNode node = new TestNode(disk)) {
            RunOrder bystander = startBystander(node);
            RunOrder flood = shell("yes");
            node.accept(flood);
            await("twice the disk")
                    .atMost(PATIENCE)
                    .until(() -> node.runner
                            .output(flood.key(), 0, 0)
                            .filter(part -> part.size() > 600_000_000L)
                            .isPresent());
            Files.createFile(base.resolve("end"));
            assertBystanderReported(node.result(bystander));
            node.runner.cancel(TestNode.FENCE, List.of(flood.key()));
            RunReport report = node.result(flood);
            assertThat(report.state()).isEqualTo(ExecutionState.CANCELLED);
            assertThat(text(report)).hasSize(256_000).matches("(?s)\n?(y\n)+y?");
            node.runner.acknowledge(List.of(flood.key()));
            assertTakesNewRuns(node);
        }
    }

    @Test
    @DisplayName("a job fills the disk while the node stalls: no result is lost, and the node frees the space")
    void aFloodDuringAStallLosesNoResult() throws Exception {
        mount("100m");
        try (TestNode node = new TestNode(disk)) {
            RunOrder bystander = startBystander(node);
            long jvm = ProcessHandle.current().pid();
            RunReport report = node.run(shell(
                    "kill -STOP " + jvm + "; yes | head -c 105200000; status=$?;"
                            + " touch end; flock -w 30 lock true; kill -CONT " + jvm + "; exit $status",
                    "cwd",
                    base.toString()));
            assertThat(report.error()).isEmpty();
            assertThat(report.lost()).contains("only the last", "could not be written");
            assertThat(text(report)).isEqualTo("y\n".repeat(128_000));
            assertBystanderReported(node.result(bystander));
            assertTakesNewRuns(node);
        }
    }

    @Tag("F27")
    @Test
    @DisplayName("what is lost on a full disk is told, and the state stays what the exit status says")
    void whatIsLostOnAFullDiskIsTold() throws Exception {
        mount("100m");
        try (TestNode node = new TestNode(disk)) {
            RunReport report = node.run(shell("head -c 200000000 /dev/zero > " + disk + "/others; echo gone; exit 0"));
            assertThat(report.state()).isEqualTo(ExecutionState.SUCCESS);
            assertThat(report.lost()).contains("the disk was full while it ran");
            Files.delete(disk.resolve("others"));
            assertThat(node.run(shell("echo here")).lost()).isEmpty();
        }
    }

    @Test
    void anOutputIsCutWithoutHolesToo() throws IOException {
        Path directory = Files.createDirectory(base.resolve("run"));
        OutputFile output = new OutputFile(directory, 10_000);
        byte[] lines = "0123456789abcde\n".repeat(10_000).getBytes(StandardCharsets.UTF_8);
        output.write(lines, 0, lines.length);
        output.rewrite(150_000);
        output.write(new byte[] {'e', 'n', 'd'}, 0, 3);
        OutputSlice rest = output.read(0, 20_000, true);
        assertThat(rest.from()).isEqualTo(150_003);
        assertThat(rest.size()).isEqualTo(160_003);
        assertThat(new String(rest.bytes(), StandardCharsets.UTF_8))
                .startsWith("3456789abcde\n")
                .endsWith("e\nend");
    }

    @Test
    @DisplayName("a job prints twice the size of its disk of 300 MB, and other jobs run on")
    void aFloodThatTheNodeKeepsUpWithDoesNotFillTheDisk() throws Exception {
        mount("300m");
        try (TestNode node = new TestNode(disk)) {
            // It pauses below 100 MB of free space, or this would test whether the node is faster than the job.
            RunOrder flood = shell("exec 2> /dev/null; while :; do if [ $(($(stat -f -c '%a * %S' " + disk
                    + "))) -gt 100000000 ]; then yes | head -c 50000000; else sleep 0.05; fi; done");
            node.accept(flood);
            await("twice the disk")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> node.runner
                            .output(flood.key(), 0, 0)
                            .filter(part -> part.size() > 600_000_000L)
                            .isPresent());
            assertThat(text(node.run(shell("echo other")))).isEqualTo("other\n");
            node.runner.cancel(TestNode.FENCE, List.of(flood.key()));
            RunReport report = node.result(flood);
            assertThat(report.state()).isEqualTo(ExecutionState.CANCELLED);
            assertThat(report.lost()).doesNotContain("full while");
            assertThat(text(report)).hasSize(256_000).matches("(?s)\n?(y\n)+y?");
        }
    }
}
