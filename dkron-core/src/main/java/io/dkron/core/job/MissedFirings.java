package io.dkron.core.job;

import io.dkron.core.json.JsonOut;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * Consecutive firings of a job that did not run, all for the same reason.
 *
 * @param count number of firings, at least 1
 * @param first due instant of the oldest one
 * @param last due instant of the newest one
 * @param worksFor the instant of its chain run, if it is a single run of a follower
 * @param madeUp they ran later, with success
 */
public record MissedFirings(
        Reason reason, long count, Instant first, Instant last, Optional<Instant> worksFor, boolean madeUp) {
    public MissedFirings(Reason reason, long count, Instant first, Instant last) {
        this(reason, count, first, last, Optional.empty(), false);
    }

    /** Why a firing did not run. */
    public enum Reason {
        /** No server was running. */
        DOWN("down"),
        /** Servers were running, but there was no leader. */
        NO_LEADER("no-leader"),
        /** The store did not accept writes. */
        STORE("store"),
        /** Too late for another reason, or excluded by the job's {@link MisfirePolicy}. */
        MISFIRE("misfire"),
        /** The store went back in time, so nobody knows whether they ran. */
        ROLLBACK("rollback"),
        /** The job forbids concurrent runs, and an earlier one was unfinished. */
        FORBID("forbid"),
        /** The job was suspended. */
        SUSPENDED("suspended"),
        /** Every node that matches the job was cordoned. */
        CORDONED("cordoned"),
        /** They would have had to wait, but the queue had no room. */
        QUEUE_FULL("queue-full"),
        /** They waited for longer than the job's {@code queue_timeout}. */
        QUEUE_TIMEOUT("queue-timeout"),
        /** While they waited, a user cancelled them or disabled the job. */
        CANCELLED("cancelled"),
        /** The job was quarantined. */
        QUARANTINED("quarantined"),
        /** No member matched a run at the job's creation, or the first job of a resume. */
        NO_TARGET("no-target"),
        /** The results of the job's parents did not fit into its environment. */
        RESULTS_TOO_LARGE("results-too-large"),
        /** The job's parents had not all succeeded for a period when the next one ended. The instant is the period's start. */
        INCOMPLETE_PERIOD("incomplete-period"),
        /** A parent's result lacked a key that the job's {@code when} names. */
        MISSING_KEY("missing-key"),
        /** The job's {@code chain_timeout} passed before it could start. */
        CHAIN_TIMEOUT("chain-timeout"),
        /** The nodes of a parent wrote different results. */
        RESULTS_DIFFER("results-differ");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        /** Whether the job's users asked for that, so that it is no fault and is outside the success rate. */
        public boolean isIntended() {
            return this == FORBID || this == SUSPENDED || this == CANCELLED;
        }

        /** The form in JSON. */
        public String text() {
            return text;
        }
    }

    public MissedFirings {
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(first, "first");
        Objects.requireNonNull(last, "last");
        if (count < 1 || last.isBefore(first)) {
            throw new IllegalArgumentException("missed firings: count " + count + ", " + first + " to " + last);
        }
    }

    /** Schedules have whole seconds. Any other run is due at the moment when it is asked for. */
    public boolean isScheduled() {
        return first.getNano() == 0 || last.getNano() == 0;
    }

    /** How many were due before this time. Only the first and last due time are known, so the others count as evenly spread. */
    public long dueBefore(Instant time) {
        if (!time.isAfter(first) || time.isAfter(last)) {
            return time.isAfter(last) ? count : 0;
        }
        double passed = time.toEpochMilli() - first.toEpochMilli();
        return (long) Math.ceil(passed * (count - 1) / Math.max(1, last.toEpochMilli() - first.toEpochMilli()));
    }

    public MissedFirings asMadeUp() {
        return new MissedFirings(reason, count, first, last, Optional.empty(), true);
    }

    public MissedFirings asOpen() {
        return new MissedFirings(reason, count, first, last, worksFor, false);
    }

    /** Whether the instant lies between the first and the last, or is one of them. */
    public boolean covers(Instant at) {
        return !at.isBefore(first) && !at.isAfter(last);
    }

    /** One record for these runs and those that followed them. */
    public MissedFirings plus(MissedFirings later) {
        return new MissedFirings(reason, count + later.count, first, later.last, Optional.empty(), madeUp);
    }

    /** Its fields in the API, into an open object. The store has these too. */
    public JsonOut write(JsonOut json) {
        json.text("reason", reason.text())
                .number("count", count)
                .time("first", first)
                .time("last", last);
        return madeUp ? json.bool("made_up", true) : json;
    }
}
