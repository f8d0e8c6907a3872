package io.dkron.core.task;

import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.Termination;
import io.dkron.core.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How an attempt ended. It outlives the execution, which the job's {@code keep} may delete within seconds.
 *
 * @param execution its id
 * @param error the first line of its output, which is the reason, and the end; empty after a success
 * @param values its result
 * @param omitted it had a result that is not kept. Only attempts that failed, or that 1.0.0 has stored, can have that
 * @param chainRun for a pipeline's task, the id of the chain run that a retry continues; otherwise empty
 */
public record TaskResult(
        String execution,
        Termination termination,
        String error,
        SortedMap<String, String> values,
        boolean omitted,
        String chainRun) {
    private static final int MAX_ERROR = 1 << 10;
    private static final int MAX_FIRST_LINE = 300;
    private static final String GAP = "\n...\n";
    private static final int MAX_VALUES = 4 << 10;

    public TaskResult {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    public static TaskResult of(Execution ended) {
        byte[] output = ended.success() ? new byte[0] : ended.output().bytes();
        return new TaskResult(
                ended.id().toString(),
                ended.termination(),
                shortened(output).strip(),
                ended.result(),
                ended.processorErrors().stream().anyMatch(ResultValues::isNote),
                CompositeRun.is(ended) ? ended.input().chain() : "");
    }

    /** The result of an execution, or its fault if it belongs to a task whose record cannot keep it whole. */
    public static ResultValues checked(Execution execution, ResultValues result) {
        return execution.input().task().isEmpty()
                        || result.values().isEmpty()
                        || Json.write(result.values()).length <= MAX_VALUES
                ? result
                : ResultValues.invalid("it is larger than " + (MAX_VALUES >> 10)
                        + " KiB as JSON, the limit for tasks; store the data elsewhere and pass on its name");
    }

    private static String shortened(byte[] output) {
        if (output.length <= MAX_ERROR) {
            return new String(output, StandardCharsets.UTF_8);
        }
        String first = new String(output, 0, MAX_FIRST_LINE, StandardCharsets.UTF_8).split("\n", 2)[0];
        int end = MAX_ERROR - MAX_FIRST_LINE - GAP.length();
        return first + GAP + new String(output, output.length - end, end, StandardCharsets.UTF_8);
    }

    public TaskResult withoutValues() {
        return new TaskResult(execution, termination, error, new TreeMap<>(), true, chainRun);
    }

    /** For a task whose execution is not known. */
    public static TaskResult failure(Termination.Reason reason, String error) {
        return new TaskResult("", Termination.of(reason), error, new TreeMap<>(), false, "");
    }

    @Override
    public String toString() {
        return "TaskResult[" + execution + "]";
    }
}
