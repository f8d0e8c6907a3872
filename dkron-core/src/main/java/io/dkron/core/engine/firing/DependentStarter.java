package io.dkron.core.engine.firing;

import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.Timetable.Span;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.GroupStarter;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Starts the jobs that follow another one, after a group of that one has ended in success. */
public final class DependentStarter {
    private final Jobs jobs;
    private final Writes writes;
    private final GroupStarter groups;

    public DependentStarter(Jobs jobs, Writes writes, GroupStarter groups) {
        this.jobs = jobs;
        this.writes = writes;
        this.groups = groups;
    }

    /** Starts all dependents of the group's job, unless one of the group's executions was cancelled. */
    public void follow(JobEntry parent, RunGroup group, Instant now) {
        if (!group.cancelled()) {
            follow(new RemainingWork.Follow(parent.name(), parent.state().uid(), group.number(), ""), now);
        }
    }

    /** Starts the dependents that are left, each in a part of its own. */
    public void follow(RemainingWork.Follow work, Instant now) {
        String cause = "parent:" + work.uid() + ":" + work.group();
        RemainingWork.Follow left = work;
        for (JobName name : List.copyOf(jobs.childrenOf(work.job()))) {
            Optional<JobEntry> child = jobs.find(name).filter(c -> name.value().compareTo(work.after()) > 0);
            if (child.isPresent()) {
                RemainingWork.Follow before = left;
                writes.part(() -> before);
                left = new RemainingWork.Follow(work.job(), work.uid(), work.group(), name.value());
                writes.within(List.of(left), () -> start(child.get(), cause, now));
            }
        }
    }

    private void start(JobEntry child, String cause, Instant now) {
        boolean may = !child.definition().disabled()
                && child.definition().startsAt().map(s -> !now.isBefore(s)).orElse(true)
                && child.definition().expiresAt().map(e -> !now.isAfter(e)).orElse(true);
        if (!may) {
            writes.info(
                    "dependent not started: it is disabled, or outside starts_at and expires_at job=" + child.name());
        } else if (child.blocked()) {
            child.missed(new Span(1, now, now), Reason.FORBID);
            writes.put(child.job());
        } else {
            groups.start(child, Trigger.DEPENDENT, cause, Optional.empty(), now);
        }
    }
}
