package io.dkron.core.engine.admission;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.job.Jitter;
import io.dkron.core.job.Misfire;
import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitReason;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a due firing waits for its nodes (protocol P18). After an outage the leader is back before the others, and a
 * node that restarts is away for a while. If no member with the job's tags is there, but some are expected back, the firing
 * waits. So it does if they are all cordoned.
 *
 * <p>If some members are there, the firing does not wait for one that failed. There is one exception: it fell due before the
 * election, and some members were not heard of since this node started. They get a moment, so that the first member back does
 * not get all the work that was meant for several.
 */
final class NodeWaitRule {
    private final LeaderContext context;
    private final Placement placement;

    NodeWaitRule(LeaderContext context, Placement placement) {
        this.context = context;
        this.placement = placement;
    }

    /** The verdict on the job's oldest due instant; empty if it need not wait. */
    Optional<AdmissionDecision> judge(JobEntry entry, Instant instant, Instant now) {
        Instant due = instant.plus(Jitter.delay(entry.definition()));
        List<Member> away = placement.away(entry.definition());
        if (away.isEmpty() && !placement.allCordoned(entry.definition())) {
            return Optional.empty();
        }
        if (!placement.canPlace(entry.definition())) {
            Instant until = due.plus(longest(entry, due));
            return Optional.of(
                    until.isAfter(now)
                            ? new AdmissionDecision.Wait(until)
                            : new AdmissionDecision.TimedOut(
                                    over(entry, due, now), placement.allCordoned(entry.definition())));
        }
        boolean unheard = away.stream().anyMatch(m -> m.status() == MemberStatus.NONE);
        return unheard && context.beforeElection(due) && placement.wantsMoreNodes(entry.definition())
                ? Optional.of(settled(entry, due)).filter(now::isBefore).map(AdmissionDecision.Wait::new)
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
        if (skipsIfLate(entry, due)) {
            return late ? Duration.ZERO : context.settings().onTime();
        }
        Duration grace = late
                ? context.grace(entry.definition())
                : context.maxWait(RunKind.SCHEDULED, WaitReason.NODE_AWAY, entry.definition());
        Instant instant = due.minus(Jitter.delay(entry.definition()));
        return Collections.max(List.of(grace, entry.unlimitedGrace().maxDelay(instant)));
    }

    private boolean skipsIfLate(JobEntry entry, Instant due) {
        return entry.definition().misfire().mode() == Misfire.SKIP
                || (context.beforeElection(due) && context.afterRollback());
    }

    /** The newest instant whose time is over, where that of the oldest is. */
    private Instant over(JobEntry entry, Instant oldest, Instant now) {
        Instant over = now.minus(longest(entry, oldest));
        Duration delay = Jitter.delay(entry.definition());
        Instant end = (context.beforeElection(oldest) ? earlier(over, context.electedAt()) : over).minus(delay);
        Optional<Instant> newest = skipsIfLate(entry, oldest)
                ? Optional.empty()
                : entry.unlimitedGrace().newestDue(oldest.minus(delay).plusNanos(1), now.minus(delay));
        // The newest instant may wait for longer than the oldest, as over a weekend.
        Instant last = newest.map(kept -> earlier(end, kept.minusNanos(1))).orElse(end);
        return entry.definition().expiresAt().map(e -> earlier(e, last)).orElse(last);
    }
}
