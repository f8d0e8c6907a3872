package io.dkron.core.job;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The parents of jobs that are saved together, and of the stored jobs. If several members have the same name, the last
 * one counts. Runs in linear time and without recursion, however long the chains are. Immutable.
 */
public final class Lineage {
    private static final int MOST_NAMED = 20;

    /** Cycles can overlap, so that describing all of them would take quadratic time. */
    private static final int MOST_CYCLES = 1_000;

    private final List<Member> members;
    private final Map<JobName, Member> byName;
    private final Function<JobName, List<JobName>> stored;

    /** A job and its parents. */
    public record Member(JobName name, List<JobName> parents) {
        public static Member of(JobDefinition job) {
            return new Member(job.name(), job.parents());
        }
    }

    /**
     * @param members the jobs to save, in their order
     * @param stored the parents of a stored job; empty if there is no such job
     */
    public Lineage(List<Member> members, Function<JobName, List<JobName>> stored) {
        this.members = List.copyOf(members);
        this.stored = stored;
        byName = new HashMap<>();
        members.forEach(m -> byName.put(m.name(), m));
    }

    /** A cycle of parents, from one job's point of view. */
    public record Cycle(JobName parent, String text) {}

    /** Whether a member has this name. */
    public boolean contains(JobName name) {
        return byName.containsKey(name);
    }

    private List<JobName> parents(JobName name) {
        Member member = byName.get(name);
        return member == null ? stored.apply(name) : member.parents();
    }

    private List<JobName> names() {
        return members.stream().map(Member::name).toList();
    }

    /**
     * Members that are their own ancestors, each with a cycle as text: {@code a -> b -> a}. Where cycles overlap, some of
     * their members may be left out.
     */
    public Map<JobName, Cycle> cycles() {
        Map<JobName, Cycle> cycles = new HashMap<>();
        int[] found = {0};
        search(names(), this::parents, cycle -> {
            if (found[0]++ < MOST_CYCLES) {
                for (int from = 0; from < cycle.size(); from++) {
                    if (contains(cycle.get(from)) && !cycles.containsKey(cycle.get(from))) {
                        cycles.put(cycle.get(from), describe(cycle, from));
                    }
                }
            }
        });
        return cycles;
    }

    private static Cycle describe(List<JobName> cycle, int from) {
        int size = cycle.size();
        String named = IntStream.range(from, from + Math.min(size, MOST_NAMED))
                .mapToObj(i -> cycle.get(i % size).value())
                .collect(Collectors.joining(" -> "));
        return new Cycle(
                cycle.get((from + 1) % size), named + (size > MOST_NAMED ? " -> …" : "") + " -> " + cycle.get(from));
    }

    /** A cycle of parents that contains this job; empty if there is none. */
    public static Optional<Cycle> cycle(JobName start, Function<JobName, List<JobName>> parents) {
        List<Cycle> found = new ArrayList<>();
        search(List.of(start), parents, cycle -> {
            if (found.isEmpty() && cycle.get(0).equals(start)) {
                found.add(describe(cycle, 0));
            }
        });
        return found.stream().findFirst();
    }

    /**
     * The indexes of the members, ordered so that parents come before their dependents. Otherwise the order stays;
     * members of the same name are kept together. There must be no {@link #cycles}.
     */
    public int[] parentsFirst() {
        Map<JobName, List<Integer>> places = new HashMap<>();
        for (int i = 0; i < members.size(); i++) {
            places.computeIfAbsent(members.get(i).name(), n -> new ArrayList<>(1))
                    .add(i);
        }
        return reachable(names(), this::parents).stream()
                .flatMap(name -> places.getOrDefault(name, List.of()).stream())
                .mapToInt(Integer::intValue)
                .toArray();
    }

    /** These jobs and all that {@code next} leads to, each after those that it leads to. Cycles do no harm. */
    public static <T> Set<T> reachable(Collection<T> starts, Function<T, ? extends Collection<T>> next) {
        return search(starts, next, cycle -> {});
    }

    /** A depth-first search that returns the jobs in post-order, and shows each cycle that it closes as a view of its path. */
    private static <T> Set<T> search(
            Collection<T> starts, Function<T, ? extends Collection<T>> next, Consumer<List<T>> cycles) {
        Set<T> done = new LinkedHashSet<>();
        List<T> path = new ArrayList<>();
        Map<T, Integer> depths = new HashMap<>();
        List<Iterator<T>> left = new ArrayList<>(List.of(starts.iterator()));
        while (left.size() > 1 || left.get(0).hasNext()) {
            Iterator<T> edges = left.get(left.size() - 1);
            if (!edges.hasNext()) {
                left.remove(left.size() - 1);
                T finished = path.remove(path.size() - 1);
                depths.remove(finished);
                done.add(finished);
                continue;
            }
            T job = edges.next();
            if (depths.containsKey(job)) {
                cycles.accept(path.subList(depths.get(job), path.size()));
            } else if (!done.contains(job)) {
                depths.put(job, path.size());
                path.add(job);
                left.add(next.apply(job).iterator());
            }
        }
        return done;
    }
}
