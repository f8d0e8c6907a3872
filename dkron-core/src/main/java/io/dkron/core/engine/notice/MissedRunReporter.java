package io.dkron.core.engine.notice;

import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.execution.Notification.Moment;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobWatch;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Timetable.Span;
import io.dkron.core.notification.Notice;
import io.dkron.core.queue.DropReason;
import io.dkron.core.time.Nanos;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records missed runs, logs them, and notifies the receivers of the job's failures, once for each outage and job. The
 * messages are stored in the step that records the miss, so no leader repeats or forgets one (protocol P24).
 *
 * <p>An outage can make all jobs miss at once. So a receiver gets single messages for the first jobs only, and a summary
 * of the others. The summary waits in the outbox for a moment, and each further job revises it there.
 */
public final class MissedRunReporter {
    private static final int MAX_SINGLE_MESSAGES = 10; // for each receiver and window
    private static final Duration WINDOW = Duration.ofMinutes(1);
    private static final Duration SUMMARY_DELAY = Duration.ofSeconds(10);
    private static final Duration BACKLOG_INTERVAL = Duration.ofHours(1);
    private static final int MAX_NAMES_LENGTH = 120; // the headline is the subject of a mail

    private final Jobs jobs;
    private final Writes writes;
    private final NotificationPolicy notifications;
    private final Outbox outbox;
    private final Map<Receiver, Integer> jobsInWindow = new HashMap<>();
    private final Map<Receiver, Summary> summaries = new HashMap<>();
    private Instant windowStart = Instant.EPOCH;
    private long summaryNumber;

    /**
     * A summary in the outbox.
     *
     * @param names of the first jobs
     */
    private record Summary(String key, Notice.Subject subject, int jobs, List<String> names) {
        Summary plus(JobName job) {
            List<String> more = new ArrayList<>(names);
            if (String.join(", ", names).length() < MAX_NAMES_LENGTH) {
                more.add(job.value());
            }
            String headline = "Missed: runs of " + (jobs + 1) + " more jobs: " + String.join(", ", more)
                    + (more.size() <= jobs ? " and " + (jobs + 1 - more.size()) + " others" : "");
            return new Summary(key, subject.saying(headline), jobs + 1, more);
        }
    }

    public MissedRunReporter(Jobs jobs, Writes writes, NotificationPolicy notifications, Outbox outbox) {
        this.jobs = jobs;
        this.writes = writes;
        this.notifications = notifications;
        this.outbox = outbox;
    }

    /** Records that these due instants did not run. The caller writes the job in the present step. */
    public void missed(JobEntry entry, Span span, Reason reason, Instant now) {
        missed(entry, span, reason, Optional.empty(), now);
    }

    public void missed(JobEntry entry, PendingRun run, Reason reason, Instant now) {
        missed(
                entry,
                new Span(1, run.dueAt(), run.dueAt()),
                reason,
                run.input().at().filter(at -> !at.equals(run.dueAt())),
                now);
    }

    private void missed(JobEntry entry, Span span, Reason reason, Optional<Instant> worksFor, Instant now) {
        entry.missed(span, reason, worksFor);
        JobWatch watch = entry.state().watch();
        if (span.count() == 0
                || reason.isIntended()
                || reason == Reason.QUARANTINED // its alert says so
                || isReported(entry, span, reason, now)
                || continuesCordon(entry, span)) {
            return;
        }
        entry.set(entry.state().with().watch(watch.missReportedAt(now)));
        writes.warn("runs missed job=" + entry.name() + " count=" + span.count() + " first=" + span.first() + " last="
                + span.last() + " reason=" + reason.text());
        boolean monitored =
                notifications.on(Channel.CRONITOR) && outbox.admits(new Receiver(Channel.CRONITOR, ""), now);
        send(
                entry,
                "missed",
                headline(entry, span, reason),
                monitored ? List.of(new Receiver(Channel.CRONITOR, "")) : List.of(),
                now);
    }

    /** A report in the future is from before the clock was set back. */
    private static boolean isReported(JobEntry entry, Span span, Reason reason, Instant now) {
        return entry.state()
                .watch()
                .missReported()
                .filter(at -> !at.isAfter(now))
                .filter(at -> switch (reason) {
                    // These lose one run after the other until somebody acts.
                    case QUEUE_FULL, QUEUE_TIMEOUT, RESULTS_TOO_LARGE, RESULTS_DIFFER ->
                        now.isBefore(at.plus(BACKLOG_INTERVAL));
                    // Its instant is two periods old. Rounds can be much shorter than any period.
                    case INCOMPLETE_PERIOD ->
                        entry.definition().isSet(JobFields.JOIN_PERIOD)
                                ? at.equals(now)
                                : now.isBefore(at.plus(BACKLOG_INTERVAL));
                    // A queued run may be older than a report about something else.
                    case ROLLBACK -> wasDue(span, at, now) && now.isBefore(at.plus(WINDOW));
                    // Runs that were due at the last report belong to the same outage.
                    default -> wasDue(span, at, now);
                })
                .isPresent();
    }

