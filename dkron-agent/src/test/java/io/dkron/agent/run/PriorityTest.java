package io.dkron.agent.run;

import static io.dkron.agent.run.TestNode.shell;
import static io.dkron.agent.run.TestNode.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.RunOrder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The priority of the processes of jobs. */
@Tag("slow")
class PriorityTest {
    private static final Path AUTOGROUPS = Path.of("/proc/sys/kernel/sched_autogroup_enabled");

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {0, 7})
    void runsAndTheirSessionsHaveALowerPriorityThanTheNode(int nice) throws IOException {
        int own = Integer.parseInt(
                new String(new ProcessBuilder("nice").start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                        .strip());
        boolean bySession =
                Files.exists(AUTOGROUPS) && Files.readAllLines(AUTOGROUPS).contains("1");
        String awaitSession = "until grep -q 'nice " + nice + "$' /proc/self/autogroup; do sleep 0.1; done; ";
        // Several at once: the kernel lets a user change one session at a time.
        List<RunOrder> orders = Stream.generate(() -> shell((bySession ? awaitSession : "") + "nice", "timeout", "25s"))
                .limit(3)
                .toList();
        try (TestNode node = new TestNode(directory, settings(nice))) {
            node.accept(orders.toArray(RunOrder[]::new));
            for (RunOrder order : orders) {
                assertThat(text(node.result(order))).isEqualTo(Math.min(19, own + nice) + "\n");
            }
        }
    }

    private RunnerSettings settings(int nice) {
        Duration second = Duration.ofSeconds(1);
        return new RunnerSettings(
                directory.resolve("runs"),
                1_000,
                1 << 20,
                directory.resolve("logs"),
                1 << 20,
                10,
                nice,
                second,
                second,
                second,
                new WorkspaceFolders(directory.resolve("workspaces"), ""));
    }
}
