package io.dkron.core.engine;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the runs of backfills with their stored plans, and with what they count (protocol P32). */
final class BackfillChecker implements Checker {

    private record Slot(String backfill, Instant at) {}

    private final HistoryChecker history;
    private final Set<Slot> begunByOthers = new HashSet<>();
    private final Map<String, Backfill> backfills = new TreeMap<>();
    private final Map<String, BackfillPlan> plans = new HashMap<>();
    private final Map<Slot, ObservedGroup> groups = new HashMap<>();
    private final Map<String, ChainRun> chains = new HashMap<>();
    private final Set<String> queuedBeforeStop = new HashSet<>();
    private final Set<String> leftQueue = new HashSet<>();
    private final Set<String> onceFailed = new HashSet<>(); // job uid and instant
    private final Map<String, Set<JobName>> inactiveAtStart = new HashMap<>(); // by backfill
    private final Map<String, Set<JobName>> leftOut = new HashMap<>(); // by chain run, the jobs that were switched off
    private final Map<String, Map<JobName, ChainStep>> steps = new HashMap<>(); // by chain run
    private final Set<JobName> onceUnsuccessful = new HashSet<>(); // in any chain run

    BackfillChecker(HistoryChecker history) {
        this.history = history;
    }

    List<Backfill> active() {
        return backfills.values().stream()
                .filter(backfill -> !backfill.isOver())
                .toList();
    }

    List<Backfill> withFailures() {
        return backfills.values().stream()
                .filter(backfill -> !backfill.cursor().failed().isEmpty())
                .toList();
    }

    @Override
    public void applied(ObservedCommit commit) {
        chains.putAll(commit.written(StoredKinds.CHAIN_RUNS));
        chains.putAll(commit.written(StoredKinds.OPEN_CHAIN_RUNS));
        commit.steps().forEach((name, step) -> noteStep(name.substring(0, name.indexOf('/')), step, commit));
        leftQueue.addAll(commit.deleted(StoredKinds.QUEUED_RUNS));
        commit.starts().forEach(first -> backfillOf(first).ifPresent(before -> checkNotStopped(before, first)));
        commit.written(StoredKinds.BACKFILLS).forEach((id, backfill) -> {
            backfills.put(id, backfill);
            inactiveAtStart.computeIfAbsent(id, any -> inactive(followersOf(backfill.job()), commit));
            backfill.cursor().failed().forEach(at -> onceFailed.add(backfill.jobUid() + " " + at));
        });
        commit.written(StoredKinds.QUEUED_RUNS)
                .forEach((id, queued) -> queued.run()
                        .input()
                        .backfill()
                        .map(backfills::get)
                        .filter(backfill -> backfill.cursor().stopped().isEmpty())
                        .ifPresent(backfill -> queuedBeforeStop.add(id)));
        commit.written(StoredKinds.BACKFILL_PLANS).forEach(this::checkPlan);
        // In their order, since a run that began later in the same batch has taken nothing over.
        commit.starts().stream()
                .sorted(Comparator.comparingLong(Execution::group))
                .forEach(first -> {
                    backfillOf(first).ifPresent(backfill -> checkStart(backfill, first, commit));
                    noteOtherRun(first);
                });
        for (String id : commit.deleted(StoredKinds.BACKFILLS)) {
            Backfill deleted = backfills.remove(id);
            if (deleted != null && commit.job(deleted.job(), deleted.jobUid()).isPresent()) {
                history.violation("P32 deleted though its job exists: " + deleted);
            }
            plans.remove(id);
            groups.keySet().removeIf(slot -> slot.backfill().equals(id));
        }
    }

    private Stream<Job> followersOf(JobName parent) {
        return history.jobs().values().stream()
                .filter(job -> job.definition().parents().contains(parent))
                .flatMap(job -> Stream.concat(Stream.of(job), followersOf(job.name())));
    }

    private static Set<JobName> inactive(Stream<Job> jobs, ObservedCommit commit) {
        return jobs.filter(job -> !job.definition().isActiveAt(commit.time()))
                .map(Job::name)
                .collect(Collectors.toSet());
    }

    private void noteStep(String chain, ChainStep step, ObservedCommit commit) {
        steps.computeIfAbsent(chain, any -> new HashMap<>()).put(step.job(), step);
        if (step.state().ended() && step.state() != StepState.SUCCESS && step.state() != StepState.DEFERRED) {
            onceUnsuccessful.add(step.job());
        }
        Set<JobName> jobs = leftOut.computeIfAbsent(chain, any -> new HashSet<>());
        if (!step.reason().code().equals(StepReason.INACTIVE)) {
            jobs.remove(step.job());
        } else if (inactive(Stream.concat(commit.before().values().stream(), history.jobs().values().stream()), commit)
                .contains(step.job())) {
            jobs.add(step.job());
        }
    }

    /** An instant may lack only the followers that it had, switched off, when the backfill began. */
    private boolean isComplete(ChainRun chain, Backfill backfill) {
        return chain.state() == ChainRun.State.SUCCESS
                && inactiveAtStart.get(backfill.id()).containsAll(leftOut.getOrDefault(chain.id(), Set.of()))
                && (backfill.origin() == Backfill.Origin.REPAIR || !hasBlockedJoin(chain, backfill));
    }

    private boolean hasBlockedJoin(ChainRun chain, Backfill backfill) {
        Map<JobName, ChainStep> own = steps.getOrDefault(chain.id(), Map.of());
        return own.values().stream()
                .filter(step -> !inactiveAtStart.get(backfill.id()).contains(step.job()))
                .anyMatch(step -> lacksParentOfOtherChain(step, own));
    }

