package io.dkron.raft;

import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Keys;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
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
    private static final int USUAL_KEYS = 96; // bytes of a write beside its value

    private BatchCodec() {}

    /** @throws IllegalArgumentException if a store would not accept a key */
    static byte[] write(Batch batch) {
        int about = batch.writes().values().stream()
                .mapToInt(value -> USUAL_KEYS + (value.isPresent() ? value.get().length : 0))
                .sum();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(about);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORM);
            number(out, batch.expected().size());
            for (Map.Entry<String, Long> expected : batch.expected().entrySet()) {
                key(out, expected.getKey());
                number(out, expected.getValue());
            }
            number(out, batch.writes().size());
            for (Map.Entry<String, Optional<byte[]>> write : batch.writes().entrySet()) {
                key(out, write.getKey());
                byte[] value = write.getValue().orElse(null);
                number(out, value == null ? 0 : value.length + 1L);
                if (value != null) {
                    out.write(value);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // of memory
        }
        return bytes.toByteArray();
    }

    /** @throws IllegalStateException if this version cannot read the bytes */
    static Batch read(byte[] bytes, int offset, int length) {
        Batch batch = new Batch();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, offset, length))) {
            int form = in.readUnsignedByte();
            if (form != FORM) {
                throw new IOException("unknown format " + form);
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
        } catch (IOException e) {
            throw new IllegalStateException(
                    "a log entry cannot be read; another version may have written it: " + e.getMessage(), e);
        }
    }

    /** @throws IllegalArgumentException if the batch was not applied */
    static byte[] result(CommitResult result) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(16);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            if (result instanceof CommitResult.Committed committed) {
                out.writeByte(COMMITTED);
                number(out, committed.version());
            } else if (result instanceof CommitResult.Refused refused) {
                out.writeByte(REFUSED);
                key(out, refused.key());
                number(out, refused.actual());
            } else {
                throw new IllegalArgumentException("not the result of an applied batch: " + result);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // of memory
        }
        return bytes.toByteArray();
    }

    static CommitResult result(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            if (in.readByte() == COMMITTED) {
                return new CommitResult.Committed(number(in));
            }
            String key = text(in);
            return new CommitResult.Refused(key, number(in));
        } catch (IOException e) {
            throw new UncheckedIOException(e); // of memory
        }
    }

    private static void key(DataOutputStream out, String key) throws IOException {
        Keys.check(key);
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        number(out, bytes.length);
        out.write(bytes);
    }

    private static String text(DataInputStream in) throws IOException {
        return new String(exactly(in, number(in)), StandardCharsets.UTF_8);
    }

    private static byte[] exactly(DataInputStream in, long length) throws IOException {
        if (length < 0 || length > in.available()) {
            throw new IOException("cut short");
        }
        byte[] bytes = new byte[(int) length];
        in.readFully(bytes);
        return bytes;
    }

    private static void number(DataOutputStream out, long value) throws IOException {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            out.writeByte((int) (rest & 0x7f | 0x80));
            rest >>>= 7;
        }
        out.writeByte((int) rest);
    }

    private static long number(DataInputStream in) throws IOException {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int part = in.readUnsignedByte();
            value |= (long) (part & 0x7f) << shift;
            if ((part & 0x80) == 0) {
                return value;
            }
        }
        throw new IOException("a number has too many bytes");
    }
}
