package io.dkron.core.engine.state;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunInputJson;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobState;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.json.Json;
import io.dkron.core.problem.Problem;
import io.dkron.core.store.Codec;
import io.dkron.core.store.Limits;
import io.dkron.core.store.ParsedJob;
import io.dkron.core.task.TaskSpec;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * How large records may become, so that each part of a step fits into a batch of the store (protocol P5). The record of
 * a job or an execution takes less than half a batch. Within a job's record, the definition and the list of running
 * executions have fixed shares. Pure.
 */
public final class SizeLimits {
    private static final int EXECUTION = 8 << 10; // an execution's record without its output
    private static final int STATE = 18 << 10; // counters, 20 recent groups, 100 records of missed firings
    private static final int PARTS = 16; // parts that a batch holds at least
    private static final int MOST_UPSTREAM = 256 << 10;
    private static final int MOST_DELETES = 1_000;
    private static final int REMEMBERED = 64 << 10; // of a deleted job, for a repeated request
    /** How many times longer another program's record can get in our form, with escapes and default values. */
    private static final int MAX_GROWTH = 32;

    private final Limits limits;
    private final int record;

    public SizeLimits(Limits limits) {
        this.limits = limits;
        this.record = (int) Math.min(limits.value(), limits.bytes() * 7L / 16);
    }

    /** Whether the store has limits at all. */
    boolean bounded() {
        return !limits.equals(Limits.NONE);
    }

    /** Most bytes of output stored with an execution, if so many are wanted. The store holds them as base64. */
    public int output(int wanted) {
        return Math.min(wanted, (record - EXECUTION) / 4 * 3);
    }

    /** As {@link #output(int)}, beside the input and the result of this execution. */
    public int output(int wanted, Execution ended) {
        return (int) Math.min(wanted, Math.max(0, room(ended)) / 4 * 3);
    }

    /** Whether the record of this execution has room for its result. */
    public boolean holdsResult(Execution ended) {
        return room(ended) >= 0;
    }

    /** The input counts twice, since the same batch may record a retry. */
    private long room(Execution ended) {
        if (!bounded()) {
            return record - EXECUTION;
        }
        int result = ended.result().isEmpty() ? 0 : Json.write(ended.result()).length;
        return record - EXECUTION - 2L * bytes(ended.input()) - result;
    }

    private static int bytes(RunInput input) {
        return input.params().isEmpty()
                        && input.upstream().isEmpty()
                        && input.servedTask().isEmpty()
                        && input.context().items().isEmpty()
                        && input.used().size() < 2
                        && input.context().parents().size() < 2
                ? 0
                : RunInputJson.write(input).length;
    }

    /** As {@link #executions()}, if each of them and the record of the remaining work hold this input. */
    public int executions(RunInput input) {
        int bytes = bounded() ? bytes(input) : 0;
        return bytes == 0 ? executions() : Math.max(1, Math.min(executions(), record / (bytes + (1 << 10)) - 1));
    }

    /** How many executions are recorded with their job, and how many in each part that follows. */
    public int executions() {
        return Math.max(2, limits.operations() / PARTS);
    }

    /** Most bytes that the results of a run's parents may take together, as JSON. They become its environment. */
    public int upstream() {
        return Math.min(MOST_UPSTREAM, record / 4);
    }

    /** Most bytes of the gathered results of a step's items, as a JSON text. Linux allows 128 KiB for one variable. */
    public int itemResults() {
        return Math.min(upstream() - (1 << 10), 120 << 10);
    }

    /** Most bytes of a task's payload. Its execution holds it as a JSON text, which can double it, beside the parameters. */
    public int taskPayload() {
        return Math.min(TaskSpec.MAX_PAYLOAD, (record - EXECUTION) / 4 - ParameterValues.MAX_BYTES / 2 - (1 << 10));
    }

    /** How many keys are deleted in one part. */
    public int deletes() {
        return Math.min(MOST_DELETES, limits.operations() / 2);
    }

    /** Whether a job may have these executions in addition to its unfinished ones. */
    public boolean runs(Collection<ExecutionId> live, Collection<ExecutionId> more) {
        long room = record - definition() - STATE;
        return !bounded()
                || sum(live, SizeLimits::maxBytes) + sum(more, SizeLimits::maxBytes) <= room
                || sum(live, SizeLimits::bytes) + sum(more, SizeLimits::bytes) <= room;
    }

    private static long sum(Collection<ExecutionId> ids, ToIntFunction<ExecutionId> size) {
        long sum = 0;
        for (ExecutionId id : ids) {
            sum += size.applyAsInt(id);
        }
        return sum;
    }

    /** An upper bound of {@link #bytes(ExecutionId)} that encodes nothing. */
    private static int maxBytes(ExecutionId id) {
        return 24 + 3 * id.node().length();
    }

    private static int bytes(ExecutionId id) {
        return id.toString().getBytes(StandardCharsets.UTF_8).length + 3; // quotes and a comma
    }

    /** Whether the job's record leaves enough room for its state to grow. */
    public boolean holds(Job job, Codec<Job> codec) {
        return !bounded() || codec.write(job).length <= record - STATE / 2;
    }

    /** As {@link #holds(Job, Codec)}, but does not encode a job whose record is far below the limit. */
    public boolean holds(ParsedJob read, Codec<Job> codec) {
        return (long) MAX_GROWTH * read.source().length() <= record - STATE || holds(read.job(), codec);
    }

    /** Whether a record of another kind fits into a batch, together with its audit record. */
    public boolean holds(byte[] stored) {
        return stored.length <= record;
    }

    /** Whether a deleted job of this size is kept with the request that deleted it. */
    public boolean remembers(byte[] stored) {
        return stored.length <= Math.min(REMEMBERED, record / 4);
    }

    /** Whether the record of a change keeps this definition, as the job was before. */
    public boolean keepsBefore(byte[] stored) {
        return !bounded() || stored.length <= definition();
    }

    private int definition() {
        return record / 2;
    }

    /** What is too large in this definition; empty if it fits. */
    public Optional<Problem> fault(JobDefinition definition, Codec<Job> codec) {
        if (!bounded()) {
            return Optional.empty();
        }
        byte[] stored = codec.write(fresh(definition));
        if (stored.length <= definition()) {
            return Optional.empty();
        }
        Map.Entry<String, Object> largest = Json.readObject(stored).entrySet().stream()
                .max(java.util.Comparator.comparingInt(f -> Json.write(f.getValue()).length))
                .orElseThrow();
        return Optional.of(new Problem(
                largest.getKey(),
                "is too large for the store: it takes " + Json.write(largest.getValue()).length
                        + " of the job's " + stored.length + " bytes, of which the store takes at most "
                        + definition()));
    }

    /** A new job with this definition, to measure its size. */
    private static Job fresh(JobDefinition definition) {
        return new Job(definition, JobState.created("", Instant.EPOCH));
    }
}
