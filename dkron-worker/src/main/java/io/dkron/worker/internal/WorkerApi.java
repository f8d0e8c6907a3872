package io.dkron.worker.internal;

import io.dkron.client.JsonMap;
import java.util.List;
import java.util.Map;

/** The five requests of the worker protocol. Each may be repeated. Thread-safe. */
public interface WorkerApi {
    JsonMap register(JsonMap registration);

    JsonMap poll(Map<String, Object> state, boolean wait) throws InterruptedException;

    /** Returns the grants. */
    List<JsonMap> claim(String token, List<String> runs);

    /** Returns the runs whose end is stored. */
    List<String> report(List<Map<String, Object>> reports);

    /**
     * A report that also claims waiting runs. Returns the whole response, which has only {@code done} where that is not offered.
     *
     * @param token {@code next_token} of the last response, or empty
     */
    default JsonMap report(List<Map<String, Object>> reports, String token, int refill) {
        return JsonMap.of(Map.of("done", report(reports)));
    }

    void leave();
}
