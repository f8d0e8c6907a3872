package io.dkron.worker.internal;

import io.dkron.client.TaskRequest;
import io.dkron.core.time.GoDuration;
import io.dkron.worker.JobDeclaration;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Map;
import java.util.Optional;

/**
 * What all attempts of a run share.
 *
 * @param job its full name
 * @param parents by their declared names
 * @param task present if it is the run of a task
 */
public record PlannedRun(
        JobDeclaration declaration,
        String job,
        String id,
        LocalDate scheduledDate,
        Map<String, String> params,
        Map<String, StepEnd> parents,
        LocalChainRun chain,
        Optional<TaskRequest> task) {
    private static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(1);
    private static final double RETRY_BACKOFF = 2;

    public Instant scheduledAt() {
        return chain.at();
    }

    /** Empty if its job is in no pipeline. */
    public Optional<String> chainRun() {
        return Optional.of(chain.id()).filter(id -> !id.isEmpty());
    }

    /** How it counts once its last attempt has ended by itself. */
    public StepEnd end(boolean success, Map<String, String> result) {
        StepEnd.State failure =
                declaration.fields().isTrue("allow_failure") ? StepEnd.State.TOLERATED : StepEnd.State.FAILED;
        return new StepEnd(success ? StepEnd.State.SUCCESS : failure, result);
    }

    /** Whether the failure of this attempt is followed by another. */
    public boolean retriesAfter(int attempt) {
        return attempt <= declaration.fields().integer("retries").orElse(0);
    }

    /** When the attempt after this failed one is due, by the server's rules without jitter; empty if none follows. */
    Optional<Instant> retryTime(int attempt, RetryHint hint, Instant now) {
        if (!hint.allowed() || !retriesAfter(attempt)) {
            return Optional.empty();
        }
        Instant time = hint.time().orElseGet(() -> now.plus(retryDelay(attempt)));
        return Optional.of(time.isAfter(now) ? time : now);
    }

    private Duration retryDelay(int attempt) {
        Object factor = declaration.fields().asMap().get("retry_backoff");
        double backoff = factor instanceof Number given ? given.doubleValue() : RETRY_BACKOFF;
        // As on the server, no default cuts a declared delay or factor.
        Optional<Duration> delay = duration("retry_delay");
        boolean grows = factor instanceof Number && backoff > 1 && (backoff != RETRY_BACKOFF || delay.isPresent());
        Duration first = delay.orElse(task.isPresent() || grows ? FIRST_RETRY_DELAY : Duration.ZERO);
        long longest = Math.max(
                first.toNanos(),
                duration("retry_max_delay")
                        .map(Duration::toNanos)
                        .orElse(grows ? Long.MAX_VALUE : MAX_RETRY_DELAY.toNanos()));
        return Duration.ofNanos((long) Math.min(first.toNanos() * Math.pow(backoff, attempt - 1), longest));
    }

    private Optional<Duration> duration(String field) {
        return declaration
                .fields()
                .string(field)
                .filter(text -> !text.isEmpty())
                .flatMap(GoDuration::parse);
    }

    @Override
    public String toString() {
        return "PlannedRun[" + id + " of " + job + "]";
    }
}
