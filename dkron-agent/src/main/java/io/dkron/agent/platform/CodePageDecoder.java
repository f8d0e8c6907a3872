package io.dkron.agent.platform;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Converts the output of Windows programs to UTF-8 with LF. One script can run programs with different encodings, so each line
 * is judged alone. ASCII at the start of a line is passed on at once. Not thread-safe.
 */
final class CodePageDecoder extends OutputStream {
    private static final int MAX_PENDING = 8_192;
    private static final short UTF_16_MARK = (short) 0xfffe;

    private final Charset fallback;
    private final Consumer<byte[]> target;
    private final ByteBuffer pending = ByteBuffer.allocate(MAX_PENDING);
    private final ByteArrayOutputStream ready = new ByteArrayOutputStream();
    private boolean afterReturn;

    CodePageDecoder(Charset fallback, Consumer<byte[]> target) {
        this.fallback = fallback;
        this.target = target;
    }

    @Override
    public void write(int next) {
        write(new byte[] {(byte) next}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            if (bytes[i] != 0) { // some system programs write UTF-16, in which secrets would not be found
                take(bytes[i]);
            } else if (pending.position() > 2 && pending.getShort(0) == UTF_16_MARK) {
                pending.flip().position(2).compact();
            }
        }
        flush();
    }

    private void take(byte next) {
        if (afterReturn && next != '\n' && next != '\r') {
            ready.write('\r');
        }
        afterReturn = next == '\r';
        if (next == '\r' || next == '\n') {
            decodePending(true);
        }
        if (next < 0 || pending.position() > 0) {
            if (!pending.put(next).hasRemaining()) {
                decodePending(false);
            }
        } else if (!afterReturn) {
            ready.write(next);
        }
    }

    /** @param complete if not, an unfinished character stays pending */
    private void decodePending(boolean complete) {
        if (pending.position() == 0) {
            return;
        }
        CharBuffer text = CharBuffer.allocate(pending.flip().limit());
        if (StandardCharsets.UTF_8.newDecoder().decode(pending, text, complete).isError()) {
            fallback.newDecoder()
                    .onMalformedInput(CodingErrorAction.REPLACE)
                    .onUnmappableCharacter(CodingErrorAction.REPLACE)
                    .decode(pending.rewind(), text.clear(), complete);
        }
        pending.compact();
        ready.writeBytes(text.flip().toString().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void flush() {
        if (ready.size() > 0) {
            target.accept(ready.toByteArray());
            ready.reset();
        }
    }

    @Override
    public void close() {
        decodePending(true);
        flush();
    }
}
