package io.dkron.core.engine.notice;

import io.dkron.core.engine.NoticeRules;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.execution.Notification.Moment;
import io.dkron.core.job.Alert;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.JobWatch;
import io.dkron.core.job.NotifyOn;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.notification.Notice;
import io.dkron.core.notification.NoticeRoute;
import io.dkron.core.time.Nanos;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides who is notified of a start or an end. The notification is stored with the record of the start or end. */
public final class NotificationPolicy {
    private static final int LONGEST_RECIPIENT = 2_000;
    private static final int MOST_ROUTED = 3; // webhooks of one message: all must fit into a commit
    private static final Duration IN_ORDER = Duration.ofSeconds(1);

    private final NoticeRules rules;
    private final Writes writes;
    private final Outbox outbox;

    public NotificationPolicy(NoticeRules rules, Writes writes, Outbox outbox) {
        this.rules = rules;
        this.writes = writes;
        this.outbox = outbox;
    }

    /** Notifies that an execution started, which the present step records. */
    public void started(JobEntry entry, Execution execution, Instant now) {
        if (!execution.runClass().isNotified()) {
            return;
        }
        if (!execution.notifications().isEmpty() || outbox.isOpen(entry.name(), execution.id())) {
            return; // told before its first order, which did not arrive
        }
        Optional.ofNullable(entry.groups().get(execution.group())).ifPresent(group -> {
            tell(Channel.PRE_WEBHOOK, Moment.START, execution, group, now);
            if (entry.affectsHealth(group)) {
                tell(Channel.CRONITOR, Moment.START, execution, group, now);
            }
        });
    }

    /**
     * Notifies that an execution ended and is not repeated. Call it before the job's state shows the end.
     *
     * @param lost it was lost until now
     */
    public void ended(JobEntry entry, RunGroup group, Execution execution, boolean lost, Instant now) {
        if (!execution.runClass().isNotified()) {
            return; // see tasksFailed
        }
        // One that was found again has been reported as lost too, but its failure would be news.
        boolean wasLost = lost
                || ((execution.success() || execution.state() == ExecutionState.LOST)
                        && outbox.hasReportedEnd(execution));
        if (execution.replacement().isPresent() || (wasLost && !execution.success())) {
            return; // it never ran, or there is nothing new to say
        }
        Moment moment = wasLost ? Moment.LATE : Moment.END;
        if (!entry.affectsHealth(group)) {
            endedForThePast(entry, group, execution, moment, now);
            return;
        }
        tell(Channel.CRONITOR, moment, execution, group, now); // without an end, Cronitor reports the run as hanging
        // The recent groups of a job with tasks do not tell how its last other run ended.
        boolean byCount =
                entry.definition().isSet(JobFields.TASKS) && entry.definition().notifyOn() == NotifyOn.CHANGE;
        if (rules.channels().isEmpty() && rules.routes().isEmpty()
                || (byCount || !rules.repeat().isZero()) && counted(entry, group, execution, moment, now)
                || byCount) {
            return;
        }
        subject(entry, group, execution, wasLost && !lost)
                .ifPresent(about -> send(
                        entry,
                        moment,
                        Notice.about(about, group.executions()),
                        failed(about) ? "failed" : about.state().text(),
                        now,
                        now));
    }

    /** The message names the instant, so that a success is not taken for an all-clear. */
    private void endedForThePast(JobEntry entry, RunGroup group, Execution execution, Moment moment, Instant now) {
        boolean urgent = failed(execution) || moment == Moment.LATE;
        if (urgent
                || (group.runClass().notifiesOfSuccess() && entry.definition().notifyOn() == NotifyOn.ALWAYS)) {
            String outcome = failed(execution) ? "Failed" : execution.success() ? "Succeeded" : "Cancelled";
            String headline =
                    outcome + ": " + entry.name() + ", the " + group.runClass().text() + " for "
                            + WatchRules.localTime(
                                    execution.worksFor(),
                                    execution
                                            .input()
                                            .zone()
                                            .orElseGet(() -> entry.timetable().zone()));
            send(
                    entry,
                    moment,
                    Notice.about(execution, group.executions()).saying(headline),
                    urgent ? "failed" : execution.state().text(),
                    now,
                    now);
        }
    }

