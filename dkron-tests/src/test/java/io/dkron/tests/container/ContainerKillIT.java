package io.dkron.tests.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.container.KillingProxy.Moment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A node in a process of its own gets SIGKILL at a call to the engine, and its successor finishes the run. */
@Execution(ExecutionMode.SAME_THREAD)
class ContainerKillIT {
    private static final int LINES = 10_000;
    private static final AtomicInteger ROUNDS = new AtomicInteger();

    @AutoClose
    private static Podman podman;

    @TempDir
    private Path base;

    @BeforeAll
    static void startPodman(@TempDir Path folder) throws IOException {
        podman = new Podman(folder);
    }

    private static RunOrder order(Path mounts) {
        return ContainerNode.order(
                1,
                Optional.empty(),
                "shell=true",
                "volumes=" + mounts + ":/m",
                "command=echo ran >> /m/starts; seq 1 5000; sleep 0.3; seq 5001 " + LINES
                        + "; echo n=1 > $DKRON_RESULT; exit 5");
    }

    /** The node that is killed. Arguments: its folder, the socket, the folder to mount. */
    static final class Victim {
        private Victim() {}

        public static void main(String[] arguments) {
            Path mounts = Path.of(arguments[2]);
            try (ContainerNode node = new ContainerNode(Path.of(arguments[0]), Path.of(arguments[1]), mounts)) {
                node.run(order(mounts));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"/start,AFTER", "/logs,WITHIN", "DELETE,BEFORE"})
    void p35AKillAtADecisiveCallChangesNothing(String call, Moment moment) throws IOException {
        assertThat(round((number, line) -> line.contains(call), moment))
                .as("the node was killed")
                .isTrue();
    }

    @WholeRun
    @ParameterizedTest
    @EnumSource(names = {"BEFORE", "AFTER"})
    void p35AKillAtAnyCallChangesNothing(Moment moment) throws IOException {
        AtomicInteger call = new AtomicInteger(1);
        while (round((number, line) -> number >= call.get(), moment)) {
            call.incrementAndGet();
        }
        assertThat(call).as("calls of a run").hasValueGreaterThan(12);
    }

    /** @return whether the node was killed, and did not end before that call */
    private boolean round(KillingProxy.Target target, Moment moment) throws IOException {
        Path folder = base.resolve("n" + ROUNDS.incrementAndGet());
        Path mounts = Files.createDirectories(folder.resolve("mounts")).toRealPath();
        Path socket = folder.resolve("proxy");
        CompletableFuture<Process> victim = new CompletableFuture<>();
        List<String> calls;
        try (KillingProxy proxy = new KillingProxy(
                socket,
                podman.socket(),
                target,
                moment,
                () -> victim.join().destroyForcibly().onExit().join())) {
            victim.complete(launch(folder, socket, mounts));
            await("the end of the node")
                    .atMost(Podman.PATIENCE)
                    .until(() -> !victim.join().isAlive());
            calls = proxy.calls();
        }
        assertThat(victim.join().exitValue())
                .as(Files.readString(folder.resolve("console")))
                .isIn(0, 137);

        try (ContainerNode node = new ContainerNode(folder, podman.socket(), mounts)) {
            RunReport report = node.run(order(mounts)); // the leader repeats an order that was not answered
            assertThat(report.error()).as("after %s", calls).isEqualTo("exit status 5");
            assertThat(report.lost()).as("after %s", calls).isEmpty();
            assertThat(ContainerNode.text(report))
                    .as("after %s", calls)
                    .isEqualTo(IntStream.rangeClosed(1, LINES)
                            .mapToObj(n -> n + "\n")
                            .collect(Collectors.joining()));
            assertThat(report.result().values()).isEqualTo(Map.of("n", "1"));
            await().atMost(Podman.PATIENCE)
                    .untilAsserted(() -> assertThat(podman.containers()).isEmpty());
        }
        assertThat(mounts.resolve("starts")).hasContent("ran");
        String created = podman.run(
                "events",
                "--stream=false",
                "--filter=event=create",
                "--format={{index .Attributes \"io.dkron.node\"}}");
        assertThat(created.lines()).containsOnlyOnce(folder.getFileName().toString());
        return victim.join().exitValue() != 0;
    }

    private static Process launch(Path folder, Path socket, Path mounts) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Victim.class.getName(),
                        folder.toString(),
                        socket.toString(),
                        mounts.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("console").toFile())
                .start();
    }
}
