package io.dkron.worker;

import io.dkron.client.JsonMap;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * One attempt of a job. Thread-safe, and no method waits for the network. Later versions may add methods, so implement it
 * only in tests.
 */
public interface JobRun {
    /** The job's full name, such as {@code billing-invoices}. */
    String job();

    /** The same for all attempts of this run, so it can serve as an idempotency key together with {@link #job}. */
    String id();

    /** From 1. */
    int attempt();

    /** Whether no retry is left if this attempt fails. */
    default boolean isLastAttempt() {
        return false;
    }

    /** The instant that this run works for, which may be long ago. Use it in place of the clock. */
    Instant scheduledAt();

    /**
     * The date of {@link #scheduledAt} in the job's time zone; for a follower without one, in that of its pipeline.
     */
    default LocalDate scheduledDate() {
        return LocalDate.ofInstant(scheduledAt(), ZoneId.systemDefault());
    }

    /** The W3C headers, such as {@code traceparent}, that continue the server's trace; empty if it has none. */
    default Map<String, String> traceContext() {
        return Map.of();
    }

    /** The key of the task that this run is an attempt of, or that its pipeline runs for; empty for any other run. */
    default Optional<String> taskKey() {
        return Optional.empty();
    }

    /** The task's payload as JSON text: {@code "null"} if it has none, or if this run is no task. */
    default String payloadJson() {
        return "null";
    }

    /** The {@linkplain DkronJob#forEach item} as JSON text; empty if this run has none. */
    default Optional<String> itemJson() {
        return Optional.empty();
    }

    /** The item's position in its list, from 0; empty if this run has none. */
    default OptionalInt itemIndex() {
        return OptionalInt.empty();
    }

    /**
     * The folder that the steps of this chain run share.
     *
     * @throws IllegalStateException if its pipeline declares no {@linkplain DkronPipeline#workspace workspace}
     */
    default Path workspace() {
        throw new IllegalStateException("job " + job() + " has no workspace; declare one for its pipeline");
    }

    /** The values of the job's parameters, with defaults. */
    Map<String, String> params();

    /**
     * The result of a parent; empty if it left none.
     *
     * @param parent its name as in {@link DkronJob#after}
     */
    Map<String, String> parentResult(String parent);

    /**
     * The results of a parent's items, in the order of their list. That of an item that did not succeed is {@code null}.
     *
     * @param parent its name as in {@link DkronJob#after}
     * @throws IllegalStateException if that job is no parent, or has run no items
     */
    @SuppressWarnings("unchecked") // the server writes objects of strings
    default List<Map<String, String>> itemResults(String parent) {
        String results = parentResult(parent).get("items");
        if (results != null
                && JsonMap.parse("{\"items\":" + results + "}").asMap().get("items") instanceof List<?> list) {
            return (List<Map<String, String>>) list;
        }
        throw new IllegalStateException("job " + job() + " has no results of items from a parent " + parent);
    }

    /** The parents that have failed, named as in {@link DkronJob#after}; with {@link DkronJob#onFailure}, all such steps. */
    default List<String> failedSteps() {
        return List.of();
    }

    /**
     * The state of a direct parent when this run was accepted: {@code success}, {@code failed}, {@code tolerated},
     * {@code skipped}, {@code not_reached}, {@code not_needed}, {@code cancelled}, {@code unknown} or {@code pending}. Empty for
     * any other job.
     *
     * @param parent its name as in {@link DkronJob#after}
     */
    default Optional<String> parentState(String parent) {
        return Optional.empty();
    }

    /** The id of the chain run that this run is a step of; empty outside one. */
    default Optional<String> chainRun() {
        return Optional.empty();
    }

    /** The scheduled instant before {@link #scheduledAt}; empty if there is none. */
    default Optional<Instant> previousScheduledAt() {
        return Optional.empty();
    }

    /** The run's output, which people can watch live. The last 256 KiB are kept. It needs no flush and no close. */
    PrintWriter output();

    /**
     * Shows how far the run is.
     *
     * @param fraction from 0 to 1; other values count as the nearest of these
     * @param message a short line, or empty text
     */
    void progress(double fraction, String message);

    /**
     * Sets a value of the result, which jobs that follow this one receive.
     *
     * @param key up to 128 letters, digits and {@code _}, not beginning with a digit
     * @throws IllegalArgumentException for another key, one that differs from an earlier key only in case, a value that is null or
     *     contains NUL, or if the result would exceed 32 KiB (4 KiB as JSON for a task or item). It fails the run without a retry
     */
    void result(String key, String value);

    /**
     * Whether the method should end: it was cancelled, has timed out, or has outlasted the worker's shutdown. Its thread is
     * interrupted too. Once this has returned true, the attempt is no success, even if the method returns normally.
     */
    boolean isCancelled();
}
