package io.dkron.core.engine.firing;

import io.dkron.core.engine.Timetable.Span;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.MissedRunReporter;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.run.GroupStarter;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobState;
import io.dkron.core.job.Misfire;
import io.dkron.core.job.MisfirePolicy;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Fires what is due, unless it waits for its nodes ({@link NodeWait}). Every due instant gets exactly one verdict: fired,
 * skipped or missed. The verdict is stored together with the {@code next} that follows it (protocol P18).
 */
public final class Firing {
    private final LeaderContext context;
    private final Jobs jobs;
    private final Writes writes;
    private final NodeWait nodeWait;
    private final GroupStarter groups;
    private final MissedRunReporter misses;
    private final RunWatch watch;
    private boolean stopped;

    public Firing(
            LeaderContext context,
            Jobs jobs,
            Writes writes,
            NodeWait nodeWait,
            GroupStarter groups,
            MissedRunReporter misses) {
        this.context = context;
        this.jobs = jobs;
        this.writes = writes;
        this.nodeWait = nodeWait;
        this.groups = groups;
        this.misses = misses;
        watch = new RunWatch(jobs, writes);
    }

    /** Fires nothing more, as another node may lead by now. Returns false if that was so before. */
    public boolean stop() {
        boolean first = !stopped;
        stopped = true;
        return first;
    }

    /** Fires all that is due by now, each job in a step of its own. Leaves the rest for later while too much waits for the store. */
    public void fire(Instant now) {
        while (!stopped && !writes.full()) {
            Optional<JobEntry> due = jobs.pollDue(now);
            if (due.isEmpty()) {
                return;
            }
            fire(due.get(), now);
            writes.endStep();
        }
    }

    /** When {@link #fire} has something to do. Empty while it waits for the store, whose answer wakes the engine. */
    public Optional<Instant> next() {
        return stopped || writes.full() ? Optional.empty() : jobs.nextDue();
    }

    /** Decides on all instants of this job that are due by now, before its schedule changes. */
    public void upTo(JobEntry entry, Instant now) {
        if (entry.state().next().filter(n -> !n.isAfter(now)).isPresent()) {
            decide(entry, now);
        }
    }

    private void fire(JobEntry entry, Instant now) {
        Optional<Instant> wait = entry.blocked() ? Optional.empty() : nodeWait.until(entry, now);
        if (wait.isEmpty()) {
            decide(entry, now);
        } else if (wait.get().isAfter(now)) {
            nodeWait.hold(entry, wait.get());
        } else {
            giveUp(entry, now);
        }
    }

    /** No node came in time for the oldest due instant. Those after it may still wait. */
    private void giveUp(JobEntry entry, Instant now) {
        Instant next = entry.state().next().orElseThrow();
        watch.firing(entry, next);
        if (nodeWait.holds(entry)) {
            passed(entry, next, entry.nextAfter(next));
            scheduled(entry, next, now);
        } else { // no node led while its time ran out, or this node was paused
            Span over = entry.timetable().between(next.minusNanos(1), nodeWait.over(entry, now));
            misses.missed(entry, over, reason(next), now);
            passed(entry, over.last(), entry.nextAfter(over.last()));
        }
    }

    private Reason reason(Instant due) {
        return context.beforeElection(due) ? context.gap() : Reason.MISFIRE;
    }

    /** Decides on all due instants of the job. */
    private void decide(JobEntry entry, Instant now) {
        JobState state = entry.state();
        Instant next = state.next().orElseThrow();
        watch.firing(entry, next);
        Instant until =
                entry.definition().expiresAt().filter(e -> e.isBefore(now)).orElse(now);
        if (until.isBefore(next)) { // cannot happen: next is never after the expiry
            until = next;
        }
        MisfirePolicy policy = entry.definition().misfire();
        Instant oldest = oldest(entry, now);
        boolean unknown = context.afterRollback() && context.beforeElection(next); // nobody knows which of them ran
        Misfires.Verdict verdict = Misfires.judge(
                entry.timetable(),
                next,
                until,
                lateUpTo(now),
                oldest,
                unknown ? Misfire.SKIP : policy.mode(),
                policy.limit());
        misses.missed(entry, verdict.missed(), reason(next), now);
        List<Instant> fire = verdict.fire();
        for (int i = 0; i + 1 < fire.size(); i++) { // a step each: after a crash, next says what is left to do
            passed(entry, fire.get(i), Optional.of(fire.get(i + 1)));
            scheduled(entry, fire.get(i), now);
            writes.endStep();
        }
        Instant newest = fire.isEmpty() ? verdict.missed().last() : fire.get(fire.size() - 1);
        Instant last = newest.isBefore(next) ? next : newest;
        passed(entry, last, entry.nextAfter(last.isAfter(now) ? last : now));
        if (!fire.isEmpty()) {
            scheduled(entry, newest, now);
        }
    }

    /**
     * The oldest instant that may still run late. If the clock was set back and jumps ahead again, as after a start
     * with a wrong time, instants that had a verdict before do not run a second time.
     */
    private Instant oldest(JobEntry entry, Instant now) {
        Instant withinGrace = now.minus(context.grace(entry.definition()));
        return entry.state()
                .clockReset()
                .map(reset -> reset.lastDue().plusNanos(1))
                .filter(undecided -> undecided.isAfter(withinGrace) && !undecided.isAfter(now))
                .orElse(withinGrace);
    }

    private void passed(JobEntry entry, Instant due, Optional<Instant> next) {
        nodeWait.release(entry);
        entry.set(entry.state().with().lastDue(Optional.of(due)).next(next));
        jobs.schedule(entry.name(), next);
        writes.put(entry.job());
    }

    /** Instants up to this one are late: they fell due before this node led, or too long ago. */
    private Instant lateUpTo(Instant now) {
        Instant stalled = now.minus(context.settings().onTime());
        return stalled.isAfter(context.electedAt()) ? stalled : context.electedAt();
    }

    private void scheduled(JobEntry entry, Instant due, Instant now) {
        if (entry.blocked()) {
            entry.missed(new Span(1, due, due), Reason.FORBID);
            writes.put(entry.job());
        } else {
            groups.start(entry, Trigger.SCHEDULE, cause(entry, due), Optional.of(due), now);
        }
    }

    /** The term comes first, since older servers read all that follows a leading {@code due:} as a number. */
    private static String cause(JobEntry entry, Instant due) {
        String reset =
                entry.state().clockReset().map(r -> "term:" + r.term() + ":").orElse("");
        return reset + "due:" + Nanos.of(due);
    }
}
