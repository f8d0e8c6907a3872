package io.dkron.agent.run;

import static io.dkron.agent.run.TestNode.shell;
import static io.dkron.agent.run.TestNode.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.executor.NoopExecutor;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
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

    /** Returns once the command runs, which creates the file itself. */
    private RunOrder runWhileExists(String file) {
        RunOrder order =
                shell("touch $F; while [ -e $F ]; do sleep 0.1; done", "cwd", directory.toString(), "env", "F=" + file);
        node.accept(order);
        await("its start").atMost(Duration.ofSeconds(30)).until(() -> Files.exists(directory.resolve(file)));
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
    void aCommandThatNoSupervisorCanStartDoesNotWaitForEverWhileOthersEnd() throws IOException {
        Map<String, RunOrder> others = Map.of("a", runWhileExists("a"), "b", runWhileExists("b"));
        Files.createDirectories(directory.resolve("runs/3/copier"));
        RunOrder accepted = shell("echo once >>count", "cwd", directory.toString());
        node.accept(accepted);
        Path output = directory.resolve("runs/3/output");
        await("the first try").until(() -> Files.deleteIfExists(output));
        await("the second try").atMost(Duration.ofSeconds(30)).until(() -> Files.exists(output));

        for (Map.Entry<String, RunOrder> other : others.entrySet()) {
            secondsAhead.addAndGet(30); // less than the time for which no command may end
            Files.delete(directory.resolve(other.getKey()));
            node.result(other.getValue());
        }

        await("its end")
                .atMost(Duration.ofSeconds(30))
                .until(() -> node.journal.result(accepted.key()).isPresent());
        RunReport report = node.result(accepted);
        assertThat(report.error()).startsWith("never started: the node cannot start commands: a shell could not");
        assertThat(report.termination().reason()).contains(Reason.NOT_STARTED);
        assertThat(directory.resolve("count")).doesNotExist();
    }

    @Test
    void aCommandThatIsStoppedWhileItWaitsNamesTheCause() throws IOException {
        RunOrder accepted = acceptOnBrokenNode();
        node.runner.cancel(TestNode.FENCE, List.of(accepted.key()));
        assertThat(text(node.result(accepted))).contains("never started: the node cannot start commands");
        assertThat(directory.resolve("count")).doesNotExist();
    }

    @Tag("slow")
    @Test
    void supervisorsThatEndWithoutAWordCountAsAFailureToStart() throws IOException {
        node.run(shell("true"));
        Files.delete(directory.resolve("runs/supervisors/events"));
        Path hold = Files.createFile(directory.resolve("hold"));
        // More commands than the first run can have left supervisors.
        List<RunOrder> orders = Stream.generate(() -> shell("while [ -e " + hold + " ]; do sleep 0.2; done"))
                .limit(20)
                .toList();
        RunOrder last = orders.get(orders.size() - 1);
        node.accept(orders.toArray(RunOrder[]::new));

        await("the end of the last one").atMost(Duration.ofSeconds(70)).until(() -> {
            secondsAhead.addAndGet(60);
            return node.journal.result(last.key()).isPresent();
        });

        assertThat(node.result(last).error()).contains("never started", "a shell did not report");
        Files.delete(hold);
        orders.forEach(node::result);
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
