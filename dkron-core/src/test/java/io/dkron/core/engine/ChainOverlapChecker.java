package io.dkron.core.engine;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JoinPeriod;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Checks by their executions that the chain runs of a root with {@code overlap_scope: chain} take turns, and that reruns obey the
 * overlap of their jobs (protocol P40).
 */
final class ChainOverlapChecker implements Checker {
    /** A chain run from its start, or from a resume, to its next end. */
    private record Turn(String chain, int resumes) {}

    private final HistoryChecker history;
    private final JoinChecker chains;
    private final UnaryOperator<JobDefinition> intended;
    private final Set<String> plainRuns = new HashSet<>(); // the causes of manual runs without ?queue
    private final Set<String> forcedRuns = new HashSet<>();
    private final Map<String, Execution> roots = new HashMap<>(); // by chain run
    private final Set<Turn> begun = new HashSet<>();
    private final Map<String, Set<Turn>> mayGoOn = new HashMap<>(); // by the uid of the root
    private final Map<Turn, Execution> endedBy = new HashMap<>(); // a start that had to wait for its end

    ChainOverlapChecker(HistoryChecker history, JoinChecker chains, UnaryOperator<JobDefinition> intended) {
        this.history = history;
        this.chains = chains;
        this.intended = intended;
    }

    /** Whether the run may be waiting for another chain run. */
    boolean mayWait(PendingRun run) {
        return awaitsRoot(run) || awaitsPeriod(run);
    }

    /** A join that is repeated waits for the open run of its period. */
    private boolean awaitsPeriod(PendingRun run) {
        JoinPeriod period = history.jobs().get(run.job().value()).definition().get(JobFields.JOIN_PERIOD);
        return period != JoinPeriod.NONE
                && !run.input().runClass().isFresh()
                && history.open()
                        .filter(other -> other.key().jobUid().equals(run.jobUid()))
                        .anyMatch(other ->
                                period.around(run.worksFor(), ZoneOffset.UTC).contains(other.worksFor()));
    }

    /** Whether the run belongs to a resume that may still wait for the other chain runs of its root. */
    private boolean awaitsRoot(PendingRun run) {
        Turn turn = turnOf(run.input());
        return turn.resumes() > 0
                && !begun.contains(turn)
                && chains.withAncestors(chains.find(turn.chain()).orElseThrow().root())
                        .map(name -> history.jobs().get(name.value()))
                        .anyMatch(job -> job != null && job.definition().isSet(JobFields.OVERLAP_SCOPE));
    }

    private Turn turnOf(RunInput input) {
        return new Turn(input.chain(), chains.resumes(input.chain()));
    }

    @Override
    public void handling(Event event) {
        if (event instanceof Event.Run run && !run.inTurn()) {
            (run.force() ? forcedRuns : plainRuns)
                    .add(PendingRun.causeOfRequest(run.request().id()));
        }
    }

    @Override
    public void applied(ObservedCommit commit) {
        List<Execution> openers = new ArrayList<>();
        for (Execution first : commit.starts()) {
            checkRerun(first, commit);
            Turn turn = turnOf(first.input());
            if (endedBy.containsKey(turn)) {
                report(endedBy.get(turn), first);
            }
            // A resume can add the job above the one that began the chain run.
            if (!turn.chain().isEmpty()
                    && first.trigger() != Trigger.DEPENDENT
                    && (!roots.containsKey(turn.chain()) || JobGenerator.SOURCES.contains(first.job()))) {
                roots.put(turn.chain(), first);
            }
            if (begun.add(turn) && roots.containsKey(turn.chain())) {
                openers.add(first);
            }
        }
        // A batch does not show which came first, so those that need not wait count as the last.
        List<Execution> exempt = openers.stream()
                .filter(first -> commit.starts().stream()
                        .anyMatch(each ->
                                each.input().chain().equals(first.input().chain()) && ignoresOverlap(each, commit)))
                .toList();
        openers.stream().filter(first -> !exempt.contains(first)).forEach(first -> checkTurn(first, commit));
        exempt.forEach(first -> turnsOfRoot(first).add(turnOf(first.input())));
    }

    private boolean ignoresOverlap(Execution first, ObservedCommit commit) {
        boolean plain = first.trigger() == Trigger.CREATE
                || plainRuns.contains(first.key().cause());
        // A run that was queued may date from before its job got the field.
        boolean obeys = first.input().ticket().queuedAt().isEmpty()
                && commit.steady(first.job(), first.key().jobUid())
                        .filter(job -> job.isSet(JobFields.OVERLAP))
                        .isPresent();
        return (plain && !obeys) || forcedRuns.contains(first.key().cause()) || history.queue.isForced(first);
    }

    private Set<Turn> turnsOfRoot(Execution member) {
        return mayGoOn.computeIfAbsent(roots.get(member.input().chain()).key().jobUid(), uid -> new HashSet<>());
    }

    private void checkTurn(Execution first, ObservedCommit commit) {
        Execution root = roots.get(first.input().chain());
        Set<Turn> turns = turnsOfRoot(first);
        if (commit.steady(root.job(), root.key().jobUid())
                .map(intended)
                .filter(job -> job.isSet(JobFields.OVERLAP_SCOPE))
                .isPresent()) {
            List<String> others = turns.stream()
                    .map(Turn::chain)
                    .filter(chain -> !chain.equals(first.input().chain()))
                    .toList();
            history.saw(
                    Situation.WAIT_FOR_CHAIN_RUN,
                    first.input().ticket().queuedAt().isPresent()
                            && commit.put().stream()
                                    .anyMatch(other -> other.trigger() == Trigger.DEPENDENT
                                            && others.contains(other.input().chain())));
            open(commit)
                    .filter(other -> others.contains(other.input().chain()))
                    .filter(other -> turns.contains(turnOf(other.input()))
                            || !commit.starts().contains(history.group(other).first))
                    .forEach(other -> report(first, other));
            turns.forEach(turn -> endedBy.put(turn, first));
            turns.clear();
        }
        turns.add(turnOf(first.input()));
    }

    private void report(Execution first, Execution other) {
        history.violation("P40 chain runs overlap: " + first + " began " + turnOf(first.input()) + " before the end of "
                + other + " in " + turnOf(other.input()));
    }

    private void checkRerun(Execution first, ObservedCommit commit) {
        boolean resumed = chains.wasResumed(first.input().chain());
        if ((resumed || first.input().rerun())
                && !ignoresOverlap(first, commit)
                && !ObservedCommit.ranNowhere(first)
                && commit.steady(first.job(), first.key().jobUid())
                        .filter(job -> job.concurrency() == Concurrency.FORBID)
                        .isPresent()) {
            Predicate<Execution> earlier = other -> other.job().equals(first.job()) && other.group() < first.group();
            history.saw(
                    Situation.RESUME_WAITED_FOR_TURN,
                    resumed
                            && first.input().ticket().queuedAt().isPresent()
                            && commit.put().stream().anyMatch(earlier));
            open(commit)
                    .filter(earlier)
                    .forEach(other -> history.violation("P40 a " + (resumed ? "resume" : "rerun") + " ignores overlap: "
                            + first + " beside " + other));
        }
    }

    private Stream<Execution> open(ObservedCommit commit) {
        return commit.executions().stream().filter(each -> !each.state().settled() && history.hasJobOf(each));
    }
}
