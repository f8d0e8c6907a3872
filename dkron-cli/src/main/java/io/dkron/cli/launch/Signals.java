package io.dkron.cli.launch;

import io.dkron.agent.log.StandardStream;
import io.dkron.agent.platform.Platform;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import sun.misc.Signal;

/** SIGTERM and SIGINT stop the node; a second one ends the process at once with exit code 1. SIGHUP reloads. */
final class Signals {
    private static final Duration FLUSH_TIMEOUT = Duration.ofMillis(250);

    private Signals() {}

    /** @param stop called once, on the first signal; must not block */
    @SuppressWarnings("deprecation")
    static void onStop(Runnable stop) {
        AtomicBoolean first = new AtomicBoolean(true);
        for (String name : new String[] {"TERM", "INT"}) {
            Signal.handle(new Signal(name), signal -> {
                if (first.getAndSet(false)) {
                    stop.run();
                } else {
                    StandardStream.flushAll(FLUSH_TIMEOUT);
                    Runtime.getRuntime().halt(1);
                }
            });
        }
    }

    /** @param reload called on each SIGHUP; may block */
    @SuppressWarnings("deprecation")
    static void onReload(Runnable reload) {
        if (Platform.hasPosixProcesses()) {
            Signal.handle(new Signal("HUP"), signal -> reload.run());
        }
    }
}
