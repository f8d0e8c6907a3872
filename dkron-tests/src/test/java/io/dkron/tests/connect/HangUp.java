package io.dkron.tests.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/** Acts as a NATS server that closes each connection without a refusal, as one does that stops or loses patience. */
final class HangUp implements AutoCloseable {
    enum When {
        AT_ONCE,
        AFTER_ITS_GREETING,
        AFTER_THE_LOGIN
    }

    private static final String GREETING =
            "INFO {\"server_id\":\"rude\",\"version\":\"2.10.0\",\"proto\":1,\"max_payload\":1048576}\r\n";

    private final ServerSocket listener = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));
    private final AtomicInteger callers = new AtomicInteger();

    HangUp(When when) throws IOException {
        Thread serving = new Thread(() -> serve(when), "hang-up");
        serving.setDaemon(true);
        serving.start();
    }

    private void serve(When when) {
        while (!listener.isClosed()) {
            try (Socket caller = listener.accept()) {
                callers.incrementAndGet();
                if (when != When.AT_ONCE) {
                    caller.getOutputStream().write(GREETING.getBytes(UTF_8));
                }
                if (when == When.AFTER_THE_LOGIN) {
                    new BufferedReader(new InputStreamReader(caller.getInputStream(), UTF_8)).readLine();
                }
            } catch (IOException e) {
                if (!listener.isClosed()) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    String url() {
        return "nats://127.0.0.1:" + listener.getLocalPort();
    }

    /** How many have connected so far. */
    int callers() {
        return callers.get();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
