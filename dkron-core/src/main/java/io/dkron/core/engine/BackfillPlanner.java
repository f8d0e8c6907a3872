package io.dkron.core.engine;

import io.dkron.core.backfill.BackfillDraft;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.job.Timetable;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import io.dkron.core.time.InputLimits;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the instants that a backfill covers. Pure, so a server can do it before it asks the engine. */
public final class BackfillPlanner {
    private final Job job;
    private final Timetable timetable;
    private final Problems problems = new Problems();

    private BackfillPlanner(Job job, Timetable timetable) {
        this.job = job;
        this.timetable = timetable;
    }

    /** What depends on the job's other backfills is left to {@link io.dkron.core.backfill.BackfillHistory}. */
    public static BackfillDraft draft(Job job, Timetable timetable, BackfillRequest request, Instant now) {
        return new BackfillDraft(
                job.version(),
                new BackfillPlanner(job, timetable).plan(request, now),
                ParameterValues.resolve(job.definition(), request.params()));
    }

    private Validated<BackfillPlan> plan(BackfillRequest request, Instant now) {
        JobDefinition definition = job.definition();
        Instant from = request.start(timetable.zone());
        Instant to = request.end(timetable.zone());
        problems.unless(!to.isBefore(from), "to", "must not be before from")
                .unless(from.isBefore(now), "from", "must be in the past")
                .unless(
                        !definition.hasParents(),
                        "",
                        "This job follows another one. Backfill the first job of its chain")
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
            if (request.only() == BackfillRequest.Only.MISSED) {
                job.state().missed().forEach(missed -> addMissed(missed, from, last, instants));

            } else if (request.only() == BackfillRequest.Only.ALL) {
                add(later(from, definition.startsAt().orElse(from)), last, instants);
            }
        }
        return problems.orValue(() -> BackfillPlan.of(instants));
    }

    private void addMissed(MissedFirings missed, Instant from, Instant to, Set<Instant> instants) {
        Instant first = later(from, missed.first());
        Instant last = to.isBefore(missed.last()) ? to : missed.last();
        // After a rollback nobody knows whether they ran.
        if (last.isBefore(first)
                || missed.reason() == MissedFirings.Reason.ROLLBACK
                || !missed.isScheduled()
                || missed.madeUp()
                || !problems.isEmpty()) {
            return;
        }

        if (missed.count() <= 2) {
            Stream.of(missed.first(), missed.last())
                    .filter(at -> at.getNano() == 0 && !at.isBefore(first) && !at.isAfter(last))
                    .forEach(instants::add);
        } else if (fitsSchedule(missed)) {
            add(first, last, instants);
        } else {
            problems.add(
                    "only",
                    "cannot tell which runs were missed from " + missed.first() + " to " + missed.last()
                            + ", since the schedule has changed; backfill that time without only");
        }
    }

    /** Older versions counted refused deliveries in the same record as firings. */
    private boolean fitsSchedule(MissedFirings missed) {
        Timetable.Span due = timetable.between(missed.first().minusNanos(1), missed.last());
        return (due.count() == missed.count()
                        || (due.count() < missed.count() && job.definition().isSet(JobFields.HOOK)))
                && (due.first().equals(missed.first()) || missed.first().getNano() != 0)
                && (due.last().equals(missed.last()) || missed.last().getNano() != 0);
    }

    /** Stops at the first instant that is too many: counting all takes seconds for a job with calendars. */
    private void add(Instant first, Instant last, Set<Instant> instants) {
        Optional<Instant> at = timetable.next(first.minusNanos(1));
        while (at.isPresent() && !at.get().isAfter(last)) {
            if (!InputLimits.isRunnable(at.get())) {
                problems.add("from", "must be " + InputLimits.RUNNABLE);
                return;
            }
            if (instants.add(at.get()) && instants.size() > BackfillPlan.MAX_INSTANTS) {
                problems.add(
                        "to",
                        "gives more than " + BackfillPlan.MAX_INSTANTS
                                + " instants, the most that a backfill may have; choose a shorter time");
                return;
            }
            at = timetable.next(at.get());
        }
    }

    private static Instant later(Instant a, Instant b) {
        return a.isAfter(b) ? a : b;
    }
}
