package io.dkron.agent.plugin.go;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Writes a stream of gob: booleans, longs, strings, bytes, maps of strings, and the two records here. For one thread. */
public final class GobWriter {
    private static final int STRUCT = 3; // steps to these fields of a definition
    private static final int MAP = 4;

    /** Structs of one name must have the same fields. */
    public record Struct(String name, Map<String, ?> fields) {
        public Struct {
            fields = new TreeMap<>(fields);
        }
    }

    public record Unsigned(long value) {}

    private final Map<String, Integer> defined = new HashMap<>();
    private final ByteArrayOutputStream messages = new ByteArrayOutputStream();

    /** The messages for these values, each after those that define its types. */
    byte[] write(Object... values) {
        messages.reset();
        for (Object value : values) {
            Encoded message = new Encoded().signed(type(value));
            send((value instanceof Struct ? message : message.unsigned(0)).value(value));
        }
        return messages.toByteArray();
    }

    private int type(Object value) {
        if (value instanceof Struct struct) {
            Encoded fields = new Encoded().unsigned(1).unsigned(struct.fields().size());
            struct.fields().forEach((name, field) -> fields.named(name, type(field)));
            return define(struct.name(), STRUCT, fields);
        }
        if (value instanceof Map) {
            return define(
                    "Map",
                    MAP,
                    new Encoded().unsigned(1).signed(GobType.STRING).unsigned(1).signed(GobType.STRING));
        }
        return Map.of(
                        Boolean.class,
                        GobType.BOOL,
                        Long.class,
                        GobType.INT,
                        Unsigned.class,
                        GobType.UINT,
                        byte[].class,
                        GobType.BYTES,
                        String.class,
                        GobType.STRING)
                .get(value.getClass());
    }

    private int define(String name, int kind, Encoded parts) {
        return defined.computeIfAbsent(name, fresh -> {
            int id = GobType.FIRST_OWN + defined.size();
            Encoded message =
                    new Encoded().signed(-id).unsigned(kind).unsigned(1).named(name, id);
            message.writeBytes(parts.toByteArray());
            send(message.unsigned(0).unsigned(0));
            return id;
        });
    }

    private void send(Encoded message) {
        messages.writeBytes(new Encoded().value(message.toByteArray()).toByteArray());
    }

    /** In a struct each field follows its distance from the last one, and a zero ends them. */
    private static final class Encoded extends ByteArrayOutputStream {
        Encoded named(String name, int type) {
            return unsigned(1).value(name).unsigned(1).signed(type).unsigned(0);
        }

        Encoded value(Object value) {
            if (value instanceof Struct struct) {
                struct.fields().values().forEach(field -> unsigned(1).value(field));
                return unsigned(0);
            } else if (value instanceof Map<?, ?> map) {
                unsigned(map.size());
                map.forEach((key, item) -> value(key).value(item));
                return this;
            } else if (value instanceof byte[] bytes) {
                unsigned(bytes.length).writeBytes(bytes);
                return this;
            } else if (value instanceof String text) {
                return value(text.getBytes(UTF_8));
            } else if (value instanceof Boolean truth) {
                return unsigned(truth ? 1 : 0);
            }
            return value instanceof Unsigned number ? unsigned(number.value()) : signed((Long) value);
        }

        Encoded signed(long number) {
            return unsigned(number << 1 ^ number >> 63);
        }

        Encoded unsigned(long number) {
            if (number >= 0 && number <= Byte.MAX_VALUE) {
                write((int) number);
            } else {
                int length = Long.BYTES - Long.numberOfLeadingZeros(number) / Byte.SIZE;
                write(-length);
                write(ByteBuffer.allocate(Long.BYTES).putLong(number).array(), Long.BYTES - length, length);
            }
            return this;
        }
    }
}
