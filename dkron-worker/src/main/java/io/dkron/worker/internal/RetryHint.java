package io.dkron.worker.internal;

import io.dkron.client.JsonMap;
import io.dkron.worker.NoRetryException;
import io.dkron.worker.RetryAtException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What a failed method says about its retry. */
public record RetryHint(boolean allowed, Optional<Instant> time) {
    public static final RetryHint NONE = new RetryHint(true, Optional.empty());

    private static final Instant LATEST = Instant.parse("9999-01-01T00:00:00Z");
    private static final int MAX_CAUSES = 20; // causes can form a cycle

    /** Containers and futures wrap exceptions, so causes count too. The outermost one decides. */
    public static RetryHint of(Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(cause -> cause instanceof NoRetryException || cause instanceof RetryAtException)
                .findFirst()
                .map(cause -> cause instanceof RetryAtException later
                        ? new RetryHint(true, Optional.of(bounded(later.time())))
                        : new RetryHint(false, Optional.empty()))
                .orElse(NONE);
    }

    /** RFC 3339 has years of four digits. */
    private static Instant bounded(Instant time) {
        return time.isAfter(LATEST) ? LATEST : time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time;
    }

    static RetryHint inReport(JsonMap report) {
        return new RetryHint(!Boolean.FALSE.equals(report.asMap().get("retry")), report.instant("retry_at"));
    }

    public Map<String, Object> reportFields() {
        return allowed
                ? time.map(at -> Map.<String, Object>of("retry_at", at.toString()))
                        .orElse(Map.of())
                : Map.of("retry", false);
    }
}
