package io.dkron.core.engine;

import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepReason;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.queue.QueuedRun;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that each accepted run gets one group or one miss, however often it is requested (protocol P16, P28, P33). Due
 * instants are counted by {@link HistoryChecker}, and those of backfills by {@link BackfillChecker}.
 */
final class OutcomeChecker implements Checker {

    private final HistoryChecker history;
    private final Map<String, QueuedRun> queue = new HashMap<>();
    private final Map<String, Long> startedIn = new HashMap<>(); // by nameOf, the number of that commit
    private final Set<String> stored = new HashSet<>(); // started or queued
    private final Map<String, Long> droppedIn = new HashMap<>();
    private final Set<String> mayHaveRun = new HashSet<>(); // dropped after a rollback
    private final Map<String, Map<String, String>> chainParams = new HashMap<>();
    private final Map<JobName, Long> lastMissIn = new HashMap<>(); // or the job's deletion

    OutcomeChecker(HistoryChecker history) {
        this.history = history;
    }

    /** The same for all copies of a request. */
    private static String nameOf(String jobUid, Trigger trigger, String cause, RunInput input) {
        if (trigger == Trigger.HOOK) {
            return PendingRun.causeOfRequest(input.params().get(WebhookWorkload.PARAMETER));
        }
        return cause.startsWith(PendingRun.causeOfRequest("")) ? cause : jobUid + " " + cause;
    }

    private static String nameOf(PendingRun run) {
        return nameOf(run.jobUid(), run.trigger(), run.cause(), run.input());
    }

    @Override
    public void applied(ObservedCommit commit) {
        commit.written(StoredKinds.OPEN_CHAIN_RUNS)
                .values()
                .forEach(chain -> chainParams.put(chain.id(), chain.origin().params()));
        commit.starts().forEach(first -> checkStart(first, commit));
        Map<JobName, Long> drops = new HashMap<>();
        for (String id : commit.deleted(StoredKinds.QUEUED_RUNS)) {
            QueuedRun left = queue.remove(id);
            if (left != null
                    && left.run().input().backfill().isEmpty()
                    && !isTakenOver(left.run(), commit)
                    && commit.starts().stream()
                            .noneMatch(first -> first.job().equals(left.run().job())
                                    && first.key().cause().equals(left.run().cause()))) {
                commit.job(left.run().job(), left.run().jobUid())
                        .ifPresent(job -> checkDrop(left.run(), job, drops.merge(job.name(), 1L, Long::sum), commit));
            }
        }
        commit.written(StoredKinds.QUEUED_RUNS).forEach((id, run) -> {
            queue.put(id, run);
            accepted(nameOf(run.run()));
        });
        commit.before().values().stream()
                .filter(old -> commit.job(old.name(), old.state().uid())
                        .filter(job -> commit.newMisses(job) == 0)
                        .isEmpty())
                .forEach(old -> lastMissIn.put(old.name(), commit.number()));
    }

    /** Its step is its verdict, and another run of the job must have begun the same work or be queued for it (protocol P31). */
    private boolean isTakenOver(PendingRun run, ObservedCommit commit) {
        ChainStep step = commit.written(StoredKinds.CHAIN_STEPS)
                .get(ChainRunIds.step(run.input().chain(), run.job()));
        if (step == null || !step.reason().code().equals(StepReason.TAKEN_OVER)) {
            return false;
        }
        Stream<RunInput> begun = commit.executions().stream()
                .filter(other -> other.job().equals(run.job()))
                .map(Execution::input);
        Stream<RunInput> queued = Stream.concat(
                        queue.values().stream(), commit.written(StoredKinds.QUEUED_RUNS).values().stream())
                .map(QueuedRun::run)
                .filter(other ->
                        other.jobUid().equals(run.jobUid()) && instantOf(other).equals(instantOf(run)))
                .map(PendingRun::input);
        return Stream.concat(begun, queued)
                .anyMatch(other -> !other.chain().equals(run.input().chain()) && hasSameParams(run.input(), other));
    }

    /** At and below a join by period, all times of an hour stand for one instant. */
    private Instant instantOf(PendingRun run) {
        return isPeriodic(run.job()) ? run.worksFor().truncatedTo(ChronoUnit.HOURS) : run.worksFor();
    }

