package io.dkron.core.engine.run;

import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.FormerSchedule;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.outcome.OutcomeEntry;
import io.dkron.core.outcome.ScheduleChange;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Stores what an edit of a job's schedule, zone or calendars would hide: the instants and dates of its missed firings. */
public record ScheduleChangeRecorder(Jobs jobs, Writes writes) {
    /** As many as a job keeps undone units. */
    private static final int MAX_MISSED = 1_000;

    /** Of a job's edits. Periods and rounds before those are joined by today's schedule. */
    private static final int MAX_FORMER_SCHEDULES = 10;

    /** Call it while the job still has its old definition, and write the job afterwards. @param passedOver the day that the edit itself misses */
    public void beforeEdit(JobEntry entry, JobDefinition saved, Optional<WorkUnit> passedOver, Instant now) {
        JobDefinition old = entry.definition();
        if (!old.schedule().equals(saved.schedule())
                || !old.timezone().equals(saved.timezone())
                || !old.days().equals(saved.days())
                || !old.startsAt().equals(saved.startsAt())
                || !old.expiresAt().equals(saved.expiresAt())) {
            record(entry, entry, passedOver, now);
        }
        if ((!old.schedule().equals(saved.schedule()) || !old.timezone().equals(saved.timezone()))
                && !old.hasParents()
                && entry.state().lastDue().isPresent()
                && !jobs.quarantine().contains(entry.name())
                && (old.isHead() || isAboveJoinOfInstants(entry))) {
            List<FormerSchedule> former = new ArrayList<>(entry.state().formerSchedules());
            former.add(FormerSchedule.of(entry.job(), now));
            entry.set(entry.state()
                    .with()
                    .formerSchedules(former.subList(Math.max(0, former.size() - MAX_FORMER_SCHEDULES), former.size())));
        }
        if (!old.timezone().equals(saved.timezone())) {
            // A run for another date may now have the instant of a miss, which then looks made up.
            JobHealth.lastMiss(entry.state())
                    .ifPresent(miss -> entry.set(entry.state().with().lastUndone(miss.last())));
        }
    }

    private boolean isAboveJoinOfInstants(JobEntry root) {
        return Lineage.reachable(List.of(root.name()), jobs::childrenOf).stream()
                .anyMatch(job -> jobs.find(job)
                                .filter(entry -> entry.definition().isSet(JobFields.JOIN_PERIOD))
                                .isPresent()
                        || (jobs.parentsOf(job).size() > 1
                                && jobs.graph().roots(job).size() > 1));
    }

    /** Call it while the job's timetable is still the old one. */
    public void record(JobEntry entry, Instant now) {
        record(entry, entry, Optional.empty(), now);
    }

    /** @param keeper the job that has the schedule from now on */
    public void record(JobEntry entry, JobEntry keeper, Optional<WorkUnit> passedOver, Instant now) {
        if (entry.definition().hasParents()
                || (entry.state().lastDue().isEmpty() && entry.state().lastNumber() == 0)
                || jobs.quarantine().contains(entry.name())) {
            return;
        }
        PipelineGraph graph = jobs.graph();
        Job job = entry.job();
        ZoneId zone = entry.timetable().zone();
        List<MissedFirings> newestFirst = new ArrayList<>(entry.state().missed());
        Collections.reverse(newestFirst);
        List<WorkUnit> missed = new ArrayList<>(passedOver.stream().toList());
        for (MissedFirings miss : newestFirst) {
            if (miss.isScheduled() && miss.worksFor().isEmpty() && !miss.madeUp()) {
                Stream.iterate(
                                graph.next(job, miss.first().minusNanos(1)),
                                at -> at.filter(due -> !due.isAfter(miss.last()))
                                        .isPresent(),
                                at -> graph.next(job, at.orElseThrow()))
                        .limit(MAX_MISSED - missed.size())
                        .map(Optional::orElseThrow)
                        .forEach(at -> missed.add(WorkUnit.of(at, zone, graph.isOnlyOfDay(job, at))));
            }
        }
        boolean daily =
                graph.next(job, now).filter(at -> graph.isOnlyOfDay(job, at)).isPresent();
        ScheduleChange change = new ScheduleChange(keeper.name(), now, WorkUnit.of(now, zone, daily), missed);
        writes.put(StoredKinds.OUTCOMES, OutcomeEntry.prefixOf(keeper.state().uid()) + change.key(), change);
    }
}
