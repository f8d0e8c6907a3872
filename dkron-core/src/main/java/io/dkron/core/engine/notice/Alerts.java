package io.dkron.core.engine.notice;

import io.dkron.core.engine.WorkFault;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobWatch;
import io.dkron.core.job.MissedFirings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Opens alerts when limits pass, and tells people of each alert twice: when it opens and when it closes. A message enters
 * the outbox in the step that marks it as told, so no leader repeats or forgets it.
 */
public final class Alerts implements LeaderTask {
    /** Time for agents to tell a new leader what started and ended meanwhile. */
    private static final Duration CATCHING_UP = Duration.ofSeconds(2);

    /** How long the message about a late start waits for the run's end, so that no all-clear follows a quick failure. */
    private static final Duration AWAIT_ENDING = Duration.ofSeconds(5);

    private static final int MAX_NAMED = 3;

    private final Jobs jobs;
    private final Writes writes;
    private final RunWatch watches;
    private final NotificationPolicy notifications;
    private final BiFunction<JobEntry, Instant, Optional<String>> blockedWork;
    private final Instant from;

    /** @param blockedWork the text of the alert {@code run_lost}, if the job needs one */
    public Alerts(
            LeaderContext context,
            Jobs jobs,
            Writes writes,
            NotificationPolicy notifications,
            BiFunction<JobEntry, Instant, Optional<String>> blockedWork) {
        this.blockedWork = blockedWork;
        this.jobs = jobs;
        this.writes = writes;
        this.notifications = notifications;
        watches = new RunWatch(jobs, writes);
        boolean restarted =
                context.gap() == MissedFirings.Reason.DOWN && !jobs.all().isEmpty();
        from = restarted ? context.membersKnownAt() : context.electedAt().plus(CATCHING_UP);
    }

    @Override
    public Optional<Instant> nextDue() {
        return jobs.nextLook().map(at -> at.isBefore(from) ? from : at);
    }

    @Override
    public boolean advance(Instant now) {
        Optional<JobEntry> due = now.isBefore(from) ? Optional.empty() : jobs.pollLook(now);
        due.ifPresent(entry -> jobs.quarantine().guardRecords(entry.name(), () -> look(entry, now)));
        return due.isPresent();
    }

    private void look(JobEntry entry, Instant now) {
        if (jobs.isSuspended(entry)) {
            if (entry.state().next().filter(due -> !due.isAfter(now)).isPresent()) {
                jobs.lookAt(entry, Optional.of(now.plus(CATCHING_UP))); // it is about to be missed, and is not late
                return;
            }
            watches.excuse(entry, now);
        }
        Optional<WatchRules> rules = Optional.of(new WatchRules(entry, now))
                .filter(any -> !jobs.quarantine().contains(entry.name()));
        rules.ifPresent(own -> watches.set(entry, own.elapsed()));
        watches.set(entry, withQuarantine(entry, now));
        if (!jobs.quarantine().isFrozen(entry.name())) {
            watches.set(entry, withBlockedWork(entry, now));
        }
        List<Alert> alerts = new ArrayList<>(entry.state().watch().alerts());
        for (int i = 0; i < alerts.size(); i++) {
            while (alerts.get(i).isUntold() && heldUntil(alerts.get(i), now).isEmpty()) {
                Alert alert = alerts.get(i);
                notifications.alert(entry.definition(), alert, now);
                alerts.set(i, alert.withTold(alert.told() + 1));
                watches.set(entry, entry.state().watch().with(alerts));
                writes.endStep();
            }
        }
        jobs.lookAt(
                entry,
                Stream.concat(
                                rules.flatMap(WatchRules::nextLimit).stream(),
                                alerts.stream().flatMap(alert -> heldUntil(alert, now).stream()))
                        .min(Instant::compareTo));
    }

    /** The text follows the runs without a further message, since one machine can take hundreds of tasks with it. */
    private JobWatch withBlockedWork(JobEntry entry, Instant now) {
        JobWatch watch = entry.state().watch();
        return blockedWork
                .apply(entry, now)
                .map(text -> watch.broken(Alert.Kind.RUN_LOST, text, now)
                        .changing(Alert.Kind.RUN_LOST, alert -> alert.withText(text)))
                .orElseGet(() -> watch.good(Alert.Kind.RUN_LOST, now));
    }

    /** One open alert names all that is quarantined of the job. If that changes, a new alert replaces it. */
    private JobWatch withQuarantine(JobEntry entry, Instant now) {
        JobWatch watch = entry.state().watch();
        List<WorkFault> faults = jobs.quarantine().of(entry.name());
        if (faults.isEmpty()) {
            return watch.good(Alert.Kind.QUARANTINE, now);
        }
        String text = faults.stream()
                .map(WorkFault::owner)
                .map(owner -> owner.kind() == WorkOwner.Kind.JOB
                        ? "is quarantined"
                        : "has the quarantined " + owner.kind().text() + " " + owner.id())
                .sorted(Comparator.reverseOrder())
                .limit(MAX_NAMED)
                .collect(Collectors.joining(" and ", "", WorkFault.ALERT_ADVICE));
        return watch.changing(
                        Alert.Kind.QUARANTINE,
                        alert -> alert.text().equals(text)
                                ? alert
                                : alert.closedAt(now).withTold(2))
                .broken(Alert.Kind.QUARANTINE, text, now);
    }

    /** Until when the alert's closing message waits; empty if it does not. */
    private static Optional<Instant> heldUntil(Alert alert, Instant now) {
        return alert.closed()
                .filter(closed -> alert.told() > 0 && alert.awaitsEnding() && !now.isBefore(closed))
                .map(closed -> closed.plus(AWAIT_ENDING))
                .filter(now::isBefore);
    }
}
