package io.dkron.agent.log;

import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;

/** Standard output or standard error of a node, behind a {@link LogBuffer}. Safe for many threads. */
public final class StandardStream {
    // The file descriptors, since Liberty replaces System.out and System.err.
    public static final StandardStream OUT = new StandardStream("standard output", FileDescriptor.out);
    public static final StandardStream ERR = new StandardStream("standard error", FileDescriptor.err);

    private static final int MAX_UNFINISHED_LINE = 64 << 10;

    private final OutputStream target;
    private final LogBuffer buffer;

    private StandardStream(String name, FileDescriptor descriptor) {
        this.target = new FileOutputStream(descriptor);
        this.buffer = LogBuffer.start(name);
    }

    /** Buffers what libraries, plug-ins and dying threads print too, and writes the last lines when the process exits. */
    public static void install() {
        System.setOut(OUT.printStream());
        System.setErr(ERR.printStream());
        Runtime.getRuntime().addShutdownHook(new Thread(OUT.buffer::flush, "dkron-log-flush"));
        Runtime.getRuntime().addShutdownHook(new Thread(ERR.buffer::flush, "dkron-log-flush"));
    }

    /** For an exit without shutdown hooks. @param timeout for each stream */
    public static void flushAll(Duration timeout) {
        OUT.buffer.flush(timeout);
        ERR.buffer.flush(timeout);
    }

    static void closeAll() {
        OUT.buffer.close();
        ERR.buffer.close();
    }

    /** Prints a line, or drops it if the reader is too far behind. */
    public void println(String line) {
        offer((line + System.lineSeparator()).getBytes(StandardCharsets.UTF_8));
    }

    private void offer(byte[] line) {
        buffer.offer(line.length, () -> target.write(line));
    }

    /** A stream that drops nothing: a write that does not reach the descriptor in time throws. */
    public OutputStream confirmed() {
        return new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                write(new byte[] {(byte) b});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
                buffer.write(length, () -> target.write(copy));
            }
        };
    }

    private PrintStream printStream() {
        OutputStream lines = new ByteArrayOutputStream() {
            @Override
            public synchronized void flush() {
                if (count >= MAX_UNFINISHED_LINE || (count > 0 && buf[count - 1] == '\n')) {
                    offer(toByteArray());
                    reset();
                }
            }
        };
        return new PrintStream(lines, true, StandardCharsets.UTF_8);
    }
}
