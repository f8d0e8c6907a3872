package io.dkron.core.engine.firing;

import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.admission.AdmissionDecision;
import io.dkron.core.engine.admission.PendingRuns;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.MissedRunReporter;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.Jitter;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobWatch;
import io.dkron.core.job.Misfire;
import io.dkron.core.job.MisfirePolicy;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Timetable.Span;
import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitPolicy;
import io.dkron.core.queue.WaitReason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Fires what is due, unless {@link RunAdmission} lets it wait. Every due instant gets exactly one verdict: fired,
 * skipped or missed. The verdict is stored together with the {@code next} that follows it (protocol P18).
 *
 * <p>An instant of a job with {@link Jitter} is judged that much later, and is late only from then on. Until then it stays
 * the job's {@code next}, so the delay needs no record.
 */
public final class Firing implements LeaderTask {
    private static final int MAX_CONCURRENT_CATCH_UP = 3_600;

    private final LeaderContext context;
    private final Jobs jobs;
    private final Writes writes;
    private final RunAdmission admission;
    private final PendingRuns pending;
    private final MissedRunReporter misses;
    private final RunWatch watch;

    public Firing(
            LeaderContext context,
            Jobs jobs,
            Writes writes,
            RunAdmission admission,
            PendingRuns pending,
            MissedRunReporter misses) {
        this.context = context;
        this.jobs = jobs;
        this.writes = writes;
        this.admission = admission;
        this.pending = pending;
        this.misses = misses;
        watch = new RunWatch(jobs, writes);
    }

    /** Fires the job that is due first. */
    @Override
    public boolean advance(Instant now) {
        Optional<JobEntry> due = jobs.pollDue(now);
        due.ifPresent(entry -> held(entry)
                .ifPresentOrElse(
                        reason -> miss(entry, now, reason),
                        () -> WorkOwner.of(entry.name()).run(() -> fire(entry, now))));
        return due.isPresent();
    }

    @Override
    public Optional<Instant> nextDue() {
        return jobs.nextDue();
    }

    @Override
    public boolean admitsRuns() {
        return true;
    }

    /** Decides on all instants of this job that are due by now, before its schedule changes. */
    public void upTo(JobEntry entry, Instant now) {
        Optional<Reason> held = held(entry);
        if (held.isPresent()) {
            miss(entry, now, held.get());
        } else if (entry.state().next().filter(n -> !n.isAfter(now)).isPresent()) {
            WorkOwner.of(entry.name()).run(() -> decide(entry, now, now));
        }
    }

    /**
     * Decides on the due instants of a job that is about to be replaced. Those that wait for their nodes or for their
     * jitter go on waiting, unless the job's times change.
     */
    public void beforeSave(JobEntry entry, JobDefinition saved, boolean retimed, Instant now) {
        Duration delay = Jitter.delay(entry.definition());
        if (!delay.isZero() && saved.disabled() && held(entry).isEmpty()) {
            miss(entry, now, Reason.CANCELLED); // who disables a job does not want it to start at once
        } else if (retimed
                || !delay.equals(Jitter.delay(saved))
                || (delay.isZero() && !waits(entry) && !isAboutToWait(entry, now))) {
            upTo(entry, now);
        }
    }

    /** Whether an instant has fallen due that the next tick would let wait for its nodes. */
    private boolean isAboutToWait(JobEntry entry, Instant now) {
        return entry.state()
                .next()
                .filter(due -> !due.isAfter(now) && held(entry).isEmpty())
                .filter(due -> admission.decide(entry, PendingRun.scheduled(entry.job(), due), now)
                        instanceof AdmissionDecision.Wait)
                .isPresent();
    }

    /** Records the job's undecided instants up to this one as missed, whatever its misfire policy says (protocol P30). */
    public void missSuspended(JobEntry entry, Instant through) {
        miss(entry, through, Reason.SUSPENDED);
    }

