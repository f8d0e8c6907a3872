package io.dkron.core.engine.run;

import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.ExecutionFinisher;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.Wave;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Takes a group through its waves (protocol P29). All its executions are recorded at the start, each with the number of
 * its wave. The next step follows from their states alone, so a new leader continues where another one stopped.
 */
final class WaveScheduler implements LeaderTask {
    private final Jobs jobs;

    private final Writes writes;
    private final DeferredStarter starter;
    private final ExecutionFinisher finisher;
    private final Map<RunGroup, JobEntry> changed = new LinkedHashMap<>();

    WaveScheduler(Jobs jobs, Writes writes, DeferredStarter starter, ExecutionFinisher finisher) {
        this.jobs = jobs;

        this.writes = writes;
        this.starter = starter;
        this.finisher = finisher;
    }

    /** Has the execution's group looked at after the present step, before anything that waits is started. */
    void review(JobEntry entry, Execution execution) {
        if (execution.wave() > 0) {
            changed.put(entry.groups().get(execution.group()), entry);
        }
    }

    @Override
    public boolean advance(Instant now) {
        if (changed.isEmpty()) {
            return false;
        }
        RunGroup group = changed.keySet().iterator().next();
        JobEntry entry = changed.get(group);
        if (jobs.find(entry.name()).filter(present -> present == entry).isPresent()) {
            jobs.quarantine().guard(entry.name(), () -> advance(entry, group, now));
        }
        changed.remove(group);
        return true;
    }

    private void advance(JobEntry entry, RunGroup group, Instant now) {
        List<Execution> unstarted = group.executions().stream()
                .filter(e -> e.state() == ExecutionState.WAITING && e.attempt() == 1)
                .toList();
        if (unstarted.isEmpty()) {
            return;
        }
        Wave wave = entry.definition().get(JobFields.WAVE).orElse(Wave.DEFAULT);
        long failures = group.lastAttempts().stream()
                .filter(e -> e.state().ended() && !e.success() && !RetryHandler.awaitsRepeat(entry, e))
                .count();
        if (failures > wave.maxFailures()) {
            leaveOut(entry, unstarted, failures, wave, now);
            return;
        }
        int current = group.executions().stream()
                .filter(e -> !e.state().ended() || RetryHandler.awaitsRepeat(entry, e))
                .mapToInt(Execution::wave)
                .min()
                .orElseThrow();
        for (Execution execution : unstarted) {
            if (execution.wave() == current && execution.awaitsWave()) {
                release(entry, execution, now.plus(wave.pauseDuration()));
            }
        }
    }

    /** The end of the pause is stored, so that a new leader neither repeats nor skips it. */
    private void release(JobEntry entry, Execution execution, Instant due) {
        Execution released = execution.waiting(due);
        entry.update(released);
        writes.put(released);
        writes.guard(entry.name());
        starter.schedule(released);
        writes.endStep();
    }

    private void leaveOut(JobEntry entry, List<Execution> unstarted, long failures, Wave wave, Instant now) {
        writes.warn("waves stopped job=" + entry.name() + " group="
                + unstarted.get(0).group() + " failed=" + failures + " not_started=" + unstarted.size());
        String message = "not started: " + failures + (failures == 1 ? " node" : " nodes")
                + " failed, and max_failures is " + wave.maxFailures();
        for (Execution execution : unstarted) {
            finisher.end(
                    execution.with().startedAt(now).build(),
                    ExecutionState.CANCELLED,
                    Reason.NOT_STARTED,
                    message,
                    false,
                    now);
            writes.endStep();
        }
    }
}
