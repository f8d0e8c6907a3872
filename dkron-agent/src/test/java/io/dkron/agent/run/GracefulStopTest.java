package io.dkron.agent.run;

import static io.dkron.agent.run.TestNode.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.executor.NoopExecutor;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.SecretValues;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A node stops between accepting runs and starting them. */
class GracefulStopTest {
    private final CompletableFuture<Boolean> threadsFree = new CompletableFuture<>();

    @TempDir
    private Path directory;

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void acceptedProcessesStartBeforeTheNodeForgetsTheirSecrets() throws Exception {
        Path hold = Files.createFile(directory.resolve("hold"));
        String command = "echo $KEY >>lines; while [ -e hold ]; do sleep 0.05; done";
        RunOrder[] orders = Stream.generate(() -> shell(command, "cwd", directory.toString(), "env_secrets", "KEY=db"))
                .map(order -> order.with(new SecretValues(Map.of("db", "hunter22"), "")))
                .limit(8)
                .toArray(RunOrder[]::new);
        try (TestNode node = busyNode(Duration.ofMinutes(2))) {
            node.accept(orders);
            Future<Boolean> killed = node.beginStop();
            assertThat(node.accept(shell("true"))).noneMatch(RunAnswer::accepted);
            threadsFree.complete(true);

            assertThat(killed.get(1, TimeUnit.MINUTES)).isFalse();
        }
        Files.delete(hold);
        try (TestNode node = new TestNode(directory)) {
            assertThat(orders).extracting(order -> node.result(order).error()).containsOnly("");
        }
        assertThat(directory.resolve("lines")).hasContent("hunter22\n".repeat(8));
    }

    @Test
    void anAcceptedRunInsideTheNodeFinishes() throws Exception {
        RunOrder order = TestNode.order("noop");
        try (TestNode node = busyNode(Duration.ofMinutes(2))) {
            node.accept(order);
            Future<Boolean> killed = node.beginStop();
            threadsFree.complete(true);

            assertThat(killed.get(1, TimeUnit.MINUTES)).isFalse();
            assertThat(node.result(order).state()).isEqualTo(ExecutionState.SUCCESS);
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void aProcessThatDoesNotStartInTimeIsLeftToTheNextStart() {
        RunOrder order = shell("echo once");
        try (TestNode node = busyNode(Duration.ZERO)) {
            node.accept(order);
            assertThat(node.runner.stop(Runner.StopMode.LEAVE)).isFalse();
            threadsFree.complete(true);
            node.workers.shutdown();
            await("the late start").until(node.workers::isTerminated);
        }
        try (TestNode node = new TestNode(directory)) {
            assertThat(node.result(order).error()).isEmpty();
            assertThat(TestNode.text(node.result(order))).isEqualTo("once\n");
        }
    }

    /** Starts nothing until {@link #threadsFree} completes. */
    private TestNode busyNode(Duration stopTimeout) {
        TestNode node = new TestNode(directory, TestNode.settings(directory, stopTimeout), new NoopExecutor());
        for (int i = 0; i < node.workers.getCorePoolSize(); i++) {
            node.workers.execute(threadsFree::join);
        }
        return node;
    }
}
