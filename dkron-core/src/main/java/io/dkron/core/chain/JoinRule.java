package io.dkron.core.chain;

import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.Need;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Decides what becomes of a job in a chain run, from what its parents did (protocol P31). Pure. */
public final class JoinRule {
    /** Where a parent stands, seen from the chain run. */
    public enum Position {
        /** It has ended in the chain run. */
        ENDED,
        /** It will end in the chain run. */
        PENDING,
        /** It would end in the chain run, but is deferred to another one. */
        DEFERRED,
        /** It has no root in common with the chain run. */
        INDEPENDENT,
        /** It has a root in common with the chain run, but will not end in it. */
        ABSENT
    }

    /**
     * @param state {@link StepState#READY} if the job starts
     * @param ends of the parents, as far as they are known
     * @param spansChainRuns the job joins ends from several chain runs, so these must be kept unless it starts
     */
    public record Verdict(
            StepState state, StepReason reason, SortedMap<JobName, ParentEnd> ends, boolean spansChainRuns) {

        /** Whether it is left out since something went wrong above it. */
        public boolean isBlockedByFailure() {
            return state == StepState.NOT_REACHED && reason.code().equals(StepReason.CONDITION) && !isNotNeeded();
        }

        /** Whether the job is left out, and no failure, skip or cancellation of these parents is the cause. */
        public boolean isNotNeeded() {
            return state == StepState.NOT_REACHED
                    && reason.code().equals(StepReason.CONDITION)
                    && reason.parents().stream()
                            .map(ends::get)
                            .allMatch(end -> end.countsAsSuccess() || end.isNotNeeded());
        }
    }

    private final List<Need> needs;
    private final Map<JobName, Position> positions;
    private final SortedMap<JobName, ParentEnd> ends;

    /**
     * @param positions of all parents
     * @param ended the ends of those that have {@link Position#ENDED}
     */
    public JoinRule(List<Need> needs, Map<JobName, Position> positions, Map<JobName, ParentEnd> ended) {
        this.needs = needs;
        this.positions = positions;
        this.ends = new TreeMap<>(ended);
    }

    /** The rule for a job that takes all ends from other chain runs. */
    public static JoinRule elsewhere(List<Need> needs, Map<JobName, ParentEnd> ends) {
        Map<JobName, ParentEnd> needed = new HashMap<>(ends);
        needed.keySet().retainAll(needs.stream().map(Need::job).toList());
        return new JoinRule(needs, Map.of(), needed);
    }

    /** This rule if those of these parents that are absent may be taken from other chain runs too. */
    public JoinRule borrowing(Set<JobName> parents) {
        Map<JobName, Position> moved = new HashMap<>(positions);
        parents.forEach(parent -> moved.replace(parent, Position.ABSENT, Position.INDEPENDENT));
        return new JoinRule(needs, moved, ends);
    }

    /** This rule if the ends of these parents come from other chain runs, in place of those that they have here. */
    public JoinRule deferring(Set<JobName> parents) {
        if (parents.isEmpty()) {
            return this;
        }
        Map<JobName, Position> moved = new HashMap<>(positions);
        Map<JobName, ParentEnd> own = new HashMap<>(ends);
        parents.forEach(parent -> moved.put(parent, Position.DEFERRED));
        own.keySet().removeAll(parents);
        return new JoinRule(needs, moved, own);
    }

    /**
     * Judges {@code on} and {@code optional}. If that lets the job start, {@link BranchRule} has the last word.
     *
     * @param earlier ends of parents in other chain runs, since the job last started
     */
    public Verdict judge(Join join, Map<JobName, ParentEnd> earlier) {
        if (join == Join.ANY
                && needs.stream().anyMatch(need -> isMet(need, ends) && BranchRule.holds(need, ends.get(need.job())))) {
            return verdict(StepState.READY, "", List.of());
        }
        // Also if the condition can no longer be met: a clean-up must not start while a parent still runs.
        if (!at(Position.PENDING).isEmpty()) {
            return verdict(StepState.WAITING, StepReason.PARENTS, at(Position.PENDING));
        }
        List<JobName> cancelled = endedAs(StepState.CANCELLED);
        if (!cancelled.isEmpty()) {
            return verdict(StepState.NOT_REACHED, StepReason.CANCELLED, cancelled);
        }
        return join == Join.ANY ? noneMet() : all(earlier);
    }

