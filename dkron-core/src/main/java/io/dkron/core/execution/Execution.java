package io.dkron.core.execution;

import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;

/**
 * A recorded run of a job on one member. Immutable; only the engine creates new ones.
 *
 * @param group number shared by all nodes and attempts of a firing or manual run, in nanoseconds since 1970
 * @param scheduledAt the due instant of the firing; empty for other triggers
 * @param notBefore when a waiting execution may start; empty in other states, and until its wave is due
 * @param startedAt when it was recorded; the real start once the agent reported it
 * @param finishedAt present if and only if the state has ended
 * @param journal id of the node's journal when the execution was recorded; empty if there was no node (protocol P11)
 * @param cancelAsked cancellation was requested, so there are no retries and no dependent jobs
 * @param replacement the node that runs it instead, because this one refused it; usually empty. The refused execution
 *     never ran, and does not count for the job's counters and the group's status (protocol P11)
 * @param processorErrors errors while the output was kept or processed, one line for each processor that failed, is not
 *     installed, or took too long; usually empty
 * @param notifications results of notifications; empty if there are none yet
 * @param output the stored part of the output, after the error line if there is one
 * @param termination how it ended; {@link Termination#NONE} until then
 * @param startedBy the caller who started its group by hand; empty if nobody did
 * @param cancelledBy the first caller who asked to cancel it; empty if nobody did
 * @param input what its run works for
 * @param result the values that it hands on to its followers; usually empty
 * @param wave the number of its wave, from 1; 0 if its group does not run in waves
 * @param firstNode the node of the first attempt, if this is a retry on another node; usually empty
 * @param details what its executor said about it, such as its container; usually none
 */
