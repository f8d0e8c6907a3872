package io.dkron.client;

import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import com.grack.nanojson.JsonWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.temporal.TemporalAccessor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The only class that knows the JSON library, whose types must not reach the API. */
final class Json {
    private Json() {}

    static Object parse(String text) {
        try {
            return immutable(JsonParser.any().from(text));
        } catch (JsonParserException e) {
            throw new IllegalArgumentException("invalid JSON: " + e.getMessage(), e);
        }
    }

    static String write(Map<String, Object> object) {
        return JsonWriter.string(object);
    }

    /** A deep copy that consists of JSON's values. Whole numbers become {@code Long}, so that equal JSON is equal. */
    static Object immutable(Object value) {
        if (value == null
                || value instanceof String
                || value instanceof Boolean
                || value instanceof Long
                || value instanceof BigInteger
                || value instanceof BigDecimal) {
            return value;
        } else if (value instanceof Integer || value instanceof Short || value instanceof Byte) {
            return ((Number) value).longValue();
        } else if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
            return number.doubleValue();
        } else if (value instanceof JsonMap map) {
            return map.asMap();
        } else if (value instanceof Map<?, ?> map) {
            return immutable(map);
        } else if (value instanceof Collection<?> items) {
            List<Object> copy = new ArrayList<>(items.size());
            items.forEach(item -> copy.add(immutable(item)));
            return Collections.unmodifiableList(copy);
        } else if (value instanceof Duration duration) {
            return duration.getNano() == 0 ? duration.getSeconds() + "s" : duration.toNanos() + "ns";
        } else if (value instanceof TemporalAccessor) {
            return value.toString();
        }
        throw new IllegalArgumentException(
                "this " + value.getClass().getName() + " has no form in JSON; pass text, a number, a list or a map");
    }

    static Map<String, Object> immutable(Map<?, ?> map) {
        Map<String, Object> copy = new LinkedHashMap<>();
        map.forEach((key, value) -> copy.put(key.toString(), immutable(value)));
        return Collections.unmodifiableMap(copy);
    }
}
