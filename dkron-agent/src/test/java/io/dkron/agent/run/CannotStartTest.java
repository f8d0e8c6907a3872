package io.dkron.agent.run;

import static io.dkron.agent.run.TestNode.shell;
import static io.dkron.agent.run.TestNode.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.executor.NoopExecutor;
import io.dkron.core.execution.RunOrder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A node that cannot start commands. A limit on processes does not bind root, so other faults stand in for it. */
@Timeout(90)
@EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
class CannotStartTest {
    private final AtomicLong secondsAhead = new AtomicLong();
    private final List<Path> obstacles = new ArrayList<>();

    @TempDir
    Path directory;

    private TestNode node;

    @BeforeEach
    void start() {
        node = new TestNode(
                directory,
                TestNode.settings(directory),
                () -> Instant.now().plusSeconds(secondsAhead.get()),
                new NoopExecutor());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** Lets a supervisor fail after it has claimed the run, and keeps new ones from starting. */
    private RunOrder acceptOnBrokenNode() throws IOException {
        obstacles.add(Files.createDirectories(directory.resolve("runs/1/copier")));
        RunOrder order = shell("echo once >>count; cat count", "cwd", directory.toString());
        node.accept(order);
        await("the claim").until(() -> Files.exists(directory.resolve("runs/1/output")));
        for (int number = 1; number < 100; number++) {
            Path pipe = directory.resolve("runs/supervisors/orders-" + number);
            if (pipe.toFile().createNewFile()) {
                obstacles.add(pipe);
            }
        }
        await("a failed probe")
                .atMost(Duration.ofSeconds(30))
                .during(Duration.ofSeconds(1))
                .until(() -> node.runner.commandTrouble().orElse("").contains("mkfifo"));
        return order;
    }

    @Test
    void onlyNewCommandsAreRefusedAndTheAcceptedOneRunsOnceAfterRecovery() throws IOException {
        RunOrder accepted = acceptOnBrokenNode();
        assertThat(node.accept(shell("true")).get(0).detail()).contains("cannot start commands");
        assertThat(node.accept(accepted, TestNode.order("noop"))).allMatch(RunAnswer::accepted);

        for (Path obstacle : obstacles) {
            Files.deleteIfExists(obstacle);
        }

        assertThat(text(node.result(accepted))).isEqualTo("once\n");
        await("the recovery").until(() -> node.runner.commandTrouble().isEmpty());
        assertThat(text(node.run(shell("echo next")))).isEqualTo("next\n");
    }

    @Test
    void anAcceptedCommandDoesNotWaitForEver() throws IOException {
        RunOrder accepted = acceptOnBrokenNode();
        await("its end").until(() -> {
            secondsAhead.addAndGet(60);
            return node.journal.result(accepted.key()).isPresent();
        });
        assertThat(node.result(accepted).error()).startsWith("never started: the node cannot start commands");
        assertThat(directory.resolve("count")).doesNotExist();
    }

    @Test
    void aNodeThatFailsAtItsFirstCommandRecoversToo() throws IOException {
        Path obstacle = Files.createFile(directory.resolve("runs/supervisors"));
        assertThat(node.run(shell("true")).error()).contains("cannot start a process");
        assertThat(node.accept(shell("true"))).noneMatch(RunAnswer::accepted);

        Files.delete(obstacle);

        await("the recovery").until(() -> node.runner.commandTrouble().isEmpty());
        assertThat(text(node.run(shell("echo next")))).isEqualTo("next\n");
    }
}
