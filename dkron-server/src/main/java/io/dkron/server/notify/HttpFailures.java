package io.dkron.server.notify;

import io.dkron.agent.executor.http.RetryAfter;
import io.dkron.core.notification.DeliveryFailure;
import io.dkron.core.notification.DeliveryFailure.Kind;
import java.time.Duration;
import java.time.Instant;

/** Reads from a response other than 2xx whether and when to try again. Stateless. */
final class HttpFailures {
    private static final long MAX_SECONDS = 3_600;

    /** Discord's URLs without an API version can give milliseconds. Its limits for webhooks end within a minute. */
    private static final long MAX_DISCORD_SECONDS = 60;

    private HttpFailures() {}

    /** @param retryAfter the header: seconds or a date (RFC 9110, 10.2.3); empty if there is none */
    static DeliveryFailure of(String url, int status, String retryAfter, Instant now) {
        if (status != 408 && status != 429 && status < 500) {
            return DeliveryFailure.REFUSED;
        }
        long max = url.contains("/api/webhooks/") ? MAX_DISCORD_SECONDS : MAX_SECONDS;
        return new DeliveryFailure(
                status == 429 ? Kind.THROTTLED : Kind.UNAVAILABLE,
                Duration.ofSeconds(Math.min(max, RetryAfter.seconds(retryAfter, now))));
    }
}
