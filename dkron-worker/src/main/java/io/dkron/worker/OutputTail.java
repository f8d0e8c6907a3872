package io.dkron.worker;

import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The end of a run's output in UTF-8, and its place in the whole. Thread-safe. */
final class OutputTail extends Writer {
    static final int MAX_BYTES = 256 * 1024;
    private static final int MAX_WRITE_CHARS = 16 * 1024;

    /** @param offset bytes before the text */
    record Slice(String text, long offset, long end) {
        @Override
        public String toString() {
            return "Slice[" + offset + " to " + end + "]";
        }
    }

    private byte[] bytes = new byte[0];
    private int length;
    private long dropped;
    private String highSurrogate = "";

    @Override
    public synchronized void write(char[] chars, int from, int count) {
        for (int done = 0; done < count; done += MAX_WRITE_CHARS) {
            String text = highSurrogate + new String(chars, from + done, Math.min(MAX_WRITE_CHARS, count - done));
            int whole = text.length() - (Character.isHighSurrogate(text.charAt(text.length() - 1)) ? 1 : 0);
            highSurrogate = text.substring(whole);
            append(text.substring(0, whole).getBytes(StandardCharsets.UTF_8));
        }
    }

    /** The buffer holds up to twice the limit, so that moving its content is rare. */
    private void append(byte[] more) {
        if (length + more.length > 2 * MAX_BYTES) {
            int drop = length - MAX_BYTES;
            System.arraycopy(bytes, drop, bytes, 0, MAX_BYTES);
            length = MAX_BYTES;
            dropped += drop;
        }
        if (length + more.length > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.min(2 * MAX_BYTES, 2 * (length + more.length)));
        }
        System.arraycopy(more, 0, bytes, length, more.length);
        length += more.length;
    }

    /** What follows the offset; of more than the limit, the last whole characters. */
    synchronized Slice since(long offset, int limit) {
        int from = (int) Math.max(Math.max(0, offset - dropped), length - Math.min(limit, MAX_BYTES));
        while (from < length && (bytes[from] & 0xc0) == 0x80) {
            from++;
        }
        return new Slice(new String(bytes, from, length - from, StandardCharsets.UTF_8), dropped + from, size());
    }

    synchronized long size() {
        return dropped + length;
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
