package io.dkron.worker.internal;

import io.dkron.client.JsonMap;
import io.dkron.worker.NoRetryException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Collects the result of a run, and refuses what a server would refuse. Thread-safe. */
public final class RunResult {
    private static final Pattern KEY = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,127}");
    private static final int MAX_BYTES = 32 << 10;
    private static final int MAX_TASK_BYTES = 4 << 10;

    private final boolean ofTask;
    private final TreeMap<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private int bytes;

    public RunResult(boolean ofTask) {
        this.ofTask = ofTask;
    }

    /** As {@link io.dkron.worker.JobRun#result}. A refused value changes nothing. */
    public synchronized void put(String key, String value) {
        if (key == null || !KEY.matcher(key).matches()) {
            throw invalid("the key \"" + key
                    + "\" is invalid; a key has up to 128 letters, digits and _, and does not begin with a digit");
        }
        if (value == null
                || value.indexOf('\0') >= 0
                || !StandardCharsets.UTF_8.newEncoder().canEncode(value)) {
            throw invalid("the value of " + key + " is null, or contains NUL or half a surrogate pair");
        }
        String before = values.get(key);
        if (before != null && !key.equals(values.ceilingKey(key))) {
            throw invalid("the keys " + values.ceilingKey(key) + " and " + key + " differ only in case");
        }
        int total = bytes + entryBytes(key, value) - (before == null ? 0 : entryBytes(key, before));
        if (total > MAX_BYTES) {
            throw invalid("with " + key + " it is larger than 32 KiB");
        }
        if (ofTask && length(JsonMap.of(values()).with(key, value).toString()) > MAX_TASK_BYTES) {
            throw invalid("with " + key + " it is larger than 4 KiB as JSON, the limit for tasks");
        }
        values.put(key, value);
        bytes = total;
    }

    public synchronized Map<String, String> values() {
        return Collections.unmodifiableMap(new LinkedHashMap<>(values));
    }

    /** Roughly its size in a report. */
    public synchronized int bytes() {
        return bytes;
    }

    private static int entryBytes(String key, String value) {
        return key.length() + 1 + length(value);
    }

    private static int length(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    /** The cause forbids a retry, which would repeat the work and then fail at the same call. */
    private static IllegalArgumentException invalid(String fault) {
        return new IllegalArgumentException(
                "invalid result: " + fault, new NoRetryException("a run with an invalid result is not retried"));
    }
}
