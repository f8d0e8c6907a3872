package io.dkron.worker;

import java.lang.System.Logger.Level;
import java.util.concurrent.ThreadLocalRandom;

/** Growing pauses between the failures of one thread, of which the first is logged as a warning. */
final class Backoff {
    private static final System.Logger LOG = System.getLogger(DkronWorker.class.getName());
    private static final long FIRST_MS = 100;
    private static final long MAX_MS = 2_000;

    private final String action;
    private long pauseMs = FIRST_MS;

    Backoff(String action) {
        this.action = action;
    }

    void failed(Throwable failure) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        LOG.log(pauseMs == FIRST_MS ? Level.WARNING : Level.DEBUG, action + " failed and will be repeated: " + failure);
        long pause = ThreadLocalRandom.current().nextLong(pauseMs / 2, pauseMs + 1);
        pauseMs = Math.min(MAX_MS, 2 * pauseMs);
        Thread.sleep(pause);
    }

    void succeeded() {
        pauseMs = FIRST_MS;
    }
}
