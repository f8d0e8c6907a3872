package io.dkron.agent.executor.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.agent.executor.http.BlockingHttpClient.Request;
import io.dkron.agent.pem.OutboundTls;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class BlockingHttpClientTest {
    @AutoClose
    private final BlockingHttpClient client = new BlockingHttpClient(new EnvironmentProxies(Map.of()), OutboundTls.JDK);

    private static Request post(String url) {
        return new Request("POST", url, List.of(), "hello".getBytes(UTF_8));
    }

    @Test
    void returnsTheStatusAndTheStartOfTheBody() throws Exception {
        try (Site site = new Site().page("/", 400, "x".repeat(200_000))) {
            var response = client.send(post(site.url("/").replace("://", "://me:pw@")), Duration.ofMinutes(1));
            assertThat(response.status()).isEqualTo(400);
            assertThat(response.body()).hasSize(BlockingHttpClient.MAX_BODY);
            assertThat(site.last().body()).isEqualTo("hello");
            assertThat(site.last().headers().get("Authorization")).containsExactly("Basic bWU6cHc=");
        }
    }

    @Test
    void givesUpOnASilentServer() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, Site.local().getAddress())) {
            assertThatThrownBy(
                            () -> client.send(post("http://127.0.0.1:" + silent.getLocalPort()), Duration.ofMillis(50)))
                    .isInstanceOf(TimeoutException.class);
        }
    }
}
