package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.time.Rfc3339;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A time that a client names by dates or instants. A date means that day in the zone of each job.
 *
 * @param from empty for the last instants up to {@code to}
 * @param to included; empty for now
 */
record InstantRange(Optional<String> from, Optional<String> to) {
    static final String FORMS = "a date such as 2026-03-01, or a time such as 2026-03-01T06:00:00Z";

    static InstantRange read(Call call, Parameters in) {
        InstantRange range =
                new InstantRange(call.query().value("from"), call.query().value("to"));
        range.check(in::wrong);
        return range;
    }

    /** @param wrong gets the name of a field, and what is wrong with it */
    void check(BiConsumer<String, String> wrong) {
        from.filter(text -> !isValid(text)).ifPresent(text -> wrong.accept("from", "must be " + FORMS));
        to.filter(text -> !isValid(text)).ifPresent(text -> wrong.accept("to", "must be " + FORMS));
    }

    private static boolean isValid(String text) {
        return Rfc3339.parse(text.matches("\\d{4}-\\d{2}-\\d{2}") ? text + "T00:00:00Z" : text)
                .isPresent();
    }

    Optional<Instant> start(ZoneId zone) {
        return from.map(text -> Rfc3339.parse(text)
                .orElseGet(() -> LocalDate.parse(text).atStartOfDay(zone).toInstant()));
    }

    Optional<Instant> end(ZoneId zone) {
        return to.map(text -> Rfc3339.parse(text)
                .orElseGet(() -> LocalDate.parse(text)
                        .plusDays(1)
                        .atStartOfDay(zone)
                        .toInstant()
                        .minusNanos(1)));
    }
}
