package io.dkron.agent.executor.http;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.hook.HookVerifier;
import io.dkron.core.job.HeaderLines.Header;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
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
        Optional<String> payload = order.payloadInPlaceOf("body");
        payload.ifPresent(json -> config.put("body", json));
        HttpJob job = HttpJob.of(config);
        if (payload.isPresent() && job.method().matches("(?i)GET|HEAD")) {
            throw new BadConfigException(
                    "method " + job.method() + " cannot send the task's payload: use POST or the like");
        }
        List<Header> headers = new ArrayList<>(job.headers());
        if (payload.isPresent() && !HttpJob.has(headers, "Content-Type")) {
            headers.add(new Header("Content-Type", "application/json"));
        }
        String secret = config.getOrDefault("signingSecret", "");
        if (!secret.isEmpty()) {
            List<Header> signed = signed(secret, order.variables().run().get(RunVariables.TASK_ID), now, job.body());
            headers.removeIf(header -> HttpJob.has(signed, header.name()));
            headers.addAll(signed);
        }
        return job.withHeaders(headers);
    }

    private static List<Header> signed(String secret, String id, Instant now, byte[] body) throws BadConfigException {
        String timestamp = Long.toString(now.getEpochSecond());
        try {
            // A secret that was read from a file often ends with a line break.
            String signature = HookVerifier.standardSignature(secret.strip(), id, timestamp, body);
            return List.of(
                    new Header("webhook-id", id),
                    new Header("webhook-timestamp", timestamp),
                    new Header("webhook-signature", signature));
        } catch (IllegalArgumentException notAKey) { // its message quotes a character of the secret
            throw new BadConfigException("signingSecret must be whsec_ followed by a key in base64");
        }
    }
}
