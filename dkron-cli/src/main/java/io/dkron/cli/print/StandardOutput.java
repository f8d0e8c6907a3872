package io.dkron.cli.print;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Standard output of a command. Writes text in UTF-8 whatever the locale, and bytes unchanged. Flushes after each line.
 */
public final class StandardOutput extends PrintWriter {
    private final OutputStream bytes;
    private final Charset charset;

    public StandardOutput(OutputStream bytes) {
        this(bytes, StandardCharsets.UTF_8);
    }

    /** @param charset of the terminal. Unless it is UTF-8, bytes are taken for UTF-8 and converted */
    public StandardOutput(OutputStream bytes, Charset charset) {
        super(bytes, true, charset);
        this.charset = charset;
        this.bytes = bytes;
    }

    /**
     * Writes bytes, after any text printed before.
     *
     * @throws UncheckedIOException if the reader has closed the pipe
     */
    public void bytes(byte[] more) {
        synchronized (lock) {
            flush();
            try {
                bytes.write(
                        charset.equals(StandardCharsets.UTF_8)
                                ? more
                                : new String(more, StandardCharsets.UTF_8).getBytes(charset));
                bytes.flush();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot write the output: " + e.getMessage(), e);
            }
        }
    }
}
