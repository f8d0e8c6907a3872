package io.dkron.core.warning;

import io.dkron.core.access.Account;
import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.schedule.BoundSchedule;
import io.dkron.core.schedule.CalendarSchedule;
import io.dkron.core.schedule.WorkCalendar;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides when a {@link ResourceWarning} is due, and words it. Pure. A text changes rarely while its cause lasts, since nodes
 * send each change to all members.
 */
public final class WarningRules {
    private static final long MIN_FREE_MIB = 128; // twice the space below which a node refuses runs
    private static final long ENOUGH_FREE_MIB = 4_096;
    private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(30);
    private static final Duration CALENDAR_NOTICE = Duration.ofDays(30);
    private static final Duration TOKEN_NOTICE = Duration.ofDays(14);
    private static final Duration TOKEN_IN_USE = Duration.ofDays(35); // includes a token that is used monthly
    private static final Comparator<X509Certificate> BY_EXPIRY = Comparator.comparing(X509Certificate::getNotAfter);

    private WarningRules() {}

    /** @param folder how to name it; the sizes are in bytes */
    public static Optional<String> disk(String folder, long free, long total) {
        long limit = Math.max(MIN_FREE_MIB, Math.min(ENOUGH_FREE_MIB, (total >> 20) / 10));
        long freeMib = free >> 20;
        if (total == 0 || freeMib >= limit) { // some network file systems report no size
            return Optional.empty();
        }
        long rounded = Math.min(limit, Math.max(1, Long.highestOneBit(freeMib) * 2));
        return Optional.of("the disk of " + folder + " has less than " + rounded + " MiB free");
    }

    /** A chain ends with the first expiry of any of its certificates. */
    public static Optional<String> chain(String file, List<X509Certificate> chain, Instant now) {
        return certificate(file, Collections.min(chain, BY_EXPIRY), now);
    }

    /** Only the last expiry counts, since an old authority may stay in the file beside its successor. */
    public static Optional<String> authorities(String file, List<X509Certificate> authorities, Instant now) {
        return certificate(file, Collections.max(authorities, BY_EXPIRY), now);
    }

    private static Optional<String> certificate(String file, X509Certificate certificate, Instant now) {
        return certificate(
                file,
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant(),
                now);
    }

    /** Tools renew a certificate when a third of its time is left, so one that they manage never gets a warning. */
    public static Optional<String> certificate(String file, Instant validFrom, Instant expires, Instant now) {
        if (now.isBefore(expires.minus(notice(validFrom, expires, CERTIFICATE_NOTICE)))) {
            return Optional.empty();
        }
        return Optional.of("the certificate in " + file + " " + expiry(expires, now));
    }

    /** The warning lasts as long after the expiry as before it, so short-lived tokens do not pile up. */
    public static Optional<String> token(Account token, Instant now) {
        boolean inUse = token.lastUsed().orElse(Instant.MIN).isAfter(now.minus(TOKEN_IN_USE));
        return token.expires()
                .filter(expires -> inUse
                        && Duration.between(now, expires)
                                        .abs()
                                        .compareTo(notice(token.created(), expires, TOKEN_NOTICE))
                                <= 0)
                .map(expires -> "the token " + expiry(expires, now) + "; replace and revoke it");
    }

    private static Duration notice(Instant validFrom, Instant expires, Duration longest) {
        return Collections.min(List.of(Duration.between(validFrom, expires).dividedBy(4), longest));
    }

    /** Searches through up to eight years, which can take a fraction of a second. */
    public static Optional<String> calendar(
            JobDefinition job, BoundSchedule plain, Map<String, WorkCalendar> calendars, Instant now) {
        CalendarSchedule onDays = ScheduleTimetables.onDays(job, plain, calendars);
        Instant expires = job.expiresAt().orElse(Instant.MAX);
        Instant from = job.startsAt()
                .filter(now::isBefore)
                .map(start -> start.minusNanos(1))
                .orElse(now);
        Instant horizon = Collections.max(List.of(from, now.plus(CALENDAR_NOTICE)));
        Predicate<Instant> endsBy =
                at -> plain.next(at).filter(expires::isAfter).isPresent()
                        && onDays.next(at).isEmpty();
        if (!endsBy.test(horizon) && !endsBy.test(from)) {
            return Optional.empty();
        }
        String left = onDays.due(from, horizon)
                .map(due -> "no run after " + LocalDate.ofInstant(due.newest(), plain.zone()))
                .orElse("no further run");
        return Optional.of(
                "the job's calendars (" + String.join(", ", job.days().calendars()) + ") allow " + left);
    }

    private static String expiry(Instant expires, Instant now) {
        return (now.isBefore(expires) ? "expires at " : "expired at ") + expires.truncatedTo(ChronoUnit.SECONDS);
    }
}
