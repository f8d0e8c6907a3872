package io.dkron.core.engine;

import io.dkron.core.chain.ChainStep;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.OnLost;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Keys;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Assertions;

/**
 * The store around one batch, decoded once for all checkers. A batch does not show the order of its steps.
 *
 * @param number counts the store's commits
 * @param time the leader's
 * @param before the jobs that the batch changed, as they were
 * @param put the executions that it wrote
 * @param starts one execution of each group that it began
 * @param steps the steps of chain runs that it wrote, by the names of their records
 * @param maintenance the cordons and suspensions after it
 */
record ObservedCommit(
        long number,
        Instant time,
        Keys keys,
        Batch batch,
        Map<String, Job> before,
        Map<String, Job> jobs,
        Collection<Execution> executions,
        List<Execution> put,
        List<Execution> starts,
        Map<String, ChainStep> steps,
        RecordSet maintenanceBefore,
        RecordSet maintenance) {

    /** Names the execution's group among those of all jobs. */
    static String groupOf(Execution execution) {
        return execution.key().jobUid() + ":" + execution.group();
    }

    /** Such an execution only records that no node or worker was found. It takes no slots, and overlaps nothing. */
    static boolean ranNowhere(Execution execution) {
        return endedFor(execution, Termination.Reason.NO_TARGET);
    }

    static boolean endedFor(Execution execution, Termination.Reason reason) {
        return execution.termination().reason().equals(Optional.of(reason));
    }

    static boolean cancelledByUser(Execution execution) {
        return execution.cancelAsked() && !execution.cancelledBy().equals("a newer run");
    }

    /** Whether {@code on_lost} runs it again if it is lost, unless the store was rolled back. */
    static boolean hasRepeatLeft(Execution execution, JobDefinition job) {
        return job.get(JobFields.ON_LOST) == OnLost.RETRY
                && execution.repeats() < RepeatChecker.MAX_REPEATS
                && !execution.cancelAsked()
                && (isAcceptedWork(execution) || !job.disabledOrRetired());
    }

    /** Disabling a job only delays its tasks and the deliveries to its webhook. */
    private static boolean isAcceptedWork(Execution execution) {
        return execution.input().task().isPresent() || execution.key().cause().contains("hook:");
    }

    Optional<Job> job(JobName name, String uid) {
        return Optional.ofNullable(jobs.get(name.value()))
                .filter(job -> job.state().uid().equals(uid));
    }

    /** Whether it repeats an attempt of its task that ended in this batch, with the same slots of pools (protocol P45). */
    boolean inheritsSlots(Execution first) {
        Optional<Long> task = first.input().task().map(TaskInput::sequence);
        Map<String, Integer> pools = first.input().ticket().pools();
        return task.isPresent()
                && !pools.isEmpty()
                && put.stream()
                        .anyMatch(lost -> lost.job().equals(first.job())
                                && lost.input().task().map(TaskInput::sequence).equals(task)
                                && lost.repeats() == first.repeats() - 1
                                && lost.input().ticket().pools().equals(pools));
    }

    Job previous(Job job) {
        return before.getOrDefault(job.name().value(), job);
    }

    /** The jobs that the batch wrote, and neither created nor deleted. */
    List<Job> updatedJobs() {
        return before.values().stream()
                .flatMap(old -> job(old.name(), old.state().uid()).stream())
                .toList();
    }

    /** Empty if the batch changed the definition, so that it is unknown by which one the leader decided. */
    Optional<JobDefinition> steady(JobName name, String uid) {
        return job(name, uid)
                .filter(job -> previous(job).state().revision() == job.state().revision())
                .map(Job::definition);
    }

    long newMisses(Job job) {
        JobState old = previous(job).state();
        return job.state().missedCount() + job.state().skippedCount() - old.missedCount() - old.skippedCount();
    }

    long newMisses(Job job, MissedFirings.Reason reason) {
        return job.state().tally().sums().get(reason)
                - previous(job).state().tally().sums().get(reason);
    }

    /** Before or after the batch. */
    boolean isSuspended(Job job) {
        return Suspension.isSuspended(
                        job, maintenance.of(StoredKinds.SUSPENSIONS).values())
                || Suspension.isSuspended(
                        previous(job),
                        maintenanceBefore.of(StoredKinds.SUSPENSIONS).values());
    }

    /** Both before and after the batch. */
    boolean wasSuspendedThroughout(Job job) {
        return Suspension.isSuspended(
                        job, maintenance.of(StoredKinds.SUSPENSIONS).values())
                && Suspension.isSuspended(
                        previous(job),
                        maintenanceBefore.of(StoredKinds.SUSPENSIONS).values());
    }

    /** The records of this kind that the batch wrote, by name. */
    <T> Map<String, T> written(StoredKind<T> kind) {
        return written(kind, keys, batch);
    }

    static <T> Map<String, T> written(StoredKind<T> kind, Keys keys, Batch batch) {
        Map<String, T> records = new TreeMap<>();
        String prefix = kind.prefix(keys);
        batch.writes().forEach((key, value) -> {
            if (value.isPresent() && key.startsWith(prefix)) {
                String name = kind.nameOf(keys, key).orElseThrow();
                records.put(name, kind.read(name, value.get(), Assertions::fail).orElseThrow());
            }
        });
        return records;
    }

    /** The names of the records of this kind that the batch deleted. */
    List<String> deleted(StoredKind<?> kind) {
        return batch.writes().entrySet().stream()
                .filter(write -> write.getValue().isEmpty())
                .flatMap(write -> kind.nameOf(keys, write.getKey()).stream())
                .toList();
    }
}
