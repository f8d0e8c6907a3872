package io.dkron.core.engine.chain;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ResumePlan;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.OutcomeRecorder;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import io.dkron.core.job.PipelineHead;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Opens a chain run again that has ended. The leader has only open ones in memory, so the request brings its records. */
public final class ChainResumer {

    private final Jobs jobs;
    private final Writes writes;
    private final OpenChainRuns chains;
    private final JoinCoordinator joins;
    private final OutcomeRecorder outcomes;
    private final ResumePlan.JobLookup lookup;

    ChainResumer(Jobs jobs, Writes writes, OpenChainRuns chains, JoinCoordinator joins, OutcomeRecorder outcomes) {
        this.outcomes = outcomes;
        this.jobs = jobs;
        this.writes = writes;
        this.chains = chains;
        this.joins = joins;
        lookup = new ParentLocator(jobs).lookup();
    }

    /** Whether the chain run is running, or went on after these records were read. */
    public boolean isOutdated(ChainRun read) {
        return chains.isOutdated(read);
    }

    /** Whether the step's work has been done since the records were read. */
    public boolean isDoneSince(ChainRunRecords read, ChainStep step) {
        Long seen = read.seen().get(step.job());
        return seen != null
                && step.unit()
                        .filter(unit -> outcomes.hasSucceededSince(step.uid(), unit, seen))
                        .isPresent();
    }

    /** Whether that may be so without this leader knowing, as after a failover. The sender then has to read again. */
    public boolean mayBeDoneSince(ChainRunRecords read, ChainStep step) {
        Long seen = read.seen().get(step.job());
        return seen != null
                && read.readAt().filter(at -> !outcomes.remembersAllSince(at)).isPresent()
                && jobs.find(step)
                        .filter(entry -> entry.state().lastNumber() > seen)
                        .isPresent();
    }

    /** Whether a resume relies on files that a later run of the root may have overwritten. */
    public boolean isOverwritten(ChainRun run) {
        return DuplicateResumeRemover.isOverwritten(run, jobs);
    }

    /** Whether a resume from this job would need files that the success of the chain run has deleted. */
    public boolean lacksWorkspace(ChainRunRecords read, JobName from) {
        Set<JobName> repeated = Lineage.reachable(List.of(from), jobs::childrenOf);
        Map<Boolean, Set<Optional<JobName>>> heads = read.steps().stream()
                .filter(step -> step.run().isPresent())
                .flatMap(step -> jobs.find(step).stream())
                .filter(entry -> entry.definition().isSet(JobFields.WORKSPACE))
                .collect(Collectors.partitioningBy(
                        entry -> repeated.contains(entry.name()),
                        Collectors.mapping(entry -> PipelineHead.nameOf(entry.definition()), Collectors.toSet())));
        return read.run().state() == ChainRun.State.SUCCESS && !Collections.disjoint(heads.get(true), heads.get(false));
    }

    /** Where a resume starts that names no job; empty if it starts those that did not succeed. */
    public Optional<JobName> defaultStart(ChainRunRecords read) {
        return ResumePlan.completion(read, lookup);
    }

    /** The jobs that a resume leaves out since they are suspended. */
    public List<Job> suspended(ChainRunRecords read, Optional<JobName> from) {
        return ResumePlan.suspended(read, from, lookup);
    }

    /** The jobs that this caller's resume starts at once; empty if there is nothing to resume. */
    public List<JobEntry> restarts(ChainRunRecords read, Optional<JobName> from, Caller caller) {
        return ResumePlan.of(read, from, lookup, caller).restart().stream()
                .flatMap(step -> jobs.find(step.job()).stream())
                .toList();
    }

    /** A job that the resume would repeat, although its lost run may still do the work. */
    public Optional<JobEntry> lost(ChainRunRecords read, Optional<JobName> from, Caller caller) {
        ResumePlan plan = ResumePlan.of(read, from, lookup, caller);
        // With overlap_scope any lost run holds the root, which a resume would release while it waits.
        boolean scoped = jobs.find(read.run().root())
                .filter(root -> root.definition().excludesChainRuns())
                .isPresent();
        return (scoped ? read.steps().stream() : Stream.concat(plan.restart().stream(), plan.reset().stream()))
                .filter(step -> LateResultHandler.isUnsettled(step, jobs))
                .findFirst()
                .flatMap(step -> jobs.find(step.job()));
    }