    /** Why the job's instants are missed at present; empty if they fire. */
    private Optional<Reason> held(JobEntry entry) {
        if (WaitPolicy.drops(RunKind.SCHEDULED, WaitReason.SUSPENSION) && jobs.isSuspended(entry)) {
            return Optional.of(Reason.SUSPENDED);
        }
        return jobs.quarantine().contains(entry.name()) ? Optional.of(Reason.QUARANTINED) : Optional.empty();
    }

    private void miss(JobEntry entry, Instant through, Reason reason) {
        jobs.quarantine().guardRecords(entry.name(), () -> {
            if (context.afterRollback()) { // they may have run, so a backfill of missed runs must not repeat them
                recordMissed(entry, context.beforeElection(through) ? through : context.electedAt(), Reason.ROLLBACK);
            }
            recordMissed(entry, through, reason);
        });
    }

    private void recordMissed(JobEntry entry, Instant through, Reason reason) {
        Optional<Instant> next = entry.state().next().filter(due -> !due.isAfter(through));
        if (next.isEmpty()) {
            return;
        }
        Instant last = entry.definition().expiresAt().filter(through::isAfter).orElse(through);
        Span due = entry.timetable().between(next.get().minusNanos(1), last);
        Span missed = due.count() > 0 ? due : new Span(1, next.get(), next.get());
        JobWatch before = entry.state().watch();
        entry.set(entry.state().with().watch(before.awaiting(Optional.empty()).owing(Optional.empty())));
        if (reason == Reason.ROLLBACK && jobs.notificationsAreHeld()) { // as after any restore; the message waits
            misses.missed(entry, missed, reason, context.electedAt());
        } else {
            entry.missed(missed, reason, Optional.empty());
        }
        passed(entry, missed.last(), entry.nextAfter(through));
    }

    /** Whether a due instant of the job waits for its nodes. */
    private boolean waits(JobEntry entry) {
        return pending.any(entry.name());
    }

    /** While the oldest due instant waits, so do the later ones. The misfire policy judges them when the wait ends. */
    private void fire(JobEntry entry, Instant now) {
        PendingRun oldest =
                PendingRun.scheduled(entry.job(), entry.state().next().orElseThrow());
        Duration delay = Jitter.delay(entry.definition());
        if (now.isBefore(oldest.dueAt().plus(delay))) {
            jobs.schedule(entry.name(), Optional.of(oldest.dueAt().plus(delay)));
            return;
        }
        switch (admission.decide(entry, oldest, now)) {
            case AdmissionDecision.Wait _ -> admission.submit(entry, oldest, now);
            case AdmissionDecision.TimedOut timedOut -> giveUp(entry, oldest.dueAt(), timedOut, now);
            case AdmissionDecision.Start _, AdmissionDecision.Enqueue _, AdmissionDecision.Drop _ ->
                decide(entry, now.minus(delay), now);
        }
    }

    /** No node came in time for the oldest due instant. Those after it may still wait. */
    private void giveUp(JobEntry entry, Instant oldest, AdmissionDecision.TimedOut timedOut, Instant now) {
        watch.firing(entry, oldest);
        boolean cordoned = timedOut.cordoned() && (waits(entry) || !context.beforeElection(oldest));
        if (waits(entry) && !cordoned) {
            passed(entry, oldest, entry.nextAfter(oldest));
            scheduled(entry, oldest, now);
        } else { // no node has failed: they are cordoned, none led while the time ran out, or this one was paused
            Span over = entry.timetable().between(oldest.minusNanos(1), timedOut.through());
            misses.missed(entry, over, cordoned ? Reason.CORDONED : reason(entry, oldest), now);
            passed(entry, over.last(), entry.nextAfter(over.last()));
        }
    }

    private Reason reason(JobEntry entry, Instant due) {
        return context.beforeElection(context.afterRollback() ? due : due.plus(Jitter.delay(entry.definition())))
                ? context.gap()
                : Reason.MISFIRE;
    }

