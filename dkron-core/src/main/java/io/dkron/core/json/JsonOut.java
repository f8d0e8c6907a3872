package io.dkron.core.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.dkron.core.time.Rfc3339;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Writes one JSON text in UTF-8. Throws {@link UncheckedIOException} if the underlying stream fails. The caller
 * must write a name before each value of an object. Not thread-safe.
 */
public final class JsonOut implements AutoCloseable {
    private static final String ZERO_TIME = Rfc3339.format(Rfc3339.ZERO);

    /** Reads our own output, which wraps users' values and may therefore exceed the limits for input. */
    private static final JsonFactory OWN = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private final JsonGenerator json;
    private final byte[] time = new byte[Rfc3339.MOST_BYTES];

    JsonOut(JsonGenerator json) {
        this.json = json;
    }

    // Steps capture nothing: code of the first compiler creates a capturing lambda by a slow call into the JVM.
    // Names, texts and numbers are most of all calls, and do without a step.

    /** One call of the generator. */
    private interface Step {
        void run(JsonGenerator json) throws IOException;
    }

    /** One call of the generator with a value. */
    private interface ValueStep<T> {
        void run(JsonGenerator json, T value) throws IOException;
    }

    private JsonOut step(Step step) {
        return step((generator, it) -> it.run(generator), step);
    }

    private <T> JsonOut step(ValueStep<T> step, T value) {
        try {
            step.run(json, value);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public JsonOut startObject() {
        return step(JsonGenerator::writeStartObject);
    }

    public JsonOut endObject() {
        return step(JsonGenerator::writeEndObject);
    }

    public JsonOut startArray() {
        return step(JsonGenerator::writeStartArray);
    }

    public JsonOut endArray() {
        return step(JsonGenerator::writeEndArray);
    }

    public JsonOut name(String name) {
        try {
            json.writeFieldName(name);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public JsonOut name(JsonName name) {
        try {
            json.writeFieldName(name.encoded());
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public JsonOut text(String value) {
        try {
            json.writeString(value);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public JsonOut number(long value) {
        try {
            json.writeNumber(value);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Bytes as a base64 string. */
    public JsonOut base64(byte[] value) {
        return step(JsonGenerator::writeBinary, value);
    }

    /** Writes text that is already compact, valid JSON. */
    public JsonOut raw(String compact) {
        return json.getPrettyPrinter() == null
                ? step(JsonGenerator::writeRawValue, compact)
                : step(JsonOut::copy, compact);
    }

    private static void copy(JsonGenerator json, String compact) throws IOException {
        try (JsonParser parser = OWN.createParser(compact)) {
            while (parser.nextToken() != null) {
                if (parser.currentToken().isNumeric()) {
                    json.writeNumber(parser.getText()); // keeps the spelling, as in 0.20 or 1e400
                } else {
                    json.copyCurrentEvent(parser);
                }
            }
        }
    }

    public JsonOut text(String name, String value) {
        return name(name).text(value);
    }

    public JsonOut number(String name, long value) {
        return name(name).number(value);
    }

    /** A number without a needless fraction: {@code 2}, {@code 0.2}. */
    public JsonOut decimal(double value) {
        boolean whole = value == Math.rint(value) && Math.abs(value) < 1e15;
        return whole ? number((long) value) : raw(BigDecimal.valueOf(value).toPlainString());
    }

    /** See {@link #decimal}. */
    public JsonOut number(String name, double value) {
        return name(name).decimal(value);
    }

    public JsonOut bool(boolean value) {
        return step(JsonGenerator::writeBoolean, value);
    }

    public JsonOut bool(String name, boolean value) {
        return name(name).bool(value);
    }

    public JsonOut nothing() {
        return step(JsonGenerator::writeNull);
    }

    public JsonOut nothing(String name) {
        return name(name).nothing();
    }

    public JsonOut time(String name, Instant value) {
        return name(name).time(value);
    }

    public JsonOut time(Instant value) {
        try {
            json.writeRawUTF8String(time, 0, Rfc3339.write(value, time));
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The instant, or {@code null}. */
    public JsonOut timeOrNull(String name, Optional<Instant> value) {
        return value.isPresent() ? time(name, value.get()) : nothing(name);
    }

    /** The instant, or Go's zero time. */
    public JsonOut timeOrZero(String name, Optional<Instant> value) {
        return value.isPresent() ? time(name, value.get()) : text(name, ZERO_TIME);
    }

    /** The map in its order; {@code null} when it is empty. */
    public JsonOut mapOrNull(String name, SortedMap<String, String> value) {
        return value.isEmpty() ? nothing(name) : name(name).map(value);
    }

    /** The map in its order. */
    public JsonOut map(Map<String, String> value) {
        startObject();
        value.forEach(this::text);
        return endObject();
    }

    /** An array of strings; {@code null} if the list is empty. */
    public JsonOut textsOrNull(String name, List<?> value) {
        if (value.isEmpty()) {
            return nothing(name);
        }
        name(name).startArray();
        value.forEach(v -> text(v.toString()));
        return endArray();
    }

    /** Any value that {@link Json#read} makes, or a {@code Number}. */
    public JsonOut value(Object value) {
        if (value instanceof Map<?, ?> map) {
            startObject();
            map.forEach((k, v) -> name(k.toString()).value(v));
            return endObject();
        }
        if (value instanceof Iterable<?> list) {
            startArray();
            list.forEach(this::value);
            return endArray();
        }
        if (value instanceof String text) {
            return text(text);
        }
        if (value instanceof JsonNumber || value instanceof Number || value instanceof Boolean || value == Json.NULL) {
            return raw(value.toString());
        }
        throw new IllegalArgumentException("not a JSON value: " + value.getClass());
    }

    /** Writes the buffered text to the stream, which stays open. */
    @Override
    public void close() {
        step(JsonGenerator::close);
    }
}
