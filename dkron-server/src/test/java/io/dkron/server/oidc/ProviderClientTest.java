package io.dkron.server.oidc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.dkron.agent.executor.http.EnvironmentProxies;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ProviderClientTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    private final ProviderClient client = new ProviderClient(Optional.empty(), new EnvironmentProxies(Map.of()));
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    ProviderClientTest() throws IOException {
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private CompletableFuture<Map<String, Object>> get(String path, HttpHandler handler) {
        server.createContext(path, handler);
        return client.get(URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path), body -> body);
    }

    private static HttpHandler objectOfSize(int bytes) {
        return exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(("{" + " ".repeat(bytes - 2) + "}").getBytes(US_ASCII));
            }
        };
    }

    @Test
    void aBodyMayHaveOneMebibyte() {
        assertThat(get("/fits", objectOfSize(1 << 20))).succeedsWithin(SOON).isEqualTo(Map.of());
        assertThat(get("/long", objectOfSize((1 << 20) + 1)))
                .failsWithin(SOON)
                .withThrowableThat()
                .havingRootCause()
                .withMessageContaining("1048576");
    }

    @Test
    @Tag("slow")
    void theDeadlineCoversTheBody() {
        assertThat(get("/half", exchange -> {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write('{');
                    exchange.getResponseBody().flush();
                }))
                .failsWithin(SOON)
                .withThrowableThat()
                .withCauseInstanceOf(TimeoutException.class);
    }
}
