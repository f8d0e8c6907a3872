package io.dkron.core.execution;

import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a run. Agents refuse a key that they have seen before (protocol P2). Keys are never reused, even if a
 * clock is wrong.
 *
 * @param jobUid uid of the job, new whenever a job is created
 * @param cause {@code due:<nanoseconds>} for a firing, after {@code term:<term>:} once the clock was set back;
 *     {@code request:<id>} for a manual run or one at the creation of
 *     the job, {@code parent:<uid>:<group>} for a job with only a {@code parent_job}, {@code chain:<id>:<resumes>}
 *     for other runs in a chain run. After a {@link #transferredTo transfer} it has a prefix
 * @param node the member that runs it
 * @param attempt from 1
 */
public record RunKey(String jobUid, String cause, String node, int attempt) {
    /** What the cause of a delivery's run begins with. */
    public static final String DELIVERY = "hook:";

    private static final Pattern FIRING = Pattern.compile("(?:term:\\d+:)?due:(-?\\d+)");

    private static final String TRANSFER = "transfer:";

    public RunKey {
        Objects.requireNonNull(jobUid, "jobUid");
        Objects.requireNonNull(cause, "cause");
        Objects.requireNonNull(node, "node");
        if (attempt < 1) {
            throw new IllegalArgumentException("the attempt must be at least 1, not " + attempt);
        }
    }

    /** The key of the next attempt on the same node. */
    public RunKey next() {
        return new RunKey(jobUid, cause, node, attempt + 1);
    }

    /**
     * The key under which another node, or the same one again, follows this attempt (protocol P48). Each owner has a key of its
     * own, so orders, questions and cancellations for an earlier one do not concern it.
     */
    public RunKey transferredTo(String owner) {
        RunKey first = original();
        return new RunKey(
                jobUid,
                TRANSFER + (transfers() + 1) + ":" + first.node.length() + ":" + first.node + first.cause,
                owner,
                attempt);
    }

    /** Whether another owner has started the attempt. An order with such a key must start nothing. */
    public boolean isTransferred() {
        return cause.startsWith(TRANSFER);
    }

    /** How often the attempt has changed its owner. */
    public int transfers() {
        return isTransferred() ? Integer.parseInt(cause.split(":", 3)[1]) : 0;
    }

    /** The key under which the attempt was started. */
    public RunKey original() {
        if (!isTransferred()) {
            return this;
        }
        String[] parts = cause.split(":", 4);
        int nodeLength = Integer.parseInt(parts[2]);
        return new RunKey(jobUid, parts[3].substring(nodeLength), parts[3].substring(0, nodeLength), attempt);
    }

    /** The due instant of a firing; empty for other causes. */
    public Optional<Instant> due() {
        Matcher firing = FIRING.matcher(cause);
        return firing.matches() ? Optional.of(Nanos.instant(Long.parseLong(firing.group(1)))) : Optional.empty();
    }

    /** Whether a client asked for its run. */
    public boolean isRequested() {
        return cause.startsWith("request:");
    }

    /** Whether a delivery to the job's webhook started its run. */
    public boolean isDelivery() {
        return original().cause.startsWith(DELIVERY);
    }

    // Written out, since this is a key of many maps, and the first compiler makes slow code of the generated methods.

    @Override
    public boolean equals(Object other) {
        return other instanceof RunKey that
                && attempt == that.attempt
                && jobUid.equals(that.jobUid)
                && cause.equals(that.cause)
                && node.equals(that.node);
    }

    @Override
    public int hashCode() {
        return ((jobUid.hashCode() * 31 + cause.hashCode()) * 31 + node.hashCode()) * 31 + attempt;
    }
}
