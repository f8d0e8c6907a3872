package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.KeptOutputs;
import io.dkron.tests.support.Shared;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server with a heap of 256 MB, which is the usual one, that keeps a hundred outputs of 255 kB of each of two jobs. */
@Order(Shared.LAST)
class ManyOutputsIT {
    private static final int KEPT = 100;
    private static final int AT_ONCE = 6;

    private static DkronProcess server;
    private static Api api;

    private final ExecutorService clients = Executors.newFixedThreadPool(AT_ONCE);

    @BeforeAll
    static void start(@TempDir Path base) {
        server = DkronProcess.in(base).env("DKRON_JAVA_OPTS", "-Xmx256m").start();
        api = server.api();
        KeptOutputs.make(api, List.of(KeptOutputs.text("text"), KeptOutputs.binary("bin")), KEPT);
    }

    @AfterEach
    void livesOn() {
        clients.shutdownNow();
        assertThat(server.alive()).as(server.printed()).isTrue();
        assertThat(api.get("/health/ready").status()).isEqualTo(200);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void dashboardsReadWhatRanLatelyWithoutItsOutputAllAtOnce() throws Exception {
        for (Api.Answer answer : together("/v1/executions?_end=40&output_size_limit=0")) {
            assertThat(answer.status()).as(answer.text()).isEqualTo(200);
            assertThat(answer.json()).hasSize(40);
            for (JsonNode row : answer.json()) {
                assertThat(row.has("output")).isFalse();
                assertThat(row.path("output_size").asInt()).isEqualTo(KeptOutputs.BYTES);
                assertThat(row.path("output_truncated").asBoolean()).isTrue();
            }
        }
    }

    @Test
    void pagesOfAJobReadItsHistoryWithoutOutputsAllAtOnce() throws Exception {
        for (Api.Answer answer : together("/v1/jobs/bin/executions?_end=200&output_size_limit=0")) {
            assertThat(answer.status()).as(answer.text()).isEqualTo(200);
            assertThat(answer.json()).hasSize(KEPT);
            assertThat(answer.header("X-Total-Count")).hasValue(Integer.toString(KEPT));
        }
    }

    @Test
    void allOutputsOfAJobAreSentToSeveralAtOnceAlsoWhereTheyAreNoText() throws Exception {
        for (String path : List.of("/v1/jobs/bin/executions", "/v1/jobs/text/executions?pretty")) {
            List<Future<Integer>> all = new ArrayList<>();
            for (int i = 0; i < AT_ONCE; i++) {
                all.add(clients.submit(() -> outputs(path)));
            }
            for (Future<Integer> each : all) {
                assertThat(each.get(3, TimeUnit.MINUTES)).as(path).isEqualTo(KEPT);
            }
        }
    }

    /** They hold as much as there is room for, and others go on. */
    @Test
    void clientsThatDoNotReadTheirAnswersEndNothing() throws Exception {
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 30; i++) {
                idle.add(asking("/v1/jobs/bin/executions"));
            }
            await("outputs to be refused").atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                Api.Answer refused = api.get("/v1/jobs/text/executions?_end=1");
                assertThat(refused.status()).isEqualTo(503);
                assertThat(refused.header("Retry-After")).hasValue("1");
                assertThat(refused.json().path("type").asText()).isEqualTo("urn:dkron:problem:busy");
            });
            assertThat(together("/v1/executions?_end=40&output_size_limit=0"))
                    .allMatch(answer -> answer.status() == 200);
        } finally {
            for (Socket each : idle) {
                each.close();
            }
        }
        await("room again, as they are gone")
                .atMost(Duration.ofMinutes(1))
                .until(() -> api.get("/v1/jobs/text/executions?_end=1").status() == 200);
    }

    @WholeRun
    @Test
    void whoAsksForHeadersAloneHoldsNothing() {
        for (int i = 0; i < 30; i++) {
            Api.Answer head = api.send("HEAD", "/v1/jobs/bin/executions", new byte[0]);
            assertThat(head.status()).isEqualTo(200);
            assertThat(head.header("X-Total-Count")).hasValue(Integer.toString(KEPT));
        }
    }

    /** Sends a request, and reads nothing. */
    private static Socket asking(String path) throws IOException {
        URI at = URI.create(server.url());
        Socket socket = new Socket();
        socket.setReceiveBufferSize(8 << 10);
        socket.connect(new InetSocketAddress(at.getHost(), at.getPort()));
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: " + at.getAuthority() + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private List<Api.Answer> together(String path) throws Exception {
        List<Future<Api.Answer>> asked = new ArrayList<>();
        for (int i = 0; i < AT_ONCE; i++) {
            asked.add(clients.submit(() -> api.get(path)));
        }
        List<Api.Answer> answers = new ArrayList<>();
        for (Future<Api.Answer> each : asked) {
            answers.add(each.get(2, TimeUnit.MINUTES));
        }
        return answers;
    }

    /** How many outputs an answer holds; it is too large to be kept here. */
    private static int outputs(String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(server.url() + path))
                .timeout(Duration.ofMinutes(2))
                .build();
        try {
            HttpResponse<InputStream> answer =
                    HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofInputStream());
            assertThat(answer.statusCode()).isEqualTo(200);
            assertThat(answer.headers().firstValue("X-Total-Count")).hasValue(Integer.toString(KEPT));
            int outputs = 0;
            try (JsonParser json = Api.JSON.createParser(answer.body())) {
                for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                    outputs +=
                            token == JsonToken.FIELD_NAME && json.currentName().equals("output") ? 1 : 0;
                }
            }
            return outputs;
        } catch (IOException e) {
            throw new UncheckedIOException(path, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
