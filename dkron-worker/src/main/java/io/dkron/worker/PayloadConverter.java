package io.dkron.worker;

import io.dkron.worker.internal.JsonLibraries;
import java.io.IOException;
import java.lang.reflect.Type;

/** Converts the payloads of tasks to and from JSON. It never sees a {@code null} payload. Implementations must be thread-safe. */
public interface PayloadConverter {
    String toJson(Object payload) throws Exception;

    /** @param type that of the method's parameter, which has the type arguments that the payload has lost at run time */
    default String toJson(Object payload, Type type) throws Exception {
        return toJson(payload);
    }

    /** @param type that of the method's parameter, such as {@code List<Item>} */
    Object fromJson(String json, Type type) throws Exception;

    /**
     * A converter that uses the application's own mapper.
     *
     * @param mapper an {@code ObjectMapper} of Jackson 2 or 3, or a {@code Jsonb}
     * @throws IllegalArgumentException for any other object
     */
    static PayloadConverter of(Object mapper) {
        return delegateTo(JsonLibraries.adapt(mapper));
    }

    /**
     * A converter with a new mapper of Jackson 3, Jackson 2 or JSON-B, whichever the class path has first in that order. It
     * ignores unknown properties.
     *
     * @throws IllegalStateException if there is none of them
     */
    static PayloadConverter detect() {
        return delegateTo(JsonLibraries.detect());
    }

    private static PayloadConverter delegateTo(JsonLibraries.Converter library) {
        return new PayloadConverter() {
            @Override
            public String toJson(Object payload) throws IOException {
                return library.toJson(payload);
            }

            @Override
            public String toJson(Object payload, Type type) throws IOException {
                return library.toJson(payload, type);
            }

            @Override
            public Object fromJson(String json, Type type) throws IOException {
                return library.fromJson(json, type);
            }
        };
    }
}
