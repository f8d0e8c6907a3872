package io.dkron.core.engine;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.Need;
import io.dkron.core.job.RetryCauses;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks that a follower starts once, never early, and always if it should (protocol P31). Its condition is judged by the
 * executions of its parents, if the jobs above it have kept their parents since the chain run began.
 */
final class JoinChecker implements Checker {

    private record Step(String chain, JobName job) {}

    /** @param resumes of the chain run until then */
    private record Start(String chain, String jobUid, int resumes) {}

    private final HistoryChecker history;
    private final Map<String, ChainRun> chains = new TreeMap<>();
    private final Map<String, Map<JobName, ChainStep>> steps = new HashMap<>();
    private final Map<String, Long> openedIn = new HashMap<>(); // the number of that commit
    private final Map<JobName, Long> rewiredIn = new HashMap<>();
    private final Map<String, String> continued = new HashMap<>(); // from the id that a late success would open
    private final Map<Step, ObservedGroup> newest = new HashMap<>();
    private final Set<Start> starts = new HashSet<>();

    JoinChecker(HistoryChecker history) {
        this.history = history;
    }

    Stream<ChainRunRecords> ended(Predicate<ChainRun> wanted) {
        return chains.values().stream()
                .filter(chain -> chain.finishedAt().isPresent() && wanted.test(chain))
                .map(chain -> new ChainRunRecords(
                        chain, List.copyOf(stepsOf(chain.id()).values())));
    }

    Optional<ChainRun> find(String chain) {
        return Optional.ofNullable(chains.get(chain));
    }

    /** The number of the commit. */
    long openedIn(String chain) {
        return openedIn.get(chain);
    }

    boolean wasResumed(String chain) {
        return resumes(chain) > 0;
    }

    int resumes(String chain) {
        return chains.containsKey(chain) ? chains.get(chain).resumes() : 0;
    }

    Map<JobName, ChainStep> stepsOf(String chain) {
        return steps.computeIfAbsent(chain, id -> new TreeMap<>());
    }

    @Override
    public void applied(ObservedCommit commit) {
        noteRewiredJobs(commit);
        Stream.of(StoredKinds.CHAIN_RUNS, StoredKinds.OPEN_CHAIN_RUNS)
                .forEach(kind -> commit.written(kind).forEach((id, chain) -> {
                    history.saw(Situation.RESUME, chain.resumes() > resumes(id));
                    history.saw(
                            Situation.RESUME_AFTER_SUCCESS,
                            chain.resumes() > resumes(id) && chains.get(id).state() == ChainRun.State.SUCCESS);
                    chains.put(id, chain);
                    openedIn.putIfAbsent(id, commit.number());
                }));
        List<Execution> begun = commit.starts().stream()
                .filter(first -> chains.containsKey(first.input().chain()))
                .toList();
        begun.forEach(first -> newest.put(new Step(first.input().chain(), first.job()), history.group(first)));
        commit.steps().forEach((name, step) -> stepWritten(name.substring(0, name.indexOf('/')), step, commit));
        begun.forEach(this::checkStart);
        commit.put()
                .forEach(e -> history.saw(
                        Situation.LOST_STEP,
                        e.state() == ExecutionState.LOST && !e.input().chain().isEmpty()));
        commit.written(StoredKinds.CHAIN_RUNS).keySet().stream()
                .map(chains::get)
                .filter(chain -> chain.finishedAt().isPresent())
                .forEach(this::checkAllFollowed);
    }

    private void noteRewiredJobs(ObservedCommit commit) {
        commit.batch()
                .writes()
                .keySet()
                .forEach(key -> commit.keys().jobOf(key).ifPresent(name -> {
                    Job old = commit.before().get(name.value());
                    if (old == null
                            || commit.job(name, old.state().uid())
                                    .filter(job -> job.definition().get(JobFields.JOIN_PERIOD)
                                            == old.definition().get(JobFields.JOIN_PERIOD))
                                    .filter(job -> job.definition()
                                            .needs()
                                            .equals(old.definition().needs()))
                                    .isEmpty()) {
                        rewiredIn.put(name, commit.number());
                    }
                }));
    }

    private void stepWritten(String chain, ChainStep step, ObservedCommit commit) {
        ChainStep before = stepsOf(chain).put(step.job(), step);
        Optional<ObservedGroup> group = step.run().flatMap(run -> history.group(step.uid(), run.group()));
        if (group.isPresent()) { // a root may have started before its chain run began
            newest.putIfAbsent(new Step(chain, step.job()), group.get());
        } else if (wasResumed(chain)) {
            newest.remove(new Step(chain, step.job()));
        }
        if (before != null && before.state() == step.state()) {
            return;
        }
        if (step.state() == StepState.FAILED
                && group.isPresent()
                && !group.get().cancelled()) {
            commit.steady(step.job(), step.uid())
                    .filter(job -> group.get().lastAttempts().anyMatch(e -> awaitsRetry(e, job)))
                    .ifPresent(job ->
                            history.violation("P31 judged while a lost run has a retry left: " + group.get().first));
        }
        boolean missed = step.state() == StepState.SKIPPED
                && !Set.of(StepReason.INACTIVE, StepReason.ADDED)
                        .contains(step.reason().code())
                && chains.get(chain).backfill().isEmpty();
        if (missed
                && commit.job(step.job(), step.uid())
                        .filter(job -> commit.newMisses(job) == 0)
                        .isPresent()) {
            history.violation("P31 skipped without a miss on its job: " + step.job() + " " + step.reason() + " in "
                    + chains.get(chain));
        }
    }

