package io.dkron.core.engine.stall;

import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.backfill.BackfillRunner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.NotificationPolicy;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.notice.SharedAlertNotifier;
import io.dkron.core.engine.run.OrphanTracker;
import io.dkron.core.engine.run.RunListener;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.task.TaskCoordinator;
import io.dkron.core.engine.worker.ApplicationRegistry;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobWatch;
import io.dkron.core.job.WorkerTarget;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Keeps the alert {@code work_stalled} (protocol P50). It scans the jobs that have unfinished work within a few seconds of
 * anything that the engine does, so no cause of a stall has to announce itself. An idle leader is woken only when a limit passes.
 */
public final class StallMonitor implements LeaderTask {
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Alert.Kind KIND = Alert.Kind.WORK_STALLED;

    /** Jobs that have recovered before this leader's first scan share one closing message. */
    private static final Set<String> UNKNOWN_CAUSE = Set.of("");

    private final Jobs jobs;
    private final Writes writes;
    private final OrphanTracker orphans;
    private final OverdueRunDetector overdue;
    private final MissingTargetRule targets;
    private final MissingTargetDetector missing;
    private final RunAdmission admission;
    private final SharedAlertNotifier notifier;
    private final Set<JobName> watched = new HashSet<>(); // they have executions or the alert, or are retired
    private final Map<JobName, StallFinding> reported = new HashMap<>();
    private final Set<JobName> edited = new HashSet<>(); // since their alert was last reported
    private final Instant firstScan;
    private Instant nextScan; // not before this
    private Optional<Instant> nextLimit = Optional.empty();
    private boolean changed = true;
    private Optional<Map<JobName, String>> stuckDays = Optional.empty(); // empty until the server has told this leader

    public StallMonitor(
            LeaderContext context,
            Jobs jobs,
            Members members,
            Writes writes,
            Runs runs,
            ApplicationRegistry applications,
            RunAdmission admission,
            TaskCoordinator tasks,
            BackfillRunner backfills,
            NotificationPolicy notifications) {
        this.jobs = jobs;
        this.writes = writes;
        this.admission = admission;
        orphans = runs.orphans();
        overdue = new OverdueRunDetector(members, writes, runs, applications);
        targets = new MissingTargetRule(jobs, runs.placement(), applications);
        missing = new MissingTargetDetector(context.settings().lostAfter(), targets, admission, tasks, backfills);
        notifier = new SharedAlertNotifier(notifications);
        firstScan = context.membersKnownAt();
        nextScan = firstScan;
    }

    public RunListener listener() {
        return missing;
    }

    /** Takes over the executions and alerts of an earlier leader. */
    public void recover() {
        for (JobEntry entry : jobs.all()) {
            watch(entry);
            if (entry.state().watch().isOpen(KIND)) {
                missing.recover(entry);
                notifier.adopt(entry.definition(), UNKNOWN_CAUSE);
            }
        }
    }

    /** Call when any other part of the engine may have changed something. */
    public void engineChanged() {
        changed = true;
    }

    /** See {@link io.dkron.core.engine.Event.PreviousDaysStuck}. */
    public void previousDaysStuck(Map<JobName, String> causes) {
        stuckDays = Optional.of(causes);
    }

    /** Call when a job's record is written, as it is when a run starts or ends. */
    public void jobChanged(JobName job) {
        jobs.find(job).ifPresent(this::watch);
    }

    private void watch(JobEntry entry) {
        if (!entry.groups().isEmpty()
                || entry.state().watch().isOpen(KIND)
                || WorkerTarget.isRetired(entry.definition())) {
            watched.add(entry.name());
        } else if (!reported.containsKey(entry.name())) {
            watched.remove(entry.name());
        }
    }

    /** Call before the job gets this definition. */
    public void beforeEdit(JobEntry entry, JobDefinition definition) {
        if (reported.containsKey(entry.name())) {
            edited.add(entry.name());
        }
        if (overdue.beforeEdit(entry, definition)) {
            nextScan = firstScan;
        }
    }

    @Override
    public Optional<Instant> nextDue() {
        if (!hasWork()) {
            return Optional.empty();
        }
        return changed ? Optional.of(nextScan) : nextLimit.map(limit -> limit.isAfter(nextScan) ? limit : nextScan);
    }

    private boolean hasWork() {
        return !watched.isEmpty() || !orphans.isEmpty() || missing.hasCandidates();
    }