    /** A cordon can last for hours, and is reported once: until the job has run again, its misses are one record. */
    private static boolean continuesCordon(JobEntry entry, Span span) {
        List<MissedFirings> all = entry.state().missed();
        MissedFirings newest = all.get(all.size() - 1);
        return newest.reason() == Reason.CORDONED && newest.count() > span.count();
    }

    /** @param own receivers that have no use for a summary, such as a monitor of this job */
    void send(JobEntry entry, String kind, String headline, List<Receiver> own, Instant now) {
        if (Duration.between(windowStart, now).abs().compareTo(WINDOW) >= 0) {
            windowStart = now;
            jobsInWindow.clear();
            summaries.clear();
        }
        List<Receiver> single = new ArrayList<>();
        for (Receiver receiver : notifications.receivers(entry.definition(), "failed")) {
            if (jobsInWindow.merge(receiver, 1, Integer::sum) > MAX_SINGLE_MESSAGES) {
                summarise(receiver, entry.name(), headline, now);
            } else if (outbox.admits(receiver, now)) {
                single.add(receiver);
            }
        }
        single.addAll(own);
        notifications.send(single, Moment.ALERT, subject(entry.name(), kind, headline, now), now, now);
    }

    /** A summary of one job is that job's own message. */
    private void summarise(Receiver receiver, JobName job, String headline, Instant now) {
        Optional<Summary> grown = Optional.ofNullable(summaries.get(receiver)).map(summary -> summary.plus(job));
        if (grown.isPresent() && outbox.revise(grown.get().key(), grown.get().subject())) {
            summaries.put(receiver, grown.get());
        } else if (outbox.admits(receiver, now)) {
            Notice.Subject subject = subject(job, "missed-" + ++summaryNumber, headline, now);
            String key = outbox.add(receiver.notice(Moment.ALERT, subject, now.plus(SUMMARY_DELAY)), now);
            summaries.put(receiver, new Summary(key, subject, 1, List.of(job.value())));
        }
    }

    /** In the form of an alert's message, which has no execution either. */
    private static Notice.Subject subject(JobName job, String kind, String headline, Instant now) {
        long number = Nanos.of(now);
        return new Notice.Subject(
                job,
                new ExecutionId(number, kind),
                number,
                "",
                ExecutionState.FAILED,
                now,
                Optional.empty(),
                List.of(),
                0,
                headline);
    }

    private String headline(JobEntry entry, Span span, Reason reason) {
        ZoneId zone = jobs.graph().dateZone(entry.job(), entry.name());
        String first = WatchRules.localTime(span.first(), zone);
        String runs = span.count() == 1
                ? (reason == Reason.INCOMPLETE_PERIOD ? "the period from " : "the run due at ") + first
                : span.count() + " runs due from " + first + " to " + WatchRules.localTime(span.last(), zone);
        String why = switch (reason) {
            case DOWN -> "no server was running";
            case NO_LEADER -> "no leader was elected";
            case STORE -> "the store was unavailable";
            case ROLLBACK -> "the store went back in time, so it is unknown what ran";
            case SUSPENDED -> "the job was suspended";
            case CORDONED -> "all its nodes were cordoned";
            case QUEUE_FULL -> "the queue was full";
            case QUEUE_TIMEOUT -> "it waited too long in the queue";
            case QUARANTINED -> "the job was quarantined";
            case NO_TARGET -> "no member matches the job";
            case RESULTS_TOO_LARGE -> "the results of its parents are too large";
            case RESULTS_DIFFER -> DropReason.RESULTS_DIFFER.description();
            case MISSING_KEY -> DropReason.MISSING_KEY.description();
            case CHAIN_TIMEOUT -> DropReason.CHAIN_TIMEOUT.description();
            case INCOMPLETE_PERIOD -> "its parents have not all succeeded for that period";
            case CANCELLED -> "it was cancelled";
            case MISFIRE, FORBID -> "too late to start";
        };
        return "Missed: " + entry.name() + ", " + runs + " (" + why + ")";
    }

    /** A queued run keeps its due time when the clock is set back, so that time can lie in the future. */
    private static boolean wasDue(Span span, Instant at, Instant now) {
        return !span.first().isAfter(at) || at.equals(now);
    }
}
