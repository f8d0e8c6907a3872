package io.dkron.core.engine.run;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.Delivery;
import io.dkron.core.engine.dispatch.ExecutionFinisher;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.RunNumbers;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.ExecutionId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Repeats failed attempts, each on the node where it failed, after a pause. */
public final class RetryHandler {
    private static final Duration AGAIN = Duration.ofSeconds(1);

    private final LeaderContext context;
    private final Jobs jobs;
    private final Members members;
    private final Placement placement;
    private final Timers timers;
    private final Writes writes;
    private final SizeLimits sizes;
    private final RunNumbers numbers;
    private final Delivery delivery;
    private final ExecutionFinisher finisher;

    RetryHandler(
            LeaderContext context,
            Jobs jobs,
            Members members,
            Placement placement,
            Timers timers,
            Writes writes,
            SizeLimits sizes,
            RunNumbers numbers,
            Delivery delivery,
            ExecutionFinisher finisher) {
        this.context = context;
        this.jobs = jobs;
        this.members = members;
        this.placement = placement;
        this.timers = timers;
        this.writes = writes;
        this.sizes = sizes;
        this.numbers = numbers;
        this.delivery = delivery;
        this.finisher = finisher;
    }

    /** Whether the job wants another attempt, and the store has room for it. */
    boolean wanted(JobEntry entry, Execution ended) {
        return ended.state() == ExecutionState.FAILED
                && !ended.cancelAsked()
                && !entry.definition().disabled()
                && ended.attempt() <= entry.definition().retry().retries()
                && hasRoom(entry, ended);
    }

    private boolean hasRoom(JobEntry entry, Execution failed) {
        boolean fits = sizes.runs(entry.live(), List.of(failed.id()));
        if (!fits) {
            writes.warn("attempt not repeated, the store has no room for more unfinished executions of the job job="
                    + entry.name() + " execution=" + failed.id());
        }
        return fits;
    }

    /** Records the next attempt, and starts it now or after the job's pause. */
    void repeat(JobEntry entry, Execution failed, Instant now) {
        Duration took = Duration.between(failed.startedAt(), failed.finishedAt().orElse(now));
        Duration pause = RetryPause.of(
                entry.definition().retry(),
                took.isNegative() ? Duration.ZERO : took,
                failed.attempt() + 1,
                context.random());
        Instant due = now.plus(pause);
        boolean atOnce = pause.isZero()
                && placement.chooseForRetry(entry.definition(), failed).isPresent();
        String journal = members.present(failed.node()).map(Member::journalId).orElse(failed.journal());
        Execution retry = failed.with()
                .id(new ExecutionId(numbers.next(entry, now), failed.node()))
                .key(failed.key().next())
                .trigger(Trigger.RETRY)
                .state(atOnce ? ExecutionState.RUNNING : ExecutionState.WAITING)
                .notBefore(atOnce ? Optional.empty() : Optional.of(due))
                .startedAt(now)
                .finishedAt(Optional.empty())
                .journal(journal)
                .processorErrors(List.of())
                .notifications(List.of())
                .output(OutputTail.EMPTY)
                .termination(Termination.NONE)
                .result(Collections.emptySortedMap())
                .build();
        entry.add(retry);
        writes.put(retry);
        if (atOnce) {
            delivery.start(entry, retry, now);
        } else {
            waitFor(retry);
        }
    }

    /** Starts a waiting attempt when its time has come and its node is there. */
    public void waitFor(Execution retry) {
        waitFor(retry, retry.notBefore().orElse(Instant.EPOCH));
    }

    private void waitFor(Execution retry, Instant at) {
        timers.at(
                at,
                now -> jobs.find(retry.job())
                        .ifPresent(entry -> entry.find(retry.id())
                                .filter(e -> e.key().equals(retry.key()) && e.state() == ExecutionState.WAITING)
                                .ifPresent(e -> begin(entry, e, now))));
    }

    private void begin(JobEntry entry, Execution waiting, Instant now) {
        Optional<Member> node = placement.chooseForRetry(entry.definition(), waiting);
        if (placement.excludes(entry.definition(), waiting.node())) {
            String reason = "node " + waiting.node() + " no longer matches the job, so the attempt was not repeated";
            finisher.end(
                    waiting.with().startedAt(now).build(),
                    ExecutionState.FAILED,
                    Reason.NOT_STARTED,
                    reason,
                    false,
                    now);
        } else if (node.isPresent()) {
            Execution running =
                    waiting.running(now).with().journal(node.get().journalId()).build();
            entry.update(running);
            writes.put(running);
            writes.guard(entry.name());
            delivery.start(entry, running, now);
        } else if (expected(entry, waiting, now)) {
            waitFor(waiting, now.plus(AGAIN));
        } else {
            // Further attempts would be for the same node, and each would wait as long.
            String reason = "node " + waiting.node() + " is gone, so the attempt was not repeated";
            finisher.end(
                    waiting.with().startedAt(now).build(),
                    ExecutionState.FAILED,
                    Reason.NOT_STARTED,
                    reason,
                    false,
                    now);
        }
    }

    /** Whether the node takes no work now, but may again before it is too late for this attempt. */
    private boolean expected(JobEntry entry, Execution retry, Instant now) {
        boolean away =
                members.find(retry.node()).map(Member::away).orElseGet(() -> now.isBefore(context.membersKnownAt()));
        return away && now.isBefore(latest(entry, retry));
    }

    /** An attempt may start as late as the job's firings may, and waits at least as long as a lost execution. */
    private Instant latest(JobEntry entry, Execution retry) {
        Instant due = retry.notBefore().filter(context.electedAt()::isBefore).orElse(context.electedAt());
        Duration grace = context.grace(entry.definition());
        Duration lost = context.settings().lostAfter();
        return due.plus(grace.compareTo(lost) > 0 ? grace : lost);
    }
}
