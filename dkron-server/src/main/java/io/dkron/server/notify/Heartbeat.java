package io.dkron.server.notify;

import io.dkron.agent.executor.http.EnvironmentProxies;
import io.dkron.agent.log.VisibleText;
import io.dkron.agent.pem.OutboundTls;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Tells a service outside, each minute, that firings are recorded. Run it {@link #LOOK_EACH}, one run at a time. */
public final class Heartbeat implements Runnable, AutoCloseable {
    public static final Duration LOOK_EACH = Duration.ofSeconds(2);
    private static final Logger LOG = System.getLogger(Heartbeat.class.getName());
    private static final long EACH_NANOS =
            Duration.ofMinutes(1).minus(LOOK_EACH).toNanos();

    private final URI address;
    private final Http http;
    private final BooleanSupplier records;
    private final LongSupplier nanoTime;
    private long next;

    /** @param records whether this server leads, its store takes writes, and no firing is held up */
    public Heartbeat(URI address, OutboundTls tls, BooleanSupplier records, LongSupplier nanoTime) {
        this.address = address;
        this.records = records;
        this.nanoTime = nanoTime;
        http = new Http(new EnvironmentProxies(System.getenv()), tls, Channels.LIMIT);
        next = nanoTime.getAsLong();
    }

    @Override
    public void run() {
        long now = nanoTime.getAsLong();
        if (now - next < 0 || !records.getAsBoolean()) {
            return;
        }
        next = now + EACH_NANOS;
        try {
            http.get(address, List.of(), Redactor.ofRequest(address, List.of(), ""));
        } catch (NotDeliveredException e) {
            LOG.log(Level.WARNING, "heartbeat not delivered reason={0}", VisibleText.quoted(e.reason()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
