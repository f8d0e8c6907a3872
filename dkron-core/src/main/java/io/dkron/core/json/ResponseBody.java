package io.dkron.core.json;

import java.util.Map;

/** The content of a response. It is immutable, so the engine can leave the conversion to JSON to the request's thread. */
public interface ResponseBody {
    Map<String, Object> toJson();

    /** A body that is JSON already, as one that the leader has sent. Nobody may change the map. */
    record Converted(Map<String, Object> toJson) implements ResponseBody {
        @Override
        public String toString() {
            return "Converted[" + toJson.size() + " fields]";
        }
    }
}
