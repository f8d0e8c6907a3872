package io.dkron.core.engine.job;

import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.ScheduleChangeRecorder;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobState;
import io.dkron.core.job.PipelineHead;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Moves the past of a schedule from a first job to the new head of its pipeline. Its missed days would otherwise be forgotten. */
record HistoryMover(Jobs jobs, Writes writes) {
    /** Call it while the job still has its old definition, and write the job afterwards. */
    void beforeEdit(JobEntry entry, JobDefinition saved, Instant now) {
        if (!entry.definition().hasParents() && saved.hasParents()) {
            PipelineHead.of(entry.definition(), jobs.graph().jobs())
                    .filter(head -> !head.definition().hasParents())
                    .flatMap(head -> jobs.find(head.name()))
                    .ifPresent(head -> move(entry, head, now));
        }
    }

    private void move(JobEntry former, JobEntry head, Instant now) {
        JobState past = former.state();
        JobState own = head.state();
        new ScheduleChangeRecorder(jobs, writes).record(former, head, Optional.empty(), now);
        JobState.Builder moved = own.with()
                .missed(Stream.concat(past.missed().stream(), own.missed().stream())
                        .toList())
                .missedCount(past.missedCount() + own.missedCount())
                .skippedCount(past.skippedCount() + own.skippedCount())
                .formerSchedules(past.formerSchedules())
                .lastDue(own.lastDue().or(past::lastDue));
        past.lastOutcome().filter(any -> own.lastOutcome().isEmpty()).ifPresent(moved::lastOutcome);
        if (former.definition().schedule().equals(head.definition().schedule())) {
            moved.anchor(past.anchor()); // an interval counts from there
        }
        jobs.change(head, head.job().with(moved.build()));
        jobs.retime(head, now);
        head.set(head.state()
                .with()
                .next(DailyEdit.of(jobs, former, head.timetable(), now)
                        .withoutRepeatedDates(head.state().next(), head::nextAfter)));
        jobs.change(head, head.job());
        former.set(past.with().missed(List.of()));
    }
}
