package io.dkron.agent.plugin.go;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads a stream of gob: structs as maps without their zero fields, numbers as longs. For one thread. */
final class GobReader {
    private static final long LARGEST = Runtime.getRuntime().maxMemory() / 16;

    private final InputStream stream;
    private final Map<Integer, GobType> types = new HashMap<>(GobType.predefined());

    GobReader(InputStream stream) {
        this.stream = stream;
    }

    Object read() throws IOException {
        while (true) {
            InputStream message = new ByteArrayInputStream(bytes(stream));
            int type = (int) signed(message);
            if (type >= 0) {
                if (!(types.get(type) instanceof GobType.Fields)) {
                    unsigned(message); // as if it were the only field of a struct
                }
                return value(type, message);
            }
            define(-type, (Map<?, ?>) value(GobType.DEFINITION, message));
        }
    }

    private void define(int id, Map<?, ?> definition) {
        definition.forEach((kind, value) -> {
            Map<?, ?> type = (Map<?, ?>) value;
            if (kind.equals("Struct")) {
                List<?> fields = type.get("Field") instanceof List<?> some ? some : List.of();
                types.put(
                        id,
                        new GobType.Fields(
                                fields.stream()
                                        .map(field -> String.valueOf(((Map<?, ?>) field).get("Name")))
                                        .toList(),
                                fields.stream()
                                        .map(field -> number(field, "Id"))
                                        .toList()));
            } else if (type.containsKey("Elem")) {
                types.put(
                        id,
                        new GobType.Items(Stream.of("Key", "Elem")
                                .filter(type::containsKey)
                                .map(part -> number(type, part))
                                .toList()));
            }
        });
    }

    private static int number(Object struct, String field) {
        return ((Map<?, ?>) struct).get(field) instanceof Long number ? number.intValue() : 0;
    }

    private Object value(int type, InputStream in) throws IOException {
        if (types.get(type) instanceof GobType.Fields fields) {
            return struct(fields, in);
        }
        if (types.get(type) instanceof GobType.Items items) {
            List<Object> all = new ArrayList<>();
            for (long left = unsigned(in); left > 0; left--) {
                for (int part : items.types()) {
                    all.add(value(part, in));
                }
            }
            return all;
        }
        return switch (type) {
            case GobType.BOOL, GobType.UINT, GobType.FLOAT -> unsigned(in);
            case GobType.INT -> signed(in);
            case GobType.STRING -> new String(bytes(in), UTF_8);
            default -> bytes(in); // also of types that encode themselves
        };
    }

    private Map<String, Object> struct(GobType.Fields fields, InputStream in) throws IOException {
        Map<String, Object> values = new HashMap<>();
        long at = -1;
        for (long step = unsigned(in); step != 0; step = unsigned(in)) {
            at += step;
            if (at < 0 || at >= fields.names().size()) {
                throw new IOException("the answer has a field that its type lacks");
            }
            values.put(fields.names().get((int) at), value(fields.types().get((int) at), in));
        }
        return values;
    }

    private static byte[] bytes(InputStream in) throws IOException {
        long length = unsigned(in);
        if (length < 0 || length > Math.min(LARGEST, Integer.MAX_VALUE)) {
            throw new IOException("the answer has more than " + LARGEST + " bytes");
        }
        return exactly((int) length, in);
    }

    private static long signed(InputStream in) throws IOException {
        long bits = unsigned(in);
        return bits >>> 1 ^ -(bits & 1);
    }

    private static long unsigned(InputStream in) throws IOException {
        byte first = exactly(1, in)[0];
        return first >= 0 ? first : new BigInteger(1, exactly(-first, in)).longValue();
    }

    private static byte[] exactly(int length, InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("the plug-in ended before its answer");
        }
        return bytes;
    }
}
