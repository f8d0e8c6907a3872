package io.dkron.raft;

import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Keys;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Encodes batches and their results for the log. A batch consists of: format number; number of expectations, each with
 * key and version; number of writes, each with key and the value's length + 1, or 0 for a delete. Numbers are stored in
 * groups of 7 bits, the lowest first. Equal batches give equal bytes on every server.
 */
final class BatchCodec {
    private static final int FORM = 1;
    private static final int COMMITTED = 0;
    private static final int REFUSED = 1;

    private BatchCodec() {}

    /** @throws IllegalArgumentException if a store would not accept a key */
    static byte[] write(Batch batch) {
        // Measured first, so that the values are copied only once.
        long size = 1L + sizeOf(batch.expected().size()) + sizeOf(batch.writes().size());
        for (Map.Entry<String, Long> expected : batch.expected().entrySet()) {
            size += sizeOf(expected.getKey()) + sizeOf(expected.getValue());
        }
        for (Map.Entry<String, Optional<byte[]>> write : batch.writes().entrySet()) {
            byte[] value = write.getValue().orElse(null);
            size += sizeOf(write.getKey()) + (value == null ? 1L : sizeOf(value.length + 1L) + value.length);
        }
        ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(size)).put((byte) FORM);
        number(out, batch.expected().size());
        batch.expected().forEach((key, version) -> number(key(out, key), version));
        number(out, batch.writes().size());
        batch.writes().forEach((key, value) -> {
            number(key(out, key), value.isPresent() ? value.get().length + 1L : 0);
            if (value.isPresent()) {
                out.put(value.get());
            }
        });
        return out.array();
    }

    /** @throws IllegalStateException if this version cannot read the bytes */
    static Batch read(byte[] bytes, int offset, int length) {
        Batch batch = new Batch();
        ByteBuffer in = ByteBuffer.wrap(bytes, offset, length);
        try {
            int form = Byte.toUnsignedInt(in.get());
            if (form != FORM) {
                throw new IllegalArgumentException("unknown format " + form);
            }
            for (long i = number(in); i > 0; i--) {
                String key = text(in);
                batch.expect(key, number(in));
            }
            for (long i = number(in); i > 0; i--) {
                String key = text(in);
                long size = number(in);
                if (size == 0) {
                    batch.delete(key);
                } else {
                    batch.put(key, exactly(in, size - 1));
                }
            }
            return batch;
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            String reason = Objects.requireNonNullElse(e.getMessage(), "cut short");
            throw new IllegalStateException(
                    "a log entry cannot be read; another version may have written it: " + reason, e);
        }
    }

    /** @throws IllegalArgumentException if the batch was not applied */
    static byte[] result(CommitResult result) {
        return switch (result) {
            case CommitResult.Committed committed -> {
                ByteBuffer out = ByteBuffer.allocate(1 + sizeOf(committed.version()));
                yield number(out.put((byte) COMMITTED), committed.version()).array();
            }
            case CommitResult.Refused refused -> {
                ByteBuffer out = ByteBuffer.allocate(1 + sizeOf(refused.key()) + sizeOf(refused.actual()));
                yield number(key(out.put((byte) REFUSED), refused.key()), refused.actual())
                        .array();
            }
            case CommitResult.Failed _, CommitResult.Unknown _ ->
                throw new IllegalArgumentException("not the result of an applied batch: " + result);
        };
    }

    static CommitResult result(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (in.get() == COMMITTED) {
            return new CommitResult.Committed(number(in));
        }
        String key = text(in);
        return new CommitResult.Refused(key, number(in));
    }

    private static int sizeOf(String key) {
        Keys.check(key);
        int length = key.length();
        for (int i = 0; i < key.length(); i++) {
            if (key.charAt(i) > 0x7f) {
                length = key.getBytes(StandardCharsets.UTF_8).length;
                break;
            }
        }
        return sizeOf(length) + length;
    }

    private static int sizeOf(long number) {
        return Math.max(1, (Long.SIZE - Long.numberOfLeadingZeros(number) + 6) / 7);
    }

    private static ByteBuffer key(ByteBuffer out, String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        return number(out, bytes.length).put(bytes);
    }

    private static String text(ByteBuffer in) {
        int length = available(in, number(in));
        String text = new String(in.array(), in.position(), length, StandardCharsets.UTF_8);
        in.position(in.position() + length);
        return text;
    }

    private static byte[] exactly(ByteBuffer in, long length) {
        byte[] bytes = new byte[available(in, length)];
        in.get(bytes);
        return bytes;
    }

    private static int available(ByteBuffer in, long length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return (int) length;
    }

    private static ByteBuffer number(ByteBuffer out, long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            out.put((byte) (rest & 0x7f | 0x80));
            rest >>>= 7;
        }
        return out.put((byte) rest);
    }

    private static long number(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int part = in.get();
            value |= (long) (part & 0x7f) << shift;
            if ((part & 0x80) == 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("a number has too many bytes");
    }
}
