package io.dkron.server.notify;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.dkron.agent.pem.OutboundTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HeartbeatTest {
    @Test
    void itBeatsEachMinuteAndOnlyWhileFiringsAreRecorded() throws IOException {
        AtomicLong second = new AtomicLong();
        List<Long> beats = new CopyOnWriteArrayList<>();
        HttpServer outside = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        outside.createContext("/", exchange -> {
            beats.add(second.get());
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        outside.start();
        try (Heartbeat heart = new Heartbeat(
                URI.create("http://127.0.0.1:" + outside.getAddress().getPort()),
                OutboundTls.JDK,
                () -> second.get() / 100 != 1,
                () -> TimeUnit.SECONDS.toNanos(second.get()))) {
            for (; second.get() < 250; second.addAndGet(2)) {
                heart.run();
            }
        } finally {
            outside.stop(0);
        }
        assertThat(beats).containsExactly(0L, 58L, 200L);
    }
}
