package io.dkron.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.dkron.client.JsonMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.awaitility.Awaitility;

/** The server's side of the protocol, with faults. It repeats every offer and cancellation, as a real one may. */
final class FakeDkron implements AutoCloseable {
    /** A fault: the request is carried out, but its response is lost. */
    static final int LOSE_RESPONSE = -1;

    static final int NO_FAULT = 0;

    /** @param call such as {@code PUT billing-remind/order-17} */
    record TaskCall(String call, String query, String body, String idempotencyKey) {}

    private final List<TaskCall> taskCalls = new CopyOnWriteArrayList<>();
    private final List<String> taskChanges = new CopyOnWriteArrayList<>();
    private volatile Function<String, String> taskProblems = call -> "";
    private volatile String taskResponse = "{}";
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;
    private final Map<String, List<JsonMap>> requests = new HashMap<>();
    private final Map<String, JsonMap> runs = new LinkedHashMap<>();
    private final Map<String, String> tokens = new HashMap<>();
    private final Map<String, JsonMap> ends = new HashMap<>();
    private final List<String> cancelled = new ArrayList<>();
    private final List<String> obsoleteWorkspaces = new ArrayList<>();
    private BiFunction<String, JsonMap, Integer> faults = (route, body) -> NO_FAULT;
    private final List<JsonMap> backlog = new ArrayList<>();
    private final Map<String, List<JsonMap>> refilled = new HashMap<>();
    private boolean refills;
    private boolean registered;

    FakeDkron() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/v1/apps/billing/workers/", this::handle);
        server.createContext("/v1/jobs/", this::handleTask);
        server.setExecutor(threads);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** @param fault gives a status for a route and a body */
    synchronized void fail(BiFunction<String, JsonMap, Integer> fault) {
        faults = fault;
    }

    void heal() {
        fail((route, body) -> NO_FAULT);
    }

    synchronized void forgetWorker() {
        registered = false;
    }

    void offer(String id, String method) {
        offer(id, method, "{}");
    }

    synchronized void offer(String id, String method, String grant) {
        runs.put(id, JsonMap.parse(grant).with("id", id).with("method", method));
    }

    /** Runs that are never offered, so that only a report can claim them. */
    synchronized void keepForRefills(String method, String... ids) {
        refills = true;
        for (String id : ids) {
            backlog.add(JsonMap.parse("{}").with("id", id).with("method", method));
        }
    }

    synchronized void claimElsewhere(String id) {
        tokens.put(id, "another worker's");
    }

    synchronized void deleteWorkspace(String id) {
        obsoleteWorkspaces.add(id);
    }

    synchronized void cancel(String id) {
        cancelled.add(id);
    }

    /** @param route {@code PUT}, {@code poll}, {@code claims}, {@code reports} or {@code DELETE} */
    synchronized List<JsonMap> requests(String route) {
        return List.copyOf(requests.getOrDefault(route, List.of()));
    }

    synchronized Optional<JsonMap> end(String id) {
        return Optional.ofNullable(ends.get(id));
    }

    JsonMap awaitEnd(String id) {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(100))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> end(id), Optional::isPresent)
                .orElseThrow();
    }

    /** @param problems gives a status and a type for a call, such as {@code 429 task-limit}, or empty text */
    void refuseTasks(Function<String, String> problems) {
        taskProblems = problems;
    }

    /** The task in each response about one task. */
    void showTasksAs(String json) {
        taskResponse = json;
    }

    synchronized boolean isRegistered() {
        return registered;
    }

    List<TaskCall> taskCalls() {
        return taskCalls;
    }

    /** The calls that were accepted. */
    List<String> taskChanges() {
        return taskChanges;
    }

    private void handleTask(HttpExchange exchange) throws IOException {
        String call = exchange.getRequestMethod() + " "
                + exchange.getRequestURI().getPath().replaceFirst("/v1/jobs/(.*)/tasks", "$1");
        String[] problem = taskProblems.apply(call).split(" ", 2);
        taskCalls.add(new TaskCall(
                call,
                String.valueOf(exchange.getRequestURI().getQuery()),
                new String(exchange.getRequestBody().readAllBytes(), UTF_8),
                exchange.getRequestHeaders().getFirst("Idempotency-Key")));
        boolean accepted = problem.length == 1;
        boolean read = call.startsWith("GET");
        if (accepted && !read) {
            taskChanges.add(call);
        }
        String response = call.startsWith("POST") && !call.contains("/") ? "[]" : taskResponse;
        byte[] bytes = (accepted ? response : "{\"type\":\"urn:dkron:problem:" + problem[1] + "\"}").getBytes(UTF_8);
        exchange.sendResponseHeaders(accepted ? 200 : Integer.parseInt(problem[0]), bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    private void handle(HttpExchange exchange) throws IOException {
        String text = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        JsonMap body = JsonMap.parse(text.isEmpty() ? "{}" : text);
        String method = exchange.getRequestMethod();
        String route =
                method.equals("POST") ? exchange.getRequestURI().getPath().replaceFirst(".*/", "") : method;
        int status;
        Map<String, ?> response;
        synchronized (this) {
            requests.computeIfAbsent(route, key -> new ArrayList<>()).add(body);
            status = faults.apply(route, body);
            if (status > 0) {
                response = Map.of("detail", "a fault of the test");
            } else if (route.equals("poll") && !registered) {
                status = 404;
                response = Map.of("type", "urn:dkron:problem:not-registered");
            } else {
                response = carryOut(route, body);
            }
        }
        if (status != LOSE_RESPONSE) {
            byte[] bytes = JsonMap.of(response).toString().getBytes(UTF_8);
            exchange.sendResponseHeaders(status == NO_FAULT ? 200 : status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
        exchange.close();
    }

    private Map<String, ?> carryOut(String route, JsonMap body) {
        return switch (route) {
            case "poll" ->
                Map.of(
                        "offers",
                        List.copyOf(runs.values()),
                        "cancel",
                        List.copyOf(cancelled),
                        "delete_workspaces",
                        List.copyOf(obsoleteWorkspaces));
            case "claims" -> Map.of("granted", grant(body.string("token").orElseThrow(), body.strings("runs")));
            case "reports" -> report(body);
            default -> {
                registered = route.equals("PUT");
                yield Map.of();
            }
        };
    }

    private Map<String, ?> report(JsonMap body) {
        List<String> done = store(body.objects("reports"));
        if (!refills || body.string("token").isEmpty()) {
            return Map.of("done", done);
        }
        List<JsonMap> granted = refilled.computeIfAbsent(body.string("token").get(), token -> {
            List<JsonMap> taken = backlog.subList(
                    0, (int) Math.min(backlog.size(), body.integer("refill").orElseThrow()));
            List<JsonMap> copy = List.copyOf(taken);
            taken.clear();
            return copy;
        });
        return Map.of("done", done, "granted", granted, "next_token", "token-" + refilled.size());
    }

    private List<JsonMap> grant(String token, List<String> ids) {
        ids.forEach(id -> tokens.putIfAbsent(id, token));
        return ids.stream()
                .filter(id -> tokens.get(id).equals(token))
                .map(runs::get)
                .toList();
    }

    private List<String> store(List<JsonMap> reports) {
        List<String> done = new ArrayList<>();
        for (JsonMap report : reports) {
            if (report.string("state").isPresent()) {
                done.add(report.string("id").orElseThrow());
                ends.put(report.string("id").orElseThrow(), report);
            }
        }
        return done;
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
