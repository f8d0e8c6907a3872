package io.dkron.core.engine.firing;

import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Starts the jobs that follow another one, after a group of that one has ended in success. */
public final class DependentStarter {
    private final Jobs jobs;
    private final Writes writes;
    private final RunAdmission admission;

    public DependentStarter(Jobs jobs, Writes writes, RunAdmission admission) {
        this.jobs = jobs;
        this.writes = writes;
        this.admission = admission;
    }

    /** Starts all dependents of the group's job, unless one of the group's executions was cancelled. */
    public void follow(JobEntry parent, RunGroup group, Instant now) {
        if (!group.cancelled()) {
            follow(new RemainingWork.Follow(parent.name(), parent.state().uid(), group.number(), ""), now);
        }
    }

    /** Starts the dependents that are left, each in a part of its own. */
    public void follow(RemainingWork.Follow work, Instant now) {
        RemainingWork.Follow left = work;
        for (JobName name : List.copyOf(jobs.childrenOf(work.job()))) {
            Optional<JobEntry> child = jobs.find(name).filter(c -> name.value().compareTo(work.after()) > 0);
            if (child.isPresent()) {
                RemainingWork.Follow before = left;
                writes.part(() -> before);
                left = new RemainingWork.Follow(work.job(), work.uid(), work.group(), name.value());
                PendingRun run = PendingRun.dependent(child.get().job(), work.uid(), work.group(), now);
                writes.within(List.of(left), () -> admission.submit(child.get(), run, now));
            }
        }
    }
}