    /** That parent must have been seen to end without success. */
    private boolean lacksParentOfOtherChain(ChainStep step, Map<JobName, ChainStep> own) {
        return step.state() == StepState.NOT_REACHED
                && step.reason().code().equals(StepReason.CONDITION)
                && step.needs().stream()
                        .filter(need -> need.on().isMetBySuccess()
                                && step.reason().parents().contains(need.job()))
                        .anyMatch(need -> Optional.ofNullable(own.get(need.job()))
                                .filter(parent -> parent.state() != StepState.DEFERRED)
                                .map(parent -> lacksParentOfOtherChain(parent, own))
                                .orElseGet(() -> onceUnsuccessful.contains(need.job())));
    }

    private void noteOtherRun(Execution first) {
        for (Backfill backfill : active()) {
            if (backfill.jobUid().equals(first.key().jobUid())
                    && !first.input().backfill().equals(Optional.of(backfill.id()))
                    && first.input().params().equals(backfill.params())) {
                begunByOthers.add(new Slot(backfill.id(), first.worksFor()));
            }
        }
    }

    private void checkPlan(String id, BackfillPlan plan) {
        BackfillPlan before = plans.put(id, plan);
        if (before != null) {
            Set<Instant> removed = new HashSet<>(before.instants());
            boolean isPart = removed.containsAll(plan.instants());
            plan.instants().forEach(removed::remove);
            if (!isPart
                    || !backfills.get(id).isSelective()
                    || removed.stream().anyMatch(at -> groups.containsKey(new Slot(id, at)))) {
                history.violation("P32 the plan of " + backfills.get(id) + " changed to " + plan.instants());
            }
        }
    }

    private Optional<Backfill> backfillOf(Execution execution) {
        return execution.input().backfill().map(backfills::get);
    }

    /** A run that had started finishes, with the followers that it gets after the stop. */
    private void checkNotStopped(Backfill backfill, Execution first) {
        boolean queued =
                QueuedRun.idOf(first).filter(queuedBeforeStop::contains).isPresent();
        if (backfill.cursor().stopped().isPresent()
                && !history.queue.isForced(first)
                && (queued || first.trigger() == Trigger.BACKFILL)) {
            history.violation("P32 started after its backfill was stopped: " + first.trigger() + " " + first);
        }
    }

    private Optional<ChainRun> chainOf(Execution execution) {
        return Optional.ofNullable(chains.get(execution.input().chain()))
                .or(() -> Optional.ofNullable(
                        chains.get(ChainRunIds.late(execution.key().jobUid(), execution.group()))))
                .filter(chain -> chain.backfill().isPresent()); // a repair's is not the backfill's
    }

    private void checkStart(Backfill backfill, Execution first, ObservedCommit commit) {
        if (!plans.get(backfill.id()).instants().contains(first.worksFor())) {
            history.violation("P32 not an instant of the plan: " + first);
        }
        if (first.trigger() != Trigger.BACKFILL) {
            history.saw(Situation.BACKFILL_FOLLOWER);
            if (!backfill.request().chain()) {
                history.violation("P32 a follower ran without chain: " + first);
            }
            return;
        }
        if (backfill.request().only() == BackfillRequest.Only.FAILED) {
            history.saw(Situation.FAILED_INSTANT_REPEATED);
            if (!onceFailed.contains(backfill.jobUid() + " " + first.worksFor())) {
                history.violation("P32 repeated an instant that had not failed: " + first);
            }
        }
        if (backfill.isSelective()
                && begunByOthers.contains(new Slot(backfill.id(), first.worksFor()))
                && !history.queue.isForced(first)) {
            history.violation("P32 repeated what another run had begun: " + first);
        }
        if (groups.put(new Slot(backfill.id(), first.worksFor()), history.group(first)) != null) {
            history.violation("P32 an instant ran twice: " + first);
        }
        // An instant that has been counted can run again, by a resume or after it was lost.
        long underWay = commit.executions().stream()
                .filter(other -> !other.state().ended()
                        && other.input().backfill().equals(first.input().backfill()))
                .filter(other ->
                        chainOf(other).filter(chain -> chain.resumes() > 0).isEmpty())
                .map(Execution::worksFor)
                .filter(at -> !backfill.cursor().failed().contains(at))
                .distinct()
                .count();
        if (underWay > backfill.request().parallel()) {
            history.violation("P32 more than parallel: " + backfill);
        }
    }

    @Override
    public void finish() {
        for (Backfill backfill : backfills.values()) {
            if (backfill.isOver()) {
                history.saw(
                        backfill.state() == Backfill.State.FINISHED
                                ? Situation.FINISHED_BACKFILL
                                : Situation.STOPPED_BACKFILL);
                plans.get(backfill.id()).instants().stream()
                        .limit(backfill.cursor().next())
                        .forEach(at -> checkOutcome(backfill, at));
            } else {
                history.violation("P32 stands still: " + backfill + " " + backfill.cursor());
            }
        }
    }

    private void checkOutcome(Backfill backfill, Instant at) {
        ObservedGroup group = groups.get(new Slot(backfill.id(), at));
        if (group == null
                && !leftQueue.contains(
                        PendingRun.id(backfill.job(), "backfill:" + backfill.id() + ":" + Nanos.of(at)))) {
            history.violation("P32 an instant did not run: " + at + " of " + backfill);
        }
        boolean succeeded = group != null
                && chainOf(group.first)
                        .map(chain -> isComplete(chain, backfill))
                        .orElseGet(group::succeeded);
        if ((group == null || !group.endUnknown)
                && succeeded == backfill.cursor().failed().contains(at)) {
            history.violation("P32 counts " + (succeeded ? "a success as failed: " : "a failure as succeeded: ") + at
                    + " of " + backfill + " in " + Optional.ofNullable(group).flatMap(its -> chainOf(its.first)));
        }
    }
}
