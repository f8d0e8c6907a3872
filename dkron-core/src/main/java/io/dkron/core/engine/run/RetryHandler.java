package io.dkron.core.engine.run;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.Delivery;
import io.dkron.core.engine.placement.NodeSlots;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.RunNumbers;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.RetryCauses;
import io.dkron.core.job.RetryPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Records the next attempt after a failure: when it is due, and on which node. */
public final class RetryHandler {
    /** A node that interrupted or refused an attempt is shutting down, and gossip may not show that yet. */
    private static final Duration SHUTDOWN_PAUSE = Duration.ofSeconds(1);

    private final LeaderContext context;
    private final Members members;
    private final Placement placement;
    private final NodeSlots slots;
    private final Writes writes;
    private final SizeLimits sizes;
    private final RunNumbers numbers;
    private final Delivery delivery;
    private final DeferredStarter deferred;

    RetryHandler(
            LeaderContext context,
            Members members,
            Placement placement,
            NodeSlots slots,
            Writes writes,
            SizeLimits sizes,
            RunNumbers numbers,
            Delivery delivery,
            DeferredStarter deferred) {
        this.context = context;
        this.members = members;
        this.placement = placement;
        this.slots = slots;
        this.writes = writes;
        this.sizes = sizes;
        this.numbers = numbers;
        this.delivery = delivery;
        this.deferred = deferred;
    }

    /** Whether the job wants another attempt, and the store has room for it. */
    boolean wanted(JobEntry entry, Execution ended) {
        return isRetriableFailure(entry, ended) && hasAttemptLeft(entry, ended) && hasRoom(entry, ended);
    }

    private static boolean isRetriableFailure(JobEntry entry, Execution ended) {
        return ended.state() == ExecutionState.FAILED
                && !ended.details().forbidsRetry()
                && RetryCauses.cover(entry.definition(), ended.termination().retryCauses());
    }

    private static boolean hasAttemptLeft(JobEntry entry, Execution execution) {
        return !execution.cancelAsked()
                && (!entry.definition().disabledOrRetired() || execution.key().isDelivery())
                && execution.attempt() - execution.repeats()
                        <= entry.definition().retry().retries();
    }

    /** Whether the execution is lost, and is repeated if its process turns out to be gone (protocol P12, P34). */
    public static boolean awaitsRetry(JobEntry entry, Execution execution) {
        if (awaitsRepeat(entry, execution)) {
            return true;
        }
        return execution.state() == ExecutionState.LOST
                && hasAttemptLeft(entry, execution)
                && (WorkerClaim.isForWorker(execution)
                        ? RetryCauses.namesLost(entry.definition())
                        : RetryCauses.cover(entry.definition(), List.of(RetryCauses.LOST)));
    }

    /** Whether the execution is lost, and {@code on_lost} will run it again (protocol P45). */
    static boolean awaitsRepeat(JobEntry entry, Execution execution) {
        return execution.state() == ExecutionState.LOST && OnLostRule.hasRepeatLeft(entry, execution);
    }

    boolean hasRoom(JobEntry entry, Execution failed) {
        boolean fits = sizes.runs(entry.live(), List.of(failed.id()));
        if (!fits) {
            writes.warn("attempt not repeated, the store has no room for more unfinished executions of the job job="
                    + entry.name() + " execution=" + failed.id());
        }
        return fits;
    }

    /** The pause before the next attempt of a task; empty if it has none. A job that is disabled only delays that attempt. */
    Optional<Duration> taskPause(JobEntry entry, Execution ended, Instant now) {
        RetryPolicy policy = entry.definition().retry().forTasks();
        boolean wanted = isRetriableFailure(entry, ended)
                && !ended.cancelAsked()
                && ended.attempt() - ended.repeats() <= policy.retries();
        String asked = ended.details().values().getOrDefault(RunDetails.RETRY_AFTER, "");
        Duration atLeast = Duration.ofSeconds(asked.matches("\\d{1,5}") ? Long.parseLong(asked) : 0);
        return wanted ? Optional.of(Collections.max(List.of(atLeast, pause(policy, ended, now)))) : Optional.empty();
    }

    private Duration pause(RetryPolicy policy, Execution failed, Instant now) {
        Duration took = Duration.between(failed.startedAt(), failed.finishedAt().orElse(now));
        return failed.details()
                .retryAt()
                .map(at -> RetryPause.until(at, now))
                .orElseGet(() -> RetryPause.of(
                        policy,
                        took.isNegative() ? Duration.ZERO : took,
                        failed.attempt() - failed.repeats() + 1,
                        context.random()));
    }

    /** Records the next attempt, and starts it now or after the job's pause. */
    void retry(JobEntry entry, Execution failed, Instant now) {
        record(
                entry,
                failed,
                placement.chooseForRetry(entry, failed),
                pause(entry.definition().retry(), failed, now),
                now);
    }

    /** Records an attempt in place of a lost one. It uses no retry, and the group keeps its slots. */
    void repeat(JobEntry entry, Execution lost, Instant now) {
        RunInput input = lost.input().withTicket(lost.input().ticket().withRepeats(lost.repeats() + 1));
        record(
                entry,
                lost.with().input(input).cancelledBy("").build(),
                placement.chooseForRepeat(entry, lost),
                lost.termination().isAnyOf(Termination.Reason.OUTCOME_UNKNOWN) ? Duration.ZERO : SHUTDOWN_PAUSE,
                now);
    }

    private void record(JobEntry entry, Execution failed, Optional<Member> other, Duration pause, Instant now) {
        Instant due = now.plus(pause);
        String node = other.map(Member::name).orElseGet(() -> Placement.nodeOfRetry(entry, failed));
        boolean atOnce = pause.isZero()
                && !failed.awaitsEnabling(entry.definition())
                && placement
                        .bound(entry.definition(), node)
                        .filter(member -> slots.admits(member, entry.definition()))
                        .isPresent();
        String journal = members.present(node)
                .or(() -> placement.bound(entry.definition(), node)) // a worker's claim is for one attempt
                .map(Member::journalId)
                .orElse(WorkerClaim.isForWorker(failed) ? WorkerClaim.UNCLAIMED : failed.journal());
        Execution retry = failed.with()
                .id(new ExecutionId(numbers.next(entry, now), node))
                .key(new RunKey(failed.key().jobUid(), failed.key().original().cause(), node, failed.attempt() + 1))
                .firstNode(Optional.of(failed.origin()).filter(first -> !first.equals(node)))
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
                .details(RunDetails.NONE)
                .result(Collections.emptySortedMap())
                .build();
        entry.add(retry);
        writes.put(retry);
        if (atOnce) {
            delivery.start(entry, retry, now);
        } else {
            deferred.schedule(retry);
        }
    }
}
