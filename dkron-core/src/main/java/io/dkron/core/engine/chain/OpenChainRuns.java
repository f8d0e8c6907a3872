package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepState;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.admission.ChainLocks;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.OutcomeRecorder;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The chain runs that have not ended, or that a lost run may still continue. Each change is written in the present step. */
final class OpenChainRuns {
    private static final int REMEMBERED = 1_000;

    private record GroupKey(String jobUid, long number) {}

    private final Jobs jobs;
    private final Writes writes;
    private final ChainLocks locks;
    private final OutcomeRecorder outcomes;
    private final NavigableMap<String, OpenChainRun> byId = new TreeMap<>();

    /** Not by the executions' input, which a leader without chain runs drops when it writes them. */
    private final Map<GroupKey, OpenChainRun> byRunningGroup = new HashMap<>();

    private final Set<OpenChainRun> changed = new LinkedHashSet<>();
    private final Set<OpenChainRun> resumed = new LinkedHashSet<>();
    private final Set<OpenChainRun> unchecked = new LinkedHashSet<>();

    /** Those with a held step that nothing has changed for since it was last judged. */
    private final Set<OpenChainRun> holding = new LinkedHashSet<>();

    /** The latest ends of chain runs that were opened again. A resume may bring records that were read before. */
    private final Map<String, ChainRun> revised = new LinkedHashMap<>();

    OpenChainRuns(Jobs jobs, Writes writes, ChainLocks locks, OutcomeRecorder outcomes) {
        this.outcomes = outcomes;
        this.jobs = jobs;
        this.writes = writes;
        this.locks = locks;
    }

    /** Takes records into memory that are stored already. */
    OpenChainRun load(ChainRunRecords stored) {
        OpenChainRun chain = new OpenChainRun(stored.run());
        Optional.ofNullable(byId.put(chain.id(), chain)).ifPresent(this::forget);
        stored.steps().forEach(step -> index(chain, step));
        recheck(chain);
        noteResume(chain);
        return chain;
    }

    private void noteResume(OpenChainRun chain) {
        if (chain.run().resumes() > 0 && !chain.run().isForTask()) {
            resumed.add(chain);
        }
    }

    /** Those that have been resumed at least once. A live view. */
    Collection<OpenChainRun> resumed() {
        return Collections.unmodifiableCollection(resumed);
    }

    /** Those that began with the job of this uid. */
    Collection<OpenChainRun> ofRoot(String uid) {
        String prefix = ChainRunIds.prefixOf(uid);
        return byId.subMap(prefix, prefix + Character.MAX_VALUE).values();
    }

    /** Some of its runs may be gone without an end that it knows. */
    void recheck(OpenChainRun chain) {
        unchecked.add(chain);
        changed.add(chain);
    }

    /** Whether {@link #recheck} was called since this was last asked. */
    boolean takeRecheck(OpenChainRun chain) {
        return unchecked.remove(chain);
    }

    OpenChainRun open(ChainRun run) {
        OpenChainRun chain = new OpenChainRun(run);
        byId.put(run.id(), chain);
        put(chain, run);
        return chain;
    }

    void put(OpenChainRun chain, ChainRun run) {
        chain.set(run);
        noteResume(chain);
        locks.update(run, chain.firstJob(), chain.active());
        writes.put(StoredKinds.OPEN_CHAIN_RUNS, run.id(), run);
    }

    /** The job's work in this chain run. Once its step has a unit, no edit changes that. */
    WorkUnit unitOf(OpenChainRun chain, JobEntry entry) {
        Job job = entry.job();
        Optional<WorkUnit> known = chain.step(job.name()).flatMap(ChainStep::unit);
        if (known.isPresent()) {
            return known.get();
        }
        UnitNamer namer = jobs.namer();
        ChainRun run = chain.run();
        if (UnitNamer.inherits(job) && !job.name().equals(run.root())) {
            Optional<ChainStep> above = chain.step(job.definition().parents().get(0));
            Optional<WorkUnit> unit = above.flatMap(ChainStep::unit);
            Optional<JobEntry> parent = above.flatMap(jobs::find);
            if (unit.isPresent() && parent.isPresent()) {
                return namer.inherit(job, parent.get().job(), unit.get(), run::root);
            }
        }
        Job root = jobs.find(run.root()).orElse(entry).job();
        WorkUnit first = run.unit().orElseGet(() -> namer.ofRun(root, UnitNamer.Cause.of(run)));
        return job.name().equals(root.name()) ? first : namerOf(run, job).beside(job, root, first);
    }

    /** By the schedules that the job's periods or rounds had for this chain run's instant. A backfill has its instants from today's. */
    UnitNamer namerOf(ChainRun run, Job job) {
        UnitNamer today = jobs.namer();
        return run.unit()
                .filter(any -> run.backfill().isEmpty())
                .flatMap(unit -> jobs.find(run.root())
                        .flatMap(root -> today.beforeEdit(job, jobs.graph().roots(job.name()), root.job(), unit)))
                .orElse(today);
    }

    /** See {@link UnitNamer#dateOfJoin}. */
    String dateOfJoin(OpenChainRun chain, JobEntry entry) {
        return jobs.namer().dateOfJoin(entry.job(), unitOf(chain, entry));
    }

