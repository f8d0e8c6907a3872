package io.dkron.core.engine;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A random pipeline without conditions, and random edits that add steps and parents to it. */
final class EditedPipeline {
    static final String FIRST = "first";

    final Map<String, Set<String>> parents = new TreeMap<>();
    final List<String> log = new ArrayList<>();

    private final Random random;
    private final RunBench runs;
    private final String joinPeriod;
    private final int otherHour;
    private int created;

    /** @param otherHour when the other first jobs are due */
    EditedPipeline(Random random, RunBench runs, int otherHour) {
        this.otherHour = otherHour;
        this.random = random;
        this.runs = runs;
        joinPeriod = random.nextBoolean() ? "" : ",'join_period':'day'";
        put(FIRST, Set.of());
        for (int i = 2 + random.nextInt(4); i > 0; i--) {
            put(newName("s"), new TreeSet<>(List.of(any(jobs()), random.nextInt(3) == 0 ? any(jobs()) : lastJob())));
        }
        if (random.nextBoolean()) {
            String follower = any(followers());
            put("second", Set.of());
            String end = random.nextBoolean() ? "second" : newName("s");
            if (!end.equals("second")) {
                put(end, Set.of("second"));
            }
            if (random.nextInt(4) > 0) {
                put(follower, with(parents.get(follower), random.nextBoolean() ? end : "second"));
            }
        }
    }

    /** Each after its parents. */
    List<String> jobs() {
        Set<String> sorted = new LinkedHashSet<>();
        while (sorted.size() < parents.size()) {
            parents.forEach((job, its) -> {
                if (sorted.containsAll(its)) {
                    sorted.add(job);
                }
            });
        }
        return List.copyOf(sorted);
    }

    List<String> children(String job) {
        return parents.keySet().stream()
                .filter(each -> parents.get(each).contains(job))
                .toList();
    }

    Set<String> below(String job) {
        Set<String> all = new TreeSet<>(children(job));
        children(job).forEach(child -> all.addAll(below(child)));
        return all;
    }

    <T> T any(List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    void edit() {
        String job = any(followers());
        switch (random.nextInt(4)) {
            case 0, 1 -> insertAbove(job);
            case 2 -> put(newName("leaf"), Set.of(job));
            default -> addParent(job);
        }
    }

    private void insertAbove(String job) {
        String parent = any(List.copyOf(parents.get(job)));
        String name = newName("ins");
        put(name, Set.of(parent));
        put(job, with(without(parents.get(job), parent), name));
    }

    private void addParent(String job) {
        List<String> others = jobs().stream()
                .filter(each -> !each.equals(job) && !below(job).contains(each))
                .toList();
        String parent = random.nextBoolean() ? any(others) : newName("root");
        if (!parents.containsKey(parent)) {
            put(parent, Set.of());
        }
        put(job, with(parents.get(job), parent));
    }

    private void put(String job, Set<String> needs) {
        parents.put(job, needs);
        log.add(job + needs);
        runs.save(
                job,
                needs.isEmpty()
                        ? PipelineBench.daily(job.equals(FIRST) ? 2 : otherHour)
                        : needs.stream()
                                        .map(parent -> "{'job':'" + parent + "'}")
                                        .collect(Collectors.joining(",", "'needs':[", "]"))
                                + (needs.size() > 1 ? joinPeriod : ""));
    }

    private List<String> followers() {
        return jobs().stream().filter(job -> !parents.get(job).isEmpty()).toList();
    }

    private String lastJob() {
        return jobs().get(parents.size() - 1);
    }

    private String newName(String prefix) {
        created++;
        return prefix + created;
    }

    private static Set<String> with(Set<String> jobs, String job) {
        Set<String> all = new TreeSet<>(jobs);
        all.add(job);
        return all;
    }

    private static Set<String> without(Set<String> jobs, String job) {
        Set<String> rest = new TreeSet<>(jobs);
        rest.remove(job);
        return rest;
    }
}
