package io.dkron.client;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** An immutable request to any route of the API, for {@link DkronClient#send}. */
public final class ApiRequest {
    final String method;
    final String target;
    final Map<String, String> headers;
    final Optional<String> body;
    final Optional<Duration> timeout;
    final boolean repeatable;

    private ApiRequest(
            String method,
            String target,
            Map<String, String> headers,
            Optional<String> body,
            Optional<Duration> timeout,
            boolean repeatable) {
        this.method = method;
        this.target = target;
        this.headers = headers;
        this.body = body;
        this.timeout = timeout;
        this.repeatable = repeatable;
    }

    /**
     * @param path such as {@code /v1/pools/{name}}
     * @param values one for each placeholder, in order. They are escaped, so none can change the route
     */
    public static ApiRequest of(String method, String path, String... values) {
        String[] parts = path.split("\\{[^}]*}", -1);
        if (!path.startsWith("/") || parts.length != values.length + 1) {
            throw new IllegalArgumentException(
                    "the path must begin with / and have " + values.length + " placeholders, unlike " + path);
        }
        StringBuilder target = new StringBuilder(parts[0]);
        for (int i = 0; i < values.length; i++) {
            if (values[i].matches("\\.{0,2}")) {
                throw new IllegalArgumentException("\"" + values[i] + "\" is not a name for " + path);
            }
            target.append(escape(values[i])).append(parts[i + 1]);
        }
        return new ApiRequest(method, target.toString(), Map.of(), Optional.empty(), Optional.empty(), true);
    }

    private static String escape(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    public ApiRequest withQuery(String name, String value) {
        String longer = target + (target.contains("?") ? "&" : "?") + escape(name) + "=" + escape(value);
        return new ApiRequest(method, longer, headers, body, timeout, repeatable);
    }

    /** Sets a header. An {@code Idempotency-Key} takes the place of the random one. */
    public ApiRequest withHeader(String name, String value) {
        Map<String, String> more = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        more.putAll(headers);
        more.put(name, value);
        return new ApiRequest(method, target, more, body, timeout, repeatable);
    }

    public ApiRequest withBody(JsonMap json) {
        return withBodyText(json.toString());
    }

    ApiRequest withBodyText(String json) {
        return new ApiRequest(method, target, headers, Optional.of(json), timeout, repeatable);
    }

    /** The time that one server has for its response, in place of the client's. */
    public ApiRequest withTimeout(Duration limit) {
        return new ApiRequest(method, target, headers, body, Optional.of(limit), repeatable);
    }

    /**
     * Sends the request only once, for changes whose route ignores {@code Idempotency-Key}. If it fails, the client's next
     * request goes to the next server.
     */
    public ApiRequest withoutRetries() {
        return new ApiRequest(method, target, headers, body, timeout, false);
    }

    @Override
    public String toString() {
        return method + " " + target;
    }
}
