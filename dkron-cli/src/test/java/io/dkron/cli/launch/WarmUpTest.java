package io.dkron.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class WarmUpTest {
    @Test
    void onlyReadsAndValidatesWithoutCredentialsAndFollowsNoRedirect() throws IOException {
        List<String> requests = new CopyOnWriteArrayList<>();
        Set<String> headers = ConcurrentHashMap.newKeySet();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requests.add(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath());
            headers.addAll(exchange.getRequestHeaders().keySet());
            exchange.getResponseHeaders().add("Location", "/provider");
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });
        server.start();
        try {
            WarmUp.tasks(Optional.of("http://127.0.0.1:" + server.getAddress().getPort()))
                    .forEach(Runnable::run);
        } finally {
            server.stop(0);
        }

        assertThat(requests).containsExactly("POST /v1/jobs/validate", "GET /v1/jobs", "GET /ui/", "GET /ui/login");
        assertThat(headers).contains("Host").doesNotContain("Authorization", "Cookie");
    }
}
