package io.dkron.core.store;

import io.dkron.core.problem.InvalidInputException;
import java.time.DateTimeException;
import java.util.function.Function;

/** Converts values of one type to bytes and back. Pure, safe for use by many threads. */
public interface Codec<T> {
    byte[] write(T value);

    /** @throws StoreException if the bytes are not such a value; says why */
    T read(byte[] bytes);

    /** The codec that consists of these two functions. */
    static <T> Codec<T> of(Function<T, byte[]> writer, Function<byte[], T> reader) {
        return new Codec<>() {
            @Override
            public byte[] write(T value) {
                return writer.apply(value);
            }

            @Override
            public T read(byte[] bytes) {
                try {
                    return reader.apply(bytes);
                } catch (InvalidInputException | IllegalArgumentException | DateTimeException e) {
                    throw new StoreException(e.getMessage(), e);
                }
            }
        };
    }
}
