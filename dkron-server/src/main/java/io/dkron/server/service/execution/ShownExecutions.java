package io.dkron.server.service.execution;

import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.store.ExecutionRepository;
import io.dkron.core.store.UnreadableException;
import io.dkron.server.service.memory.BusyException;
import io.dkron.server.service.memory.ReadRoom;
import io.dkron.server.service.output.NodeOutputs;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Executions of an answer, each with the part of its output to show. Outputs are read one after the other while the
 * answer is written, so that only one is in memory at a time. That memory is reserved before; closing frees it. Not
 * thread-safe, except for closing.
 */
public final class ShownExecutions implements ReadRoom.Part {
    private static final Logger LOG = System.getLogger(ShownExecutions.class.getName());

    /** Outputs that have no more bytes than this together are read at once. */
    private static final int AHEAD = 256 << 10;

    /** An answer with no more bytes of output than this is small, so it can be built before it is sent. */
    private static final int SMALL = 64 << 10;

    private static final int READING = 2 << 20; // memory for reading some records with their outputs, in bytes

    /**
     * Memory for each byte of an output: it exists as stored, as bytes, and as text with up to two bytes a character.
     */
    private static final int FORMS = 6;

    /**
     * The sources of outputs, and the memory for them.
     *
     * @param outputLimit maximum number of bytes shown of an output
     * @param reading memory for requests that read outputs and end soon
     * @param sending memory for requests that read outputs while they send them, as slowly as their clients read
     */
    record Source(
            ExecutionRepository stored,
            KnownExecutions lists,
            NodeOutputs nodes,
            int outputLimit,
            ReadRoom reading,
            ReadRoom sending) {
        Source {
            Objects.requireNonNull(stored, "stored");
            Objects.requireNonNull(lists, "lists");
            Objects.requireNonNull(nodes, "nodes");
            Objects.requireNonNull(reading, "reading");
            Objects.requireNonNull(sending, "sending");
        }
    }

    private final Source source;
    private final List<Execution> rows;
    private final int limit;
    private final Map<Execution, OutputTail> tails;
    private final boolean small;
    private final ReadRoom.Part room;

    private ShownExecutions(Source source, List<Execution> rows, int limit) {
        this.source = source;
        this.rows = List.copyOf(rows);
        this.limit = limit;
        List<Execution> running = rows.stream().filter(ShownExecutions::runs).toList();
        this.tails = source.nodes().tails(running, Math.min(ofRunning(), AHEAD / Math.max(1, running.size())));
        long total = rows.stream().mapToLong(this::bytes).sum();
        long largest = rows.stream().mapToLong(this::bytes).max().orElse(0);
        this.small = total <= SMALL;
        this.room = total == 0
                ? ReadRoom.Part.NONE
                : small ? source.reading().take(READING) : source.sending().take(2 * AHEAD + FORMS * largest);
    }

    /**
     * Reads the outputs of running executions, and reserves memory for the others.
     *
     * @param rows without outputs
     * @param limit how many bytes of the end of each output are wanted; negative for all
     * @throws BusyException if other requests use the memory
     */
    static ShownExecutions of(Source source, List<Execution> rows, int limit) {
        return new ShownExecutions(source, rows, limit);
    }

    /** How many rows there are. */
    public int size() {
        return rows.size();
    }

    /** How many bytes of the end of each output are wanted; negative for all. */
    public int limit() {
        return limit;
    }

    /** Whether the answer is small enough to be built in memory. */
    public boolean small() {
        return small;
    }

    /** Names of nodes whose output is missing, since they did not answer. */
    public List<String> incomplete() {
        return rows.stream()
                .filter(e -> runs(e) && !tails.containsKey(e))
                .map(Execution::node)
                .distinct()
                .filter(node -> !source.nodes().reachable(node))
                .sorted()
                .toList();
    }

    /**
     * Passes on one row after the other. An output may have a few bytes more than wanted. If it was deleted meanwhile,
     * the row still has its size.
     *
     * @throws io.dkron.core.store.StoreException when the store cannot be read
     */
    public void forEach(Consumer<Execution> shown) {
        Map<ExecutionId, OutputTail> ahead = ahead();
        for (Execution row : rows) {
            Optional<OutputTail> output = runs(row)
                    ? ofRunning(row)
                    : ended(row) == 0
                            ? Optional.empty()
                            : Optional.ofNullable(ahead.get(row.id())).or(() -> stored(row));
            shown.accept(output.map(o -> row.with().output(o).build()).orElse(row));
        }
    }

    @Override
    public void close() {
        room.close();
    }

    private static boolean runs(Execution execution) {
        return execution.state() == ExecutionState.RUNNING && !CompositeRun.is(execution);
    }

    /** How many bytes of this row's output are shown. */
    private long bytes(Execution row) {
        return runs(row)
                ? Math.min(
                        ofRunning(),
                        Optional.ofNullable(tails.get(row))
                                .map(OutputTail::size)
                                .orElse(0L))
                : ended(row);
    }

    private long ended(Execution row) {
        long kept = Math.min(row.output().size(), source.outputLimit());
        return limit < 0 ? kept : Math.min(kept, limit);
    }

    /** One byte more than wanted, so that whoever truncates the output sees whether that splits a character. */
    private int ofRunning() {
        return limit < 0 ? source.outputLimit() : limit == 0 ? 0 : Math.min(source.outputLimit(), limit + 1);
    }

    private Optional<OutputTail> ofRunning(Execution row) {
        Optional<OutputTail> first = Optional.ofNullable(tails.get(row));
        return first.filter(tail -> tail.bytes().length < Math.min(tail.size(), ofRunning()))
                .flatMap(tail -> source.nodes().tail(row, ofRunning()))
                .or(() -> first);
    }

    private Optional<OutputTail> stored(Execution row) {
        try {
            return source.stored().find(row.job(), row.id(), limit).map(Execution::output);
        } catch (UnreadableException e) {
            LOG.log(Level.WARNING, "output skipped, its record cannot be read: {0}", e.getMessage());
            return Optional.empty();
        }
    }

    /** Reads the outputs of one job at once if they are small, since an external store takes a moment for each read. */
    private Map<ExecutionId, OutputTail> ahead() {
        List<Execution> wanted =
                rows.stream().filter(e -> !runs(e) && ended(e) > 0).toList();
        if (wanted.size() < 2 || wanted.stream().map(Execution::job).distinct().count() > 1) {
            return Map.of();
        }
        JobName job = wanted.get(0).job();
        long from = wanted.stream().mapToLong(e -> e.id().number()).min().orElseThrow();
        Map<ExecutionId, OutputTail> ahead = new HashMap<>();
        source.lists()
                .known(job, from)
                .filter(all -> all.stream().mapToLong(e -> e.output().size()).sum() <= AHEAD)
                .ifPresent(all -> source.stored().list(job, from, limit).forEach(e -> ahead.put(e.id(), e.output())));
        return ahead;
    }
}
