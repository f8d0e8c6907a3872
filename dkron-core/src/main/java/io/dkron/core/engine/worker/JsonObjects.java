package io.dkron.core.engine.worker;

import java.util.LinkedHashMap;
import java.util.Map;

/** Builds the objects of responses. They are encoded later, and not on the engine's thread. */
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