    /** Tells of failures in a row and of their end. @return false if the execution is no part of that */
    private boolean counted(JobEntry entry, RunGroup group, Execution execution, Moment moment, Instant now) {
        JobWatch.Failures row = entry.state().watch().failures();
        JobStatus status = group.status();
        if (status == JobStatus.FAILED || status == JobStatus.PARTIALLY_FAILED) {
            boolean tell = row.count() == 0
                    || entry.definition().notifyOn() != NotifyOn.CHANGE
                            && !now.isBefore(row.told().plus(rules.repeat()));
            remember(entry, new JobWatch.Failures(row.count() + 1, tell ? now : row.told()));
            if (tell) {
                String headline = "Failed: " + entry.name()
                        + (row.count() == 0 ? "" : ", " + (row.count() + 1) + " times in a row");
                send(
                        entry,
                        moment,
                        Notice.about(lastFailure(group).orElse(execution), group.executions())
                                .saying(headline),
                        "failed",
                        now,
                        now);
            }
            return true;
        }
        if (status == JobStatus.SUCCESS && row.count() > 0) {
            remember(entry, JobWatch.Failures.NONE);
            String headline = "Recovered: " + entry.name() + ", after " + row.count()
                    + (row.count() == 1 ? " failure" : " failures");
            send(entry, moment, Notice.about(execution, group.executions()).saying(headline), "failed", now, now);
            return true;
        }
        return failed(execution); // told when its group has ended
    }

    private static void remember(JobEntry entry, JobWatch.Failures row) {
        entry.set(entry.state().with().watch(entry.state().watch().with(row)));
    }

    /** One message for any number of tasks that have failed for good. */
    public void tasksFailed(JobEntry entry, long count, String lastKey, Instant since, Instant now) {
        long number = Nanos.of(now);
        String headline = "Failed: " + entry.name() + ", "
                + (count == 1 ? "the task " : count + " failures of tasks, last ") + lastKey;
        Notice.Subject about = new Notice.Subject(
                entry.name(),
                new ExecutionId(number, "tasks"),
                number,
                "",
                ExecutionState.FAILED,
                since,
                Optional.empty(),
                List.of(),
                0,
                headline);
        send(entry, Moment.ALERT, about, "failed", now, now);
    }

    /** Sends the next message of an alert, whatever {@code notify_on} says. */
    public void alert(JobDefinition job, Alert alert, Instant now) {
        alert(job, alert, receivers(job, "alert"), now);
    }

    void alert(JobDefinition job, Alert alert, List<Receiver> receivers, Instant now) {
        boolean closing = alert.told() > 0;
        Moment moment = closing ? Moment.RESOLVED : Moment.ALERT;
        long number = Nanos.of(alert.opened());
        JobStatus status = alert.ending().map(Alert.Ending::status).orElse(JobStatus.SUCCESS);
        Notice.Subject about = new Notice.Subject(
                job.name(),
                new ExecutionId(number, alert.kind().text()),
                number,
                "",
                closing ? stateAfterAlert(status) : ExecutionState.FAILED,
                alert.opened(),
                alert.closed().filter(at -> closing),
                List.of(),
                0,
                closing ? closingHeadline(job, alert, status) : "Alert: " + job.name() + " " + alert.text());
        Instant due = closing ? now.plus(IN_ORDER) : now;
        send(receivers, moment, about, due, now);
        // Cronitor would take the closing message of these two for a successful run.
        if (on(Channel.CRONITOR) && alert.kind() != Alert.Kind.RUN_LOST && alert.kind() != Alert.Kind.WORK_STALLED) {
            outbox.add(new Notice(Channel.CRONITOR, moment, about, "", 0, due, false), now);
        }
        String facts = " job=" + job.name() + " kind=" + alert.kind().text();
        if (closing) {
            writes.info("alert closed" + facts + " status=" + status.text());
        } else {
            writes.warn("alert opened" + facts + " reason=\"" + alert.text() + '"');
        }
    }

    private static ExecutionState stateAfterAlert(JobStatus status) {
        return switch (status) {
            case SUCCESS, RUNNING -> ExecutionState.SUCCESS;
            case CANCELLED -> ExecutionState.CANCELLED;
            case FAILED, PARTIALLY_FAILED, NONE -> ExecutionState.FAILED;
        };
    }

    /** Only a success is an all-clear; any other message says what became of the run. */
    private static String closingHeadline(JobDefinition job, Alert alert, JobStatus status) {
        if (alert.kind() == Alert.Kind.SUSPEND_AFTER) {
            return "Resumed: " + job.name() + " (" + alert.text() + ")";
        }
        if (alert.kind() == Alert.Kind.RUN_LOST) {
            return "No longer blocked by a missing machine: " + job.name();
        }
        if (alert.kind() == Alert.Kind.WORK_STALLED) {
            return "No longer stalled: " + job.name();
        }
        if (alert.kind() == Alert.Kind.QUARANTINE) {
            return "Quarantine lifted: " + job.name();
        }
        String reason = alert.ending()
                .map(Alert.Ending::reason)
                .filter(text -> !text.isEmpty())
                .map(text -> ", reason " + text)
                .orElse("");
        String news = switch (status) {
            case SUCCESS -> "Resolved: " + job.name();
            case RUNNING -> "Started: " + job.name();
            case CANCELLED -> "Ended: " + job.name() + " was cancelled";
            case PARTIALLY_FAILED -> "Ended: " + job.name() + " failed on some nodes" + reason;
            case FAILED, NONE -> "Ended: " + job.name() + " failed" + reason;
        };
        return news + " (" + alert.text() + ")";
    }

