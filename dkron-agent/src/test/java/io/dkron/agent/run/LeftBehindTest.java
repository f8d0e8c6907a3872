package io.dkron.agent.run;

import static io.dkron.agent.run.TestNode.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.core.execution.LogLimits;
import io.dkron.core.execution.RunOrder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Services that a job started and that print on after its end. */
@Timeout(90)
@EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
class LeftBehindTest {
    private static final String TICKS = "while :; do echo tick; sleep 0.02; done";
    private static final int MOST = 1 << 20;

    @TempDir
    Path directory;

    private final List<ProcessHandle> services = new ArrayList<>();

    @AfterEach
    void endServices() {
        services.forEach(ProcessHandle::destroyForcibly);
    }

    private TestNode node() {
        return new TestNode(
                directory,
                new RunnerSettings(
                        directory.resolve("runs"),
                        256_000,
                        MOST,
                        directory.resolve("logs"),
                        64L << 20,
                        10_000,
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(1)));
    }

    /** A run that starts the service and ends; its result is acknowledged. */
    private RunOrder serve(TestNode node, String service, Optional<LogLimits> keep) throws IOException {
        Path pid = directory.resolve("pid");
        RunOrder plain = shell("setsid sh -c 'echo $$ >" + pid + "; echo begun; " + service + "' &");
        RunOrder order = keep.map(plain::keeping).orElse(plain);
        node.run(order);
        await("the service").until(() -> Files.exists(pid) && Files.size(pid) > 1);
        services.add(
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow());
        node.runner.acknowledge(List.of(order.key()));
        return order;
    }

    /** Ends the service, and waits for what it started. */
    private void endService(TestNode node) throws IOException {
        services.get(0).destroyForcibly();
        List<Path> outputs = List.of(directory.resolve("runs"), directory.resolve("logs"));
        await("nobody to have its output").until(() -> OpenOutputs.find(outputs).isEmpty());
        node.runner.settle();
    }

    private static long size(TestNode node, RunOrder order) {
        return node.runner.output(order.key(), 0, 0).map(OutputSlice::size).orElse(-1L);
    }

    private static void awaitMore(TestNode node, RunOrder order) {
        long before = size(node, order);
        assertThat(before).isPositive();
        await("more output").until(() -> size(node, order) > before);
        OutputSlice end = node.runner.output(order.key(), -5, 5).orElseThrow();
        assertThat(new String(end.bytes(), StandardCharsets.UTF_8)).contains("\n");
    }

    @Test
    @DisplayName(
            "what a service prints after the end of its job can be read, also after a restart; it goes with the service")
    void whatItPrintsOnStaysAsLongAsItRuns() throws IOException {
        RunOrder order;
        Path run = directory.resolve("runs/1");
        try (TestNode node = node()) {
            order = serve(node, TICKS, Optional.empty());
            node.runner.settle();
            awaitMore(node, order);
            assertThat(OpenOutputs.find(List.of(run.getParent())))
                    .containsEntry(run, Long.toString(services.get(0).pid()));
            assertThat(run.resolve("status")).doesNotExist();
        }
        try (TestNode node = node()) {
            awaitMore(node, order);
            endService(node);
            assertThat(run).doesNotExist();
            assertThat(size(node, order)).isEqualTo(-1);
        }
    }

    @Test
    void aServiceIsNotBlockedWhenItsSupervisorIsKilled() throws IOException {
        try (TestNode node = node()) {
            RunOrder order =
                    serve(node, "until [ -e " + directory + "/go ]; do sleep 0.05; done; exec yes", Optional.empty());
            node.runner.settle();

            node.run(shell("kill -9 $PPID"));
            Files.createFile(directory.resolve("go"));

            await("more than a pipe holds").atMost(Duration.ofSeconds(30)).until(() -> size(node, order) > MOST);
        }
    }

    @Tag("F27")
    @Test
    void whatItPrintsIsBounded() throws IOException {
        try (TestNode node = node()) {
            RunOrder order = serve(node, "exec yes", Optional.empty());
            node.runner.settle();
            await("much output").atMost(Duration.ofSeconds(30)).until(() -> size(node, order) > 200L * MOST);
            assertThat(node.runner.output(order.key(), 0, 9).orElseThrow().from())
                    .isGreaterThan(100L * MOST);
            endService(node);
            // The process of a last cut may have the output open during a search; the next search finds it gone.
            await("its files to go").atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                node.runner.settle();
                assertThat(directory.resolve("runs/1")).doesNotExist();
            });
        }
    }

    @Test
    @DisplayName("keep_logs: the kept log grows with what a service prints on, and stays after it")
    void theKeptLogGrows() throws IOException {
        RunOrder order;
        try (TestNode node = node()) {
            order = serve(node, TICKS, Optional.of(new LogLimits(Optional.empty(), Optional.empty())));
            node.runner.settle();
            awaitMore(node, order);
        }
        try (TestNode node = node()) {
            awaitMore(node, order);
            endService(node);
            assertThat(size(node, order)).isGreaterThan(6);
            assertThat(directory.resolve("runs/1")).doesNotExist();
        }
    }

    @Test
    @DisplayName(
            "keep_logs: what a service prints on counts; a log that has to go stays readable as long as the service has it")
    void whatItPrintsOnCounts() throws IOException {
        LogLimits small = new LogLimits(Optional.of(100_000L), Optional.empty());
        try (TestNode node = node()) {
            RunOrder order = serve(node, "yes | head -c 300000; " + TICKS, Optional.of(small));
            await("much output").until(() -> size(node, order) > 300_000);
            node.runner.settle();
            assertThat(node.runner.output(order.key(), 0, 9).orElseThrow().from())
                    .isGreaterThan(200_000);
            RunOrder next = shell("head -c 90000 /dev/zero").keeping(small);
            node.run(next);
            node.runner.acknowledge(List.of(next.key()));
            node.runner.settle();
            assertThat(size(node, next)).isEqualTo(90_000);
            awaitMore(node, order);
            assertThat(directory.resolve("logs").toFile().list()).hasSize(2);
            endService(node);
            assertThat(size(node, order)).isEqualTo(-1);
            assertThat(directory.resolve("logs").toFile().list()).hasSize(1);
        }
    }
}
