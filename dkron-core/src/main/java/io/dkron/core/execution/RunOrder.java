package io.dkron.core.execution;

import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.job.RequestTemplate;
import io.dkron.core.job.SecretValues;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The leader's order to start an execution on a member. Contains everything that the agent needs, so later changes of
 * the job do not affect it.
 *
 * @param timeout maximum duration, from the job's {@code timeout}; the executor's own timeout may be shorter
 * @param deadline an agent that receives the order after this time refuses it (protocol P19)
 * @param journal id of the agent's journal, or empty. An agent with another journal refuses the order, since it does
 *     not know whether it has seen the order before (protocol P11)
 * @param keep limits for keeping the complete output on the node; empty not to keep it
 * @param secrets that the configuration refers to; only in memory and on the way to the node
 * @param variables what the run is told about itself
 */
public record RunOrder(
        ExecutionId id,
        RunKey key,
        JobName job,
        long group,
        String executor,
        SortedMap<String, String> config,
        Optional<Duration> timeout,
        Instant deadline,
        String journal,
        Optional<LogLimits> keep,
        SecretValues secrets,
        RunVariables variables) {
    /** An order without variables. Plug-ins may be compiled against this constructor. */
    public RunOrder(
            ExecutionId id,
            RunKey key,
            JobName job,
            long group,
            String executor,
            SortedMap<String, String> config,
            Optional<Duration> timeout,
            Instant deadline,
            String journal,
            Optional<LogLimits> keep,
            SecretValues secrets) {
        this(id, key, job, group, executor, config, timeout, deadline, journal, keep, secrets, RunVariables.NONE);
    }

    /** An order for any journal, without keeping the output. */
    public RunOrder(
            ExecutionId id,
            RunKey key,
            JobName job,
            long group,
            String executor,
            SortedMap<String, String> config,
            Optional<Duration> timeout,
            Instant deadline) {
        this(id, key, job, group, executor, config, timeout, deadline, "");
    }

    /** An order without keeping the output. */
    public RunOrder(
            ExecutionId id,
            RunKey key,
            JobName job,
            long group,
            String executor,
            SortedMap<String, String> config,
            Optional<Duration> timeout,
            Instant deadline,
            String journal) {
        this(id, key, job, group, executor, config, timeout, deadline, journal, Optional.empty());
    }

    /** An order without secrets. */
    public RunOrder(
            ExecutionId id,
            RunKey key,
            JobName job,
            long group,
            String executor,
            SortedMap<String, String> config,
            Optional<Duration> timeout,
            Instant deadline,
            String journal,
            Optional<LogLimits> keep) {
        this(id, key, job, group, executor, config, timeout, deadline, journal, keep, SecretValues.NONE);
    }

    /** This order with the secrets that it refers to. */
    public RunOrder with(SecretValues values) {
        return values.isNone() && secrets.isNone()
                ? this
                : new RunOrder(
                        id, key, job, group, executor, config, timeout, deadline, journal, keep, values, variables);
    }

    /** This order with these variables. */
    public RunOrder with(RunVariables values) {
        return new RunOrder(id, key, job, group, executor, config, timeout, deadline, journal, keep, secrets, values);
    }

    /** This order as its executor needs it: with secrets and parameters in place of the references in a request. */
    public RunOrder filled() {
        return secrets.isNone() && variables.params().isEmpty()
                ? this
                : new RunOrder(
                        id,
                        key,
                        job,
                        group,
                        executor,
                        RequestTemplate.filled(executor, config, secrets, variables.params()),
                        timeout,
                        deadline,
                        journal,
                        keep,
                        secrets,
                        variables);
    }

    /** This order with another deadline. */
    public RunOrder until(Instant limit) {
        return new RunOrder(id, key, job, group, executor, config, timeout, limit, journal, keep, secrets, variables);
    }

    /** This order for another journal. */
    public RunOrder forJournal(String id) {
        return new RunOrder(
                this.id, key, job, group, executor, config, timeout, deadline, id, keep, secrets, variables);
    }

    /** This order, with the output kept within the limits. */
    public RunOrder keeping(LogLimits limits) {
        return new RunOrder(
                id,
                key,
                job,
                group,
                executor,
                config,
                timeout,
                deadline,
                journal,
                Optional.of(limits),
                secrets,
                variables);
    }

    public RunOrder {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(job, "job");
        Objects.requireNonNull(executor, "executor");
        Objects.requireNonNull(timeout, "timeout");
        Objects.requireNonNull(deadline, "deadline");
        Objects.requireNonNull(journal, "journal");
        Objects.requireNonNull(keep, "keep");
        Objects.requireNonNull(secrets, "secrets");
        Objects.requireNonNull(variables, "variables");
        config = Collections.unmodifiableSortedMap(new TreeMap<>(config));
    }

    /** The payload of its task, if there is one and the job sets none of these keys, which hold a body of its own. */
    public Optional<String> payloadInPlaceOf(String... keys) {
        boolean own =
                Stream.of(keys).anyMatch(name -> !config.getOrDefault(name, "").isBlank());
        return own || variables.payload().isEmpty() ? Optional.empty() : Optional.of(variables.payload());
    }

    /** The shorter one of the job's timeout and the executor's; empty for no limit. */
    public Optional<Duration> timeLimit(Optional<Duration> configured) {
        return Stream.concat(timeout.stream(), configured.stream()).min(Comparator.naturalOrder());
    }

    @Override
    public String toString() {
        return "RunOrder[" + id + " of " + job + ", " + executor + "]";
    }
}