    /** Decides on the job's instants up to {@code through}. Of those whose jitter is cut short, at least the newest runs. */
    private void decide(JobEntry entry, Instant through, Instant now) {
        JobState state = entry.state();
        Instant next = state.next().orElseThrow();
        watch.firing(entry, next);
        Instant until =
                entry.definition().expiresAt().filter(e -> e.isBefore(through)).orElse(through);
        if (until.isBefore(next)) { // cannot happen: next is never after the expiry
            until = next;
        }
        MisfirePolicy policy = entry.definition().misfire();
        Instant delayed = now.minus(Jitter.delay(entry.definition()));
        Misfire mode = policy.mode() == Misfire.SKIP && through.isAfter(delayed) ? Misfire.ONCE : policy.mode();
        Instant oldest = oldest(entry, next, delayed);
        boolean unknown = context.afterRollback() && context.beforeElection(next); // nobody knows which of them ran
        Misfires.Verdict verdict = Misfires.judge(
                entry.timetable(),
                next,
                until,
                lateUpTo(through, now),
                oldest,
                unknown ? Misfire.SKIP : mode,
                Math.min(policy.limit(), maxCatchUp(entry.definition())));
        misses.missed(entry, verdict.missed(), reason(entry, next), now);
        List<Instant> fire = verdict.fire();
        for (int i = 0; i + 1 < fire.size(); i++) { // a step each: after a crash, next says what is left to do
            passed(entry, fire.get(i), Optional.of(fire.get(i + 1)));
            scheduled(entry, fire.get(i), now);
            writes.endStep();
        }
        Instant newest = fire.isEmpty() ? verdict.missed().last() : fire.get(fire.size() - 1);
        Instant last = newest.isBefore(next) ? next : newest;
        passed(entry, last, entry.nextAfter(last.isAfter(through) ? last : through));
        if (!fire.isEmpty()) {
            scheduled(entry, newest, now);
        }
    }

    /** Late firings are all decided at once, and the cost of starting them grows with the square of their number. */
    private static int maxCatchUp(JobDefinition job) {
        boolean queues = job.get(JobFields.OVERLAP).waits() || job.isSet(JobFields.POOLS);
        return MAX_CONCURRENT_CATCH_UP + (queues ? job.get(JobFields.QUEUE_LIMIT) : 0);
    }

    /**
     * The oldest instant that may still run late. If the clock was set back and jumps ahead again, as after a start
     * with a wrong time, instants that had a verdict before do not run a second time.
     */
    private Instant oldest(JobEntry entry, Instant next, Instant now) {
        Instant usual = now.minus(context.grace(entry.definition()));
        Instant withinGrace = next.isBefore(usual)
                ? entry.unlimitedGrace()
                        .oldestAllowed(next, now)
                        .filter(usual::isAfter)
                        .orElse(usual)
                : usual;
        return entry.state()
                .clockReset()
                .map(reset -> reset.lastDue().plusNanos(1))
                .filter(undecided -> undecided.isAfter(withinGrace) && !undecided.isAfter(now))
                .orElse(withinGrace);
    }

    private void passed(JobEntry entry, Instant due, Optional<Instant> next) {
        pending.remove(entry.name());
        entry.set(entry.state().with().lastDue(Optional.of(due)).next(next));
        jobs.schedule(entry.name(), next);
        writes.put(entry.job());
    }

    /** Instants up to this one are late: they fell due before this node led, or too long ago. */
    private Instant lateUpTo(Instant through, Instant now) {
        Instant stalled = through.minus(context.settings().onTime());
        Instant elected = context.afterRollback()
                ? context.electedAt()
                : context.electedAt().minus(Duration.between(through, now));
        return stalled.isAfter(elected) || context.isContinuation() ? stalled : elected;
    }

    private void scheduled(JobEntry entry, Instant due, Instant now) {
        admission.submit(entry, PendingRun.scheduled(entry.job(), due), now);
    }
}
