package io.dkron.agent.plugin.go;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.agent.process.DaemonThreads;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The client of a yamux session: many streams on one socket. Safe for many threads. */
public final class Yamux implements AutoCloseable {
    private static final Logger LOG = System.getLogger(Yamux.class.getName());
    private static final int HEADER = 12;
    private static final int DATA = 0;
    private static final int WINDOW = 1;
    private static final int PING = 2;
    private static final int SYN = 1;
    private static final int ACK = 2;
    private static final int FIN = 4;
    private static final int RST = 8;
    private static final int FIRST_WINDOW = 256 << 10;
    private static final int PATIENCE_SECONDS = 30;

    private final SocketChannel socket;
    private final Map<Integer, Lane> lanes = new ConcurrentHashMap<>();
    private final AtomicInteger ids = new AtomicInteger(1);
    /** Callers may be interrupted, which would close the socket for all. */
    private final ExecutorService sender = DaemonThreads.pool(DaemonThreads.named("dkron-plugin-out"), 1);

    /** @param ended called when the session is over, for whatever reason */
    public Yamux(SocketChannel socket, Runnable ended) {
        this.socket = socket;
        DaemonThreads.named("dkron-plugin-in")
                .newThread(() -> {
                    try {
                        while (true) {
                            receive(read(HEADER));
                        }
                    } catch (IOException e) {
                        LOG.log(Level.DEBUG, "session with a plug-in ended", e);
                    } finally {
                        close();
                        ended.run();
                    }
                })
                .start();
    }

    public Lane open() {
        return open(Optional.empty());
    }

    /** Opens a stream whose text goes to the consumer as it comes. */
    public void drain(Consumer<String> text) {
        open(Optional.of(text));
    }

    private Lane open(Optional<Consumer<String>> drain) {
        Lane lane = new Lane(ids.getAndAdd(2), drain);
        lanes.put(lane.id, lane);
        send(header(WINDOW, SYN, lane.id, 0));
        return lane;
    }

    private void receive(ByteBuffer header) throws IOException {
        int type = header.getShort(); // after the version, 0
        int flags = header.getShort();
        Lane lane = lanes.get(header.getInt());
        int length = header.getInt();
        byte[] data = read(type == DATA ? length : 0).array();
        if (type == PING && flags == SYN) {
            send(header(PING, ACK, 0, length));
        } else if (lane != null) {
            lane.received(data, type == WINDOW ? length : 0, (flags & (FIN | RST)) != 0);
        }
    }

    private ByteBuffer read(int length) throws IOException {
        if (length < 0 || length > FIRST_WINDOW) {
            throw new IOException("a frame is larger than its window");
        }
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (socket.read(bytes) < 0) {
                throw new EOFException();
            }
        }
        return bytes.flip();
    }

    private static ByteBuffer header(int type, int flags, int stream, int length) {
        return ByteBuffer.allocate(HEADER + (type == DATA ? length : 0))
                .putShort((short) type)
                .putShort((short) flags)
                .putInt(stream)
                .putInt(length);
    }

    private void send(ByteBuffer frame) {
        sender.execute(() -> {
            try {
                socket.write(frame.flip());
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "frame not sent to a plug-in", e);
                close();
            }
        });
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "socket of a plug-in not closed", e);
        }
        lanes.values().forEach(lane -> lane.received(new byte[0], 0, true));
    }

    /** A stream in both directions. A read or write fails after 30 s without progress. */
    public final class Lane extends InputStream {
        private final int id;
        private final Optional<Consumer<String>> drain;
        private final Queue<ByteBuffer> arrived = new ArrayDeque<>();
        private long window = FIRST_WINDOW;
        private int consumed;
        private boolean over;

        private Lane(int id, Optional<Consumer<String>> drain) {
            this.id = id;
            this.drain = drain;
        }

        private synchronized void received(byte[] data, int granted, boolean last) {
            if (drain.isPresent()) {
                drain.get().accept(new String(data, UTF_8));
                consume(data.length);
            } else if (data.length > 0) {
                arrived.add(ByteBuffer.wrap(data));
            }
            window += granted;
            over |= last;
            notifyAll();
        }

        private void consume(int bytes) {
            consumed += bytes;
            if (consumed >= FIRST_WINDOW / 2) {
                send(header(WINDOW, 0, id, consumed));
                consumed = 0;
            }
        }

        public synchronized void write(byte[] bytes) throws IOException {
            int at = 0;
            while (at < bytes.length) {
                waitFor(() -> window > 0);
                int length = (int) Math.min(window, bytes.length - at);
                send(header(DATA, 0, id, length).put(bytes, at, length));
                window -= length;
                at += length;
            }
        }

        @Override
        public int read() throws IOException {
            return Byte.toUnsignedInt(readNBytes(1)[0]);
        }

        @Override
        public synchronized int read(byte[] into, int offset, int most) throws IOException {
            if (most == 0) {
                return 0;
            }
            waitFor(() -> !arrived.isEmpty());
            int length = Math.min(most, arrived.element().remaining());
            if (!arrived.element().get(into, offset, length).hasRemaining()) {
                arrived.remove();
            }
            consume(length);
            return length;
        }

        private void waitFor(BooleanSupplier condition) throws IOException {
            long giveUp = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
            while (!condition.getAsBoolean()) {
                long left = giveUp - System.nanoTime();
                if (over || left <= 0) {
                    throw new IOException(over ? "the plug-in ended before its answer" : "the plug-in does not answer");
                }
                try {
                    TimeUnit.NANOSECONDS.timedWait(this, left);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("interrupted");
                }
            }
        }

        @Override
        public void close() {
            lanes.remove(id);
            send(header(WINDOW, FIN, id, 0));
        }
    }
}
