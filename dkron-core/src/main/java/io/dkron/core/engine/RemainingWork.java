package io.dkron.core.engine;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The rest of a step that was decided, but did not fit into one batch. It is stored from the first batch of the step
 * until the last one. A new leader completes it before anything else (protocol P5).
 */
public sealed interface RemainingWork {
    /** The job of this step. */
    JobName job();

    /** The uid of the job; the step does not apply to a newer job of the same name. */
    String uid();

    /**
     * The manifest of a group: the members for which no execution is stored yet.
     *
     * @param group number of the group
     * @param startedBy the caller who asked for the run; empty if nobody did
     * @param at when it was recorded
     */
    record Start(
            JobName job,
            String uid,
            long group,
            Trigger trigger,
            String cause,
            Optional<Instant> scheduledAt,
            String startedBy,
            RunInput input,
            Instant at,
            List<Target> targets)
            implements RemainingWork {
        /**
         * A selected member.
         *
         * @param journal id of its journal when it was selected
         * @param wave see {@link Execution#wave}
         * @param waits whether it does not start at once: its wave is a later one, or it has no free slots
         */
        public record Target(String node, String journal, int wave, boolean waits) {
            /** One that starts at once. */
            public Target(String node, String journal) {
                this(node, journal, 0, false);
            }
        }

        public Start {
            Objects.requireNonNull(job, "job");
            Objects.requireNonNull(uid, "uid");
            Objects.requireNonNull(trigger, "trigger");
            Objects.requireNonNull(cause, "cause");
            Objects.requireNonNull(scheduledAt, "scheduledAt");
            Objects.requireNonNull(at, "at");
            targets = List.copyOf(targets);
        }

        /** This manifest without the first {@code recorded} targets. */
        public Start after(int recorded) {
            return new Start(
                    job,
                    uid,
                    group,
                    trigger,
                    cause,
                    scheduledAt,
                    startedBy,
                    input,
                    at,
                    targets.subList(recorded, targets.size()));
        }

        /** The id under which the run waited in the queue; empty if it did not. */
        public Optional<String> queueId() {
            return input.ticket().queuedAt().map(any -> PendingRun.id(job, cause));
        }

        public Start withInput(RunInput value) {
            return new Start(job, uid, group, trigger, cause, scheduledAt, startedBy, value, at, targets);
        }

        /** The executions for the targets, in the same order. */
        public List<Execution> executions() {
            return targets.stream().map(this::execution).toList();
        }

        /** The execution for a target. */
        public Execution execution(Target target) {
            return new Execution(
                            new ExecutionId(group, target.node()),
                            job,
                            new RunKey(
                                    uid,
                                    cause,
                                    target.node(),
                                    input.task().map(TaskInput::attempt).orElse(1)),
                            group,
                            trigger,
                            scheduledAt,
                            target.waits() && target.wave() <= 1 ? Optional.of(at) : Optional.empty(),
                            target.waits() ? ExecutionState.WAITING : ExecutionState.RUNNING,
                            at,
                            Optional.empty(),
                            target.journal(),
                            false,
                            OutputTail.EMPTY)
                    .with()
                    .startedBy(startedBy)
                    .input(input)
                    .wave(target.wave())
                    .build();
        }
    }

    /**
     * A group succeeded, and its dependent jobs have to start, in the order of their names.
     *
     * @param after the last dependent job that was started; empty for none
     */
    record Follow(JobName job, String uid, long group, String after) implements RemainingWork {
        public Follow {
            Objects.requireNonNull(job, "job");
            Objects.requireNonNull(uid, "uid");
            Objects.requireNonNull(after, "after");
        }
    }

    /**
     * The job has to be deleted.
     *
     * @param dependents whether to delete its dependents too; if not, the job is deleted only if it has none
     */
    record Remove(JobName job, String uid, boolean dependents) implements RemainingWork {
        public Remove {
            Objects.requireNonNull(job, "job");
            Objects.requireNonNull(uid, "uid");
        }
    }
}
