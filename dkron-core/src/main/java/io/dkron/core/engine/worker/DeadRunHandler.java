package io.dkron.core.engine.worker;

import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.TaskGate;
import io.dkron.core.engine.run.OnLostRule;
import io.dkron.core.engine.run.Results;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.RetryCauses;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.time.GoDuration;
import io.dkron.core.worker.WorkerCall;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Ends the runs that no worker will report: those that nobody claims, and those whose worker is silent (protocol P34). */
final class DeadRunHandler {
    private final LeaderContext context;
    private final ApplicationRegistry applications;
    private final Jobs jobs;
    private final Writes writes;
    private final Results results;
    private final OnLostRule onLost;
    private final TaskGate tasks;

    DeadRunHandler(
            LeaderContext context,
            ApplicationRegistry applications,
            Jobs jobs,
            Writes writes,
            Results results,
            TaskGate tasks) {
        this.context = context;
        this.applications = applications;
        this.jobs = jobs;
        this.writes = writes;
        this.results = results;
        this.tasks = tasks;
        this.onLost = new OnLostRule(context);
    }

    /** Takes over an unfinished execution of an earlier leader. Returns false for a retry that goes on waiting. */
    boolean recover(JobEntry entry, Execution execution, Instant now) {
        boolean claimed = WorkerClaim.of(execution).isPresent();
        if (!claimed
                && context.mayHaveLost(execution.startedAt())) { // the store may have lost its claim (protocol P14)
            String reason = "outcome unknown: the store went back in time, and a worker may have run it";
            fail(execution, Reason.OUTCOME_UNKNOWN, reason, false, now);
        } else if (execution.state() == ExecutionState.WAITING) {
            return false;
        } else if (!claimed && execution.cancelAsked()) {
            cancelUnclaimed(execution, now);
        } else {
            applications.add(entry, execution).giveUpAt = now.plus(applications.patience(entry));
            jobs.lookNow(entry);
        }
        return true;
    }

    void cancelUnclaimed(Execution execution, Instant now) {
        results.end(execution, ExecutionState.CANCELLED, Reason.CANCELLED, "cancelled before it started", false, now);
        writes.endStep();
    }

    /** Call it each second. */
    void check(Application app, Instant now) {
        for (OpenRun run : List.copyOf(app.runs())) {
            jobs.quarantine().guard(run.job, () -> {
                if (run.claimedBy.isPresent()) {
                    checkClaimed(app, run, now);
                } else if (!run.isTask || staysOnOffer(app, run, now)) {
                    checkUnclaimed(app, run, now);
                }
            });
        }
    }

    private boolean staysOnOffer(Application app, OpenRun task, Instant now) {
        boolean hasWorker = task.offeredTo.isPresent()
                || !applications.workersKnown()
                || task.workspacePlace.isPresent() // a new attempt would be bound to the same volume
                || app.readyFor(task.method).stream().anyMatch(worker -> app.canRun(worker, task));
        boolean stays = applications
                .execution(app.name, task.id)
                .filter(execution -> tasks.review(jobs.find(task.job).orElseThrow(), execution, hasWorker, now))
                .isPresent();
        writes.endStep();
        return stays;
    }

    private void checkUnclaimed(Application app, OpenRun run, Instant now) {
        if (app.serves(run)) {
            jobs.find(run.job).ifPresent(entry -> run.giveUpAt = now.plus(applications.patience(entry)));
        } else if (applications.workersKnown()) {
            applications.execution(app.name, run.id).ifPresent(execution -> withoutWorker(app, run, execution, now));
        }
    }

