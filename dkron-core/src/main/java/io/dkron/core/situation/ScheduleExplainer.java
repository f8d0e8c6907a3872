package io.dkron.core.situation;

import static io.dkron.core.situation.SituationState.DISABLED;
import static io.dkron.core.situation.SituationState.EXCLUDED;
import static io.dkron.core.situation.SituationState.EXPIRED;
import static io.dkron.core.situation.SituationState.NOT_SCHEDULED;
import static io.dkron.core.situation.SituationState.RETIRED;

import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.history.Revision;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.schedule.BoundSchedule;
import io.dkron.core.schedule.DayRules;
import io.dkron.core.schedule.Every;
import io.dkron.core.schedule.PinnedRun;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Says whether a job was meant to run at an instant, by the definition that it had then. */
record ScheduleExplainer(JobFacts facts, TimeFormatter times, JobArchive archive) {

    /** The job as it was; empty if it did not exist, or that is not recorded. */
    Optional<Job> asOf(Job job, Instant at) {
        return archive.revision(job.name(), at)
                // Without the record of its change, a definition is known to apply only since its schedule was saved.
                .filter(revision ->
                        revision.made().isPresent() || !at.isBefore(job.state().anchor()))
                .flatMap(Revision::job)
                .map(then -> new Job(then.definition(), job.state()));
    }

    /** The first instant of its schedule from then on, whether or not a calendar excludes it. */
    Optional<Instant> firstFrom(Job then, Instant from) {
        Instant before = from.minusNanos(1);
        return Stream.of(plain(then).next(before), facts.timetable(then).next(before))
                .flatMap(Optional::stream)
                .min(Comparator.naturalOrder());
    }

    private static BoundSchedule plain(Job job) {
        return JobFacts.SCHEDULES.plain(job.definition(), job.state().anchor());
    }

    /** Why no run was due; empty if one was, or may have been. */
    Optional<SituationReason> whyNotDue(Job then, Instant at) {
        JobDefinition job = then.definition();
        String head = "No run for " + times.format(then, at) + ": ";
        if (job.disabledOrRetired()) {
            SituationState state = job.disabled() ? DISABLED : RETIRED;
            return Optional.of(new SituationReason(
                    state, head + "the job " + (at.isAfter(facts.now()) ? "is " : "was ") + state.text() + "."));
        } else if (job.expiresAt().filter(at::isAfter).isPresent()) {
            return Optional.of(new SituationReason(EXPIRED, head + "that is after the job's expires_at."));
        } else if (job.startsAt().filter(at::isBefore).isPresent()) {
            return Optional.of(
                    new SituationReason(NOT_SCHEDULED, "starts-at", head + "that is before the job's starts_at."));
        }
        boolean phaseUnknown = plain(then).schedule() instanceof Every
                && !at.isAfter(then.state().anchor());
        if (job.hasParents()
                || phaseUnknown
                || facts.timetable(then).next(at.minusNanos(1)).equals(Optional.of(at))) {
            return Optional.empty();
        }
        if (plain(then).next(at.minusNanos(1)).equals(Optional.of(at))) {
            return Optional.of(excluded(then, at, head, calendar -> archive.calendarChangedSince(calendar, at)));
        }
        return Optional.of(new SituationReason(
                NOT_SCHEDULED,
                "No run was scheduled for " + times.format(then, at) + "."
                        + firstFrom(then, at)
                                .map(next ->
                                        " The schedule's next time after that is " + times.format(then, next) + ".")
                                .orElse("")));
    }

    /** The first instant since the job's last verdict, if that is past and the job's rules for days left it out. */
    Optional<SituationReason> ofExclusion(Job job) {
        JobDefinition definition = job.definition();
        if (definition.days().equals(DayRules.NONE) || definition.hasParents() || definition.disabledOrRetired()) {
            return Optional.empty();
        }
        Instant since = Stream.of(Optional.of(job.state().anchor()), job.state().lastDue(), definition.startsAt())
                .flatMap(Optional::stream)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        Predicate<Instant> past = at -> at.isBefore(facts.now())
                && definition.expiresAt().filter(at::isAfter).isEmpty();
        return plain(job)
                .next(since)
                .filter(past)
                .filter(at -> !facts.timetable(job).next(at.minusNanos(1)).equals(Optional.of(at)))
                .map(at -> {
                    String later = plain(job).next(at).filter(past).isPresent() ? ", and none since" : "";
                    return excluded(job, at, "No run for " + times.format(job, at) + later + ": ", any -> false)
                            .with("since", at);
                });
    }

    /** @param changed whether a calendar is known to have changed since */
    private SituationReason excluded(Job then, Instant at, String head, Predicate<String> changed) {
        Optional<PinnedRun> pinned = then.state().pinned().stream()
                .filter(pin -> pin.scheduled().equals(at))
                .findFirst();
        if (pinned.isPresent()) {
            String outcome = pinned.get()
                    .runsAt()
                    .map(run -> "its run was moved to " + times.format(then, run))
                    .orElse("it was skipped");
            return new SituationReason(
                    EXCLUDED, "calendar", head + outcome + ", and the job's calendars have changed.");
        }
        DayRules rules = then.definition().days();
        List<String> calendars = ScheduleTimetables.onDays(then.definition(), plain(then), facts.calendars())
                .excludedBy(at);
        if (calendars.isEmpty()) {
            return new SituationReason(
                    EXCLUDED,
                    "every-weeks",
                    head + "the job runs every " + rules.everyWeeks() + " weeks, and not in that one.");
        }
        String calendar = calendars.get(0);
        String moved = rules.onExcluded() == DayRules.OnExcluded.SKIP
                ? ""
                : " The run moves to the nearest free day " + rules.onExcluded().text() + " it.";
        String doubt = changed.test(calendar) ? " The calendar has been changed since, and may have differed." : "";
        return new SituationReason(
                        EXCLUDED,
                        "calendar",
                        head
                                + (rules.exclude().contains(calendar)
                                        ? "calendar " + calendar + " excludes it."
                                        : "it is outside calendar " + MessageText.list(calendars) + ".")
                                + moved
                                + doubt)
                .with("calendar", calendar);
    }
}