    @Override
    public boolean advance(Instant now) {
        if (now.isBefore(nextScan) || nextDue().map(now::isBefore).orElse(true)) {
            return false;
        }
        nextScan = now.plus(INTERVAL);
        Map<JobEntry, StallFinding> stalled = new LinkedHashMap<>();
        List<JobEntry> recovered = new ArrayList<>();
        for (JobEntry entry : candidates()) {
            jobs.quarantine()
                    .guard(
                            entry.name(),
                            () -> check(entry, now).ifPresentOrElse(stall -> stalled.put(entry, stall), () -> {
                                if (entry.state().watch().isOpen(KIND)) {
                                    recovered.add(entry);
                                }
                            }));
        }
        changed = false;
        nextLimit = Stream.concat(
                        overdue.finishScan(now).stream(), missing.limits().filter(now::isBefore))
                .min(Instant::compareTo);
        // Open alerts come first, since they spare messages. Then the jobs whose message covers the most machines.
        stalled.keySet().stream()
                .sorted(Comparator.comparing(
                                (JobEntry entry) -> !entry.state().watch().isOpen(KIND))
                        .thenComparingInt(entry -> -stalled.get(entry).causes().size()))
                .forEach(entry -> step(entry, () -> report(entry, stalled.get(entry), now)));
        // The oldest alert closes last, so that both messages name the same job.
        recovered.sort(Comparator.comparing((JobEntry entry) -> openAlert(entry).opened())
                .thenComparing(JobEntry::name)
                .reversed());
        recovered.forEach(entry -> step(entry, () -> close(entry, isAllClear(entry), now)));
        edited.clear();
        return true;
    }

    /** By name. A quarantined job has its own alert, and nothing is asked about it (protocol P36). */
    private List<JobEntry> candidates() {
        Set<JobName> names = new TreeSet<>(watched);
        missing.candidates().forEach(names::add);
        List<JobEntry> found = new ArrayList<>();
        for (JobName name : names) {
            Optional<JobEntry> entry = jobs.find(name);
            if (entry.filter(job -> job.state().watch().isOpen(KIND))
                    .isEmpty()) { // it may have been deleted or restored
                reported.remove(name);
                notifier.forget(name);
            }
            entry.ifPresentOrElse(this::watch, () -> {
                watched.remove(name);
                missing.forget(name);
            });
            if (!jobs.quarantine().contains(name)) {
                entry.ifPresent(found::add);
            }
        }
        return found;
    }

    private Optional<StallFinding> check(JobEntry entry, Instant now) {
        Optional<StallFinding> withoutTarget = missing.check(entry, now);
        return overdue.check(entry, now).or(() -> withoutTarget).or(() -> checkPreviousDay(entry));
    }

    /** An alert of an earlier leader stays open until this one knows better. */
    private Optional<StallFinding> checkPreviousDay(JobEntry entry) {
        if (targets.isHeldOnPurpose(entry) || !admission.awaitsPreviousDay(entry)) {
            return Optional.empty();
        }
        return stuckDays
                .map(all -> Optional.ofNullable(all.get(entry.name())))
                .orElseGet(() -> entry.state().watch().open(KIND).map(Alert::text))
                .map(text -> new StallFinding(text, Set.of("day:" + entry.name()), false));
    }

    private void step(JobEntry entry, Runnable change) {
        jobs.quarantine().guard(entry.name(), change);
        writes.endStep();
    }

    /** The text follows the cause without a further message, unless the other kind of stall takes over. */
    private void report(JobEntry entry, StallFinding stall, Instant now) {
        if (reported.getOrDefault(entry.name(), stall).overdue() != stall.overdue()) {
            close(entry, false, now);
        }
        Optional<StallFinding> before = Optional.ofNullable(reported.put(entry.name(), stall));
        if (!entry.state().watch().isOpen(KIND)) {
            store(
                    entry,
                    entry.state().watch().broken(KIND, stall.text(), now).changing(KIND, alert -> alert.withTold(1)));
            notifier.opened(entry.definition(), opening(entry, stall), stall.causes(), now);
            return;
        }
        if (before.isPresent() && edited.contains(entry.name())) {
            notifier.edited(
                    entry.definition(), opening(entry, stall), before.get().causes(), now);
        }
        if (!before.equals(Optional.of(stall))) {
            store(entry, entry.state().watch().changing(KIND, alert -> alert.withText(stall.text())));
            notifier.adopt(entry.definition(), stall.causes());
        }
    }

    private static Alert opening(JobEntry entry, StallFinding stall) {
        String message = stall.text() + (stall.overdue() ? "" : "; for other jobs with this cause: dkron alerts");
        return openAlert(entry).withText(message).withTold(0);
    }

    /** Not if the work still waits, and only does so on purpose now, or if retirement has ended the job's runs. */
    private boolean isAllClear(JobEntry entry) {
        JobDefinition job = entry.definition();
        return Optional.ofNullable(reported.get(entry.name()))
                        .filter(StallFinding::overdue)
                        .isPresent()
                || !(targets.isHeldOnPurpose(entry) || (WorkerTarget.isRetired(job) && job.startsByItself()));
    }

    private void close(JobEntry entry, boolean notify, Instant now) {
        Alert closed = openAlert(entry).closedAt(now);
        reported.remove(entry.name());
        store(entry, entry.state().watch().changing(KIND, alert -> closed.withTold(2)));
        if (notify) {
            notifier.closed(entry.definition(), closed, now);
        } else {
            notifier.forget(entry.name());
        }
    }

    private void store(JobEntry entry, JobWatch watch) {
        new RunWatch(jobs, writes).set(entry, watch);
    }

    private static Alert openAlert(JobEntry entry) {
        return entry.state().watch().open(KIND).orElseThrow();
    }
}