    /** To the webhook, the job's owner, and the routes that take it. */
    private void send(JobEntry entry, Moment moment, Notice.Subject about, String status, Instant due, Instant now) {
        send(receivers(entry.definition(), status), moment, about, due, now);
    }

    /** One message for each webhook, and one mail for all addresses. */
    void send(List<Receiver> receivers, Moment moment, Notice.Subject about, Instant due, Instant now) {
        receivers.stream()
                .filter(receiver -> receiver.channel() != Channel.MAIL)
                .forEach(receiver -> outbox.add(receiver.notice(moment, about, due), now));
        String addresses = receivers.stream()
                .filter(receiver -> receiver.channel() == Channel.MAIL)
                .map(Receiver::recipient)
                .collect(Collectors.joining(","));
        if (!addresses.isEmpty()) {
            outbox.add(new Notice(Channel.MAIL, moment, about, addresses, 0, due, false), now);
        }
    }

    /** The webhook, the routed webhooks, the job's owner, and the routed mail addresses as one receiver. */
    List<Receiver> receivers(JobDefinition job, String status) {
        List<NoticeRoute> routes = rules.routes().stream()
                .filter(route -> route.takes(job, status))
                .toList();
        List<Receiver> receivers = new ArrayList<>();
        if (on(Channel.WEBHOOK)) {
            receivers.add(new Receiver(Channel.WEBHOOK, ""));
        }
        routes.stream()
                .filter(route -> !route.isMail())
                .map(NoticeRoute::recipient)
                .distinct()
                .limit(MOST_ROUTED)
                .forEach(hook -> receivers.add(new Receiver(Channel.WEBHOOK, hook)));
        if (on(Channel.MAIL)) {
            mailRecipients(job, routes).forEach(addresses -> receivers.add(new Receiver(Channel.MAIL, addresses)));
        }
        return receivers;
    }

    private List<String> mailRecipients(JobDefinition job, List<NoticeRoute> routes) {
        String owner = job.ownerEmail().strip();
        String routed = routes.stream()
                .filter(NoticeRoute::isMail)
                .map(NoticeRoute::recipient)
                .filter(address -> !address.equals(owner))
                .distinct()
                .collect(Collectors.joining(","));
        List<String> recipients = Stream.of(owner, routed)
                .filter(addresses -> !addresses.isEmpty())
                .toList();
        if (String.join(",", recipients).length() > LONGEST_RECIPIENT) {
            writes.warn(
                    "no mail sent: owner_email is longer than " + LONGEST_RECIPIENT + " characters job=" + job.name());
            return List.of();
        }
        return recipients;
    }

    private void tell(Channel channel, Moment moment, Execution execution, RunGroup group, Instant now) {
        if (on(channel)) {
            outbox.add(notice(channel, moment, execution, group, now), now);
        }
    }

    boolean on(Channel channel) {
        return rules.channels().contains(channel);
    }

    private static Notice notice(Channel channel, Moment moment, Execution execution, RunGroup group, Instant now) {
        boolean report = channel != Channel.CRONITOR; // Cronitor takes no text
        Collection<Execution> lines = report ? group.executions() : List.of();
        return new Notice(channel, moment, Notice.about(execution, lines), "", 0, now, false);
    }

    /** The execution to notify of, as the job wants it; empty for none. */
    private static Optional<Execution> subject(JobEntry entry, RunGroup group, Execution ended, boolean foundAgain) {
        NotifyOn on = entry.definition().notifyOn();
        if (on == NotifyOn.ALWAYS) {
            return Optional.of(ended);
        } else if (on == NotifyOn.FAILURE) {
            return Optional.of(ended).filter(NotificationPolicy::failed);
        }
        JobStatus status = group.status();
        boolean changed = group.ended()
                && status != JobStatus.CANCELLED
                && status
                        != (foundAgain
                                ? JobStatus.FAILED
                                : lastStatus(entry.state().recent()));
        if (!changed) {
            return Optional.empty();
        }
        return status == JobStatus.SUCCESS || failed(ended) ? Optional.of(ended) : lastFailure(group);
    }

    /** One that shows what is wrong. */
    static Optional<Execution> lastFailure(RunGroup group) {
        return group.executions().stream()
                .filter(e -> failed(e) && e.replacement().isEmpty())
                .reduce((older, newer) -> newer);
    }

    private static boolean failed(Execution execution) {
        return execution.state() == ExecutionState.FAILED || execution.state() == ExecutionState.LOST;
    }

    /** The status of the group that ended last; success before the first: that a new job works is no change. */
    private static JobStatus lastStatus(List<RecentGroup> recent) {
        return recent.stream()
                .filter(r -> r.status() != JobStatus.RUNNING && r.status() != JobStatus.CANCELLED)
                .max(Comparator.comparing(r -> r.at().plus(r.took())))
                .map(RecentGroup::status)
                .orElse(JobStatus.SUCCESS);
    }
}