    private void withoutWorker(Application app, OpenRun run, Execution execution, Instant now) {
        JobEntry entry = jobs.find(run.job).orElseThrow();
        boolean retired = WorkerTarget.isRetired(entry.definition());
        boolean mayFindWorker = !retired && !run.method.isEmpty();
        boolean waitsHere = !execution.runClass().retriesAsNewRun();
        boolean unlimited = mayFindWorker && waitsHere && execution.repeats() > 0;
        boolean overdue = !unlimited && !now.isBefore(run.giveUpAt);
        // A deployment is no failure. But a cancelled attempt would cancel its task, while one without a target lets it
        // wait.
        if (retired && waitsHere && !overdue) {
            String reason = "its method was removed before it started";
            results.end(execution, ExecutionState.CANCELLED, Reason.CANCELLED, reason, false, now);
            writes.endStep();
        } else if (retired || (overdue && !entry.mayStartLate(execution, now))) {
            String reason = "no worker of the application " + app.name
                    + (app.serves(run.method) ? whatItLacks(execution) : " has the job's method");
            fail(execution, Reason.NO_TARGET, reason, mayFindWorker && execution.trigger() != Trigger.SCHEDULE, now);
        } else {
            jobs.lookNow(entry);
        }
    }

    private static String whatItLacks(Execution execution) {
        return execution
                .input()
                .context()
                .workspace()
                .map(workspace -> " has its workspace, which is on " + workspace.describePlace())
                .orElse(" is new enough for items and the tasks of pipelines; upgrade its library");
    }

    private void checkClaimed(Application app, OpenRun run, Instant now) {
        Duration overdue = Duration.ofSeconds(applications.second() - run.heard)
                .minus(context.settings().lostAfter());
        if (overdue.compareTo(Duration.ZERO) <= 0) {
            return;
        }
        lose(app, run, "is silent", now);
        applications.execution(app.name, run.id).ifPresent(lost -> {
            JobEntry entry = jobs.find(run.job).orElseThrow();
            if (onLost.appliesAtOnce(entry, lost) || overdue.compareTo(lostAfter(entry)) > 0) {
                giveUp(entry, run, lost, now);
            }
        });
    }

    private void giveUp(JobEntry entry, OpenRun run, Execution lost, Instant now) {
        String reason = "outcome unknown: worker " + run.claimedBy.orElseThrow() + " did not report it";
        fail(lost, Reason.OUTCOME_UNKNOWN, reason, RetryCauses.namesLost(entry.definition()), now);
    }

    /** The lost runs that this poll names are running again. */
    void polled(Application app, String worker, WorkerCall.Poll poll, Instant now) {
        for (OpenRun run : app.claimedBy(worker)) {
            if (poll.running().contains(run.id)) {
                applications
                        .execution(app.name, run.id)
                        .ifPresent(execution -> jobs.quarantine().guard(run.job, () -> results.found(execution, now)));
                writes.endStep();
            }
        }
    }

    private static Duration lostAfter(JobEntry entry) {
        String own = entry.definition().lostAfter();
        return own.isEmpty()
                ? WorkerClaim.DEFAULT_LOST_AFTER
                : GoDuration.parse(own).orElse(WorkerClaim.DEFAULT_LOST_AFTER);
    }

    /** The worker has left without reporting these runs. Its process may live on for a while. */
    void abandoned(Application app, String worker, Instant now) {
        for (OpenRun run : List.copyOf(app.claimedBy(worker))) {
            run.heard = Math.min(
                    run.heard,
                    applications.second() - context.settings().lostAfter().toSeconds());
            lose(app, run, "has left", now);
        }
    }

    private void lose(Application app, OpenRun run, String why, Instant now) {
        applications
                .execution(app.name, run.id)
                .filter(execution -> execution.state() == ExecutionState.RUNNING)
                .ifPresent(execution -> {
                    String worker = run.claimedBy.orElseThrow();
                    writes.warn("execution lost job=" + run.job + " execution=" + execution.id() + " worker=" + worker);
                    JobEntry entry = jobs.find(run.job).orElseThrow();
                    if (onLost.appliesAtOnce(entry, execution)) {
                        giveUp(entry, run, execution, now);
                        return;
                    }
                    jobs.lookNow(entry);
                    String reason = "worker " + worker + " " + why + ", the method may still run there";
                    results.end(execution, ExecutionState.LOST, Reason.OUTCOME_UNKNOWN, reason, false, now);
                    writes.endStep();
                });
    }

    private void fail(Execution execution, Reason reason, String message, boolean mayRetry, Instant now) {
        results.end(execution, ExecutionState.FAILED, reason, message, mayRetry, now);
        writes.endStep();
    }
}