    private Verdict noneMet() {
        if (!at(Position.DEFERRED).isEmpty()) {
            return verdict(StepState.DEFERRED, StepReason.PARENTS, at(Position.DEFERRED));
        }
        if (needs.stream().anyMatch(need -> isMet(need, ends))) {
            return verdict(StepState.READY, "", List.of()); // BranchRule says why the results do not fit
        }
        return ends.isEmpty() ? absent() : unmet(List.copyOf(ends.keySet()), ends, false);
    }

    private Verdict all(Map<JobName, ParentEnd> earlier) {
        if (!at(Position.ABSENT).isEmpty() || needs.isEmpty()) {
            List<JobName> against =
                    parents(need -> ends.containsKey(need.job()) && !isMet(need, ends) && !isWaived(need, ends));
            return against.isEmpty() ? absent() : unmet(against, ends, false);
        }
        List<JobName> elsewhere = parents(need -> !ends.containsKey(need.job()));
        if (ends.isEmpty()) {
            return verdict(StepState.DEFERRED, StepReason.PARENTS, elsewhere);
        }
        SortedMap<JobName, ParentEnd> known = new TreeMap<>(ends);
        elsewhere.stream().filter(earlier::containsKey).forEach(job -> known.put(job, earlier.get(job)));
        boolean spans = !elsewhere.isEmpty();
        List<JobName> missing = parents(need -> !known.containsKey(need.job()));
        if (!missing.isEmpty()) {
            return new Verdict(StepState.DEFERRED, new StepReason(StepReason.PARENTS, missing), known, spans);
        }
        boolean noneRan = needs.stream().allMatch(need -> isWaived(need, known));
        List<JobName> unmet = parents(need -> noneRan || !(isMet(need, known) || isWaived(need, known)));
        return unmet.isEmpty()
                ? new Verdict(StepState.READY, StepReason.NONE, known, spans)
                : unmet(unmet, known, spans);
    }

    private Verdict absent() {
        return verdict(StepState.NOT_REACHED, StepReason.NOT_IN_CHAIN_RUN, at(Position.ABSENT));
    }

    /** After a parent whose outcome is unknown, an older leader may have started the job. */
    private Verdict unmet(List<JobName> parents, SortedMap<JobName, ParentEnd> known, boolean spans) {
        StepState state = endedAs(StepState.UNKNOWN).isEmpty() ? StepState.NOT_REACHED : StepState.UNKNOWN;
        return new Verdict(state, new StepReason(StepReason.CONDITION, parents), known, spans);
    }

    private Verdict verdict(StepState state, String reason, List<JobName> parents) {
        return new Verdict(state, new StepReason(reason, parents), ends, false);
    }

    private static boolean isMet(Need need, Map<JobName, ParentEnd> known) {
        return known.containsKey(need.job()) && BranchRule.isJudged(need, known.get(need.job()));
    }

    private static boolean isWaived(Need need, Map<JobName, ParentEnd> known) {
        return need.optional()
                && known.containsKey(need.job())
                && known.get(need.job()).isNotNeeded();
    }

    private List<JobName> endedAs(StepState state) {
        return parents(
                need -> ends.containsKey(need.job()) && ends.get(need.job()).state() == state);
    }

    public List<JobName> at(Position position) {
        return parents(need -> positions.get(need.job()) == position);
    }

    private List<JobName> parents(Predicate<Need> wanted) {
        return needs.stream().filter(wanted).map(Need::job).toList();
    }
}
