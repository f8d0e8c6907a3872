package io.dkron.core.engine.run;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.RecentGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Gives the run of a pipeline's head the result of its steps (protocol P55). Its execution succeeds at once, and a client that reads
 * or awaits the job's status must not take that for the success of the pipeline.
 */
public final class HeadStatusRecorder implements RunListener, LeaderTask {
    private final Jobs jobs;
    private final Writes writes;
    private final Bookkeeping books;

    /** The heads that were running when this leader began. A restore does not bring their chain runs back. */
    private final Deque<JobName> unchecked = new ArrayDeque<>();

    public HeadStatusRecorder(Jobs jobs, Writes writes, Runs runs) {
        this.jobs = jobs;
        this.writes = writes;
        books = runs.results().books();
    }

    static boolean awaitsChainRun(JobEntry entry, RunGroup group) {
        return entry.definition().isHead() && group.runClass().servesSchedule() && group.status() == JobStatus.SUCCESS;
    }

    /** What the job shows for this group. */
    static JobStatus statusOf(JobEntry entry, RunGroup group) {
        return awaitsChainRun(entry, group) ? JobStatus.RUNNING : group.status();
    }

    public void load(JobEntry entry) {
        if (entry.definition().isHead() && !running(entry).isEmpty()) {
            unchecked.add(entry.name());
        }
    }

    private static List<RecentGroup> running(JobEntry head) {
        return head.state().lastGroups().stream()
                .filter(run -> run.status() == JobStatus.RUNNING)
                .toList();
    }

    @Override
    public boolean advance(Instant now) {
        Optional<JobName> next = Optional.ofNullable(unchecked.poll());
        next.flatMap(jobs::find)
                .ifPresent(head -> running(head).stream()
                        .filter(run -> !head.groups().containsKey(run.group()))
                        .filter(run -> !jobs.chains().isInOpenChainRun(head.name(), run.group()))
                        .forEach(run -> record(head, run, JobStatus.CANCELLED, now)));
        return next.isPresent();
    }

    @Override
    public void ended(RunOutcome outcome, Instant now) {}

    /** Each head has a step of its own, and the last one shares that of the chain run's end. */
    @Override
    public void chainEnding(ChainRun chain, Collection<ChainStep> steps, Instant now) {
        if (chain.isForTask()) {
            return; // its head's run stays open, and ends with the result of the steps
        }
        List<ChainStep> heads = steps.stream()
                .filter(step -> step.run().isPresent()
                        && jobs.find(step)
                                .filter(entry -> entry.definition().isHead())
                                .isPresent())
                .toList();
        for (ChainStep step : heads) {
            if (!step.equals(heads.getFirst())) {
                writes.endStep();
            }
            JobEntry head = jobs.find(step).orElseThrow();
            head.state().lastGroups().stream()
                    .filter(run -> run.group() == step.run().orElseThrow().group())
                    .findFirst()
                    .ifPresent(run -> record(head, run, statusOfSteps(head.name(), steps), now));
        }
    }

    /** Other pipelines can be in the same chain run, and so can jobs that follow a step. */
    private JobStatus statusOfSteps(JobName head, Collection<ChainStep> steps) {
        List<ChainStep> own = steps.stream()
                .filter(step -> jobs.find(step)
                        .map(entry -> PipelineHead.isStepOf(entry.definition(), head))
                        .orElseGet(() -> PipelineHead.isStepName(step.job().value(), head.value())))
                .toList();
        return ChainRun.State.of(own).asStatus();
    }

    private void record(JobEntry head, RecentGroup run, JobStatus status, Instant now) {
        if (status == run.status()) {
            return;
        }
        JobState state = head.state();
        boolean isFirstEnd = run.status() == JobStatus.RUNNING;
        boolean isNewest = state.isNewestRecent(run.group());
        JobState.Builder changed = state.with()
                .status(isNewest ? status : state.status())
                .changeRecent(
                        run.group(),
                        status,
                        isFirstEnd && now.isAfter(run.at()) ? Duration.between(run.at(), now) : run.took());
        if (status == JobStatus.SUCCESS) {
            changed.successCount(state.successCount() + 1).lastSuccess(Optional.of(now));
        } else if (status == JobStatus.FAILED) {
            changed.errorCount(state.errorCount() + 1).lastError(Optional.of(now));
        }
        head.set(changed);
        if (isFirstEnd && isNewest) {
            books.follow(head, now);
        }
        writes.put(head.job());
    }
}
