package io.dkron.core.engine;

import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.notification.NoticeRoute;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * How the engine notifies people of executions.
 *
 * @param channels the configured channels; if there are none, no notifications are stored
 * @param pauses the pauses before the second attempt, the third one, and so on; there is one more attempt than pauses
 * @param atOnce maximum number of concurrent deliveries per channel
 * @param most maximum number of notifications in the outbox; the oldest ones above it are dropped, logged and counted
 * @param repeat how long further failures of a job are only counted; zero to tell each
 */
public record NoticeRules(
        Set<Channel> channels, List<Duration> pauses, int atOnce, int most, List<NoticeRoute> routes, Duration repeat) {
    /** No notifications. */
    public static final NoticeRules NONE =
            new NoticeRules(Set.of(), List.of(Duration.ofSeconds(5), Duration.ofSeconds(30)), 16, 10_000);

    /** Without routes; each failure is told. */
    public NoticeRules(Set<Channel> channels, List<Duration> pauses, int atOnce, int most) {
        this(channels, pauses, atOnce, most, List.of(), Duration.ZERO);
    }

    public NoticeRules {
        routes = List.copyOf(routes);
        channels = Set.copyOf(channels);
        pauses = List.copyOf(pauses);
        if (atOnce < 1 || most <= atOnce * Channel.values().length) {
            throw new IllegalArgumentException(
                    "an outbox of " + most + " notifications cannot hand out " + atOnce + " of each channel at once");
        }
    }

    /** These rules for those channels. */
    public NoticeRules on(Set<Channel> wanted) {
        return new NoticeRules(wanted, pauses, atOnce, most, routes, repeat);
    }

    /** These rules with further receivers, and a pause between messages about failures. */
    public NoticeRules with(List<NoticeRoute> further, Duration pause) {
        return new NoticeRules(channels, pauses, atOnce, most, further, pause);
    }

    /** The maximum number of attempts. */
    public int tries() {
        return pauses.size() + 1;
    }
}
