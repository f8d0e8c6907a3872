package io.dkron.core.backfill;

import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides what a job's earlier backfills leave for a new one. Pure.
 *
 * @param plans by the id of a backfill
 */
public record BackfillHistory(List<Backfill> earlier, Function<String, Optional<BackfillPlan>> plans) {
    public static BackfillHistory of(
            Job job, Collection<Backfill> all, Function<String, Optional<BackfillPlan>> plans) {
        return new BackfillHistory(
                all.stream()
                        .filter(backfill -> backfill.jobUid().equals(job.state().uid()))
                        .toList(),
                plans);
    }

    /** @param zone of the job */
    public Validated<BackfillPlan> plan(BackfillDraft draft, BackfillRequest request, ZoneId zone) {
        Validated<BackfillPlan> selected = select(draft, request, zone);
        return selected.problems().isEmpty()
                ? new Problems().orValue(() -> selected.orThrow().without(draft.covered().stream()))
                : selected;
    }

    private Validated<BackfillPlan> select(BackfillDraft draft, BackfillRequest request, ZoneId zone) {
        Problems problems = new Problems();
        problems.addAll(draft.problems());
        if (problems.isEmpty() && request.only() == BackfillRequest.Only.FAILED) {
            return failed(request, draft.params().orThrow(), zone);
        }
        return problems.orValue(() -> draft.plan()
                .orThrow()
                .without(
                        request.only() == BackfillRequest.Only.MISSED
                                ? earlier.stream()
                                        .filter(other ->
                                                hasParams(other, draft.params().orThrow()))
                                        .flatMap(this::covered)
                                : Stream.empty()));
    }

    /**
     * The failed instants of this backfill that a later one with the same settings has run with success. For a retry, also
     * those that a resume has repaired in the backfill that it repeated.
     */
    public List<Instant> madeUp(Backfill backfill) {
        Set<Instant> left = new HashSet<>(backfill.cursor().failed());
        earlier.stream()
                .filter(other -> !left.isEmpty() && repeats(other, backfill))
                .limit(Backfill.MAX_FAILURES) // each costs a read of the store
                .forEach(later -> plans.apply(later.id()).stream()
                        .flatMap(later::succeeded)
                        .forEach(left::remove));
        if (!left.isEmpty() && backfill.request().only() == BackfillRequest.Only.FAILED) {
            List<Backfill> repeated = earlier.stream()
                    .filter(other -> repeats(backfill, other))
                    .sorted(Comparator.comparing(Backfill::createdAt))
                    .toList();
            Stream<Backfill> newest = repeated.stream().skip(Math.max(0, repeated.size() - Backfill.MAX_FAILURES));
            left.retainAll(stillFailed(
                    Stream.concat(newest, Stream.of(backfill)).toList(),
                    its -> its.cursor().failed()));
        }
        return backfill.cursor().failed().stream()
                .filter(at -> !left.contains(at))
                .toList();
    }

    private static boolean repeats(Backfill later, Backfill first) {
        return later.createdAt().isAfter(first.createdAt())
                && later.request().chain() == first.request().chain()
                && later.params().entrySet().containsAll(first.params().entrySet());
    }

    private static boolean hasParams(Backfill backfill, Map<String, String> params) {
        return backfill.params().entrySet().stream()
                .allMatch(
                        its -> params.getOrDefault(its.getKey(), its.getValue()).equals(its.getValue()));
    }

    private Stream<Instant> covered(Backfill backfill) {
        return plans.apply(backfill.id()).stream().flatMap(backfill::covered);
    }

    /** A run with other parameters, or without the followers, would not repeat what failed. */
    private Validated<BackfillPlan> failed(BackfillRequest request, Map<String, String> params, ZoneId zone) {
        Function<Backfill, List<Instant>> failures = backfill -> {
            ZoneId own = backfill.cursor().failed().isEmpty()
                    ? zone
                    : namingOf(backfill).map(WorkUnit::zone).orElse(zone);
            return backfill.cursor().failed().stream()
                    .filter(at -> !at.isBefore(request.start(own)) && !at.isAfter(request.end(own)))
                    .toList();
        };
        Predicate<Backfill> alike =
                backfill -> backfill.request().chain() == request.chain() && hasParams(backfill, params);
        Set<Instant> left = stillFailed(
                earlier.stream()
                        .filter(alike)
                        .sorted(Comparator.comparing(Backfill::createdAt))
                        .toList(),
                failures);
        List<Backfill> failing = earlier.stream()
                .filter(backfill -> !failures.apply(backfill).isEmpty())
                .toList();
        List<WorkUnit> namings = failing.stream()
                .filter(backfill -> alike.test(backfill)
                        && failures.apply(backfill).stream().anyMatch(left::contains))
                .map(backfill -> namingOf(backfill).orElseGet(() -> WorkUnit.of(Instant.EPOCH, zone, false)))
                .toList();
        Optional<WorkUnit> earlierZone =
                namings.stream().filter(unit -> !unit.hasZone(zone)).findFirst();
        return new Problems()
                .unless(
                        namings.stream()
                                .allMatch(unit -> unit.hasZone(namings.get(0).zone())),
                        "only",
                        "finds failed instants from before and after a change of the time zone; repair those days instead")
                .unless(
                        failing.isEmpty() || failing.stream().anyMatch(alike),
                        "only",
                        "finds failed instants only in backfills with other params or another chain; give the same ones")
                .unless(
                        left.size() <= BackfillPlan.MAX_INSTANTS,
                        "to",
                        "gives more than " + BackfillPlan.MAX_INSTANTS + " failed instants; choose a shorter time")
                .orValue(
                        () -> earlierZone.map(BackfillPlan.of(left)::namedLike).orElseGet(() -> BackfillPlan.of(left)));
    }

    private Optional<WorkUnit> namingOf(Backfill backfill) {
        return plans.apply(backfill.id()).flatMap(BackfillPlan::naming);
    }

    /** What is left of the failures of these backfills, oldest first, after each has run its instants. */
    private Set<Instant> stillFailed(List<Backfill> inOrder, Function<Backfill, List<Instant>> failures) {
        Set<Instant> left = new TreeSet<>();
        for (int i = 0; i < inOrder.size(); i++) {
            Backfill backfill = inOrder.get(i);
            Set<Instant> failed = new HashSet<>(failures.apply(backfill));
            // A retry only runs what had failed. If that is no failure any more, a resume has repaired it since.
            if (backfill.request().only() == BackfillRequest.Only.FAILED && !left.containsAll(failed)) {
                inOrder.subList(0, i).stream()
                        .flatMap(this::covered)
                        .filter(at -> !left.contains(at))
                        .forEach(failed::remove);
            }
            if (!left.isEmpty()) {
                covered(backfill).forEach(left::remove);
            }
            left.addAll(failed);
        }
        return left;
    }
}
