package io.dkron.core.json;

import java.io.OutputStream;
import java.util.Arrays;

/** Collects bytes. Jackson passes a text of up to 8 kB on in one piece, which is then copied only once. */
final class ByteCollector extends OutputStream {
    private static final byte[] NONE = new byte[0];

    private byte[] bytes = NONE;
    private int size;

    @Override
    public void write(int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] more, int from, int length) {
        int needed = Math.addExact(size, length);
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(needed, 2 * bytes.length));
        }
        System.arraycopy(more, from, bytes, size, length);
        size = needed;
    }

    /** Call it once, at the end. */
    byte[] take() {
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }
}
