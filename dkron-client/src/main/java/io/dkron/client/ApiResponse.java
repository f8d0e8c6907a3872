package io.dkron.client;

import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** A successful response. Immutable. */
public final class ApiResponse {
    private final int status;
    private final HttpHeaders headers;
    private final byte[] body;

    ApiResponse(int status, HttpHeaders headers, byte[] body) {
        this.status = status;
        this.headers = headers;
        this.body = body;
    }

    public int status() {
        return status;
    }

    public Optional<String> header(String name) {
        return headers.firstValue(name);
    }

    public byte[] bytes() {
        return body.clone();
    }

    /** @throws DkronException if the body is not a JSON object */
    public JsonMap object() {
        try {
            return JsonMap.parse(text());
        } catch (IllegalArgumentException e) {
            throw notTheApi(e);
        }
    }

    /**
     * The objects of a JSON array.
     *
     * @throws DkronException if the body is not one
     */
    public List<JsonMap> objects() {
        Object value;
        try {
            value = Json.parse(text());
        } catch (IllegalArgumentException e) {
            throw notTheApi(e);
        }
        if (!(value instanceof List)) {
            throw notTheApi(new IllegalArgumentException("expected a JSON array"));
        }
        return JsonMap.views(value);
    }

    private String text() {
        return new String(body, StandardCharsets.UTF_8);
    }

    private static DkronException notTheApi(IllegalArgumentException cause) {
        return new DkronException("unexpected response; is the address that of Dkron? " + cause.getMessage(), cause);
    }
}
