package io.dkron.jaxrs.live;

import io.dkron.server.AfterStop;
import io.dkron.server.access.AccessService;
import io.dkron.server.access.Identification;
import io.dkron.server.service.output.ClientWriters;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedScheduledExecutorService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends a heartbeat on every open stream each 15 s, so that proxies keep it open and clients notice a dead one. Closes
 * all streams when the node stops, since the container would wait for them. Safe for many threads.
 */
@ApplicationScoped
public class Beats {
    private static final int SECONDS = 15;

    private final Map<Stream, Identification> streams = new ConcurrentHashMap<>();
    private final AtomicBoolean beating = new AtomicBoolean();

    @Resource
    private ManagedScheduledExecutorService later;

    @Inject
    private AfterStop afterStop;

    @Inject
    private AccessService access;

    @Inject
    private ClientWriters writers;

    private ScheduledFuture<?> beat;
    private Runnable accounts;
    private volatile boolean stopped;

    /** An open stream. */
    interface Stream {
        /** Sends a comment. @return false if the stream is closed */
        boolean beat();

        void close();
    }

    @PostConstruct
    void start() {
        beat = later.scheduleWithFixedDelay(
                () -> writers.threads().execute(this::beat), SECONDS, SECONDS, TimeUnit.SECONDS);
        accounts = access.onChange(() -> writers.threads().execute(this::check));
        afterStop.add(this::stop);
    }

    /**
     * Takes a stream over from the request's own thread, which must not write to it any more: the container breaks the
     * connection if that thread writes after another one did.
     *
     * @param reader who reads the stream; it ends when that one loses access
     * @param pump sends what is there already
     */
    void begin(Stream stream, Identification reader, Runnable pump) {
        streams.put(stream, reader);
        if (stopped) {
            stream.close();
        } else {
            writers.threads().execute(pump);
        }
    }

    private void beat() {
        if (beating.compareAndSet(false, true)) { // else a slow client holds up the last one
            try {
                check(); // a session or a token may have expired
                streams.keySet().removeIf(stream -> !stream.beat());
            } finally {
                beating.set(false);
            }
        }
    }

    void remove(Stream stream) {
        streams.remove(stream);
    }

    /** Ends the streams of those who may do something else now; they come back with what they have. */
    private void check() {
        streams.forEach((stream, reader) -> {
            if (!access.authentication().holds(reader)) {
                stream.close();
            }
        });
    }

    @PreDestroy
    void stop() {
        stopped = true;
        accounts.run();
        beat.cancel(false);
        streams.keySet().forEach(Stream::close);
    }
}
