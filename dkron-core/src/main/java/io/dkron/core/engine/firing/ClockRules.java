package io.dkron.core.engine.firing;

import io.dkron.core.engine.TimeKeeper;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.ClockReset;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobWatch;
import io.dkron.core.job.Timetable;
import io.dkron.core.job.Timetable.Kind;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Moves the stored times of jobs and executions to a clock that was set back (protocol P17). Pure.
 *
 * <p>Only the first leadership after a step knows its size. If that one ends too early, or an older version led, a time
 * of the past that lies in the future reveals the step, and its distance is the best estimate. A record that was moved
 * has no such time, so it is never moved twice.
 *
 * @param step how far the clock is known to have gone back; zero if nothing is known
 * @param term of the present leadership
 */
public record ClockRules(Duration step, Instant now, long term) {
    /** A larger step is a correction, after which fixed hours come again. Vixie cron draws the same line. */
    public static final Duration CORRECTION = Duration.ofHours(3);

    /** Whether the job must not fire again up to its last due instant, which may lie in the future. */
    public static boolean blocks(Timetable timetable, Instant lastDue, Instant now) {
        Duration ahead = Duration.between(now, lastDue);
        return !isStep(ahead)
                || switch (timetable.kind()) {
                    case PERIOD, INTERVAL -> false;
                    case FIXED_HOURS -> ahead.compareTo(CORRECTION) <= 0;
                    case ONCE -> timetable.next(lastDue.minusNanos(1)).equals(Optional.of(lastDue));
                };
    }

    /** Smaller differences, as between the clocks of two leaders, are waited out. */
    public static boolean isStep(Duration back) {
        return back.compareTo(TimeKeeper.STEP) > 0;
    }

    /** The job's state by the new time; equal to the present one if no step concerns it. */
    public JobState adjust(JobEntry entry, Jobs jobs) {
        JobState state = entry.state();
        boolean repeats = state.lastDue().filter(due -> isStep(ahead(due))).isPresent();
        if (!isStep(step) && !repeats && !isStep(ahead(state.anchor()))) {
            // After an earlier step has cleared the last due instant, nothing else reveals a second one.
            boolean cleared = state.lastDue().isEmpty()
                    && state.clockReset().isPresent()
                    && entry.timetable().kind() == Kind.INTERVAL;
            return cleared ? repeated(entry, state.with(), false) : state;
        }
        Timetable timetable = entry.timetable();
        boolean corrected = step.compareTo(CORRECTION) > 0 && timetable.kind() != Kind.ONCE;
        boolean released =
                repeats && (corrected || !blocks(timetable, state.lastDue().orElseThrow(), now));
        Duration back = released ? back(state.lastDue().orElseThrow()) : step;
        if (timetable.kind() != Kind.ONCE) {
            back = longer(back, ahead(state.anchor()));
        }
        JobState.Builder changed = state.with();
        if (repeats || timetable.kind() == Kind.PERIOD) {
            changed.clockReset(state.lastDue()
                    .map(due -> new ClockReset(term, due))
                    .or(() -> state.clockReset().map(before -> new ClockReset(term, before.lastDue()))));
        }
        if (!isStep(back)) {
            return changed.build();
        }
        changed.watch(watch(entry, back));
        if (timetable.kind() == Kind.PERIOD) {
            return shifted(entry.job(), changed, back, jobs);
        }
        return timetable.kind() == Kind.ONCE ? changed.build() : repeated(entry, changed, released);
    }

    /** A period keeps the time that it had left. */
    private JobState shifted(Job job, JobState.Builder changed, Duration back, Jobs jobs) {
        Duration seconds = back.truncatedTo(ChronoUnit.SECONDS);
        Instant anchor = job.state().anchor().minus(seconds);
        Optional<Instant> lastDue = job.state().lastDue().map(due -> due.minus(seconds));
        Instant after = before(
                job.state().next().map(next -> next.minus(seconds)),
                lastDue.filter(now::isBefore).orElse(now));
        return changed.anchor(anchor)
                .lastDue(lastDue)
                .next(jobs.nextFiring(job.with(job.state().with().anchor(anchor).build()), after))
                .build();
    }

    /** A cron expression fires at the next matching time that is not blocked. */
    private JobState repeated(JobEntry entry, JobState.Builder changed, boolean released) {
        JobState state = entry.state();
        Instant after = before(state.next(), now);
        return changed.anchor(earlier(state.anchor(), now.truncatedTo(ChronoUnit.SECONDS)))
                .lastDue(released ? Optional.empty() : state.lastDue())
                .next(entry.nextAfter(released ? after : entry.undecidedFrom(after)))
                .build();
    }

    /** From when to look for the next firing, so that one that is due already still gets its verdict. */
    private static Instant before(Optional<Instant> next, Instant atLatest) {
        return next.map(due -> earlier(due.minusNanos(1), atLatest)).orElse(atLatest);
    }

    private JobWatch watch(JobEntry entry, Duration back) {
        JobWatch watch = entry.state().watch();
        if (watch.equals(JobWatch.NONE)) {
            return watch;
        }
        Optional<Instant> deadline =
                entry.definition().expect().deadline(now, entry.timetable().zone());
        JobWatch.Failures failures = watch.failures();
        // A deadline that is still past stays, or a success for an earlier day would close its alert.
        return watch.judging(watch.judged().isBefore(now) ? watch.judged() : Instant.EPOCH)
                .owing(watch.owed().map(owed -> earlier(owed, deadline.orElse(owed))))
                .awaiting(watch.awaited().map(due -> due.minus(back)))
                .with(
                        failures.told().equals(Instant.EPOCH)
                                ? failures
                                : new JobWatch.Failures(
                                        failures.count(), failures.told().minus(back)));
    }

    /** An execution that waits, runs or is lost, with the time that its waits and limits had left. */
    public Execution adjust(Execution execution) {
        Duration back = back(execution.finishedAt().orElse(execution.startedAt()));
        return isStep(back)
                ? execution
                        .with()
                        .startedAt(execution.startedAt().minus(back))
                        .finishedAt(execution.finishedAt().map(at -> at.minus(back)))
                        .notBefore(execution.notBefore().map(at -> at.minus(back)))
                        .build()
                : execution;
    }

    /** A time that has passed, by the new clock. */
    public Instant adjust(Instant passed) {
        Duration back = back(passed);
        return isStep(back) ? passed.minus(back) : passed;
    }

    /** How far the clock went back at least, given a time that has passed. */
    private Duration back(Instant passed) {
        return longer(step, ahead(passed));
    }

    private Duration ahead(Instant time) {
        return Duration.between(now, time);
    }

    private static Duration longer(Duration a, Duration b) {
        return a.compareTo(b) >= 0 ? a : b;
    }

    private static Instant earlier(Instant a, Instant b) {
        return a.isBefore(b) ? a : b;
    }
}