    /** Stores the step with its unit, and its outcome if it has ended without a run. */
    void put(OpenChainRun chain, ChainStep given) {
        Optional<JobEntry> entry = jobs.find(given).filter(any -> !chain.run().isForTask()); // which has no day
        ChainStep step = entry.map(own -> withUnit(chain, own, given)).orElse(given);
        // A job that a resume meets for the first time was added after that work had ended.
        boolean isDecision = step.state().ended()
                && !step.wasAddedSince(chain.run())
                && !(step.lacksParents()
                        && entry.filter(own -> isNewTo(chain.run(), own)).isPresent())
                && step.run().isEmpty()
                && chain.step(step.job())
                        .filter(old ->
                                old.state() == step.state() && old.reason().equals(step.reason()))
                        .isEmpty();
        if (isDecision) {
            entry.ifPresent(own -> outcomes.skipped(own, chain.run(), step));
        }
        index(chain, step);
        writes.put(StoredKinds.CHAIN_STEPS, ChainRunIds.step(chain.id(), step.job()), step);
        changed.add(chain);
        wakeHolding();
    }

    private ChainStep withUnit(OpenChainRun chain, JobEntry entry, ChainStep step) {
        return step.unit().isPresent() ? step : step.withUnit(unitOf(chain, entry));
    }

    private static boolean isNewTo(ChainRun run, JobEntry entry) {
        return run.resumes() > 0 && entry.state().anchor().isAfter(run.startedAt());
    }

    /** See {@link ChainLocks#takesTurns}. */
    boolean takesTurns(JobName root) {
        return locks.takesTurns(root);
    }

    boolean hasHeldSteps() {
        return !holding.isEmpty();
    }

    /** Has all held steps judged again. */
    void wakeHolding() {
        changed.addAll(holding);
        holding.clear();
    }

    /** Whether the chain run has held steps that are to be judged again. If so, that is due again after the next change. */
    boolean takeHeld(OpenChainRun chain) {
        return !chain.held().isEmpty() && holding.add(chain);
    }

    /** Stores a verdict. If it ends the step, the same record says that its followers are still to be judged. */
    void record(OpenChainRun chain, ChainStep step) {
        put(
                chain,
                step.withFollowersDue(
                        step.state().ended() && !jobs.childrenOf(step.job()).isEmpty()));
    }

    private void index(OpenChainRun chain, ChainStep step) {
        chain.step(step.job()).flatMap(OpenChainRuns::runningGroup).ifPresent(byRunningGroup::remove);
        runningGroup(step).ifPresent(group -> byRunningGroup.put(group, chain));
        chain.put(step);
        locks.update(chain.run(), chain.firstJob(), chain.active());
    }

    private static Optional<GroupKey> runningGroup(ChainStep step) {
        return step.run()
                .filter(run -> step.state() == StepState.RUNNING)
                .map(run -> new GroupKey(step.uid(), run.group()));
    }

    /** Opens a chain run again that has ended. */
    void reopen(OpenChainRun chain, ChainRun again) {
        put(chain, again);
        revised.remove(again.id());
        revised.put(again.id(), again);
        if (revised.size() > REMEMBERED) {
            revised.remove(revised.keySet().iterator().next());
        }
    }

    /** Whether the chain run is running, or has gone on since this record was read. */
    boolean isOutdated(ChainRun read) {
        ChainRun known = find(read.id()).map(OpenChainRun::run).orElse(revised.getOrDefault(read.id(), read));
        return known.finishedAt().isEmpty()
                || !known.finishedAt().equals(read.finishedAt())
                || known.resumes() != read.resumes()
                || known.state() != read.state();
    }

    /** Stores its end. Its open record stays until {@link #remove}, so that a new leader loads it. */
    ChainRun end(OpenChainRun chain, Instant now) {
        ChainRun ended = chain.run().ended(chain.steps(), now);
        put(chain, ended);
        writes.put(StoredKinds.CHAIN_RUNS, chain.id(), ended);
        chain.step(ended.root())
                .filter(any -> !ended.isForTask())
                .flatMap(jobs::find)
                .ifPresent(root -> outcomes.chainEnded(root, ended, unitOf(chain, root), chain.steps()));
        revised.replace(chain.id(), ended);
        return ended;
    }

    void remove(OpenChainRun chain) {
        byId.remove(chain.id());
        locks.remove(chain.run());
        forget(chain);
        writes.delete(StoredKinds.OPEN_CHAIN_RUNS, chain.id());
    }

    private void forget(OpenChainRun chain) {
        changed.remove(chain);
        unchecked.remove(chain);
        resumed.remove(chain);
        holding.remove(chain);
        wakeHolding();
    }

    Optional<OpenChainRun> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** The chain run that waits for the end of this group. */
    Optional<OpenChainRun> waitingFor(String jobUid, long group) {
        return byRunningGroup.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(byRunningGroup.get(new GroupKey(jobUid, group)));
    }

    /** A live view. */
    Collection<OpenChainRun> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    /** A chain run that has changed since it was last {@link #settled}. */
    Optional<OpenChainRun> firstChanged() {
        return changed.isEmpty()
                ? Optional.empty()
                : Optional.of(changed.iterator().next());
    }

    /** Nothing is left to decide until one of its runs ends. */
    void settled(OpenChainRun chain) {
        changed.remove(chain);
    }
}