    /** Decides the resume in the present step. {@link ChainRunner#advance} does the rest. */
    public void resume(ChainRunRecords read, Optional<JobName> from, Caller caller, Instant now) {
        OpenChainRun chain = load(read);
        ChainRun again = read.run().resumed(from, read.repair() ? Optional.empty() : Optional.of(now));
        ResumePlan own = ResumePlan.of(read, from, lookup, caller);
        if (own.equals(ResumePlan.of(read, from, lookup, Caller.SYSTEM))) {
            chains.reopen(chain, again);
        } else {
            // A next leader would not know the caller, and restart foreign jobs too. So the steps go first:
            // after a crash the chain run has still ended, and the repeated request finds the same plan.
            apply(own, chain);
            chains.reopen(chain, again.afterReset());
        }
    }

    /** Whether the step's run is lost, or one that marking it would repeat. */
    public boolean isLost(ChainRunRecords read, ChainStep step) {
        return Stream.concat(Stream.of(step), ResumePlan.below(read, step.job(), lookup).stream())
                .anyMatch(each -> LateResultHandler.isUnsettled(each, jobs));
    }

    /** Lets a failed step count as a success. The jobs below it are judged again, as in a resume. */
    public void mark(ChainRunRecords read, ChainStep failed, String note, Instant now) {
        OpenChainRun chain = load(read);
        ResumePlan.below(read, failed.job(), lookup).forEach(step -> put(chain, step, StepState.WAITING));
        JobEntry entry = jobs.find(failed).orElseThrow();
        WorkUnit unit = chains.unitOf(chain, entry);
        ChainStep marked = failed.marked(note).withUnit(unit);
        outcomes.marked(entry, chain.run(), marked, new UsedRunFinder(jobs).current(entry, unit));
        chains.record(chain, marked);
        chains.reopen(
                chain, read.run().resumed(Optional.empty(), Optional.of(now)).afterReset());
    }

    /** Stores the updated steps first. After a crash the chain run has still ended, and the request can be repeated. */
    private OpenChainRun load(ChainRunRecords read) {
        OpenChainRun chain = chains.load(read);
        chain.setMayMixConditions(false);
        for (ChainStep step : read.steps()) {
            boolean updated = read.updated().contains(step.job());
            if (updated) {
                chains.put(chain, step);
            }
            if (updated || step.needs().stream().map(Need::job).anyMatch(read.updated()::contains)) {
                jobs.find(step).ifPresent(entry -> joins.refresh(chain, entry, step, read.updated()));
                writes.endStep();
            }
        }
        jobs.quarantine().lift(WorkOwner.of(read.run()));
        return chain;
    }

    /** Resets the steps, each in a step of the engine. After a crash in between, the next leader does it again. */
    void reset(OpenChainRun chain) {
        ChainRunRecords records = new ChainRunRecords(chain.run(), List.copyOf(chain.steps()));
        apply(ResumePlan.of(records, chain.run().resume().from(), lookup, Caller.SYSTEM), chain);
        chains.put(chain, chain.run().afterReset());
    }

    private void apply(ResumePlan plan, OpenChainRun chain) {
        plan.reset().forEach(step -> put(chain, step, StepState.WAITING));
        plan.restart().forEach(step -> put(chain, step, isUnjudged(chain, step) ? StepState.WAITING : StepState.READY));
    }

    /** Its condition may not be met, so it must not start whatever its parents did. */
    private boolean isUnjudged(OpenChainRun chain, ChainStep step) {
        return (step.isUnjudged() || step.state() == StepState.WAITING)
                && !jobs.parentsOf(step.job()).isEmpty()
                && !step.job().equals(chain.run().root());
    }

    private void put(OpenChainRun chain, ChainStep step, StepState state) {
        chains.put(chain, step.become(state, StepReason.NONE));
        writes.endStep();
    }
}
