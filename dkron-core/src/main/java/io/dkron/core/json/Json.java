package io.dkron.core.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import io.dkron.core.problem.MalformedInputException;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads, writes and indents JSON. Stateless, safe from any thread.
 *
 * <p>Values are {@code Map<String, Object>} in the order of the text, {@code List<Object>}, {@code String},
 * {@link JsonNumber}, {@code Boolean} and {@link #NULL}. A lone surrogate becomes U+FFFD, since UTF-8 cannot express
 * it.
 */
public final class Json {
    /** JSON's {@code null}. */
    public static final Object NULL = new Object() {
        @Override
        public String toString() {
            return "null";
        }
    };

    /** How deep objects and arrays may nest. */
    public static final int MAX_DEPTH = 64;

    private static final int MAX_STRING_LENGTH = 64 << 20; // characters

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxStringLength(MAX_STRING_LENGTH)
                    .maxNameLength(1 << 20)
                    .maxNumberLength(400)
                    .build())
            .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES) // users choose the names: the table would only grow
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    /**
     * For objects in UTF-8 with short names, as our records are. Jackson then parses the bytes directly and reuses the names.
     * It bounds the table of names by their number, so with short ones it stays small.
     */
    private static final JsonFactory RECORDS = JsonFactory.builder()
            .streamReadConstraints(
                    FACTORY.streamReadConstraints().rebuild().maxNameLength(100).build())
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    private static final DefaultIndenter INDENTER = new DefaultIndenter("    ", "\n");
    private static final DefaultPrettyPrinter PRETTY = new DefaultPrettyPrinter(Separators.createDefaultInstance()
                    .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                    .withObjectEmptySeparator("")
                    .withArrayEmptySeparator(""))
            .withObjectIndenter(INDENTER)
            .withArrayIndenter(INDENTER);

    private Json() {}

    /**
     * Reads a text that consists of one JSON value.
     *
     * @throws MalformedInputException if the text is empty, not JSON, nested deeper than {@link #MAX_DEPTH}, or if more
     *     than white space follows the value; the message names line and column, but never quotes the text
     */
    public static Object read(byte[] text) {
        return read(FACTORY, text);
    }

    private static Object read(JsonFactory factory, byte[] text) {
        try {
            return only(factory.createParser(text));
        } catch (CharConversionException e) {
            throw JsonFaults.notUtf32();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // from memory: cannot happen
        }
    }

    /** As {@link #read(byte[])}. */
    public static Object read(String text) {
        return read(text, Names.LAST_COUNTS);
    }

    /** How to treat a duplicate name in an object. */
    public enum Names {
        /** The last value counts, as in Go. */
        LAST_COUNTS,
        /** Duplicate names are an error. */
        ONCE
    }

    /** As {@link #read(byte[])}. */
    public static Object read(String text, Names names) {
        try {
            return only(parser(FACTORY.createParser(text), names));
        } catch (IOException e) {
            throw new UncheckedIOException(e); // from memory: cannot happen
        }
    }

    /**
     * As {@link #read(byte[])}, for a text from a client or a file: UTF-8, UTF-16 or UTF-32, with or without a
     * byte-order mark.
     *
     * @throws MalformedInputException also if the text has another encoding
     */
    public static Object readSent(byte[] text) {
        return read(strictFactory(), text);
    }

    /**
     * Jackson refuses invalid UTF-8 only if it keeps a table of names. Users choose these names, so each text gets a
     * table of its own.
     */
    private static JsonFactory strictFactory() {
        return FACTORY.rebuild()
                .enable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .build();
    }

    private static JsonParser parser(JsonParser parser, Names names) {
        return names == Names.ONCE ? parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION) : parser;
    }

    private static Object only(JsonParser open) throws IOException {
        try (JsonParser parser = open) {
            if (parser.nextToken() == null) {
                throw MalformedInputException.whole("EOF: the body is empty");
            }
            Object value = value(parser);
            if (parser.nextToken() != null) {
                throw MalformedInputException.whole(
                        "unexpected data after the JSON value at " + JsonFaults.place(parser.currentTokenLocation()));
            }
            return value;
        } catch (JsonProcessingException e) {
            throw JsonFaults.malformed(e);
        }
    }

    /** As {@link #read(byte[])}, for a text that must be an object. */
    public static Map<String, Object> readObject(byte[] text) {
        return readRecord(text, Map.of());
    }

    /**
     * As {@link #readObject(byte[])}, but faster for a text with a large array of a known form.
     *
     * @param rows creates the value of the field {@code name}; if that has another form, it is read as all others
     */
    public static Map<String, Object> readObject(byte[] text, String name, JsonRows.Reading rows) {
        return readRecord(text, Map.of(name, rows));
    }

    private static Map<String, Object> readRecord(byte[] text, Map<String, JsonRows.Reading> arrays) {
        try (JsonParser parser = RECORDS.createParser(text)) {
            if (parser.nextToken() == JsonToken.START_OBJECT) {
                Map<String, Object> fields = new LinkedHashMap<>(arrays.isEmpty() ? 32 : 64);
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    String field = wellFormed(parser.currentName());
                    JsonRows.Reading rows = arrays.get(field);
                    parser.nextToken();
                    put(fields, field, rows == null ? value(parser) : rows.read(new JsonRows(parser)));
                }
                if (parser.nextToken() == null) {
                    return fields;
                }
            }
        } catch (IOException otherForm) {
            return object(read(text)); // which takes any form, and says what is wrong
        }
        return object(read(text));
    }

    /**
     * Reads an array from a client element by element, with only one of them in memory at a time.
     *
     * @param each called for each element with its index, from 0
     * @throws MalformedInputException as {@link #readSent}, or if the text is not an array; {@code each} may have been
     *     called before
     */
    public static void readArray(InputStream text, BiConsumer<Integer, Object> each) {
        readArray(text, Names.LAST_COUNTS, each);
    }

    /** As {@link #readArray(InputStream, BiConsumer)}. */
    public static void readArray(InputStream text, Names names, BiConsumer<Integer, Object> each) {
        try (JsonParser parser = parser(strictFactory().createParser(text), names)) {
            JsonToken first = parser.nextToken();
            if (first == null) {
                throw MalformedInputException.whole("EOF: the body is empty");
            }
            if (first != JsonToken.START_ARRAY) {
                throw MalformedInputException.whole("must be an array, not " + kind(value(parser)));
            }
            for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
                each.accept(i, value(parser));
            }
            if (parser.nextToken() != null) {
                throw MalformedInputException.whole(
                        "unexpected data after the JSON value at " + JsonFaults.place(parser.currentTokenLocation()));
            }
        } catch (JsonProcessingException e) {
            throw JsonFaults.malformed(e);
        } catch (CharConversionException e) {
            throw JsonFaults.notUtf32();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @throws MalformedInputException if the value is not an object */
    @SuppressWarnings("unchecked") // read() makes no other maps
    public static Map<String, Object> object(Object value) {
        if (value instanceof Map) {
            return (Map<String, Object>) value;
        }
        throw MalformedInputException.whole("must be an object, not " + kind(value));
    }

    /**
     * A text that an object must have.
     *
     * @throws MalformedInputException if the field is missing or of another type
     */
    public static String text(Map<String, Object> object, String name) {
        if (object.get(name) instanceof String text) {
            return text;
        }
        throw MalformedInputException.whole(name + " must be a string");
    }

    /** The type of a value for messages: {@code a string}, {@code an array}. */
    public static String kind(Object value) {
        if (value instanceof String) {
            return "a string";
        }
        if (value instanceof JsonNumber) {
            return "a number";
        }
        if (value instanceof Boolean) {
            return "a boolean";
        }
        if (value instanceof List) {
            return "an array";
        }
        return value instanceof Map ? "an object" : "null";
    }

    /** A writer of compact JSON. The caller must close it; that neither flushes nor closes {@code out}. */
    public static JsonOut writer(OutputStream out) {
        try {
            return new JsonOut(FACTORY.createGenerator(out));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The value as compact JSON. */
    public static byte[] write(Object value) {
        return render(json -> json.value(value));
    }

    /** What the action writes, as compact JSON. */
    public static byte[] render(Consumer<JsonOut> writing) {
        ByteCollector out = new ByteCollector();
        try (JsonOut json = writer(out)) {
            writing.accept(json);
        }
        return out.take();
    }

    /** As {@link #writer}, but indents by four spaces, one value per line, as Go does. */
    public static JsonOut prettyWriter(OutputStream out) {
        try {
            return new JsonOut(FACTORY.createGenerator(out).setPrettyPrinter(PRETTY.createInstance()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Indents compact, valid JSON as {@link #prettyWriter} does. */
    public static byte[] pretty(byte[] compact) {
        ByteCollector out = new ByteCollector();
        try (JsonOut json = prettyWriter(out)) {
            json.raw(new String(compact, StandardCharsets.UTF_8));
        }
        return out.take();
    }

    private static Object value(JsonParser parser) throws IOException {
        switch (parser.currentToken()) {
            case START_OBJECT:
                return objectOf(parser);
            case START_ARRAY:
                List<Object> list = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    list.add(value(parser));
                }
                return list;
            case VALUE_STRING:
                return wellFormed(parser.getText());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT:
                return new JsonNumber(parser.getText());
            case VALUE_TRUE:
                return Boolean.TRUE;
            case VALUE_FALSE:
                return Boolean.FALSE;
            default:
                return NULL;
        }
    }

    private static Map<String, Object> objectOf(JsonParser parser) throws IOException {
        Map<String, Object> fields = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = wellFormed(parser.currentName());
            parser.nextToken();
            put(fields, name, value(parser));
        }
        return fields;
    }

    private static void put(Map<String, Object> fields, String name, Object value) {
        if (fields.putIfAbsent(name, value) != null && value != NULL) {
            fields.remove(name); // the last duplicate wins and keeps its own place in the order
            fields.put(name, value);
        }
    }

    /** Replaces each lone surrogate by U+FFFD. */
    private static String wellFormed(String text) {
        int length = text.length();
        for (int i = 0; i < length; i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return new String(
                        text.codePoints()
                                .map(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE ? 0xFFFD : c)
                                .toArray(),
                        0,
                        (int) text.codePoints().count());
            }
        }
        return text;
    }
}
