package io.dkron.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RecoveringHttpClientTest {
    @AutoClose
    private final ScriptedServer server = new ScriptedServer().then(200, "{}");

    @Test
    void aClientWhoseSelectorThreadEndedIsReplaced() throws Exception {
        FailoverTransport transport = new FailoverTransport(
                new RecoveringHttpClient(HttpClient::newHttpClient),
                List.of(URI.create(server.url())),
                Optional.empty(),
                Duration.ofSeconds(1),
                Duration.ofMinutes(1));
        ApiRequest request = ApiRequest.of("GET", "/v1");
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        transport.send(request);
        List<Thread> selectors = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread) && thread.getName().endsWith("SelectorManager"))
                .toList();
        assertThat(selectors).isNotEmpty();
        for (Thread selector : selectors) {
            selector.interrupt();
            selector.join();
        }

        assertThat(transport.send(request).status()).isEqualTo(200);
    }

    @Test
    void requestsAreAnsweredWhileTheApplicationBlocksTheCommonPool() throws Exception {
        int threads = ForkJoinPool.getCommonPoolParallelism();
        CountDownLatch blocked = new CountDownLatch(threads);
        Semaphore release = new Semaphore(0);
        try {
            for (int i = 0; i < threads; i++) {
                ForkJoinPool.commonPool().execute(() -> {
                    blocked.countDown();
                    release.acquireUninterruptibly();
                });
            }
            blocked.await();
            FailoverTransport transport = new FailoverTransport(
                    new RecoveringHttpClient(HttpClient::newHttpClient),
                    List.of(URI.create(server.url())),
                    Optional.empty(),
                    Duration.ofSeconds(20),
                    Duration.ZERO);

            assertThat(transport.send(ApiRequest.of("GET", "/v1")).status()).isEqualTo(200);
        } finally {
            release.release(threads);
        }
    }
}
