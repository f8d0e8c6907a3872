package io.dkron.core.execution;

import io.dkron.core.json.JsonOut;
import io.dkron.core.time.GoDuration;
import io.dkron.core.time.Rfc3339;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What an executor says about a run for people, such as its container. Small, since it is stored with the execution: what
 * exceeds the limits is left out.
 */
public record RunDetails(SortedMap<String, String> values) {
    public static final RunDetails NONE = new RunDetails(Collections.emptySortedMap());

    public static final String CONTAINER_ID = "container_id";
    public static final String IMAGE_DIGEST = "image_digest";

    /** Namespace and name of the run's Job in Kubernetes, with a slash between them. */
    public static final String KUBERNETES_JOB = "kubernetes_job";

    public static final String POD = "pod";

    /** {@code true} in a report that is no result: the node has only stopped following the run (protocol P48). Never stored. */
    public static final String RELEASED = "released";
    /** {@code true} if a method succeeded after its time limit. */
    public static final String LATE = "late";
    /** {@code false} if a method printed nothing, and its worker does not capture logs. */
    public static final String LOGS_CAPTURED = "logs_captured";
    /** Whole seconds, at most a day, for which the receiver of a task's failed request asks for a pause. */
    public static final String RETRY_AFTER = "retry_after";
    /** {@link #NEVER} if the work has said that a retry of its failure is pointless. */
    public static final String RETRY = "retry";

    public static final String NEVER = "never";
    /** The time, in RFC 3339, at which the work has asked to be retried. */
    public static final String RETRY_AT = "retry_at";
    /** {@code false} if no worker called the method, so that a task has not used an attempt. */
    public static final String BEGUN = "begun";
    /** {@code timeout} or {@code cancellation} if the leader has found that this has not stopped the run. */
    public static final String OVERDUE = "overdue";

    /** The limit that the run started with, if its job's has changed since; {@code 0s} for none. */
    public static final String TIMEOUT = "timeout";

    /** {@link #GONE} if the run did not start because its workspace no longer exists. */
    public static final String WORKSPACE = "workspace";

    public static final String GONE = "gone";

    /** What a run does or waits for before its own work begins. Never stored. */
    public static final String PHASE = "phase";

    /** Why that phase takes long. Never stored. */
    public static final String PROBLEM = "problem";

    private static final int MAX_ENTRIES = 4;
    private static final int MAX_LENGTH = 160;

    public RunDetails {
        SortedMap<String, String> kept = new TreeMap<>();
        values.forEach((name, value) -> {
            if (kept.size() < MAX_ENTRIES && !value.isEmpty() && name.length() + value.length() <= MAX_LENGTH) {
                kept.put(name, value);
            }
        });
        values = kept.isEmpty() ? Collections.emptySortedMap() : Collections.unmodifiableSortedMap(kept);
    }

    public static RunDetails of(Map<String, String> values) {
        return values.isEmpty() ? NONE : new RunDetails(new TreeMap<>(values));
    }

    /** @param value empty to remove it */
    public RunDetails with(String name, String value) {
        if (values.getOrDefault(name, "").equals(value)) {
            return this;
        }
        SortedMap<String, String> changed = new TreeMap<>(values);
        changed.put(name, value);
        return new RunDetails(changed);
    }

    public boolean forbidsRetry() {
        return NEVER.equals(values.get(RETRY));
    }

    /** Empty if none was asked for, or it is no time. */
    public Optional<Instant> retryAt() {
        return Optional.ofNullable(values.get(RETRY_AT)).flatMap(Rfc3339::parse);
    }

    public Optional<String> overdue() {
        return Optional.ofNullable(values.get(OVERDUE));
    }

    public Optional<Duration> timeout() {
        return Optional.ofNullable(values.get(TIMEOUT)).flatMap(GoDuration::parse);
    }

    public Optional<String> kubernetesJob() {
        return Optional.ofNullable(values.get(KUBERNETES_JOB));
    }

    public boolean isReleased() {
        return "true".equals(values.get(RELEASED));
    }

    /** For a run that lacks its workspace. No retry can bring that back. */
    public RunDetails withWorkspaceGone() {
        return with(WORKSPACE, GONE).with(RETRY, NEVER);
    }

    public boolean isWorkspaceGone() {
        return GONE.equals(values.get(WORKSPACE));
    }

    public boolean hasNotBegun() {
        return "false".equals(values.get(BEGUN));
    }

    /** Writes {@code details} into an open object, if there are any. */
    public void write(JsonOut json) {
        if (!values.isEmpty()) {
            json.name("details").map(values);
        }
    }

    @Override
    public String toString() {
        return "RunDetails[" + values.size() + " values]";
    }
}
