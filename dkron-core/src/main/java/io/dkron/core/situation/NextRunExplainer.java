package io.dkron.core.situation;

import io.dkron.core.job.Jitter;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.Timetable;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.schedule.Manual;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Says when a job will really run: its {@code next} ignores suspensions, a quarantine and its jitter. For one request. */
public final class NextRunExplainer {
    private final JobFacts facts;
    private final TimeFormatter times;
    private final OutcomeExplainer outcomes;
    private final AncestorFold<Job> inactive;

    public NextRunExplainer(JobFacts facts) {
        this(facts, new TimeFormatter(facts));
    }

    NextRunExplainer(JobFacts facts, TimeFormatter times) {
        this.facts = facts;
        this.times = times;
        outcomes = new OutcomeExplainer(facts, times);
        inactive = new AncestorFold<>(
                facts,
                facts::requiredParents,
                job -> stop(job).filter(any -> facts.isVisible(job.name())).map(any -> job),
                (nearest, other) -> nearest);
    }

    /** The first instant of its schedule that nothing known will stop. */
    public Optional<Instant> firing(Job job) {
        List<Suspension> suspensions = facts.suspensionsOf(job);
        if (facts.quarantineOf(job).isPresent()
                || suspensions.stream().anyMatch(each -> each.window().until().isEmpty())) {
            return Optional.empty();
        }
        Instant end = suspensions.stream()
                .flatMap(each -> each.window().until().stream())
                .max(Comparator.naturalOrder())
                .orElse(Instant.MIN);
        return job.state()
                .next()
                .flatMap(next -> next.isAfter(end)
                        ? Optional.of(next)
                        : facts.timetable(job).nextFiring(job.definition(), end));
    }

    List<Instant> upcoming(Job job, int count) {
        Timetable timetable = facts.timetable(job);
        List<Instant> runs = new ArrayList<>();
        for (Optional<Instant> next = firing(job); next.isPresent(); ) {
            runs.add(next.get().plus(Jitter.delay(job.definition())));
            boolean more = runs.size() < count
                    && !timetable.followsRuns()
                    && facts.inTime().getAsBoolean(); // calendars can make each search take long
            next = more ? timetable.nextFiring(job.definition(), next.get()) : Optional.empty();
        }
        return runs;
    }

    String message(Job job, Optional<Instant> next) {
        String label = job.definition().takesTasks() ? "Next run apart from tasks: " : "Next run: ";
        return next.map(at -> label + times.format(job, at) + proviso(job) + ".")
                .or(() -> stop(job).map(state -> "It does not run by itself while it is " + state.text() + "."))
                .orElseGet(() -> trigger(job));
    }

    private Optional<SituationState> stop(Job job) {
        return outcomes.ofQuarantine(job)
                .or(() -> outcomes.ofInactivity(job).stream().findFirst())
                .map(SituationReason::state);
    }

    private String proviso(Job job) {
        JobDefinition definition = job.definition();
        if (definition.runsOnNodes()
                && facts.nodes().apply(definition).values().stream().allMatch(Optional::isPresent)) {
            return ", but at present no node can take it";
        }
        return definition.isExclusive() && !job.state().live().isEmpty()
                ? ", if the earlier run has ended by then"
                : "";
    }

    private String trigger(Job job) {
        JobDefinition definition = job.definition();
        boolean hook = definition.isSet(JobFields.HOOK);
        if (definition.hasParents()) {
            return "It runs after " + (JobFacts.hasAlternatives(job) ? "any of " : "")
                    + facts.names(definition.parents())
                    + (definition.needs().stream().allMatch(need -> need.on().isMetBySuccess())
                            ? ""
                            : ", if its conditions are met")
                    + (hook ? ", and when its webhook is called" : "")
                    + inactive.above(job.name())
                            .map(above -> ", but " + above.name() + " is "
                                    + stop(above).orElseThrow().text())
                            .orElse("")
                    + ".";
        } else if (facts.timetable(job).followsRuns()) {
            return "Its next run is scheduled when the present one ends.";
        } else if (definition.takesTasks()) {
            return "It runs when one of its tasks is due" + (hook ? ", and when its webhook is called." : ".");
        } else if (hook) {
            return "It runs when its webhook is called.";
        }
        return JobFacts.SCHEDULES.plain(definition, job.state().anchor()).schedule() instanceof Manual
                ? "It runs only when started by hand."
                : "Its schedule has no further run.";
    }
}