    private boolean isPeriodic(JobName name) {
        Job job = history.jobs().get(name.value());
        return job != null
                && (job.definition().isSet(JobFields.JOIN_PERIOD)
                        || job.definition().parents().stream().anyMatch(this::isPeriodic));
    }

    /** A follower works on the results of its chain run, so the parameters of that count. */
    private boolean hasSameParams(RunInput dropped, RunInput other) {
        Map<String, String> others = chainParams.getOrDefault(other.chain(), other.params());
        return chainParams.get(dropped.chain()).entrySet().stream()
                .allMatch(value ->
                        others.getOrDefault(value.getKey(), value.getValue()).equals(value.getValue()));
    }

    private void accepted(String run) {
        stored.add(run);
        droppedIn.remove(run);
    }

    private void checkStart(Execution first, ObservedCommit commit) {
        String run = nameOf(first.key().jobUid(), first.trigger(), first.key().cause(), first.input());
        history.saw(Situation.WEBHOOK_RUN, first.trigger() == Trigger.HOOK);
        boolean mayComeAgain = first.trigger() == Trigger.SCHEDULE && history.foreign > 0; // P21
        if (startedIn.put(run, commit.number()) != null && !mayComeAgain) {
            history.violation("P2 a second group for one run: " + run + " " + first);
        }
        if (mayHaveRun.contains(run)) {
            history.violation("P14 started though it may have run before the rollback: " + run + " " + first);
        }
        accepted(run);
        if (first.trigger() == Trigger.HOOK && ObservedCommit.ranNowhere(first)) {
            startedIn.remove(run); // it ran nowhere, so its sender may repeat it
        }
    }

    /** @param drops of this job in the batch, up to this one */
    private void checkDrop(PendingRun run, Job job, long drops, ObservedCommit commit) {
        if (commit.newMisses(job) < drops) {
            history.violation("P28 dropped without a verdict: " + run);
        }
        long rolledBack = commit.newMisses(job, MissedFirings.Reason.ROLLBACK);
        boolean superseded = commit.newMisses(job, MissedFirings.Reason.FORBID) > 0;
        if (rolledBack == 0 && !superseded) {
            droppedIn.put(nameOf(run), commit.number());
        } else if (rolledBack == commit.newMisses(job) && run.trigger() != Trigger.DEPENDENT) {
            mayHaveRun.add(nameOf(run));
        }
    }

    @Override
    public void handling(Event event) {
        history.saw(
                Situation.DROPPED_DELIVERY_SENT_AGAIN,
                event instanceof Event.DeliverHook hook
                        && droppedIn.containsKey(
                                PendingRun.causeOfRequest(hook.request().id())));
    }

    @Override
    public void answered(Answer answer) {
        String run = PendingRun.causeOfRequest(answer.command().request().id());
        Outcome outcome = answer.outcome();
        if (answer.command() instanceof Event.Run manual) {
            history.saw(Situation.REPEATED_REQUEST, outcome instanceof Outcome.Repeated);
            if (outcome instanceof Outcome.RunStarted || outcome instanceof Outcome.RunQueued) {
                checkStored(run, manual.job(), answer);
            }
            if (outcome instanceof Outcome.Repeated repeated
                    && repeated.before().group().isEmpty()
                    && startedIn.getOrDefault(run, Long.MAX_VALUE) <= answer.knownCommits()) {
                history.violation("P16 a repeated request is not told of its group: " + run);
            }
        } else if (answer.command() instanceof Event.DeliverHook hook) {
            if (outcome instanceof Outcome.Delivered delivered
                    && (delivered.delivery().group().isPresent()
                            || delivered.delivery().result() == HookDelivery.Result.QUEUED)) {
                checkStored(run, hook.job(), answer);
            }
            if (outcome instanceof Outcome.Repeated
                    && droppedIn.getOrDefault(run, Long.MAX_VALUE) <= answer.knownCommits()) {
                history.violation("P33 a dropped delivery cannot be sent again: " + run);
            }
        }
    }

    /** A run that is queued and dropped within one batch leaves only its miss. */
    private void checkStored(String run, JobName job, Answer answer) {
        if (!stored.contains(run) && lastMissIn.getOrDefault(job, 0L) <= answer.knownCommits()) {
            history.violation("P28 accepted, but not stored: " + run + " of " + job);
        }
    }
}
