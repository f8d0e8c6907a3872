package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepState;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.queue.DropReason;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Drops the queued run of a resume once another run has begun the same work, or is queued for it (protocol P31). A repair resumes all its days at once,
 * so they can wait for hours. A resume from a named job is meant to repeat work, and stays. It also drops a resume whose files a
 * later chain run overwrites. It must advance before the tasks that
 * start runs.
 */
final class DuplicateResumeRemover implements LeaderTask {
    private final Jobs jobs;
    private final OpenChainRuns chains;
    private final RunAdmission admission;
    private final Set<JobName> due = new LinkedHashSet<>();

    /** Call it once the chain runs of an earlier leader are loaded. */
    DuplicateResumeRemover(Jobs jobs, OpenChainRuns chains, RunAdmission admission) {
        this.jobs = jobs;
        this.chains = chains;
        this.admission = admission;
        chains.resumed().forEach(chain -> chain.steps().forEach(step -> due.add(step.job())));
    }

    /** A run of the job has started or was queued. */
    void review(JobName job) {
        if (!chains.resumed().isEmpty()) {
            due.add(job);
        }
    }

    @Override
    public boolean advance(Instant now) {
        while (!due.isEmpty()) {
            JobName job = due.iterator().next();
            Optional<JobEntry> entry =
                    jobs.find(job).filter(any -> !jobs.quarantine().contains(job));
            if (entry.isPresent() && WorkOwner.of(job).call(() -> removeOne(entry.get(), now))) {
                return true;
            }
            due.remove(job);
        }
        return false;
    }

    private boolean removeOne(JobEntry entry, Instant now) {
        List<OpenChainRun> waiting = chains.resumed().stream()
                .filter(chain -> chain.run().resume().from().isEmpty()
                        && chain.step(entry.name())
                                .filter(step -> step.state() == StepState.QUEUED)
                                .isPresent())
                .toList();
        if (dropOverwritten(entry, now)) {
            return true;
        }
        Optional<PendingRun> duplicate = entry.groups().values().stream()
                .takeWhile(any -> !waiting.isEmpty())
                .filter(group -> !group.executions().isEmpty()
                        && !group.ended()
                        && group.runClass().servesSchedule())
                .flatMap(group -> duplicatesOf(
                        entry,
                        group.input(),
                        jobs.chains().unitOf(entry, group),
                        group.at(),
                        group.executions().iterator().next().trigger(),
                        waiting))
                .findFirst()
                .or(() -> waiting.isEmpty() ? Optional.empty() : duplicateOfQueued(entry, waiting));
        duplicate.ifPresent(run -> admission.dropQueued(run.id(), DropReason.TAKEN_OVER, now));
        return duplicate.isPresent();
    }

    /** See {@link ChainRun.Resume#rootNumber}. */
    static boolean isOverwritten(ChainRun run, Jobs jobs) {
        return run.resume().rootNumber() != 0
                && jobs.find(run.root())
                        .filter(root -> root.state().lastNumber() > run.resume().rootNumber())
                        .isPresent();
    }

    /** A resume holds no {@code overlap_scope} while it waits, so another run of its root can pass it. */
    private boolean dropOverwritten(JobEntry root, Instant now) {
        Optional<PendingRun> late = chains.resumed().stream()
                .filter(chain -> chain.run().root().equals(root.name()) && isOverwritten(chain.run(), jobs))
                .flatMap(chain -> chain.steps().stream()
                        .filter(step -> step.state() == StepState.QUEUED)
                        .flatMap(step -> admission.queued(step.job()).stream())
                        .filter(run -> run.input().chain().equals(chain.id())))
                .findFirst();
        late.ifPresent(run -> admission.dropQueued(run.id(), DropReason.SUPERSEDED, now));
        return late.isPresent();
    }

    /** A run by hand, or its follower, starts even after a success, so it would repeat a resume that is ahead of it. */
    private Optional<PendingRun> duplicateOfQueued(JobEntry entry, List<OpenChainRun> waiting) {
        return admission.queued(entry.name()).stream()
                .flatMap(run -> takesOverFor(entry, run, waiting).stream()
                        .flatMap(unit -> duplicatesOf(entry, run.input(), unit, Instant.MAX, run.trigger(), waiting)))
                .findFirst();
    }

    /** Empty if it is such a resume itself, or the instant of a backfill, which gives way to resumes. */
    private Optional<WorkUnit> takesOverFor(JobEntry entry, PendingRun run, List<OpenChainRun> waiting) {
        RunInput input = run.input();
        return input.chain().isEmpty()
                ? input.at()
                        .filter(any -> run.trigger() == Trigger.MANUAL && !input.alone())
                        .map(any ->
                                input.unit().orElseGet(() -> jobs.namer().ofRun(entry.job(), UnitNamer.Cause.of(run))))
                : chains.find(input.chain())
                        .filter(own -> !waiting.contains(own))
                        .map(own -> chains.unitOf(own, entry));
    }

    private Stream<PendingRun> duplicatesOf(
            JobEntry entry, RunInput other, WorkUnit unit, Instant start, Trigger trigger, List<OpenChainRun> waiting) {
        return waiting.stream()
                .filter(chain -> chains.unitOf(chain, entry).isSameWork(unit))
                .flatMap(chain -> admission.queued(entry.name()).stream()
                        .filter(run -> run.input().chain().equals(chain.id()))
                        .filter(run -> hasNoOlderInputs(entry, other, chain)
                                || (trigger == Trigger.MANUAL
                                        && !other.alone()
                                        && run.input().upstream().isEmpty()
                                        && doesSameByItself(entry, start, chain))));
    }

    /** Whether the run follows the same runs of the parents as the queued one, or newer ones. One by itself follows none. */
    private boolean hasNoOlderInputs(JobEntry entry, RunInput other, OpenChainRun queued) {
        Optional<OpenChainRun> own = chains.find(other.chain());
        return entry.definition().parents().stream()
                .allMatch(parent -> groupOf(Optional.of(queued), parent) <= groupOf(own, parent));
    }

    /** Whether a follower's run by hand begins after the parents of the queued one have ended, and reaches the same jobs. */
    private boolean doesSameByItself(JobEntry entry, Instant start, OpenChainRun queued) {
        Set<JobName> reached = Lineage.reachable(List.of(entry.name()), jobs::childrenOf);
        return entry.definition().parents().stream()
                        .allMatch(parent -> queued.step(parent)
                                .flatMap(ChainStep::run)
                                .flatMap(ChainStep.Run::finishedAt)
                                .filter(start::isAfter)
                                .isPresent())
                && reached.stream()
                        .allMatch(job -> job.equals(entry.name()) || reached.containsAll(jobs.parentsOf(job)));
    }

    private static long groupOf(Optional<OpenChainRun> chain, JobName job) {
        return chain.flatMap(its -> its.step(job))
                .flatMap(ChainStep::run)
                .map(ChainStep.Run::group)
                .orElse(0L);
    }
}
