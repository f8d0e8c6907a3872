package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.testing.LastWords;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Node;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Delivers {@code {"n": "0"}}, {@code {"n": "1"}}, … to a webhook, one request a second, to each server in turn. As the
 * manual asks of a sender, it repeats a delivery that got no response or 503. Thread-safe.
 */
final class WebhookSender implements AutoCloseable {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<String> accepted = new CopyOnWriteArrayList<>();
    private final List<String> unexpected = new CopyOnWriteArrayList<>();
    private final List<Node> servers;
    private final String job;
    private final String token;
    private volatile boolean finishing;
    private int requests;

    WebhookSender(List<Node> servers, String job, String token) {
        this.servers = servers;
        this.job = job;
        this.token = token;
    }

    void start() {
        var unused = timer.scheduleWithFixedDelay(this::send, 0, 1, TimeUnit.SECONDS);
    }

    /** The values of {@code n} that got 202. */
    List<String> accepted() {
        return List.copyOf(accepted);
    }

    /** Stops after the next accepted delivery, so that none is left in doubt. */
    void finish() throws InterruptedException {
        finishing = true;
        assertThat(timer.awaitTermination(2, TimeUnit.MINUTES))
                .as("the last delivery is accepted")
                .isTrue();
    }

    /** The responses other than 202 and 503. */
    List<String> unexpected() {
        return List.copyOf(unexpected);
    }

    private void send() {
        Node server = servers.get(requests++ % servers.size());
        String n = Integer.toString(accepted.size());
        try {
            Api.Answer answer = server.api()
                    .post(
                            "/v1/hooks/" + job,
                            "{\"n\":\"" + n + "\"}",
                            "X-Gitlab-Token",
                            token,
                            "Idempotency-Key",
                            "delivery-" + n);
            if (answer.status() == 202) {
                accepted.add(n);
                if (finishing) {
                    timer.shutdown();
                }
            } else if (answer.status() != 503) {
                unexpected.add("delivery " + n + " to " + server + ": " + answer);
            }
        } catch (UncheckedIOException e) {
            LastWords.of("the last delivery without a response", () -> n + " to " + server + ": " + e.getCause());
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
