package io.dkron.core.job;

import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.InputLimits;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * An expectation of a job that is or was broken. Immutable.
 *
 * @param text what happened, to follow the job's name
 * @param told how many of its two messages were handed to the outbox
 * @param ending how the run went that closed the alert; empty while it is open, and if that run succeeded
 */
public record Alert(
        Kind kind,
        String text,
        Instant opened,
        Optional<Instant> closed,
        int told,
        Optional<Acknowledgement> acknowledged,
        Optional<Ending> ending) {
    /** The field of {@link Expectations}. */
    public enum Kind {
        START_WITHIN,
        DONE_BY,
        LONGEST,
        UNUSUAL,
        /** Not an expectation: the job is suspended while this alert is open. */
        SUSPEND_AFTER,
        /** Not an expectation: the job, or one of its backfills or chain runs, is quarantined. */
        QUARANTINE,
        /** Not an expectation: tasks wait for a decision after a restore or rollback. */
        TASKS_HELD,
        /** The job's oldest due task has waited for longer than {@code start_within}. */
        TASKS_LATE,
        /** Not an expectation: a run whose node or worker is missing blocks other work. */
        RUN_LOST,
        /** Not an expectation: work has no node or worker, or a run does not stop. */
        WORK_STALLED;

        /** Whether it is named after a field of {@link Expectations}, and closes if that is removed. */
        public boolean isExpectation() {
            return compareTo(UNUSUAL) <= 0;
        }

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        public static Optional<Kind> named(String text) {
            return EnumLookup.find(values(), Kind::text, text);
        }
    }

    /** Somebody sees to it; without {@code until}, for as long as it is open. */
    public record Acknowledgement(String by, String note, Optional<Instant> until) {
        private static final int MAX_NOTE = 200;

        /** Reads {@code note} and {@code until} of a request, and adds what is wrong with it to the problems. */
        public static Acknowledgement requested(JsonFields in, String by, Instant now, Problems problems) {
            String note = in.text("note", "").strip();
            Optional<Instant> until = in.time("until");
            in.unknown().forEach(field -> problems.add(field, "is unknown; send note and until"));
            problems.unless(note.length() <= MAX_NOTE, "note", "must have at most " + MAX_NOTE + " characters");
            until.ifPresent(end -> InputLimits.checkEnd("until", end, now, problems));
            return new Acknowledgement(by, note, until);
        }
    }

    /**
     * The state of a run that closed an alert without succeeding.
     *
     * @param status {@link JobStatus#RUNNING} if its start closed the alert, and its end is not known
     * @param reason of its last failed execution, as the API names it; may be empty
     */
    public record Ending(JobStatus status, String reason) {
        public static final Ending RUNNING = new Ending(JobStatus.RUNNING, "");
    }

    /** Whether a run has closed it by starting, and the message about that may still say how the run ended. */
    public boolean awaitsEnding() {
        return isUntold() && ending.filter(Ending.RUNNING::equals).isPresent();
    }

    public Alert endedWith(Optional<Ending> how) {
        return new Alert(kind, text, opened, closed, told, acknowledged, how);
    }

    public boolean isOpen() {
        return closed.isEmpty();
    }

    /** Whether a message is still to be sent. */
    public boolean isUntold() {
        return told < (isOpen() ? 1 : 2);
    }

    public Alert closedAt(Instant now) {
        return new Alert(kind, text, opened, Optional.of(now), told, acknowledged, ending);
    }

    public Alert withText(String changed) {
        return new Alert(kind, changed, opened, closed, told, acknowledged, ending);
    }

    public Alert withTold(int messages) {
        return new Alert(kind, text, opened, closed, messages, acknowledged, ending);
    }

    public Alert with(Acknowledgement seen) {
        return new Alert(kind, text, opened, closed, told, Optional.of(seen), ending);
    }

    /** Writes the fields that API and store share into an open object. */
    public JsonOut write(JsonOut json) {
        json.text("kind", kind.text())
                .text("text", text)
                .time("opened_at", opened)
                .timeOrNull("closed_at", closed);
        ending.ifPresent(how -> json.name("ending")
                .startObject()
                .text("status", how.status().text())
                .text("reason", how.reason())
                .endObject());
        return acknowledged
                .map(seen -> json.name("acknowledged")
                        .startObject()
                        .text("by", seen.by())
                        .text("note", seen.note())
                        .timeOrNull("until", seen.until())
                        .endObject())
                .orElseGet(() -> json.nothing("acknowledged"));
    }

    /** Empty for a kind of a later version. */
    static Optional<Alert> read(Map<String, Object> stored, Problems problems) {
        JsonFields in = new JsonFields(stored, stored.keySet(), "alerts.", problems);
        Optional<Acknowledgement> seen = in.object("acknowledged")
                .map(object -> new JsonFields(object, object.keySet(), "acknowledged.", problems))
                .map(of -> new Acknowledgement(of.text("by", ""), of.text("note", ""), of.time("until")));
        Optional<Ending> ending = in.object("ending")
                .map(object -> new JsonFields(object, object.keySet(), "ending.", problems))
                .map(of -> new Ending(
                        EnumLookup.find(JobStatus.values(), JobStatus::text, of.text("status", ""))
                                .orElse(JobStatus.FAILED),
                        of.text("reason", "")));
        return Kind.named(in.text("kind", ""))
                .map(kind -> new Alert(
                        kind,
                        in.text("text", ""),
                        in.time("opened_at").orElse(Instant.EPOCH),
                        in.time("closed_at"),
                        (int) in.integer("told", 0, 2, 2),
                        seen,
                        ending));
    }
}