    private static boolean awaitsRetry(Execution execution, JobDefinition job) {
        boolean hasRetry = !execution.cancelAsked()
                && !job.disabledOrRetired()
                && execution.attempt() - execution.repeats() <= job.retry().retries()
                && (!WorkerClaim.isForWorker(execution) || RetryCauses.namesLost(job));
        return execution.state() == ExecutionState.LOST && (hasRetry || ObservedCommit.hasRepeatLeft(execution, job));
    }

    private void checkStart(Execution first) {
        String chain = first.input().chain();
        String original = wasResumed(chain) ? chain : continued.getOrDefault(chain, chain);
        continued.put(ChainRunIds.late(first.key().jobUid(), first.group()), original);
        if (!starts.add(new Start(original, first.key().jobUid(), resumes(original)))) {
            history.violation("P31 started twice: " + first + " in " + chain);
        }
        if (first.trigger() == Trigger.DEPENDENT && isJudged(chain, first.job())) {
            JobDefinition job = definition(first.job());
            history.saw(Situation.JOIN, job.needs().size() > 1);
            boolean known = withAncestors(job.name())
                    .flatMap(above -> run(chain, above).stream())
                    .noneMatch(run -> run.endUnknown);
            if (known && !isMet(job, need -> mayBeMet(chain, need))) {
                history.violation("P31 started early: " + first + " in " + chain);
            }
        }
    }

    /** Not after a foreign write: the leader decides by the parents that it has read (P21). */
    private boolean isJudged(String chain, JobName job) {
        return history.foreign == 0
                && !job.equals(JobGenerator.INDEPENDENT_JOIN)
                && !job.equals(JobGenerator.ROUND_JOIN)
                && !joinsByPeriod(job)
                && isWiredSinceStart(chain, job);
    }

    boolean isWiredSinceStart(String chain, JobName job) {
        return isWiredBefore(openedIn(chain), job);
    }

    /** Whether the job and those above it got their parents before this commit. */
    boolean isWiredBefore(long commit, JobName job) {
        return withAncestors(job).allMatch(each -> rewiredIn.get(each) < commit);
    }

    private boolean joinsByPeriod(JobName job) {
        return history.jobs().containsKey(job.value()) && definition(job).isSet(JobFields.JOIN_PERIOD);
    }

    Stream<JobName> withAncestors(JobName job) {
        return Stream.concat(
                Stream.of(job),
                Stream.ofNullable(history.jobs().get(job.value()))
                        .flatMap(found -> found.definition().parents().stream())
                        .flatMap(this::withAncestors));
    }

    private JobDefinition definition(JobName job) {
        return history.jobs().get(job.value()).definition();
    }

    private static boolean isMet(JobDefinition job, Predicate<Need> met) {
        return job.get(JobFields.JOIN) == Join.ANY
                ? job.needs().stream().anyMatch(met)
                : job.needs().stream().allMatch(met);
    }

    Optional<ObservedGroup> run(String chain, JobName job) {
        return Optional.ofNullable(newest.get(new Step(chain, job)));
    }

    private boolean mayBeMet(String chain, Need need) {
        if (need.on() == Need.Outcome.ALWAYS) {
            List<ObservedGroup> above = withAncestors(need.job())
                    .flatMap(job -> run(chain, job).stream())
                    .toList();
            // A late success starts further jobs, while a follower of the loss may still be queued.
            return above.stream().allMatch(ObservedGroup::ended)
                    || above.stream().anyMatch(ObservedGroup::wasLost);
        }
        return run(chain, need.job())
                .filter(run -> meets(run, need) || (run.wasLost() && need.on() != Need.Outcome.SUCCESS))
                .isPresent();
    }

    private static boolean meets(ObservedGroup run, Need need) {
        return run.ended() && !run.cancelled() && run.succeeded() == (need.on() == Need.Outcome.SUCCESS);
    }

    private void checkAllFollowed(ChainRun chain) {
        Map<JobName, ChainStep> own = stepsOf(chain.id());
        if (own.values().stream()
                .anyMatch(step -> step.state() == StepState.CANCELLED || step.state() == StepState.UNKNOWN)) {
            return;
        }
        history.jobs().values().stream()
                .map(Job::definition)
                .filter(job -> job.hasParents() && run(chain.id(), job.name()).isEmpty())
                .filter(job ->
                        !own.containsKey(job.name()) || own.get(job.name()).state() != StepState.SKIPPED)
                .filter(job -> isJudged(chain.id(), job.name()) && isMet(job, need -> isSurelyMet(chain, need)))
                .forEach(job -> history.violation("P31 did not follow: " + job.name() + " in " + chain + " " + own));
    }

    private boolean isSurelyMet(ChainRun chain, Need need) {
        return need.on() == Need.Outcome.ALWAYS
                ? withAncestors(need.job()).anyMatch(chain.root()::equals) && !joinsByPeriod(need.job())
                : run(chain.id(), need.job())
                        .filter(run -> (!run.wasLost() || need.on() == Need.Outcome.SUCCESS) && meets(run, need))
                        .isPresent();
    }

    @Override
    public void finish() {
        chains.values().stream()
                .filter(chain -> chain.finishedAt().isEmpty())
                .forEach(chain -> history.violation("P31 never ended: " + chain + " " + stepsOf(chain.id())));
    }
}
