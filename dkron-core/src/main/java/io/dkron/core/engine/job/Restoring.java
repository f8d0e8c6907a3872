package io.dkron.core.engine.job;

import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Lineage;
import io.dkron.core.problem.Problem;
import io.dkron.core.schedule.At;
import io.dkron.core.store.Codec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Restores jobs with their counters: checked together, then stored one by one, parents before their children. */
public final class Restoring {
    private final Codec<Job> codec;
    private final Jobs jobs;
    private final Writes writes;
    private final SizeLimits sizes;
    private final Saving saving;

    /** @param codec of the stored form */
    public Restoring(Codec<Job> codec, Jobs jobs, Writes writes, SizeLimits sizes, Saving saving) {
        this.codec = codec;
        this.jobs = jobs;
        this.writes = writes;
        this.sizes = sizes;
        this.saving = saving;
    }

    /**
     * What is wrong with the jobs: a parent does not exist, a job is its own ancestor, or it is too large for the store.
     *
     * @param faults what else is wrong with one job, by its fields
     */
    public List<Problem> problems(List<Job> wanted, Function<JobDefinition, List<Problem>> faults) {
        Lineage file = lineage(wanted);
        Map<JobName, Lineage.Cycle> cycles = file.cycles();
        List<Problem> problems = new ArrayList<>();
        for (int i = 0; i < wanted.size(); i++) {
            JobDefinition job = wanted.get(i).definition();
            String at = "jobs[" + i + "].";
            job.parents().stream()
                    .filter(p -> !file.contains(p) && jobs.find(p).isEmpty())
                    .forEach(p -> problems.add(new Problem(at + job.fieldOf(p), "specified parent job not found")));
            Optional.ofNullable(cycles.get(job.name()))
                    .ifPresent(
                            c -> problems.add(new Problem(at + job.fieldOf(c.parent()), "makes a cycle: " + c.text())));
            Stream.concat(sizes.fault(job, codec).stream(), faults.apply(job).stream())
                    .forEach(p -> problems.add(new Problem(at + p.field(), p.message())));
        }
        return problems;
    }

    private Lineage lineage(List<Job> wanted) {
        return new Lineage(
                wanted.stream().map(j -> Lineage.Member.of(j.definition())).toList(), jobs::parentsOf);
    }

    /** Stores the jobs, each in a step of its own, parents first. The result has the same order. */
    public Outcome.Restored restore(List<Job> wanted, boolean dryRun, Instant now, ChangeLog.Recorder recorder) {
        List<Job> ordered = Arrays.stream(lineage(wanted).parentsFirst())
                .mapToObj(wanted::get)
                .toList();
        if (!dryRun) {
            for (Job job : ordered) {
                JobEntry entry = saving.save(job.definition(), now, recorder);
                entry.set(counted(entry.state(), job.state()));
                skipIfItRan(entry);
                writes.put(entry.job());
                writes.endStep();
            }
        }
        return new Outcome.Restored(ordered.stream()
                .map(j -> new Outcome.Restored.Item(j.name(), Optional.empty()))
                .toList());
    }

    /** A job that ran before the backup must not run again because it is restored within its grace period. */
    private void skipIfItRan(JobEntry entry) {
        JobState state = entry.state();
        Optional<Instant> ran = later(state.lastSuccess(), state.lastError());
        if (At.withGrace(entry.definition().schedule())
                .filter(at -> at.isCoveredBy(ran))
                .isPresent()) {
            entry.set(state.with()
                    .lastDue(state.next().or(state::lastDue).or(() -> ran))
                    .next(Optional.empty()));
            jobs.schedule(entry.name(), Optional.empty());
        }
    }

    /** As Dkron: the larger counters, the later results, the status of the file where it has one. */
    private static JobState.Builder counted(JobState stored, JobState file) {
        boolean known = file.status() != JobStatus.NONE && file.status() != JobStatus.RUNNING;
        return stored.with()
                .successCount(Math.max(stored.successCount(), file.successCount()))
                .errorCount(Math.max(stored.errorCount(), file.errorCount()))
                .lastSuccess(later(stored.lastSuccess(), file.lastSuccess()))
                .lastError(later(stored.lastError(), file.lastError()))
                .status(known && stored.status() != JobStatus.RUNNING ? file.status() : stored.status());
    }

    private static Optional<Instant> later(Optional<Instant> a, Optional<Instant> b) {
        return a.isPresent() && b.isPresent() && a.get().isAfter(b.get()) ? a : b.or(() -> a);
    }
}
