package io.dkron.agent.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.executor.http.ClientProperties;
import io.dkron.agent.gossip.Peer;
import io.dkron.agent.time.Offset;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.config.Setting;
import io.dkron.core.config.SettingSource;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AgentWebTest {
    static {
        ClientProperties.set(); // the first client of the process decides for all, those of other tests too
    }

    private static final Peer SELF = new Peer(
            new Member("id", "a1", "127.0.0.1", 1, 2, false, new TreeMap<>(), MemberStatus.ALIVE, "journal"),
            1,
            Optional.empty(),
            new TreeMap<>());

    @Test
    void healthAnswersBesideRequestsThatAreHalfSentAndThoseAreClosed() throws Exception {
        Settings settings = Settings.from(
                        List.of(SettingSource.environment(Map.of(Setting.HTTP_ADDR.variable(), "127.0.0.1:0"))))
                .orThrow();
        List<Socket> halves = new ArrayList<>();
        try (AgentWeb web = AgentWeb.start(settings, "a1", new Idle(List.of(), Optional.empty()))) {
            for (int i = 0; i < 100; i++) {
                Socket half = new Socket(InetAddress.getLoopbackAddress(), web.port());
                half.getOutputStream().write("GET /health HTTP/1.1\r\nHost: ".getBytes(StandardCharsets.US_ASCII));
                half.setSoTimeout(60_000);
                halves.add(half);
            }
            HttpRequest health = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + web.port() + "/health"))
                    .timeout(Duration.ofSeconds(60))
                    .build();

            assertThat(HttpClient.newHttpClient()
                            .send(health, HttpResponse.BodyHandlers.ofString())
                            .statusCode())
                    .isEqualTo(200);
            for (Socket half : halves) {
                assertThat(isEnded(half)).isTrue();
            }
        } finally {
            for (Socket half : halves) {
                half.close();
            }
        }
    }

    @Test
    void healthNamesPluginsThatAreDown() {
        AgentPages.Page page = new AgentPages(new Idle(List.of("plug-in a has ended"), Optional.empty()), false, false)
                .at("/health")
                .orElseThrow();

        assertThat(page.status()).isEqualTo(503);
        assertThat(new String(page.body(), StandardCharsets.UTF_8))
                .isEqualTo("{\"status\":\"unhealthy\",\"issues\":[\"plug-in a has ended\"]}");
    }

    @Test
    void anAgentThatCannotStartCommandsSaysSoAndStaysReady() {
        Idle agent = new Idle(List.of(), Optional.of("no processes"));
        AgentPages.Page page =
                new AgentPages(agent, false, false).at("/health/ready").orElseThrow();

        assertThat(page.status()).isEqualTo(200);
        assertThat(new String(page.body(), StandardCharsets.UTF_8)).contains("\"notice\":\"no processes\"");
        assertThat(agent.metrics().toString().lines()).contains("dkron_commands_blocked 1");
    }

    /** @throws java.net.SocketTimeoutException if the server keeps it open */
    private static boolean isEnded(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException e) {
            return true; // reset
        }
    }

    private record Idle(List<String> pluginIssues, Optional<String> commandTrouble) implements AgentView {
        @Override
        public Peer self() {
            return SELF;
        }

        @Override
        public List<Peer> members() {
            return List.of(SELF);
        }

        @Override
        public List<String> notReady() {
            return List.of();
        }

        @Override
        public int running() {
            return 0;
        }

        @Override
        public int unreported() {
            return 0;
        }

        @Override
        public Map<String, Offset> clocks() {
            return Map.of();
        }
    }
}
