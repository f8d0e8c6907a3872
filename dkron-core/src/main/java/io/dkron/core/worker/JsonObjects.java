package io.dkron.core.worker;

import java.util.LinkedHashMap;
import java.util.Map;

/** Builds the JSON objects of responses. */
final class JsonObjects {
    private JsonObjects() {}

    /** An object with these names and values in this order, to which more can be added. */
    static Map<String, Object> of(Object... namesAndValues) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            object.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return object;
    }
}
