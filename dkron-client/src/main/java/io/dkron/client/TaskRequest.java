package io.dkron.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * A task to be added. By default it is due at once and has no payload. Immutable. A method throws {@link
 * IllegalArgumentException} for a mistake that shows without a server, which checks the rest.
 */
public final class TaskRequest {
    private static final Pattern KEY = Pattern.compile("(?!\\.+$)[\\w.:@=+~-]{1,200}");
    private static final Duration MAX_DELAY = Duration.ofDays(3_650);
    private static final int MAX_PAYLOAD_BYTES = 64 * 1024;
    private static final int MAX_PARTITION = 200;

    private final String key;
    private final JsonMap fields;
    private final String payloadJson;
    private final boolean replace;

    private TaskRequest(String key, JsonMap fields, String payloadJson, boolean replace) {
        this.key = key;
        this.fields = fields;
        this.payloadJson = payloadJson;
        this.replace = replace;
    }

    /** @param key identifies the task within its job: 1 to 200 letters, digits and {@code ._:@=+~-} */
    public static TaskRequest of(String key) {
        if (!KEY.matcher(key).matches()) {
            throw new IllegalArgumentException(
                    "the key of a task must be 1 to 200 letters, digits and ._:@=+~-, not \"" + key + "\"");
        }
        return new TaskRequest(key, JsonMap.of(Map.of()), "null", false);
    }

    /** When it is due. A past time means now. */
    public TaskRequest withTime(Instant at) {
        return with("in", null).with("at", Objects.requireNonNull(at, "at"));
    }

    /** How long from now it is due, up to 3,650 days. A negative delay means now. */
    public TaskRequest withDelay(Duration delay) {
        if (delay.compareTo(MAX_DELAY) > 0) {
            throw new IllegalArgumentException("the delay of a task must be at most 3650 days, not " + delay);
        }
        return with("at", null).with("in", delay.isNegative() ? Duration.ZERO : delay);
    }

    /** The tasks of one partition run one at a time, by the time asked for and then by arrival. */
    public TaskRequest withPartition(String partition) {
        if (partition.length() > MAX_PARTITION) {
            throw new IllegalArgumentException(
                    "a partition must have at most 200 characters, not " + partition.length());
        }
        return with("partition", partition);
    }

    /** Values for the job's parameters. */
    public TaskRequest withParams(Map<String, ?> params) {
        return with("params", params);
    }

    /** @param json any JSON value of up to 64 KiB. It is sent unchanged, so numbers keep their precision */
    public TaskRequest withPayloadJson(String json) {
        int bytes = json.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_PAYLOAD_BYTES) {
            throw new IllegalArgumentException(
                    "the payload of task " + key + " takes " + bytes + " bytes as JSON; the limit is 64 KiB");
        }
        Json.parse(json); // other text could add fields to the request
        return new TaskRequest(key, fields, json, replace);
    }

    /**
     * If the key is known, a scheduled task takes the new time and payload, a running one gets a successor, and an ended one
     * runs again. Without this, a known key changes nothing.
     */
    public TaskRequest withReplace() {
        return new TaskRequest(key, fields, payloadJson, true);
    }

    /** Sets a field by its name in the API, to a value of {@link JsonMap#of}; {@code null} omits it. */
    public TaskRequest with(String field, Object value) {
        if (field.equals("key") || field.equals("payload")) {
            throw new IllegalArgumentException("the " + field + " of a task cannot be set as a field");
        }
        Map<String, Object> changed = new LinkedHashMap<>(fields.asMap());
        changed.compute(field, (name, old) -> value);
        return new TaskRequest(key, JsonMap.of(changed), payloadJson, replace);
    }

    public String key() {
        return key;
    }

    /** The fields that were set, without key and payload. */
    public JsonMap fields() {
        return fields;
    }

    /** {@code "null"} if there is none. */
    public String payloadJson() {
        return payloadJson;
    }

    public boolean isReplace() {
        return replace;
    }

    String body() {
        String object = fields.with("key", key).toString();
        return payloadJson.equals("null") ? object : "{\"payload\":" + payloadJson + "," + object.substring(1);
    }

    @Override
    public String toString() {
        return "request for task " + key;
    }
}
