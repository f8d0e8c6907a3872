package io.dkron.core.engine.backfill;

import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.engine.Timetable;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the instants that a backfill covers. Pure. */
public final class BackfillPlanner {
    private final Job job;
    private final Timetable timetable;
    private final Problems problems = new Problems();

    private BackfillPlanner(Job job, Timetable timetable) {
        this.job = job;
        this.timetable = timetable;
    }

    /** @param covered what earlier backfills have run with success, or are going to run; asked only for missed instants */
    public static Validated<BackfillPlan> plan(
            Job job, Timetable timetable, BackfillRequest request, Supplier<Set<Instant>> covered, Instant now) {
        return new BackfillPlanner(job, timetable).plan(request, covered, now);
    }

    private Validated<BackfillPlan> plan(BackfillRequest request, Supplier<Set<Instant>> covered, Instant now) {
        JobDefinition definition = job.definition();
        Instant from = request.start(timetable.zone());
        Instant to = request.end(timetable.zone());
        problems.unless(!to.isBefore(from), "to", "must not be before from")
                .unless(from.isBefore(now), "from", "must be in the past")
                .unless(
                        !definition.hasParents(),
                        "",
                        "This job follows another one. Backfill the first job of its chain, with chain")
                .unless(
                        !timetable.followsRuns(),
                        "",
                        "This job's schedule counts from its last run, so it has no past instants");
        TreeSet<Instant> instants = new TreeSet<>();
        if (problems.isEmpty()) {
            // From next on, instants are still the schedule's own: they get their verdict there.
            Instant last = Stream.of(
                            Optional.of(to),
                            Optional.of(now),
                            definition.expiresAt(),
                            job.state().next().map(next -> next.minusNanos(1)))
                    .flatMap(Optional::stream)
                    .min(Comparator.naturalOrder())
                    .orElseThrow();
            if (request.onlyMissed()) {
                job.state().missed().forEach(missed -> addMissed(missed, from, last, instants));
                instants.removeAll(covered.get());
            } else {
                add(later(from, definition.startsAt().orElse(from)), last, instants);
            }
        }
        return problems.orValue(() -> BackfillPlan.of(instants));
    }

    private void addMissed(MissedFirings missed, Instant from, Instant to, Set<Instant> instants) {
        Instant first = later(from, missed.first());
        Instant last = to.isBefore(missed.last()) ? to : missed.last();
        // After a rollback nobody knows whether they ran. A fraction of a second marks a skipped webhook, not a firing.
        if (last.isBefore(first)
                || missed.reason() == MissedFirings.Reason.ROLLBACK
                || missed.first().getNano() != 0
                || !problems.isEmpty()) {
            return;
        }
        Timetable.Span recorded = new Timetable.Span(missed.count(), missed.first(), missed.last());
        if (missed.count() <= 2) {
            Stream.of(missed.first(), missed.last())
                    .filter(at -> !at.isBefore(first) && !at.isAfter(last))
                    .forEach(instants::add);
        } else if (timetable
                .between(missed.first().minusNanos(1), missed.last())
                .equals(recorded)) {
            add(first, last, instants);
        } else {
            problems.add(
                    "only",
                    "cannot tell which runs were missed from " + missed.first() + " to " + missed.last()
                            + ", since the schedule has changed; backfill that time without only");
        }
    }

    private void add(Instant first, Instant last, Set<Instant> instants) {
        if (last.isBefore(first)) {
            return;
        }
        long count = timetable.between(first.minusNanos(1), last).count();
        if (instants.size() + count > BackfillPlan.MAX_INSTANTS) {
            problems.add(
                    "to",
                    "gives more than " + BackfillPlan.MAX_INSTANTS
                            + " instants, the most that a backfill may have; choose a shorter time");
            return;
        }
        Stream.iterate(timetable.next(first.minusNanos(1)), Optional::isPresent, at -> at.flatMap(timetable::next))
                .limit(count)
                .forEach(at -> instants.add(at.orElseThrow()));
    }

    private static Instant later(Instant a, Instant b) {
        return a.isAfter(b) ? a : b;
    }
}
