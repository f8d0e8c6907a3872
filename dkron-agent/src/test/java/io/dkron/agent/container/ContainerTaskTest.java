package io.dkron.agent.container;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.run.TestNode;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.RunVariables;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an engine gets for a task or a step. */
class ContainerTaskTest {
    private static final String CREATE = "POST /v1.56/containers/create";
    private static final String UPLOAD = "PUT /v1.56/containers/c1/archive";
    private static final String START = "POST /v1.56/containers/c1/start";
    private static final String OK = "HTTP/1.1 200 OK\r\nApi-Version: 1.56\r\n\r\n";
    private static final String NOT_FOUND = "HTTP/1.1 404 Not Found\r\n\r\n";

    @TempDir
    private Path directory;

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final Map<String, String> bodies = new ConcurrentHashMap<>();
    private volatile String uploadResponse = OK;
    private volatile String retryResponse = NOT_FOUND;
    private volatile int exitCode;

    private RunReport run(RunOrder order) throws IOException {
        Path socket = directory.resolve("s");
        try (ServerSocketChannel server =
                        ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
                TestNode node = new TestNode(
                        directory, new ContainerExecutor("n", socket, new ContainerPolicy(List.of(), List.of())))) {
            new Thread(() -> serve(server)).start();
            return node.run(order);
        }
    }

    private void serve(ServerSocketChannel server) {
        while (server.isOpen()) {
            try (SocketChannel client = server.accept()) {
                BufferedReader in = new BufferedReader(Channels.newReader(client, ISO_8859_1));
                String request = String.valueOf(in.readLine());
                String call = request.replaceFirst("(\\?.*)? HTTP.*", "");
                int length = in.lines()
                        .takeWhile(line -> !line.isEmpty())
                        .filter(line -> line.startsWith("Content-Length: "))
                        .mapToInt(line -> Integer.parseInt(line.substring(line.indexOf(' ') + 1)))
                        .sum();
                StringBuilder body = new StringBuilder();
                while (body.length() < length) {
                    body.append((char) in.read());
                }
                calls.add(call);
                bodies.put(call, body.toString());
                client.write(ISO_8859_1.encode(request.contains(".retry ") ? retryResponse : response(call)));
            } catch (IOException e) {
                calls.add("closed: " + e);
            }
        }
    }

    private String response(String call) {
        if (call.contains("/containers/dkron-")) {
            String state = calls.contains(START)
                    ? "\"Status\":\"exited\",\"ExitCode\":" + exitCode + ",\"StartedAt\":\"2026-01-02T03:04:05Z\""
                    : "\"Status\":\"created\"";
            return calls.contains(CREATE) ? OK + "{\"Id\":\"c1\",\"State\":{" + state + "}}" : NOT_FOUND;
        }
        if (call.endsWith("/archive")) {
            return call.equals(UPLOAD) ? uploadResponse : NOT_FOUND;
        }
        return OK + (call.contains("/images/") ? "{}" : call.endsWith("/json") ? "[]" : "");
    }

    @Test
    void thePayloadIsInTheContainerBeforeItStarts() throws Exception {
        assertThat(run(TestNode.task(TestNode.order("docker", "image", "app"), TestNode.PAYLOAD))
                        .error())
                .isEmpty();

        assertThat(calls).containsSubsequence(CREATE, UPLOAD, START);
        assertThat(bodies.get(CREATE))
                .contains("DKRON_PAYLOAD=/dkron-payload.json", "DKRON_TASK_KEY=" + TestNode.TASK_KEY)
                .doesNotContain("echo ran");
        Files.writeString(directory.resolve("upload.tar"), bodies.get(UPLOAD), ISO_8859_1);
        Process tar = new ProcessBuilder("tar", "-xpf", "upload.tar")
                .directory(directory.toFile())
                .start();
        assertThat(tar.waitFor()).isZero();
        Path file = directory.resolve("dkron-payload.json");
        assertThat(Files.readString(file)).isEqualTo(TestNode.PAYLOAD);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("r--r--r--");
    }

    @Test
    void aContainerThatDidNotGetItIsNotStarted() throws IOException {
        uploadResponse = "HTTP/1.1 500 Error\r\n\r\n{\"message\":\"no space left\"}";

        assertThat(run(TestNode.task(TestNode.order("docker", "image", "app"), ""))
                        .error())
                .contains("no space left");
        assertThat(calls).doesNotContain(START);
    }

    @Test
    void aStepGetsItsWorkspaceAndSharedMemory() throws IOException {
        RunOrder order = TestNode.order("docker", "image", "app", "shm_size", "1GB")
                .with(RunVariables.NONE.with(RunVariables.WORKSPACE_ID, "0a").with(RunVariables.WORKSPACE_NEW, "true"));

        assertThat(run(order).error()).isEmpty();

        assertThat(bodies.get(CREATE))
                .contains("DKRON_WORKSPACE=/dkron-workspace", "\"Target\":\"/dkron-workspace\"", "\"ReadOnly\":false")
                .contains("\"Source\":\"" + directory.resolve("workspaces/0a") + "\"", "\"ShmSize\":1073741824")
                .doesNotContain("DKRON_WORKSPACE_");
    }

    @Test
    void otherRunsGetNoFile() throws IOException {
        assertThat(run(TestNode.order("docker", "image", "app")).error()).isEmpty();

        assertThat(calls).contains(START).doesNotContain(UPLOAD);
        assertThat(bodies.get(CREATE)).doesNotContain("DKRON_PAYLOAD");
    }

    @Test
    void theRetryFileIsFetchedFromTheContainer() throws IOException {
        exitCode = 3;
        retryResponse = OK + new String(TarWriter.singleFile("f", "never\n".getBytes(ISO_8859_1)), ISO_8859_1);

        assertThat(run(TestNode.order("docker", "image", "app")).details().forbidsRetry())
                .isTrue();
        assertThat(bodies.get(CREATE)).containsPattern("DKRON_RETRY=/tmp/dkron-[^\"]+\\.retry");
    }
}
