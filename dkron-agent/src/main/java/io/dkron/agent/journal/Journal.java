package io.dkron.agent.journal;

import io.dkron.core.cluster.Fence;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The node's memory across restarts. A method that changes something returns after the change is on the disk, except {@link #forget}; callers
 * hand over many changes at once, which cost one force together. Safe for many threads. Results are in the file; only a few small ones
 * wait in memory for their first report.
 *
 * <p>A run is <em>open</em> from its acceptance to its result, <em>unreported</em> until the result is acknowledged,
 * then a tombstone for 24 hours.
 */
public final class Journal implements AutoCloseable {
    private static final Logger LOG = System.getLogger(Journal.class.getName());
    private static final int MAX_FRESH_RESULTS = 1_000;
    private static final int MAX_FRESH_BYTES = 1 << 10; // of each

    private final Path path;
    private final InstantSource clock;
    private final JournalDirectory directory;
    private final JournalState state = new JournalState();
    private final Map<RunKey, RunReport> freshResults = new HashMap<>();

    private Journal(Path path, InstantSource clock) throws IOException {
        this.path = path;
        this.clock = clock;
        this.directory = new JournalDirectory(path, new JournalReplay(path, state));
        boolean fresh = state.ids().isEmpty();
        String id = UUID.randomUUID().toString();
        state.opened(id);
        directory.append(List.of(JournalRecords.opened(id)));
        directory.reserve();
        if (fresh) {
            directory.forceNames();
        }
    }

    /**
     * Opens the journal of a node, and creates it if it is missing.
     *
     * @throws JournalException when the directory cannot be used, or another process uses it
     */
    public static Journal open(Path directory, InstantSource clock) {
        try {
            return new Journal(directory, clock);
        } catch (IOException e) {
            throw new JournalException("journal " + directory + ": cannot be opened: " + e.getMessage(), e);
        }
    }

    /**
     * The present id: random, new each time the journal is opened, so that neither another journal nor an older copy of
     * this one is ever mistaken for it (protocol P11).
     */
    public synchronized String id() {
        return state.id();
    }

    /**
     * The present id and those before it, newest first: it knows what was accepted under each. Of very many the last.
     */
    public synchronized List<String> ids() {
        return state.ids();
    }

    /** The highest fence that was ever shown to this node. */
    public synchronized Optional<Fence> fence() {
        return state.fence();
    }

    /**
     * Remembers a fence (protocol P1).
     *
     * @return false when a higher one was seen, or one of another cluster
     */
    public synchronized boolean admit(Fence asked) {
        Optional<Fence> highest = state.fence();
        if (highest.isPresent() && asked.isStaleAfter(highest.get())) {
            return false;
        }
        if (highest.isEmpty() || asked.term() > highest.get().term()) {
            directory.append(List.of(JournalRecords.fence(asked)));
            state.fence(asked);
        }
        return true;
    }

    /** Why no run may be accepted now; empty when there is room. */
    public Optional<String> full() {
        return directory.full();
    }

    /** Writes down orders that this node will run. Keys must be new, as {@link #knows} tells. */
    public synchronized List<AcceptedRun> accept(List<RunOrder> orders) {
        List<AcceptedRun> all = new ArrayList<>(orders.size());
        long number = state.lastNumber();
        for (RunOrder order : orders) {
            all.add(new AcceptedRun(++number, order, clock.instant()));
        }
        directory.append(all.stream().map(JournalRecords::accepted).toList());
        all.forEach(state::accepted);
        return all;
    }

