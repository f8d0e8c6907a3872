package io.dkron.worker;

import io.dkron.client.ApiRequest;
import io.dkron.client.DkronClient;
import io.dkron.client.JsonMap;
import io.dkron.worker.internal.WorkerApi;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The worker protocol over HTTP. Each request throws the client's exception. */
final class HttpWorkerApi implements WorkerApi {
    private static final String WORKER = "/v1/apps/{app}/workers/{id}";
    private static final Duration POLL_WAIT = Duration.ofSeconds(20);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(2);

    private final DkronClient client;
    private final String app;
    private final String id;

    /** @param client tries each server once */
    HttpWorkerApi(DkronClient client, String app, String id) {
        this.client = client;
        this.app = app;
        this.id = id;
    }

    @Override
    public JsonMap register(JsonMap registration) {
        return client.send(request("PUT", "").withBody(registration)).object();
    }

    @Override
    public JsonMap poll(Map<String, Object> state, boolean wait) {
        Duration held = wait ? POLL_WAIT : Duration.ZERO;
        return post("/poll", JsonMap.of(state).with("wait_ms", held.toMillis()), held.plus(RESPONSE_TIMEOUT));
    }

    @Override
    public List<JsonMap> claim(String token, List<String> runs) {
        return post("/claims", JsonMap.of(Map.of("token", token, "runs", runs)), RESPONSE_TIMEOUT)
                .objects("granted");
    }

    @Override
    public List<String> report(List<Map<String, Object>> reports) {
        return post("/reports", JsonMap.of(Map.of("reports", reports)), RESPONSE_TIMEOUT)
                .strings("done");
    }

    @Override
    public JsonMap report(List<Map<String, Object>> reports, String token, int refill) {
        return post(
                "/reports", JsonMap.of(Map.of("reports", reports, "token", token, "refill", refill)), RESPONSE_TIMEOUT);
    }

    @Override
    public void leave() {
        client.send(request("DELETE", "").withTimeout(LEAVE_TIMEOUT));
    }

    private JsonMap post(String route, JsonMap body, Duration timeout) {
        return client.send(request("POST", route)
                        .withBody(body)
                        .withTimeout(timeout)
                        .withoutRetries())
                .object();
    }

    private ApiRequest request(String method, String route) {
        return ApiRequest.of(method, WORKER + route, app, id).withTimeout(RESPONSE_TIMEOUT);
    }
}
