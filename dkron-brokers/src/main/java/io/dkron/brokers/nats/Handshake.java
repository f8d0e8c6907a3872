package io.dkron.brokers.nats;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Collects why a connection could not be made. The client tells the first reason only to its listener. Thread-safe. */
final class Handshake implements ErrorListener {
    /** Which of them it is depends on whether the client was reading or writing. */
    private static final Pattern HANG_UP = Pattern.compile("Read channel closed|Connection reset|Broken pipe");

    private final CompletableFuture<Exception> reason = new CompletableFuture<>();
    private volatile boolean needsTls;

    @Override
    public void exceptionOccurred(Connection connection, Exception failure) {
        if (isHangUp(failure)) {
            reason.complete(new IOException("the server closed the connection during the login"));
        } else {
            reason.complete(failure instanceof TimeoutException ? new IOException("no answer in time") : failure);
        }
    }

    @Override
    public void errorOccurred(Connection connection, String error) {
        reason.complete(new IOException(error));
    }

    private static boolean isHangUp(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(10)
                .anyMatch(cause ->
                        HANG_UP.matcher(String.valueOf(cause.getMessage())).lookingAt());
    }

    /** A server has required TLS of a client that was set up without. */
    void tlsRequired() {
        needsTls = true;
    }

    boolean needsTls() {
        return needsTls;
    }

    /** The first failure that the client told of, or the given one if it tells none within a second. */
    Exception reason(Exception otherwise) {
        return reason.completeOnTimeout(otherwise, 1, TimeUnit.SECONDS).join();
    }
}
