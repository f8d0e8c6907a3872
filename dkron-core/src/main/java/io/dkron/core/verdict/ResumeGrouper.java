package io.dkron.core.verdict;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Groups the resumes of a repair that lead to the same run of a job. A join waits only for resumes that have begun, so it would
 * run once for each that starts after the others have ended. A disjoint-set forest, for one use.
 */
final class ResumeGrouper {
    /** Bounds the message to the leader. A period with more keeps its join waiting by the runs of its first group. */
    private static final int MAX_GROUP = 100;

    private final Map<Verdict, Verdict> towardsRoot = new HashMap<>();

    /** The follower's job runs after that of the parent. */
    void link(Verdict follower, Verdict parent) {
        Verdict own = rootOf(follower);
        Verdict other = rootOf(parent);
        if (!own.equals(other)) {
            towardsRoot.put(own, other);
        }
    }

    private Verdict rootOf(Verdict verdict) {
        Verdict root = verdict;
        while (towardsRoot.containsKey(root)) {
            root = towardsRoot.get(root);
        }
        return root;
    }

    /** Oldest instant first. */
    List<List<RepairPlan.Resume>> group(Collection<RepairPlan.Resume> resumes) {
        resumes.forEach(resume -> resume.verdicts().forEach(verdict -> link(verdict, firstOf(resume))));
        Map<Verdict, List<RepairPlan.Resume>> groups = new LinkedHashMap<>();
        resumes.stream()
                .sorted(Comparator.comparing(resume -> firstOf(resume).at()))
                .forEach(resume -> groups.computeIfAbsent(rootOf(firstOf(resume)), any -> new ArrayList<>())
                        .add(resume));
        return groups.values().stream().flatMap(ResumeGrouper::bounded).toList();
    }

    private static Verdict firstOf(RepairPlan.Resume resume) {
        return resume.verdicts().get(0);
    }

    private static Stream<List<RepairPlan.Resume>> bounded(List<RepairPlan.Resume> group) {
        return IntStream.iterate(0, from -> from < group.size(), from -> from + MAX_GROUP)
                .mapToObj(from -> group.subList(from, Math.min(group.size(), from + MAX_GROUP)));
    }
}
