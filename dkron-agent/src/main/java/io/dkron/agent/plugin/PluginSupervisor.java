package io.dkron.agent.plugin;

import io.dkron.agent.log.VisibleText;
import io.dkron.agent.process.DaemonThreads;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a plug-in running: starts it again at once when it ends, and with growing pauses if it goes on so. Safe for many
 * threads.
 */
final class PluginSupervisor<C extends PluginSupervisor.Session> implements AutoCloseable {
    private static final Logger LOG = System.getLogger(PluginSupervisor.class.getName());
    private static final long LONGEST_PAUSE_SECONDS = 30;

    /** The connection to one life of the plug-in. */
    interface Session extends AutoCloseable {
        /** Asks the plug-in to end; does not wait. */
        void quit();

        @Override
        void close();
    }

    /** Connects to a process that has just started. */
    interface Opener<C> {
        C open(PluginProcess process) throws IOException;
    }

    private record Life<C>(PluginProcess process, C session, long since) {}

    private final Path file;
    private final Opener<C> opener;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("dkron-plugin"));
    private Life<C> life; // guarded by this, as all that follows
    private CompletableFuture<C> next = new CompletableFuture<>();
    private long pauseSeconds;
    private boolean closed;

    /** Starts it, and waits for that. @throws IOException with the reason why it does not start */
    PluginSupervisor(Path file, Opener<C> opener) throws IOException {
        this.file = file;
        this.opener = opener;
        start();
        thread.prestartCoreThread(); // a limit on processes may prevent that when it is needed
    }

    private void start() throws IOException {
        PluginProcess process = new PluginProcess(file);
        try {
            started(new Life<>(process, opener.open(process), System.nanoTime()));
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            process.close();
            throw e;
        }
    }

    private synchronized void started(Life<C> fresh) {
        life = fresh;
        var unused = fresh.process().ended().thenAccept(how -> {
            fresh.session().close();
            again(how, System.nanoTime() - fresh.since() > TimeUnit.SECONDS.toNanos(LONGEST_PAUSE_SECONDS));
        });
        if (closed) {
            fresh.process().close();
        }
        waiting().complete(fresh.session());
    }

    private synchronized CompletableFuture<C> waiting() {
        CompletableFuture<C> waiting = next;
        next = new CompletableFuture<>();
        return waiting;
    }

    private synchronized void again(String why, boolean wasSteady) {
        if (closed) {
            return;
        }
        long pause = wasSteady ? 0 : pauseSeconds;
        pauseSeconds = Math.min(LONGEST_PAUSE_SECONDS, 2 * pause + 1);
        LOG.log(
                Level.WARNING,
                "plug-in starts again file={0} pause={1}s reason={2}",
                file,
                pause,
                VisibleText.quoted(why));
        var unused = thread.schedule(this::restart, pause, TimeUnit.SECONDS);
    }

    private void restart() {
        try {
            start();
        } catch (IOException | RuntimeException | OutOfMemoryError e) { // the last: no thread, at a limit on processes
            waiting().completeExceptionally(new IOException("the plug-in does not start: " + e.getMessage(), e));
            again(String.valueOf(e.getMessage()), false);
        }
    }

    /** The running plug-in, or the outcome of its next start. */
    synchronized CompletableFuture<C> session() {
        return life.process().isAlive() ? CompletableFuture.completedFuture(life.session()) : next;
    }

    /** Present while it does not run. */
    synchronized Optional<String> trouble() {
        return closed || life.process().isAlive()
                ? Optional.empty()
                : Optional.of("plug-in " + file.getFileName() + " has ended, and is started again");
    }

    @Override
    public void close() {
        Life<C> last;
        synchronized (this) {
            closed = true;
            last = life;
        }
        thread.shutdownNow();
        if (last.process().isAlive()) {
            last.session().quit();
            last.process().endedOr("").join();
        }
        last.process().close();
    }
}
