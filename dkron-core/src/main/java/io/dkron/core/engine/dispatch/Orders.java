package io.dkron.core.engine.dispatch;

import io.dkron.core.access.KubernetesPolicy;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.LogLimits;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.job.ByteSize;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.KeepLogs;
import io.dkron.core.job.KubernetesConfig;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.problem.Problem;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** Makes the order for an execution. */
final class Orders {
    /** Many web servers refuse a request with more than 8 KiB of headers. */
    private static final int MAX_PARENT_HEADERS = 1_000;

    private Orders() {}

    static OpenOrder of(Execution execution, JobEntry entry, Instant now, Instant deadline) {
        JobDefinition job = entry.definition();
        if (execution
                .key()
                .isTransferred()) { // the job may have changed since the start, and the Job has all that counts
            return new OpenOrder(
                    withoutVariables(
                            execution, KubernetesConfig.EXECUTOR, Collections.emptySortedMap(), job, now, deadline),
                    now,
                    Optional.empty());
        }
        RunOrder order = withoutVariables(execution, job.executor(), job.executorConfig(), job, now, deadline);
        return entry.valuesFor(execution)
                .match(
                        params -> new OpenOrder(order.with(variables(execution, entry, params)), now, Optional.empty()),
                        problems -> new OpenOrder(order, now, Optional.of(fault(problems))));
    }

    private static RunVariables variables(Execution execution, JobEntry entry, SortedMap<String, String> params) {
        JobDefinition job = entry.definition();
        RunVariables all = RunVariables.of(execution, entry.timetable().zone(), params);
        RunVariables variables = execution
                .input()
                .item()
                .filter(item -> !PipelineHead.hasFiles(job.executor()))
                .map(all::withItemAsPayload)
                .orElse(all);
        if (job.executor().equals("http")) {
            return variables.withParentsUpTo(MAX_PARENT_HEADERS);
        }
        return job.executor().equals(KubernetesConfig.EXECUTOR)
                ? variables.with(KubernetesPolicy.CHECKED, "true")
                : variables;
    }

    private static String fault(List<Problem> problems) {
        return problems.stream()
                .map(problem -> problem.field() + " " + problem.message())
                .collect(Collectors.joining("; ", "never started: its values do not fit the job's parameters: ", ""));
    }

    private static RunOrder withoutVariables(
            Execution execution,
            String executor,
            SortedMap<String, String> config,
            JobDefinition job,
            Instant now,
            Instant deadline) {
        Optional<Duration> timeout = execution.input().context().timeLimit(job, now);
        return new RunOrder(
                execution.id(),
                execution.key(),
                execution.job(),
                execution.group(),
                executor,
                config,
                timeout,
                deadline,
                execution.journal(),
                job.keepLogs().map(Orders::limits));
    }

    /** The texts were checked when the job was saved. */
    private static LogLimits limits(KeepLogs keep) {
        return new LogLimits(
                keep.size().isEmpty() ? Optional.empty() : ByteSize.parse(keep.size(), why -> {}),
                GoDuration.parse(keep.age()).filter(d -> !d.isNegative() && !d.isZero()));
    }
}
