package io.dkron.jaxrs.message;

import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Receives a body while no thread waits for it, and then passes the request on as if it had just arrived. That costs more
 * than to read the body at once, so it is only done if there is no {@link BodyPlaces place} for that. The container calls it on one thread at a
 * time, and ends the wait for each part after {@code readTimeout} (server.xml).
 */
public final class BodyReceiver implements ReadListener {
    private static final Logger LOG = System.getLogger(BodyReceiver.class.getName());
    /** For the bodies of all requests that are received so. */
    private static final long MOST_BYTES = Runtime.getRuntime().maxMemory() / 16;

    private static final int PART = 8 << 10;
    private static final AtomicLong HELD = new AtomicLong();

    private final HttpServletRequest http;
    private final ServletInputStream in;
    private final Runnable passOn;
    private final Executor threads;
    private final long limit;
    private final AtomicLong held;
    private final LongSupplier nanoTime;
    private final long begun;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private boolean ended;

    /**
     * @param passOn runs once the body, or what went wrong, is attached to the request
     * @param threads run {@code passOn}
     * @param limit for the body, in bytes
     * @param held bytes that all requests hold
     */
    BodyReceiver(
            HttpServletRequest http,
            Runnable passOn,
            Executor threads,
            long limit,
            AtomicLong held,
            LongSupplier nanoTime)
            throws IOException {
        this.http = http;
        this.in = http.getInputStream();
        this.passOn = passOn;
        this.threads = threads;
        this.limit = limit;
        this.held = held;
        this.nanoTime = nanoTime;
        begun = nanoTime.getAsLong();
    }

    /**
     * Begins to receive the body. The caller's thread must leave the request alone from now on.
     *
     * @param threads that never serve a request. Liberty gives the listener's thread the state of whatever request the
     *     caller's thread serves by then, and a dispatch from there fails once that other request has ended
     */
    public static void begin(HttpServletRequest http, HttpServletResponse response, long limit, Executor threads)
            throws IOException {
        AsyncContext later = http.startAsync(new SameAddress(http), response);
        later.setTimeout(0); // each part has its time limit, and so has the whole
        http.getInputStream()
                .setReadListener(new BodyReceiver(http, later::dispatch, threads, limit, HELD, System::nanoTime));
    }

    @Override
    public void onDataAvailable() throws IOException {
        byte[] part = new byte[PART];
        while (!ended && in.isReady() && !in.isFinished()) {
            int count = in.read(part);
            if (count < 0) {
                return;
            }
            take(part, count);
        }
    }

    /** An exception ends in {@link #onError}. */
    private void take(byte[] part, int count) {
        body.write(part, 0, count);
        if (held.addAndGet(count) > MOST_BYTES) {
            throw ApiProblem.of(ProblemType.BUSY, "Too many requests wait for the rest of their body. Try again.");
        }
        if (body.size() > limit) {
            throw Bodies.tooLarge(limit);
        }
        if (ArrivingBody.isTooSlow(nanoTime.getAsLong() - begun, body.size())) {
            throw ArrivingBody.tooSlow();
        }
    }

    @Override
    public void onAllDataRead() {
        end(new ByteArrayInputStream(body.toByteArray()));
    }

    @Override
    public void onError(Throwable failure) {
        LOG.log(Level.DEBUG, "a body was not received", failure);
        ApiProblem problem = failure instanceof ApiProblem known ? known : ArrivingBody.endedEarly();
        end(new InputStream() {
            @Override
            public int read() {
                throw problem;
            }
        });
    }

    private void end(InputStream received) {
        if (!ended) {
            ended = true;
            int size = body.size();
            Runnable release = () -> held.addAndGet(-size);
            new ReceivedBody(received, release).attach(http);
            try {
                threads.execute(() -> passOn(release));
            } catch (RejectedExecutionException e) { // the node is shutting down
                passOn(release);
            }
        }
    }

    private void passOn(Runnable release) {
        try {
            passOn.run();
        } catch (IllegalStateException e) {
            LOG.log(Level.DEBUG, "the client is gone, so its request is not handled", e);
            release.run();
        }
    }
}