    /** Writes down results of open runs; those of other runs are left out. */
    public synchronized void finish(List<RunReport> reports) {
        List<AcceptedRun> ended = new ArrayList<>();
        List<RunReport> results = new ArrayList<>();
        List<byte[]> records = new ArrayList<>();
        for (RunReport report : reports) {
            AcceptedRun run = state.open().get(report.key());
            if (run != null) {
                ended.add(run);
                results.add(report);
                records.add(JournalRecords.ended(run, report));
            }
        }
        List<Long> offsets = directory.append(records);
        for (int i = 0; i < ended.size(); i++) {
            state.ended(ended.get(i), offsets.get(i));
        }
        for (RunReport report : results) {
            if (freshResults.size() < MAX_FRESH_RESULTS
                    && report.size() + report.error().length() <= MAX_FRESH_BYTES) {
                freshResults.put(report.key(), report);
            }
        }
        compactWhenLarge();
    }

    /**
     * Forgets results that were acknowledged; their keys stay as tombstones. Unknown keys are ignored. This is
     * not forced: after a power failure the results are reported again, which changes nothing (protocol P19).
     *
     * @return the runs that were forgotten: their files may be deleted
     */
    public synchronized List<AcceptedRun> forget(Collection<RunKey> keys) {
        List<AcceptedRun> gone = new ArrayList<>();
        List<Tombstones.Print> prints = new ArrayList<>();
        List<byte[]> records = new ArrayList<>();
        Instant now = clock.instant();
        for (RunKey key : new LinkedHashSet<>(keys)) {
            unreported(key).ifPresent(run -> {
                gone.add(run);
                Tombstones.Print print = Tombstones.Print.of(key);
                prints.add(print);
                records.add(JournalRecords.over(print, now.toEpochMilli(), Optional.of(key)));
            });
        }
        directory.append(records, false);
        gone.forEach(run -> state.acknowledged(run.order().key()));
        keys.forEach(freshResults::remove);
        prints.forEach(print -> state.over().add(print, now));
        state.over().expire(now);
        compactWhenLarge();
        return gone;
    }

    /** What is known of a run key. */
    public enum Knowledge {
        UNKNOWN,
        OPEN,
        UNREPORTED,
        OVER
    }

    public synchronized Knowledge knows(RunKey key) {
        if (state.open().containsKey(key)) {
            return Knowledge.OPEN;
        }
        if (state.unreported().containsKey(key)) {
            return Knowledge.UNREPORTED;
        }
        return state.over().contains(key) ? Knowledge.OVER : Knowledge.UNKNOWN;
    }

    /** The runs without a result, oldest first. */
    public synchronized List<AcceptedRun> open() {
        return List.copyOf(state.open().values());
    }

    /** The runs whose result is not acknowledged, oldest result first. */
    public synchronized List<AcceptedRun> unreported() {
        return state.unreported().values().stream()
                .map(JournalState.Unreported::run)
                .toList();
    }

    /** A run whose result is not acknowledged. */
    public synchronized Optional<AcceptedRun> unreported(RunKey key) {
        return Optional.ofNullable(state.unreported().get(key)).map(JournalState.Unreported::run);
    }

    /** The result of a run that is not acknowledged yet. */
    public synchronized Optional<RunReport> result(RunKey key) {
        JournalState.Unreported result = state.unreported().get(key);
        if (result == null) {
            return Optional.empty();
        }
        RunReport fresh = freshResults.remove(key);
        if (fresh != null) {
            return Optional.of(fresh);
        }
        try {
            return Optional.of(JournalRecords.report(directory.read(result.offset())));
        } catch (IOException e) {
            throw new JournalException("journal " + path + ": result cannot be read: " + e.getMessage(), e);
        }
    }

    private void compactWhenLarge() {
        if (!directory.isLarge()) {
            return;
        }
        try {
            compact();
        } catch (IOException e) {
            LOG.log(Level.WARNING, "journal not compacted, it keeps growing directory=" + path, e);
        }
        directory.compacted();
    }

    /** Writes what is still needed to a new file and puts it in the old one's place. */
    synchronized void compact() throws IOException {
        state.moved(directory.compact(state.records(clock.instant()), state.offsets()));
    }

    @Override
    public synchronized void close() {
        try {
            directory.close();
        } catch (IOException e) {
            throw new JournalException("journal " + path + ": cannot be closed: " + e.getMessage(), e);
        }
    }
}
