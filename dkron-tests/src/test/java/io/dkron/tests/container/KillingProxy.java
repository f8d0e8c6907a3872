package io.dkron.tests.container;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Stands between a node and its engine, and kills the node at a chosen call. Each connection is one call. */
final class KillingProxy implements AutoCloseable {
    /** When in a call the node dies. */
    enum Moment {
        /** The engine does not get the request. */
        BEFORE,
        /** The engine has begun to answer, and the node gets nothing of it. */
        AFTER,
        /** The node got 100 kB of the answer. */
        WITHIN
    }

    /** Chooses the call. */
    interface Target {
        /** @param number from 1; @param line such as {@code GET /_ping HTTP/1.1} */
        boolean matches(int number, String line);
    }

    private static final int PART = 100_000;

    private final ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final Path engine;
    private final Target target;
    private final Moment moment;
    private final Runnable kill;

    /** @param kill returns when the node is dead */
    KillingProxy(Path socket, Path engine, Target target, Moment moment, Runnable kill) throws IOException {
        this.engine = engine;
        this.target = target;
        this.moment = moment;
        this.kill = kill;
        server.bind(UnixDomainSocketAddress.of(socket));
        untilClosed(() -> {
            while (true) {
                SocketChannel node = server.accept();
                untilClosed(() -> serve(node));
            }
        });
    }

    List<String> calls() {
        return List.copyOf(calls);
    }

    private synchronized boolean isTarget(String line) {
        calls.add(line);
        return target.matches(calls.size(), line);
    }

    private void serve(SocketChannel node) throws IOException {
        try (node;
                SocketChannel upstream = SocketChannel.open(UnixDomainSocketAddress.of(engine))) {
            ByteBuffer head = ByteBuffer.allocate(8192);
            node.read(head);
            boolean fatal = isTarget(new String(head.array(), 0, head.position(), ISO_8859_1).split("\r", 2)[0]);
            if (fatal && moment == Moment.BEFORE) {
                kill.run();
                return;
            }
            upstream.write(head.flip());
            untilClosed(() -> {
                try (upstream) {
                    copy(node, upstream, Long.MAX_VALUE);
                }
            });
            copy(upstream, node, !fatal ? Long.MAX_VALUE : moment == Moment.AFTER ? 0 : PART);
        }
    }

    private void copy(SocketChannel from, SocketChannel to, long untilKill) throws IOException {
        long copied = 0;
        for (ByteBuffer buffer = ByteBuffer.allocate(8192); from.read(buffer.clear()) >= 0; ) {
            if (copied >= untilKill) {
                kill.run();
                return;
            }
            copied += to.write(buffer.flip());
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private void untilClosed(Work work) {
        threads.execute(() -> {
            try {
                work.run();
            } catch (IOException e) {
                System.getLogger(getClass().getName()).log(System.Logger.Level.DEBUG, "connection ended", e);
            }
        });
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
    }
}
