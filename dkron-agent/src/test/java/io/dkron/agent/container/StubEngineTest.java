package io.dkron.agent.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.agent.run.TestNode;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination.Reason;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What Podman cannot be made to do, with answers as the Engine API's specification has them. */
class StubEngineTest {
    private static final String STARTED = "\"StartedAt\":\"2026-01-02T03:04:05.123456789Z\"";

    private Path directory;

    private final List<String> calls = new CopyOnWriteArrayList<>();

    /** Mounts are compared by their real paths, and on macOS the temporary directory is behind a link. */
    @BeforeEach
    void resolveDirectory(@TempDir Path temporary) throws IOException {
        directory = temporary.toRealPath();
    }

    private ServerSocketChannel listen() throws IOException {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(directory.resolve("s")));
    }

    private RunReport run(String... config) {
        try (TestNode node = new TestNode(
                directory,
                new ContainerExecutor(
                        "n", directory.resolve("s"), new ContainerPolicy(List.of(directory), List.of())))) {
            return node.run(TestNode.order("docker", config));
        }
    }

    /** Runs a job whose container the engine has already, in this state. */
    private RunReport runWithState(String state) throws IOException {
        try (ServerSocketChannel server = listen()) {
            new Thread(() -> serve(server, call -> answer(call, state))).start();
            return run("image", "app", "mem_limit", "1MB");
        }
    }

    private void serve(ServerSocketChannel server, UnaryOperator<String> answers) {
        while (server.isOpen()) {
            try (SocketChannel client = server.accept()) {
                String call = String.valueOf(new BufferedReader(Channels.newReader(client, UTF_8)).readLine());
                calls.add(call);
                client.write(ByteBuffer.wrap(answers.apply(call).getBytes(UTF_8)));
            } catch (IOException e) {
                calls.add("closed: " + e);
            }
        }
    }

    private static String answer(String call, String state) {
        String ok = "HTTP/1.1 200 OK\r\nApi-Version: 1.99\r\n\r\n";
        if (call.contains("/containers/dkron-")) {
            return ok + "{\"Id\":\"c1\",\"Image\":\"sha256:1\",\"Config\":{\"Env\":null},\"State\":{" + state + "}}";
        }
        if (call.contains("/logs")) {
            return ok + new String(LogCopierTest.frame(1, 1, "last words\n"), UTF_8);
        }
        return call.contains("/_ping") || call.contains("/containers/json")
                ? ok + "[]"
                : "HTTP/1.1 404 Not Found\r\n\r\n";
    }

    @Test
    void aKillThatDockerDoesNotPutDownToMemoryIsNotBlamedOnIt() throws IOException {
        assertThat(runWithState(STARTED + ",\"Status\":\"exited\",\"ExitCode\":137")
                        .error())
                .isEqualTo("exit status 137");
    }

    @Test
    void aContainerThatWasKilledWhileTheEngineWasAwayNamesTheRestart() throws IOException {
        AtomicInteger looks = new AtomicInteger();
        UnaryOperator<String> answers =
                call -> switch (call.contains("/containers/dkron-") ? looks.incrementAndGet() : 0) {
                    case 1 -> answer(call, STARTED + ",\"Status\":\"running\"");
                    case 2 -> "";
                    default -> answer(call, STARTED + ",\"Status\":\"exited\",\"ExitCode\":137");
                };
        try (ServerSocketChannel server = listen()) {
            new Thread(() -> serve(server, answers)).start();

            assertThat(run("image", "app", "mem_limit", "1MB").error())
                    .isEqualTo("exit status 137: probably stopped by a restart of the engine");
        }
    }

    @Test
    void aContainerThatLostAProcessToItsMemoryLimitIsKilled() throws IOException {
        try (ServerSocketChannel server = listen()) {
            String state = STARTED + ",\"ExitCode\":137,\"OOMKilled\":true,\"Status\":";
            String kill = "POST /v1.56/containers/c1/kill?signal=SIGKILL HTTP/1.1";
            new Thread(() -> serve(
                            server,
                            call -> answer(call, state + (calls.contains(kill) ? "\"exited\"" : "\"running\""))))
                    .start();

            assertThat(run("image", "app", "mem_limit", "1MB").termination().reason())
                    .contains(Reason.MEMORY_LIMIT);
        }
    }

    @Test
    void dockerGetsALogThatKeepsBytesAndBlocksUnlessItsDaemonRulesThatOut() {
        String refusal = "logger: max-buffer-size option is only supported with 'mode=non-blocking'";
        EngineTraits docker = EngineTraits.of("");
        EngineTraits buffering = docker.after(refusal).orElseThrow();

        assertThat(docker.logConfig().toString()).contains("Type=local", "mode=blocking");
        assertThat(buffering.logConfig().toString()).contains("Type=local", "mode=non-blocking");
        assertThat(buffering.after(refusal)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 137})
    void runningOutOfMemoryHasItsOwnReason(int status) throws IOException {
        RunReport report = runWithState(STARTED + ",\"Status\":\"exited\",\"OOMKilled\":true,\"ExitCode\":" + status);

        assertThat(report.termination().reason()).contains(Reason.MEMORY_LIMIT);
        assertThat(report.error()).isEqualTo("docker: the container ran out of memory (mem_limit is 1048576 bytes)");
        assertThat(TestNode.text(report)).isEqualTo("last words\n");
        assertThat(calls).anyMatch(call -> call.startsWith("DELETE /v1.56/containers/dkron-job1-"));
    }

    @Test
    void p35AContainerThatRanBeforeTheMachineRestartedIsNotStartedAgain() throws IOException {
        RunReport report = runWithState(STARTED + ",\"Status\":\"created\",\"ExitCode\":0");

        assertThat(report.termination().reason()).contains(Reason.OUTCOME_UNKNOWN);
        assertThat(calls).noneMatch(call -> call.startsWith("POST"));
    }

    @Test
    void aGracefulStopEndsOnceTheContainerRuns() throws Exception {
        ContainerExecutor executor =
                new ContainerExecutor("n", directory.resolve("s"), new ContainerPolicy(List.of(), List.of()));
        try (ServerSocketChannel server = listen();
                TestNode node =
                        new TestNode(directory, TestNode.settings(directory, Duration.ofMinutes(2)), executor)) {
            node.accept(TestNode.order("docker", "image", "app"));
            Future<Boolean> killed = node.beginStop();
            String running = STARTED + ",\"Status\":\"running\"";
            new Thread(() -> serve(server, call -> answer(call, running))).start();

            assertThat(killed.get(1, TimeUnit.MINUTES)).isFalse();
            assertThat(calls).anyMatch(call -> call.contains("/containers/dkron-"));
            assertThat(node.journal.open()).hasSize(1);
        }
    }

    @Test
    void theErrorAboutAVolumeDoesNotNameTheOtherContainer() throws IOException {
        Path inner = Files.createDirectory(directory.resolve("inner"));
        String others = """
                [{"Names":["/dkron-payroll-1"],"State":"running",
                  "Labels":{"io.dkron.name":"dkron-payroll-1","io.dkron.mounts.writable":"%s"}}]""".formatted(directory);
        UnaryOperator<String> answers = call -> call.contains("/containers/dkron-")
                ? "HTTP/1.1 404 Not Found\r\n\r\n"
                : "HTTP/1.1 200 OK\r\nApi-Version: 1.99\r\n\r\n" + (call.contains("/containers/json") ? others : "{}");
        try (ServerSocketChannel server = listen()) {
            new Thread(() -> serve(server, answers)).start();

            assertThat(run("image", "app", "volumes", inner + ":/v", "start_timeout", "5s")
                            .error())
                    .contains("another container has a volume")
                    .doesNotContain("payroll");
        }
    }

    @Test
    void anEngineThatIsMissingOrSilentFailsTheRun() throws IOException {
        assertThat(run("image", "app").error()).contains(directory.resolve("s") + " does not answer", "No such file");
        try (ServerSocketChannel unused = listen()) {
            assertThat(run("image", "app", "start_timeout", "1s").error()).endsWith("does not answer: timed out");
        }
    }

    @Test
    void closingEndsACallThatWaits() throws Exception {
        try (ServerSocketChannel server = listen()) {
            EngineTransport transport = new EngineTransport(directory.resolve("s"));
            FutureTask<Object> call = new FutureTask<>(
                    () -> transport.send(new EngineCall("GET", "/_ping", Duration.ZERO), (head, body) -> head));
            new Thread(call).start();
            try (SocketChannel client = server.accept()) {
                BufferedReader request = new BufferedReader(Channels.newReader(client, UTF_8));
                assertThat(request.readLine()).isEqualTo("GET /_ping HTTP/1.1");
                transport.close();

                assertThatThrownBy(() -> call.get(1, TimeUnit.MINUTES)).hasCauseInstanceOf(EngineException.class);
                assertThat(request.lines())
                        .as("until the end of the connection")
                        .contains("Connection: close");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1.40,/v1.40", "1.44,/v1.44", "1.100,/v1.56", "2.0,/v1.56"})
    void theVersionIsTheNewestThatBothKnow(String offered, String prefix) throws EngineException {
        assertThat(EngineApi.negotiated(offered)).isEqualTo(prefix);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.9", "1.39", "none"})
    void anOldEngineIsRefused(String offered) {
        assertThatThrownBy(() -> EngineApi.negotiated(offered)).hasMessageEndingWith("or newer, but offers " + offered);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"error\":\"no\\nspace\"}", "{\"errorDetail\":{\"code\":1,\"message\":\"no space\"}}"})
    void anErrorWithinThePullsStreamFailsThePull(String last) {
        byte[] stream = ("{\"status\":\"error\",\"progressDetail\":{}}\r\n" + last).getBytes(UTF_8);

        assertThatThrownBy(() -> EngineApi.readProgress(new ByteArrayInputStream(stream)))
                .hasMessage("no space");
    }
}
