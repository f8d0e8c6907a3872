package io.dkron.spring;

import static io.dkron.spring.TestApplication.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.dkron.client.JsonMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/** The server's side of the worker protocol, for the application {@code app}. */
final class FakeServer implements AutoCloseable {
    static final String TRACE = "0af7651916cd43dd8448eb211c80319c";

    final Set<String> cancelled = ConcurrentHashMap.newKeySet();
    final List<String> taskChanges = new CopyOnWriteArrayList<>();
    volatile boolean registered;
    volatile IntSupplier status = () -> 200;

    private final HttpServer server;
    private final AtomicInteger polls = new AtomicInteger();
    private final Map<String, JsonMap> offers = new ConcurrentHashMap<>();
    private final Map<String, JsonMap> reports = new ConcurrentHashMap<>();

    FakeServer() {
        try {
            server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns the run's id. */
    String offer(String method) {
        String id = UUID.randomUUID().toString();
        offers.put(
                id,
                JsonMap.of(Map.of("id", id, "method", method, "job", "app-" + method))
                        .with("traceparent", "00-" + TRACE + "-b7ad6b7169203331-01"));
        return id;
    }

    /** Whether the run is still on offer after some more polls. */
    boolean staysUnclaimed(String id) {
        int before = polls.get();
        await().until(() -> polls.get() > before + 5);
        return offers.containsKey(id);
    }

    /** Waits for a report with this field. */
    String reported(String id, String field) {
        return await().until(
                        () -> Optional.ofNullable(reports.get(id)).flatMap(report -> report.string(field)),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Returns the state in which the run ended. */
    String run(String method) {
        return reported(offer(method), "state");
    }

    private void handle(HttpExchange exchange) throws IOException {
        String text = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        JsonMap body = JsonMap.parse(text.isEmpty() ? "{}" : text.startsWith("[") ? "{\"batch\":" + text + "}" : text);
        String route = exchange.getRequestURI().getPath().replaceFirst(".*/", "");
        if (exchange.getRequestURI().getPath().contains("/tasks/")) {
            taskChanges.add(exchange.getRequestMethod() + " " + route);
        } else if (route.equals("tasks")) {
            body.objects("batch")
                    .forEach(task -> taskChanges.add("PUT " + task.string("key").orElseThrow()));
        } else if (exchange.getRequestMethod().equals("PUT")) {
            registered = true;
        }
        polls.addAndGet(route.equals("poll") ? 1 : 0);
        Map<String, ?> response = switch (route) {
            case "poll" -> Map.of("offers", List.copyOf(offers.values()), "cancel", List.copyOf(cancelled));
            case "claims" ->
                Map.of(
                        "granted",
                        body.strings("runs").stream()
                                .filter(offers::containsKey)
                                .map(offers::remove)
                                .toList());
            case "reports" ->
                Map.of("done", body.objects("reports").stream().map(this::store).toList());
            default -> Map.of("name", route);
        };
        byte[] bytes =
                (route.equals("tasks") ? "[]" : JsonMap.of(response).toString()).getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status.getAsInt(), bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    private String store(JsonMap report) {
        String id = report.string("id").orElseThrow();
        reports.put(id, report);
        return id;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
