package io.dkron.core.engine.notice;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobWatch;
import io.dkron.core.job.Join;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Notes in a job's record, in the present step, what its expectations depend on. {@link Alerts} looks at it next. */
public record RunWatch(Jobs jobs, Writes writes) {
    /** Call before the firing is decided: its dependents are written in steps of their own. */
    public void firing(JobEntry entry, Instant due) {
        if (!entry.definition().hasParents() && !jobs.childrenOf(entry.name()).isEmpty()) {
            Function<JobName, List<JobName>> expected = parent -> expectedAfter(parent).stream()
                    .filter(child -> isPeriodDue(child, entry.name(), due))
                    .toList();
            for (JobName name : Lineage.reachable(expected.apply(entry.name()), expected)) {
                if (change(jobs.find(name).orElseThrow(), due, rules -> rules.owed(due))) {
                    writes.endStep();
                }
            }
        }
        change(entry, due, rules -> rules.due(due));
    }

    /** A job that joins by period is due only with the root's last instant in it. */
    private boolean isPeriodDue(JobName follower, JobName root, Instant due) {
        return jobs.find(follower)
                .filter(entry -> entry.definition().isSet(JobFields.JOIN_PERIOD)
                        && !jobs.quarantine().contains(follower))
                .flatMap(entry -> WorkOwner.of(follower).call(() -> jobs.graph().period(entry.job(), due)))
                .map(period -> jobs.graph().completes(root, due, period))
                .orElse(true);
    }

    /** The followers that run if this job succeeds. A job that handles its failure is not due with it. */
    private List<JobName> expectedAfter(JobName parent) {
        return jobs.childrenOf(parent).stream()
                .filter(child -> {
                    JobDefinition job = jobs.find(child).orElseThrow().definition();
                    Predicate<Need> usual = need -> need.on().isMetBySuccess();
                    return !job.disabledOrRetired()
                            && (job.get(JobFields.JOIN) == Join.ALL
                                    ? job.needs().stream().allMatch(usual)
                                    : job.needs().stream()
                                            .filter(need -> need.job().equals(parent))
                                            .anyMatch(usual));
                })
                .toList();
    }

    /** @param variant it has other parameters than the scheduled runs, so {@code done_by} does not apply to it */
    public void followerDue(JobEntry entry, RunInput input, boolean variant, Instant now) {
        if (input.runClass().isFresh()) {
            change(entry, now, rules -> rules.followerDue(input.at().orElse(now), variant));
        }
    }

    /** A node has taken the execution, or reports its end. */
    public void started(JobEntry entry, Execution run, Instant now) {
        if (run.runClass().servesSchedule()
                && Optional.ofNullable(entry.groups().get(run.group()))
                        .map(entry::affectsHealth)
                        .orElse(run.runClass().countsInTotals(entry.definition()))) {
            change(entry, now, rules -> rules.started(run));
        }
    }

    /** @param variant see {@link #followerDue} */
    public void settled(JobEntry entry, RunGroup group, boolean variant, Instant now) {
        change(entry, now, rules -> rules.settled(group, instantOf(entry, group), variant));
    }

    /** A success that does not decide the job's health has done the work of its instant. */
    public void repaired(JobEntry entry, RunGroup group, Instant now) {
        change(entry, now, rules -> rules.repaired(group.at().plus(group.took()), instantOf(entry, group)));
    }

    private Instant instantOf(JobEntry entry, RunGroup group) {
        return jobs.graph().standsFor(entry.name(), group.input(), group.worksFor());
    }

    /** The job's step in this chain run was marked as done, or is not needed. */
    public void doneWithoutRun(JobEntry entry, ChainRun chain, Instant now) {
        if (entry.definition().expect().any() && jobs.graph().hasDefaults(chain)) {
            change(
                    entry,
                    now,
                    rules -> rules.repaired(
                            now,
                            chain.origin().rerun() ? jobs.graph().scheduledFor(chain.root(), chain.at()) : chain.at()));
        }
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
        if (!entry.definition().expect().any()
                || entry.definition().disabledOrRetired()
                || jobs.quarantine().contains(entry.name())) {
            return false;
        }
        jobs.lookAgain(entry);
        return set(entry, WorkOwner.of(entry.name()).call(() -> rule.apply(new WatchRules(entry, now))));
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
