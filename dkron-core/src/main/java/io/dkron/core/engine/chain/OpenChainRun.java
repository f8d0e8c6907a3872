package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.job.JobName;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A chain run that has not ended, with its steps indexed by what they still need. Changed by {@link OpenChainRuns} alone. */
final class OpenChainRun {
    private final Map<JobName, ChainStep> steps = new TreeMap<>();
    private final Set<JobName> followersDue = new TreeSet<>();
    private final Set<JobName> ready = new TreeSet<>();
    private final Set<JobName> active = new TreeSet<>();
    private final Set<JobName> waiting = new TreeSet<>();
    private final Set<JobName> held = new TreeSet<>();
    private final SortedSet<JobName> entryPoints = new TreeSet<>();
    private ChainRun run;
    private boolean mayMixConditions = true;

    OpenChainRun(ChainRun run) {
        this.run = run;
    }

    ChainRun run() {
        return run;
    }

    WorkOwner owner() {
        return WorkOwner.of(run);
    }

    String id() {
        return run.id();
    }

    void set(ChainRun changed) {
        run = changed;
    }

    Optional<ChainStep> step(JobName job) {
        return Optional.ofNullable(steps.get(job));
    }

    /** By the names of their jobs; a live view. */
    Collection<ChainStep> steps() {
        return Collections.unmodifiableCollection(steps.values());
    }

    void put(ChainStep step) {
        steps.put(step.job(), step);
        index(followersDue, step, step.followersDue());
        index(entryPoints, step, step.isEntryPoint());
        index(ready, step, step.state() == StepState.READY);
        index(active, step, step.state().isActive());
        index(held, step, step.isHeld());
        index(waiting, step, step.state() == StepState.WAITING);
    }

    private static void index(Set<JobName> index, ChainStep step, boolean member) {
        if (member) {
            index.add(step.job());
        } else {
            index.remove(step.job());
        }
    }

    Optional<ChainStep> firstWithFollowersDue() {
        return followersDue.stream().findFirst().map(steps::get);
    }

    Optional<ChainStep> firstReady() {
        return ready.stream().findFirst().map(steps::get);
    }

    JobName firstJob() {
        return run.firstJob(entryPoints);
    }

    /** Whether one of its runs is queued or running. */
    boolean isActive() {
        return !active.isEmpty();
    }

    /** A live view of the jobs that are queued or running. */
    Set<JobName> active() {
        return Collections.unmodifiableSet(active);
    }

    /** A live view. */
    Set<JobName> waiting() {
        return Collections.unmodifiableSet(waiting);
    }

    /** A live view of the jobs whose steps are {@linkplain ChainStep#isHeld held}. */
    Set<JobName> held() {
        return Collections.unmodifiableSet(held);
    }

    /**
     * Whether a step may have been left out since it last began. A resume that leaves none out has not judged any fork again, so an
     * edit of the untaken branches does not concern it. A new leader cannot know, and assumes so.
     */
    boolean mayMixConditions() {
        return mayMixConditions;
    }

    void setMayMixConditions(boolean value) {
        mayMixConditions = value;
    }
}
