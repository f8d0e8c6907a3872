package io.dkron.worker.internal;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import jakarta.json.bind.Jsonb;
import jakarta.json.bind.JsonbBuilder;
import java.io.IOException;
import java.lang.reflect.Type;
import tools.jackson.databind.json.JsonMapper;

/** Converters for the JSON libraries that an application may have. Each is a class of its own, loaded only if its library is there. */
public final class JsonLibraries {
    private static final String JACKSON_3 = "tools.jackson.databind.ObjectMapper";
    private static final String JACKSON_2 = "com.fasterxml.jackson.databind.ObjectMapper";
    private static final String JSONB = "jakarta.json.bind.Jsonb";

    /** What the public {@code PayloadConverter} delegates to. */
    public interface Converter {
        String toJson(Object payload) throws IOException;

        String toJson(Object payload, Type type) throws IOException;

        Object fromJson(String json, Type type) throws IOException;
    }

    private JsonLibraries() {}

    public static Converter adapt(Object mapper) {
        if (OptionalLibraries.has(JACKSON_3) && mapper instanceof tools.jackson.databind.ObjectMapper jackson) {
            return new Jackson3Converter(jackson);
        } else if (OptionalLibraries.has(JACKSON_2) && mapper instanceof ObjectMapper jackson) {
            return new Jackson2Converter(jackson);
        } else if (OptionalLibraries.has(JSONB) && mapper instanceof Jsonb jsonb) {
            return new JsonbConverter(jsonb);
        }
        throw new IllegalArgumentException("the mapper must be an ObjectMapper or a Jsonb, not a "
                + mapper.getClass().getName());
    }

    public static Converter detect() {
        if (OptionalLibraries.has(JACKSON_3)) {
            return Jackson3Converter.create();
        } else if (OptionalLibraries.has(JACKSON_2)) {
            return Jackson2Converter.create();
        } else if (OptionalLibraries.has(JSONB)) {
            return JsonbConverter.create();
        }
        throw new IllegalStateException(
                "the payload of a task needs a JSON library; add Jackson or JSON-B, or provide a PayloadConverter");
    }

    private record Jackson3Converter(tools.jackson.databind.ObjectMapper mapper) implements Converter {
        static Converter create() {
            return new Jackson3Converter(
                    JsonMapper.builder().findAndAddModules().build());
        }

        @Override
        public String toJson(Object payload) {
            return mapper.writeValueAsString(payload);
        }

        @Override
        public String toJson(Object payload, Type type) {
            return mapper.writerFor(mapper.constructType(type)).writeValueAsString(payload);
        }

        @Override
        public Object fromJson(String json, Type type) {
            return mapper.readValue(json, mapper.constructType(type));
        }
    }

    private record Jackson2Converter(ObjectMapper mapper) implements Converter {
        /** Like the other two libraries, it writes dates as text, and reads the payloads of a newer version. */
        static Converter create() {
            return new Jackson2Converter(new ObjectMapper()
                    .findAndRegisterModules()
                    .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES));
        }

        @Override
        public String toJson(Object payload) throws IOException {
            return mapper.writeValueAsString(payload);
        }

        @Override
        public String toJson(Object payload, Type type) throws IOException {
            return mapper.writerFor(mapper.constructType(type)).writeValueAsString(payload);
        }

        @Override
        public Object fromJson(String json, Type type) throws IOException {
            return mapper.readValue(json, mapper.constructType(type));
        }
    }

    private record JsonbConverter(Jsonb jsonb) implements Converter {
        static Converter create() {
            return new JsonbConverter(JsonbBuilder.create());
        }

        @Override
        public String toJson(Object payload) {
            return jsonb.toJson(payload);
        }

        @Override
        public String toJson(Object payload, Type type) {
            return jsonb.toJson(payload, type);
        }

        @Override
        public Object fromJson(String json, Type type) {
            return jsonb.fromJson(json, type);
        }
    }
}
