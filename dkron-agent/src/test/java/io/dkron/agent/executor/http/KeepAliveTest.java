package io.dkron.agent.executor.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.executor.call.CallTls;
import io.dkron.agent.pem.OutboundTls;
import io.dkron.core.job.HeaderLines.Header;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests share connections only if they ask for it, and none is ever sent twice. */
class KeepAliveTest {
    private static final int CALLS = 30;

    private final ServerSocket server = new ServerSocket(0, 50, Site.local().getAddress());
    private final AtomicInteger accepted = new AtomicInteger();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final List<String> paths = new CopyOnWriteArrayList<>();
    private final List<Future<String>> calls = new ArrayList<>();
    private HttpTransport transport = transport(Duration.ofHours(1));

    KeepAliveTest() throws IOException {
        new Thread(this::accept).start();
    }

    private static HttpTransport transport(Duration maxIdle) {
        return new HttpTransport(new EnvironmentProxies(Map.of()), OutboundTls.JDK, maxIdle);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        for (Socket socket : open) {
            socket.close();
        }
        transport.close();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = server.accept();
                accepted.incrementAndGet();
                open.add(socket);
                new Thread(() -> serve(socket)).start();
            }
        } catch (IOException e) {
            assertThat(server.isClosed()).isTrue();
        }
    }

    /** The path says what it does: {@code /drop} closes without a response, and {@code /hang} never responds. */
    private void serve(Socket socket) {
        try (socket) {
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            String path = "";
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                path = line.startsWith("GET ") ? line.substring(4, line.lastIndexOf(' ')) : path;
                if (line.isEmpty() && paths.add(path) && !path.equals("/hang")) {
                    if (path.equals("/drop")) {
                        return;
                    }
                    String rest = switch (path) {
                        case "/close" -> "Connection: close\r\nContent-Length: 2\r\n\r\nok";
                        case "/surplus" -> "Content-Length: 2\r\n\r\nokHTTP/1.1 408 Timeout\r\n\r\n";
                        case "/chunked" -> "Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n";
                        default -> "Content-Length: 2\r\n\r\nok";
                    };
                    String response = path.equals("/empty") ? "204 No Content\r\n\r\n" : "200 OK\r\n" + rest;
                    socket.getOutputStream().write(("HTTP/1.1 " + response).getBytes(StandardCharsets.ISO_8859_1));
                }
            }
        } catch (IOException e) {
            paths.add("reset");
        } finally {
            open.remove(socket);
        }
    }

    private Future<String> start(String path, String connection, Map<String, String> tls) {
        HttpStep step = new HttpStep(
                URI.create("http://127.0.0.1:" + server.getLocalPort() + path),
                "GET",
                new byte[0],
                List.of(new Header("Connection", connection)),
                0);
        Future<String> call = transport.requests().submit(() -> {
            try (HttpTransport.Response response = transport.send(step, CallTls.of(tls))) {
                response.body().readAllBytes();
                response.markComplete();
                return "ended";
            } catch (IOException e) {
                return "failed";
            }
        });
        calls.add(call);
        return call;
    }

    private String call(String path, String connection) throws Exception {
        return start(path, connection, Map.of()).get(1, TimeUnit.MINUTES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/chunked", "/empty"})
    void requestsThatAskForItShareConnections(String path) throws Exception {
        for (int i = 0; i < CALLS; i++) {
            assertThat(call(path, "Keep-Alive")).isEqualTo("ended");
        }

        assertThat(paths).hasSize(CALLS);
        assertThat(accepted).hasValue(1);
    }

    @Test
    void otherRequestsAndOtherTlsSettingsGetTheirOwn() throws Exception {
        call("/", "keep-alive");
        call("/", "close");
        call("/", "close");
        start("/", "keep-alive", Map.of("tlsNoVerifyPeer", "true")).get(1, TimeUnit.MINUTES);

        assertThat(accepted).hasValue(4);
    }

    @Test
    void aConnectionThatTheServerClosesAfterItsResponseIsNotUsedAgain() throws Exception {
        for (int i = 0; i < CALLS; i++) {
            assertThat(call("/close", "keep-alive")).isEqualTo("ended");
        }

        assertThat(accepted).hasValue(CALLS);
    }

    @Test
    void aConnectionThatTheServerClosedWhileItWasIdleIsReplaced() throws Exception {
        call("/", "keep-alive");
        for (Socket socket : open) {
            socket.close();
        }
        await().until(open::isEmpty);

        assertThat(call("/", "keep-alive")).isEqualTo("ended");
        assertThat(accepted).hasValue(2);
    }

    @Test
    void aConnectionWithBytesAfterTheResponseIsNotUsedAgain() throws Exception {
        call("/surplus", "keep-alive");

        assertThat(call("/", "keep-alive")).isEqualTo("ended");
        assertThat(accepted).hasValue(2);
    }

    @Test
    void aRequestUnderWhichTheConnectionDiesFailsAndIsNotSentAgain() throws Exception {
        for (int i = 0; i < CALLS; i++) {
            assertThat(call("/", "keep-alive")).isEqualTo("ended");
            assertThat(call("/drop", "keep-alive")).isEqualTo("failed");
        }

        assertThat(paths).filteredOn("/drop"::equals).hasSize(CALLS);
    }

    @Test
    void abortingClosesOnlyTheConnectionOfThatRequest() throws Exception {
        for (int i = 0; i < CALLS; i++) {
            call("/", "keep-alive");
        }
        calls.forEach(call -> call.cancel(true));
        assertThat(call("/", "keep-alive")).isEqualTo("ended");
        int idle = accepted.get();
        assertThat(open).hasSize(idle);

        Future<String> hanging = start("/hang", "keep-alive", Map.of());
        await().until(() -> paths.contains("/hang"));
        hanging.cancel(true);

        await().until(() -> open.size() == accepted.get() - 1);
    }

    @Test
    void anIdleConnectionIsClosed() throws Exception {
        transport.close();
        transport = transport(IdleConnectionPool.MAX_IDLE);

        call("/", "keep-alive");

        await().atMost(Duration.ofMinutes(1)).until(open::isEmpty);
    }
}
