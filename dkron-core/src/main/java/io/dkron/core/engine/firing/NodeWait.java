package io.dkron.core.engine.firing;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Misfire;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a due firing waits for its nodes (protocol P18). After an outage the leader is back before the others, and a
 * node that restarts is away for a while. If no member with the job's tags is there, but some are expected back, the firing
 * waits. Nothing is written meanwhile, so the job's {@code next} stays, and the next leader finds it too.
 *
 * <p>If some members are there, the firing does not wait for one that failed. There is one exception: it fell due before the
 * election, and some members were not heard of since this node started. They get a moment, so that the first member back does
 * not get all the work that was meant for several.
 */
public final class NodeWait {
    private final LeaderContext context;
    private final Jobs jobs;
    private final Placement placement;
    private final Map<JobName, Instant> waiting = new HashMap<>(); // due instants that wait

    public NodeWait(LeaderContext context, Jobs jobs, Placement placement) {
        this.context = context;
        this.jobs = jobs;
        this.placement = placement;
    }

    /**
     * How long the job's oldest due instant waits.
     *
     * @return empty if it does not wait; an instant that is not after now if it has waited long enough and still no member is there
     */
    Optional<Instant> until(JobEntry entry, Instant now) {
        List<Member> away = placement.away(entry.definition());
        if (away.isEmpty()) {
            return Optional.empty();
        }
        Instant next = entry.state().next().orElseThrow();
        if (!placement.canPlace(entry.definition())) {
            return Optional.of(next.plus(longest(entry, next)));
        }
        boolean unheard = away.stream().anyMatch(m -> m.status() == MemberStatus.NONE);
        return unheard && context.beforeElection(next) && placement.wantsMoreNodes(entry.definition())
                ? Optional.of(settled(entry, next)).filter(now::isBefore)
                : Optional.empty();
    }

    /** The members are complete by then, or the job's next instant is due, or this one would become too late by waiting. */
    private Instant settled(JobEntry entry, Instant late) {
        Instant soon = late.plus(longest(entry, late).dividedBy(2));
        Instant settled = earlier(context.membersKnownAt(), soon);
        return entry.timetable()
                .next(context.electedAt())
                .map(next -> earlier(next, settled))
                .orElse(settled);
    }

    private static Instant earlier(Instant a, Instant b) {
        return a.isBefore(b) ? a : b;
    }

    /** How long this instant may wait: as long as it may still run. */
    private Duration longest(JobEntry entry, Instant due) {
        boolean late = context.beforeElection(due);
        boolean skip = entry.definition().misfire().mode() == Misfire.SKIP || late && context.afterRollback();
        Duration grace = skip ? Duration.ZERO : context.grace(entry.definition());
        return late || grace.compareTo(context.settings().onTime()) > 0
                ? grace
                : context.settings().onTime();
    }

    /** The newest instant whose time is over, where that of the oldest is. */
    Instant over(JobEntry entry, Instant now) {
        Instant next = entry.state().next().orElseThrow();
        Instant over = now.minus(longest(entry, next));
        Instant end = context.beforeElection(next) ? earlier(over, context.electedAt()) : over;
        return entry.definition().expiresAt().map(e -> earlier(e, end)).orElse(end);
    }

    /** Lets the job's oldest due instant wait until then. */
    void hold(JobEntry entry, Instant until) {
        waiting.put(entry.name(), entry.state().next().orElseThrow());
        jobs.schedule(entry.name(), Optional.of(until));
    }

    /** Whether a due instant of the job waits. */
    public boolean holds(JobEntry entry) {
        Instant due = waiting.get(entry.name());
        return due != null && entry.state().next().equals(Optional.of(due));
    }

    /** The job's oldest due instant waits no longer. */
    void release(JobEntry entry) {
        waiting.remove(entry.name());
    }

    /** The members changed: looks at all that waits again. */
    public void membersChanged() {
        waiting.keySet().removeIf(name -> jobs.find(name).filter(this::holds).isEmpty());
        waiting.keySet()
                .forEach(name -> jobs.schedule(
                        name, jobs.find(name).orElseThrow().state().next()));
    }
}
