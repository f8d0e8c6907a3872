package io.dkron.core.engine.placement;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.Place;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;

/** Chooses among members that can all take a job: those with room first, then as the job's {@code place} says. */
final class NodeRanking {
    private final NodeSlots slots;
    private final RandomGenerator random;

    NodeRanking(NodeSlots slots, RandomGenerator random) {
        this.slots = slots;
        this.random = random;
    }

    /** The best {@code count} of the candidates, ordered by name. Equal ones are chosen at random. */
    List<Member> best(JobEntry entry, List<Member> candidates, int count, ToIntFunction<String> reserved) {
        JobDefinition job = entry.definition();
        Place place = job.get(JobFields.PLACE);
        if (place == Place.RANDOM && candidates.stream().allMatch(member -> slots.hasRoom(member, job, reserved))) {
            return TargetSelector.pick(candidates, count, random);
        }
        List<String> last = place == Place.SAME ? entry.state().lastNodes() : List.of();
        boolean shares = candidates.stream().allMatch(member -> member.slots() > 0);
        return candidates.stream()
                .map(member -> {
                    boolean full = !slots.hasRoom(member, job, reserved);
                    double load = place == Place.RANDOM && !full ? 0 : load(member, shares);
                    return new Rank(member, !last.contains(member.name()), full, load, random.nextInt());
                })
                .sorted(Rank.BEST_FIRST)
                .limit(count)
                .map(Rank::member)
                .sorted(Comparator.comparing(Member::name))
                .toList();
    }

    /** Shares of slots can be compared only if all candidates have slots. */
    private double load(Member member, boolean asShare) {
        double load = slots.used(member.name()) + (double) slots.waiting(member.name());
        return asShare ? load / member.slots() : load;
    }

    private record Rank(Member member, boolean moves, boolean full, double load, int lot) {
        static final Comparator<Rank> BEST_FIRST = Comparator.comparing(Rank::moves)
                .thenComparing(Rank::full)
                .thenComparingDouble(Rank::load)
                .thenComparingInt(Rank::lot);
    }
}
