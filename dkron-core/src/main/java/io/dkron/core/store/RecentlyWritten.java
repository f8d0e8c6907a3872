package io.dkron.core.store;

import io.dkron.core.execution.Execution;
import io.dkron.core.job.ExecutionId;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Reads what this process wrote a moment ago without decoding it again: a leader gets each of its own commits back from the
 * log. Remembers each value until it is read once, and only the newest ones. Values must be immutable, and equal to what
 * their bytes are read as. Safe for many threads.
 */
final class RecentlyWritten<T> {
    /** Of all that is remembered: what is written but never read must not fill the memory. */
    private static final int MOST_BYTES = 4 << 20;

    /** Equal by content. */
    private record Content(byte[] bytes, int hash) {
        private static Content of(byte[] bytes) {
            CRC32C hash = new CRC32C(); // the processor computes it, many times faster than Arrays.hashCode
            hash.update(bytes);
            return new Content(bytes, (int) hash.getValue());
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Content content && Arrays.equals(bytes, content.bytes);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    private final Map<Content, T> values = new LinkedHashMap<>(); // oldest first; guarded by this, as the next field
    private int remembered; // bytes

    /** This codec, but it remembers what it writes. */
    Codec<T> around(Codec<T> codec) {
        return new Codec<>() {
            @Override
            public byte[] write(T value) {
                return remember(Content.of(codec.write(value)), value);
            }

            @Override
            public T read(byte[] bytes) {
                return take(Content.of(bytes)).orElseGet(() -> codec.read(bytes));
            }
        };
    }

    /** The same for executions, whose id is not in their bytes. */
    static ExecutionCodec by(ExecutionCodec codec) {
        RecentlyWritten<Execution> recent = new RecentlyWritten<>();
        return new ExecutionCodec() {
            @Override
            public byte[] write(Execution execution) {
                return recent.remember(Content.of(codec.write(execution)), execution);
            }

            @Override
            public Execution read(ExecutionId id, byte[] bytes) {
                return recent.take(Content.of(bytes))
                        .filter(known -> known.id().equals(id))
                        .orElseGet(() -> codec.read(id, bytes));
            }

            @Override
            public Execution read(ExecutionId id, byte[] bytes, int output) {
                return codec.read(id, bytes, output);
            }
        };
    }

    private synchronized byte[] remember(Content content, T value) {
        if (values.put(content, value) == null) {
            remembered += content.bytes().length;
        }
        for (Iterator<Content> oldest = values.keySet().iterator(); remembered > MOST_BYTES; oldest.remove()) {
            remembered -= oldest.next().bytes().length;
        }
        return content.bytes();
    }

    private synchronized Optional<T> take(Content content) {
        Optional<T> known = Optional.ofNullable(values.remove(content));
        remembered -= known.isPresent() ? content.bytes().length : 0;
        return known;
    }
}