public record Execution(
        ExecutionId id,
        JobName job,
        RunKey key,
        long group,
        Trigger trigger,
        Optional<Instant> scheduledAt,
        Optional<Instant> notBefore,
        ExecutionState state,
        Instant startedAt,
        Optional<Instant> finishedAt,
        String journal,
        boolean cancelAsked,
        Optional<String> replacement,
        List<String> processorErrors,
        List<Notification> notifications,
        OutputTail output,
        Termination termination,
        String startedBy,
        String cancelledBy,
        RunInput input,
        SortedMap<String, String> result,
        int wave,
        Optional<String> firstNode,
        RunDetails details) {

    private static final String NO_JOURNAL = "released";

    public Execution {
        Objects.requireNonNull(termination, "termination");
        Objects.requireNonNull(startedBy, "startedBy");
        Objects.requireNonNull(cancelledBy, "cancelledBy");
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(job, "job");
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(trigger, "trigger");
        Objects.requireNonNull(scheduledAt, "scheduledAt");
        Objects.requireNonNull(notBefore, "notBefore");
        Objects.requireNonNull(startedAt, "startedAt");
        Objects.requireNonNull(journal, "journal");
        Objects.requireNonNull(replacement, "replacement");
        notifications = List.copyOf(notifications);
        Objects.requireNonNull(output, "output");
        processorErrors = List.copyOf(processorErrors);
        Objects.requireNonNull(input, "input");
        result = SortedMaps.copyOf(result);
        Objects.requireNonNull(firstNode, "firstNode");
        Objects.requireNonNull(details, "details");
        if (state.ended() != finishedAt.isPresent()) {
            throw new IllegalArgumentException("execution " + id + ": " + state + " with end " + finishedAt);
        }
    }

    /** An execution without input and result. Plug-ins may be compiled against this constructor. */
    public Execution(
            ExecutionId id,
            JobName job,
            RunKey key,
            long group,
            Trigger trigger,
            Optional<Instant> scheduledAt,
            Optional<Instant> notBefore,
            ExecutionState state,
            Instant startedAt,
            Optional<Instant> finishedAt,
            String journal,
            boolean cancelAsked,
            Optional<String> replacement,
            List<String> processorErrors,
            List<Notification> notifications,
            OutputTail output,
            Termination termination,
            String startedBy,
            String cancelledBy) {
        this(
                id,
                job,
                key,
                group,
                trigger,
                scheduledAt,
                notBefore,
                state,
                startedAt,
                finishedAt,
                journal,
                cancelAsked,
                replacement,
                processorErrors,
                notifications,
                output,
                termination,
                startedBy,
                cancelledBy,
                RunInput.NONE,
                Collections.emptySortedMap(),
                0,
                Optional.empty(),
                RunDetails.NONE);
    }

    /** An execution without termination and callers. Plug-ins may be compiled against this constructor. */
    public Execution(
            ExecutionId id,
            JobName job,
            RunKey key,
            long group,
            Trigger trigger,
            Optional<Instant> scheduledAt,
            Optional<Instant> notBefore,
            ExecutionState state,
            Instant startedAt,
            Optional<Instant> finishedAt,
            String journal,
            boolean cancelAsked,
            Optional<String> replacement,
            List<String> processorErrors,
            List<Notification> notifications,
            OutputTail output) {
        this(
                id,
                job,
                key,
                group,
                trigger,
                scheduledAt,
                notBefore,
                state,
                startedAt,
                finishedAt,
                journal,
                cancelAsked,
                replacement,
                processorErrors,
                notifications,
                output,
                Termination.NONE,
                "",
                "");
    }

    /** An execution without replacement, processor errors and notifications. */
    public Execution(
            ExecutionId id,
            JobName job,
            RunKey key,
            long group,
            Trigger trigger,
            Optional<Instant> scheduledAt,
            Optional<Instant> notBefore,
            ExecutionState state,
            Instant startedAt,
            Optional<Instant> finishedAt,
            String journal,
            boolean cancelAsked,
            OutputTail output) {
        this(
                id,
                job,
                key,
                group,
                trigger,
                scheduledAt,
                notBefore,
                state,
                startedAt,
                finishedAt,
                journal,
                cancelAsked,
                Optional.empty(),
                List.of(),
                List.of(),
                output);
    }

    public String node() {
        return key.node();
    }

    public int attempt() {
        return key.attempt();
    }

    public RunClass runClass() {
        return input.runClass();
    }

    /** See {@link RunTicket#repeats}. */
    public int repeats() {
        return input.ticket().repeats();
    }

    /** The node of its first attempt. Within a group, it identifies an execution together with its retries. */
    public String origin() {
        return firstNode.orElse(key.original().node());
    }

    /** Whether its node no longer follows it, although its work may go on (protocol P48). */
    public boolean isReleased() {
        return journal.equals(NO_JOURNAL) && state != ExecutionState.WAITING;
    }

    /** Whether it runs although its timeout or a cancellation should have ended it (protocol P50). */
    public boolean isOverdue() {
        return state == ExecutionState.RUNNING && details.overdue().isPresent();
    }

    /** This execution without a node that follows it. */
    public Execution released() {
        return with().journal(NO_JOURNAL).build();
    }

    /** Whether it must not start before its job is enabled. A delivery's work waits for that, since few senders repeat one. */
    public boolean awaitsEnabling(JobDefinition definition) {
        return definition.disabledOrRetired() && key.isDelivery();
    }

    /** Whether it belongs to a wave that has not been given a time to start. */
    public boolean awaitsWave() {
        return wave > 0 && state == ExecutionState.WAITING && notBefore.isEmpty();
    }

    /** Whether it is the first attempt in a wave, and was cancelled. Its node then lacks the result that the others have. */
    public boolean isLeftOut() {
        return wave > 0 && state == ExecutionState.CANCELLED && attempt() == 1;
    }

    public boolean success() {
        return state == ExecutionState.SUCCESS;
    }

    /** The instant that its run works for: the one it was given, else when it was due or requested. The same for all attempts. */
    public Instant worksFor() {
        return input.at()
                .or(() -> scheduledAt)
                .orElseGet(() ->
                        input.ticket().queuedAt().orElse(Nanos.instant(group)).truncatedTo(ChronoUnit.SECONDS));
    }

    /** The date that it works for, given the zone of its job. */
    public LocalDate dateIn(ZoneId jobZone) {
        return LocalDate.ofInstant(
                worksFor(), input.unit().map(WorkUnit::zone).or(input::zone).orElse(jobZone));
    }

    /** This execution with its result, and the reason that the state implies. */
    public Execution ended(ExecutionState end, Instant start, Instant finish, OutputTail printed) {
        return with().state(end)
                .notBefore(Optional.empty())
                .startedAt(start)
                .finishedAt(Optional.of(finish))
                .output(printed)
                .termination(Termination.impliedBy(end))
                .build();
    }

    /** This ended execution with another reason. */
    public Execution because(Termination.Reason reason) {
        return with().termination(Termination.of(reason)).build();
    }

    /** This execution with further results of notifications; existing results of the same notification are kept. */
    public Execution told(List<Notification> more) {
        List<Notification> all = new ArrayList<>(notifications);
        more.stream().filter(m -> all.stream().noneMatch(m::sameAs)).forEach(all::add);
        return with().notifications(all).build();
    }

    /** This execution in the state running, since {@code start}. */
    public Execution running(Instant start) {
        return with().state(ExecutionState.RUNNING)
                .notBefore(Optional.empty())
                .startedAt(start)
                .build();
    }

    /** This lost execution, running again. */
    public Execution found() {
        return with().state(ExecutionState.RUNNING)
                .finishedAt(Optional.empty())
                .output(OutputTail.EMPTY)
                .termination(Termination.NONE)
                .build();
    }

    /** This new execution in the state waiting, until {@code due} at least. */
    public Execution waiting(Instant due) {
        return with().state(ExecutionState.WAITING).notBefore(Optional.of(due)).build();
    }

    /** A builder that starts from this execution. */
    public Builder with() {
        return new Builder(this);
    }

    /** Changes an execution field by field; not thread-safe. */
    public static final class Builder {
        private ExecutionId id;
        private JobName job;
        private RunKey key;
        private long group;
        private Trigger trigger;
        private Optional<Instant> scheduledAt;
        private Optional<Instant> notBefore;
        private ExecutionState state;
        private Instant startedAt;
        private Optional<Instant> finishedAt;
        private String journal;
        private boolean cancelAsked;
        private Optional<String> replacement;
        private List<String> processorErrors;
        private List<Notification> notifications;
        private OutputTail output;
        private Termination termination;
        private String startedBy;
        private String cancelledBy;
        private RunInput input;
        private SortedMap<String, String> result;
        private int wave;
        private Optional<String> firstNode;
        private RunDetails details;

        private Builder(Execution from) {
            id = from.id;
            job = from.job;
            key = from.key;
            group = from.group;
            trigger = from.trigger;
            scheduledAt = from.scheduledAt;
            notBefore = from.notBefore;
            state = from.state;
            startedAt = from.startedAt;
            finishedAt = from.finishedAt;
            journal = from.journal;
            cancelAsked = from.cancelAsked;
            replacement = from.replacement;
            processorErrors = from.processorErrors;
            notifications = from.notifications;
            output = from.output;
            termination = from.termination;
            startedBy = from.startedBy;
            cancelledBy = from.cancelledBy;
            input = from.input;
            result = from.result;
            wave = from.wave;
            firstNode = from.firstNode;
            details = from.details;
        }

        public Builder id(ExecutionId value) {
            id = value;
            return this;
        }

        public Builder job(JobName value) {
            job = value;
            return this;
        }

        public Builder key(RunKey value) {
            key = value;
            return this;
        }

        public Builder group(long value) {
            group = value;
            return this;
        }

        public Builder trigger(Trigger value) {
            trigger = value;
            return this;
        }

        public Builder scheduledAt(Optional<Instant> value) {
            scheduledAt = value;
            return this;
        }

        public Builder notBefore(Optional<Instant> value) {
            notBefore = value;
            return this;
        }

        public Builder state(ExecutionState value) {
            state = value;
            return this;
        }

        public Builder startedAt(Instant value) {
            startedAt = value;
            return this;
        }

        public Builder finishedAt(Optional<Instant> value) {
            finishedAt = value;
            return this;
        }

        public Builder journal(String value) {
            journal = value;
            return this;
        }

        public Builder cancelAsked(boolean value) {
            cancelAsked = value;
            return this;
        }

        public Builder replacement(String value) {
            replacement = Optional.of(value);
            return this;
        }

        public Builder processorErrors(List<String> value) {
            processorErrors = List.copyOf(value);
            return this;
        }

        public Builder notifications(List<Notification> value) {
            notifications = value;
            return this;
        }

        public Builder output(OutputTail value) {
            output = value;
            return this;
        }

        public Builder termination(Termination value) {
            termination = value;
            return this;
        }

        public Builder startedBy(String value) {
            startedBy = value;
            return this;
        }

        public Builder cancelledBy(String value) {
            cancelledBy = value;
            return this;
        }

        public Builder input(RunInput value) {
            input = value;
            return this;
        }

        public Builder result(SortedMap<String, String> value) {
            result = value;
            return this;
        }

        public Builder wave(int value) {
            wave = value;
            return this;
        }

        public Builder firstNode(Optional<String> value) {
            firstNode = value;
            return this;
        }

        public Builder details(RunDetails value) {
            details = value;
            return this;
        }

        public Execution build() {
            return new Execution(
                    id,
                    job,
                    key,
                    group,
                    trigger,
                    scheduledAt,
                    notBefore,
                    state,
                    startedAt,
                    finishedAt,
                    journal,
                    cancelAsked,
                    replacement,
                    processorErrors,
                    notifications,
                    output,
                    termination,
                    startedBy,
                    cancelledBy,
                    input,
                    result,
                    wave,
                    firstNode,
                    details);
        }
    }

    @Override
    public String toString() {
        return "Execution[" + id + " of " + job + ", attempt " + key.attempt() + ", " + state + "]";
    }
}
