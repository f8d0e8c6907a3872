package io.dkron.core.store;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionSummary;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Reads and writes executions in a store. Safe for use by many threads, as the store is. */
public final class ExecutionRepository {
    private static final Logger LOG = System.getLogger(ExecutionRepository.class.getName());
    private static final int PAGE = 50; // after small executions there may be some with 256 KB of output each

    /** From this number on, the order of the keys is that of the numbers, since all have nineteen digits. */
    private static final long NINETEEN_DIGITS = 1_000_000_000_000_000_000L;

    private final Store store;
    private final Keys keys;
    private final ExecutionCodec codec;

    public ExecutionRepository(Store store, Keys keys, ExecutionCodec codec) {
        this.store = Objects.requireNonNull(store, "store");
        this.keys = Objects.requireNonNull(keys, "keys");
        this.codec = Objects.requireNonNull(codec, "codec");
    }

    /**
     * @throws UnreadableException if the value is not an execution
     * @throws StoreException if the store cannot be read
     */
    public Optional<Execution> find(JobName job, ExecutionId id) {
        return find(job, id, -1);
    }

    /**
     * As {@link #find(JobName, ExecutionId)}, but with only the end of the output.
     *
     * @param output minimum number of bytes of the output, see {@link OutputTail#end}
     */
    public Optional<Execution> find(JobName job, ExecutionId id, int output) {
        return store.get(keys.execution(job, id)).map(entry -> execution(id, entry, output));
    }

    /**
     * The executions of this job, ordered by id. Ignores keys without a valid id, and values that are not executions;
     * the latter with a warning in the log.
     *
     * @throws StoreException if the store cannot be read
     */
    public List<Execution> list(JobName job) {
        return list(job, Long.MIN_VALUE, -1);
    }

    /**
     * As {@link #list(JobName)}, but with only the end of each output. Only a few complete records are in memory at a
     * time.
     *
     * @param from the lowest number of an id; older records are not read
     * @param output minimum number of bytes of each output, see {@link OutputTail#end}
     */
    public List<Execution> list(JobName job, long from, int output) {
        List<Execution> all = new ArrayList<>();
        String prefix = keys.executions(job);
        String after = from < NINETEEN_DIGITS ? "" : prefix + from;
        new Entries(store, prefix, after, PAGE)
                .forEachRemaining(entry -> ExecutionId.parse(entry.key().substring(prefix.length()))
                        .filter(id -> id.number() >= from)
                        .flatMap(id -> readable(id, entry, output))
                        .ifPresent(all::add));
        all.sort(Comparator.comparing(Execution::id));
        return List.copyOf(all);
    }

    /**
     * All executions of this job, unreadable ones too, ordered by id. Ignores keys without a valid id.
     *
     * @throws StoreException if the store cannot be read
     */
    public List<ExecutionSummary> summaries(JobName job) {
        String prefix = keys.executions(job);
        List<ExecutionSummary> all = new ArrayList<>();
        List<Execution> read = new ArrayList<>();
        new Entries(store, prefix, "", PAGE)
                .forEachRemaining(entry -> ExecutionId.parse(entry.key().substring(prefix.length()))
                        .ifPresent(id -> readable(id, entry, 0)
                                .map(ExecutionRepository::withoutValues)
                                .ifPresentOrElse(read::add, () -> all.add(ExecutionSummary.unreadable(id)))));
        all.addAll(ExecutionSummary.of(read));
        all.sort(Comparator.comparing(ExecutionSummary::id));
        return List.copyOf(all);
    }

    /** Parameters, payloads and results can be large, and a job can have thousands of executions. */
    private static Execution withoutValues(Execution execution) {

        return execution
                .with()
                .input(execution.input().summary())
                .result(Collections.emptySortedMap())
                .build();
    }

    /** Adds the execution to a batch. */
    public void put(Batch batch, Execution execution) {
        batch.put(keys.execution(execution.job(), execution.id()), codec.write(execution));
    }

    private Optional<Execution> readable(ExecutionId id, Entry entry, int output) {
        try {
            return Optional.of(execution(id, entry, output));
        } catch (UnreadableException e) {
            LOG.log(Level.WARNING, "execution ignored, its record cannot be read: {0}", e.getMessage());
            return Optional.empty();
        }
    }

    private Execution execution(ExecutionId id, Entry entry, int output) {
        try {
            return codec.read(id, entry.value(), output);
        } catch (RuntimeException e) { // a codec may fail in any way on damaged data
            throw new UnreadableException(entry.key() + ": " + e.getMessage(), e);
        }
    }
}
