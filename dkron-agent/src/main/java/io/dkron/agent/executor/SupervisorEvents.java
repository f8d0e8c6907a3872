package io.dkron.agent.executor;

import io.dkron.agent.log.VisibleText;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Reads what supervising shells write into their common pipe, on a thread of its own. */
final class SupervisorEvents implements AutoCloseable {
    private static final Logger LOG = System.getLogger(SupervisorPool.class.getName());
    private static final String END = "Q";
    private static final int MOST_MILLIS_TO_END = 5_000;

    private final RandomAccessFile pipe;
    private final Consumer<String[]> handler;
    private final Thread thread = new Thread(this::listen, "dkron-shell-events");

    /**
     * Call {@link #start} next.
     *
     * @param handler gets the words of each event
     */
    SupervisorEvents(Path pipe, Consumer<String[]> handler) throws IOException {
        this.pipe =
                new RandomAccessFile(pipe.toFile(), "rw"); // for writing too: so it never ends, and close() can write
        this.handler = handler;
        thread.setDaemon(true);
    }

    void start() throws IOException {
        try {
            thread.start();
        } catch (OutOfMemoryError e) { // threads count towards a limit on processes
            pipe.close();
            throw new IOException(e.getMessage(), e);
        }
    }

    private void listen() {
        try {
            for (String line = pipe.readLine(); line != null && !line.equals(END); line = pipe.readLine()) {
                handle(line);
            }
        } catch (IOException e) {
            LOG.log(Level.ERROR, "events of supervisors cannot be read; restart the node", e);
        }
    }

    /** A malformed event, or a run whose end cannot be told, must not keep this node from hearing of all others. */
    private void handle(String line) {
        try {
            handler.accept(line.split(" "));
        } catch (RuntimeException | Error e) {
            LOG.log(Level.ERROR, "supervisor event failed event=\"" + VisibleText.of(line) + "\"", e);
        }
    }

    /** Handles the events so far, for 5 s at most. */
    @Override
    public void close() throws IOException {
        pipe.write((END + "\n").getBytes(StandardCharsets.UTF_8));
        try {
            thread.join(MOST_MILLIS_TO_END);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        pipe.close();
    }
}
