package io.dkron.core.engine.notice;

import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobWatch;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Notes in a job's record, in the present step, what its expectations depend on. {@link Alerts} looks at it next. */
public record RunWatch(Jobs jobs, Writes writes) {
    /** Call before the firing is decided: its dependents are written in steps of their own. */
    public void firing(JobEntry entry, Instant due) {
        Deque<JobName> below =
                new ArrayDeque<>(entry.definition().parent().isEmpty() ? jobs.childrenOf(entry.name()) : List.of());
        while (!below.isEmpty()) {
            JobEntry dependent = jobs.find(below.remove()).orElseThrow();
            if (!dependent.definition().disabled()) {
                if (change(dependent, due, rules -> rules.owed(due))) {
                    writes.endStep();
                }
                below.addAll(jobs.childrenOf(dependent.name()));
            }
        }
        due(entry, due);
    }

    public void due(JobEntry entry, Instant due) {
        change(entry, due, rules -> rules.due(due));
    }

    /** A node has taken the execution, or reports its end. */
    public void started(JobEntry entry, Execution run, Instant now) {
        change(entry, now, rules -> rules.started(run));
    }

    public void settled(JobEntry entry, RunGroup group, Instant now) {
        change(entry, now, rules -> rules.settled(group));
    }

    /** The job is suspended: it need not start, nor meet a deadline up to this instant. */
    public void excuse(JobEntry entry, Instant through) {
        JobWatch watch = entry.state().watch();
        set(entry, watch.awaiting(Optional.empty()).owing(watch.owed().filter(through::isBefore)));
    }

    /**
     * A run of the job was missed as suspended, so no success is expected of it or of the jobs that would have followed.
     * Call it last: those are written in parts of their own.
     */
    public void excuseChain(JobEntry first) {
        Deque<JobEntry> left = new ArrayDeque<>(List.of(first));
        Set<JobName> met = new HashSet<>();
        while (!left.isEmpty()) {
            JobEntry entry = left.remove();
            if (met.add(entry.name())) {
                JobWatch watch = entry.state().watch();
                if (set(entry, watch.awaiting(Optional.empty()).owing(Optional.empty()))) {
                    writes.part();
                }
                jobs.childrenOf(entry.name()).forEach(child -> jobs.find(child).ifPresent(left::add));
            }
        }
    }

    private boolean change(JobEntry entry, Instant now, Function<WatchRules, JobWatch> rule) {
        if (!entry.definition().expect().any() || entry.definition().disabled()) {
            return false;
        }
        jobs.lookAgain(entry);
        return set(entry, rule.apply(new WatchRules(entry, now)));
    }

    /** @return whether that is a change */
    public boolean set(JobEntry entry, JobWatch watch) {
        boolean changed = !watch.equals(entry.state().watch());
        if (changed) {
            entry.set(entry.state().with().watch(watch));
            writes.put(entry.job());
        }
        return changed;
    }
}
