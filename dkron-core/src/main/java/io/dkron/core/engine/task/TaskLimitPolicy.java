package io.dkron.core.engine.task;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.TaskPolicy;
import io.dkron.core.limit.LimitUsage;
import io.dkron.core.limit.SharedLimit;
import io.dkron.core.task.TaskVolume;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Says whether a job and the store have room for more tasks. The store's limits are shared (protocol P37). */
record TaskLimitPolicy(TaskLedger ledger, TaskVolume storeLimit) {
    /**
     * @param opened how many more tasks would be open
     * @param more what would be stored in addition
     */
    Optional<Outcome> refusal(Caller caller, JobTasks tasks, JobEntry entry, long opened, TaskVolume more) {
        return ofJob(tasks, entry, opened)
                .or(
                        () -> ofStore(
                                        "tasks, ended ones included,",
                                        SharedLimit.Unit.COUNT,
                                        TaskVolume::tasks,
                                        caller,
                                        tasks,
                                        more)
                                .map(
                                        why -> why
                                                + " Wait until some have expired, discard failed ones, or have an admin delete the ended ones."))
                .or(() -> ofStore(
                                "the payloads of tasks",
                                SharedLimit.Unit.BYTES,
                                TaskVolume::payloadBytes,
                                caller,
                                tasks,
                                more)
                        .map(why -> why + " Wait until tasks have run, or discard failed ones."))
                .map(why -> new Outcome.TasksRefused(Outcome.TasksRefused.Why.LIMIT, why));
    }

    private static Optional<String> ofJob(JobTasks tasks, JobEntry entry, long opened) {
        int limit = entry.definition()
                .get(JobFields.TASKS)
                .orElse(TaskPolicy.DEFAULT)
                .limit();
        return opened > 0 && tasks.totals.open() + tasks.reserved.tasks() + opened > limit
                ? Optional.of("Job " + entry.name() + " can have " + limit
                        + " scheduled, running and failed tasks. Wait, discard failed ones, or raise tasks.limit.")
                : Optional.empty();
    }

    private Optional<String> ofStore(
            String subject,
            SharedLimit.Unit unit,
            ToLongFunction<TaskVolume> amount,
            Caller caller,
            JobTasks own,
            TaskVolume more) {
        long wanted = amount.applyAsLong(more);
        long limit = amount.applyAsLong(storeLimit);
        if (wanted <= 0 || amount.applyAsLong(ledger.used()) + wanted <= limit) {
            return Optional.empty(); // spares a pass over all jobs
        }
        Function<JobTasks, String> holder = tasks -> holder(caller, tasks);
        LimitUsage usage = LimitUsage.count(
                ledger.all(),
                holder,
                tasks -> amount.applyAsLong(tasks.totals.volume().plus(tasks.reserved)));
        return new SharedLimit(subject, limit, unit).refusal(usage, holder.apply(own), wanted, caller);
    }

    /** A team could take the whole reserve by creating jobs, so all those that a limited caller may use count together. */
    private String holder(Caller caller, JobTasks tasks) {
        boolean shared = !caller.mayAlways(Role.RUN)
                && !caller.mayAlways(Role.WORK)
                && ledger.jobOf(tasks)
                        .map(JobEntry::definition)
                        .filter(job -> caller.may(Role.RUN, job) || caller.worksOn(job))
                        .isPresent();
        return shared ? caller.name() : "job " + tasks.totals.job();
    }
}
