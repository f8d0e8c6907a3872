package io.dkron.agent.executor.http;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.hook.HookVerifier;
import io.dkron.core.job.HeaderLines.Header;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Makes the request of a task: with other defaults than those of other runs, its payload, and a signature. Stateless. */
final class TaskRequests {
    private TaskRequests() {}

    /** @param order with secrets and parameters filled in already, so that nothing in the payload is replaced */
    static HttpJob of(RunOrder order, Instant now) throws BadConfigException {
        SortedMap<String, String> config = new TreeMap<>(order.config());
        config.merge("method", "POST", (own, fallback) -> own.isBlank() ? fallback : own);
        config.merge("expectCode", "2xx", (own, fallback) -> own.isBlank() ? fallback : own);
        config.merge("redirects", "safe", (own, fallback) -> own.isBlank() ? fallback : own);
        Optional<String> payload = order.payloadInPlaceOf("body");
        payload.ifPresent(json -> config.put("body", json));
        HttpJob job = HttpJob.of(config, order.timeout());
        if (payload.isPresent() && job.method().matches("(?i)GET|HEAD")) {
            throw new BadConfigException(
                    "method " + job.method() + " cannot send the task's payload: use POST or the like");
        }
        List<Header> headers = new ArrayList<>(job.headers());
        if (payload.isPresent() && !HttpJob.has(headers, "Content-Type")) {
            headers.add(new Header("Content-Type", "application/json"));
        }
        List<Header> signed = signed(config, order.variables().run().get(RunVariables.TASK_ID), now, job.body());
        headers.removeIf(header -> HttpJob.has(signed, header.name()));
        headers.addAll(signed);
        return job.withHeaders(headers);
    }

    /** No headers if the job has no key. A receiver accepts a request if one of its signatures is valid. */
    private static List<Header> signed(Map<String, String> config, String id, Instant now, byte[] body)
            throws BadConfigException {
        String timestamp = Long.toString(now.getEpochSecond());
        List<String> signatures = new ArrayList<>();
        for (String key : List.of("signingSecret", "previousSigningSecret")) {
            String secret = config.getOrDefault(key, "");
            try {
                if (!secret.isEmpty()) {
                    // A secret that was read from a file often ends with a line break.
                    signatures.add(HookVerifier.standardSignature(secret.strip(), id, timestamp, body));
                }
            } catch (IllegalArgumentException notAKey) { // its message quotes a character of the secret
                throw new BadConfigException(key + " must be whsec_ followed by a key in base64");
            }
        }
        return signatures.isEmpty()
                ? List.of()
                : List.of(
                        new Header("webhook-id", id),
                        new Header("webhook-timestamp", timestamp),
                        new Header("webhook-signature", String.join(" ", signatures)));
    }
}
