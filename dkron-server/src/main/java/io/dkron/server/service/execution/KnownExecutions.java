package io.dkron.server.service.execution;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.Notification;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.ExecutionRepository;
import io.dkron.core.store.Layout;
import io.dkron.server.service.memory.BusyException;
import io.dkron.server.service.memory.ReadRoom;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Lists of stored executions without their outputs, which take up most of the store. The lists that were requested last
 * are cached, as far as there is room, and follow the batches that are applied to this node's copy. So a dashboard that
 * reads them again costs the store nothing. Safe for many threads.
 */
public final class KnownExecutions implements BatchListener {
    private static final Logger LOG = System.getLogger(KnownExecutions.class.getName());
    private static final int ROW = 1_000; // memory of an execution in bytes, without long texts
    private static final int ENTRY = 130; // of a key and its value in a map, without their characters
    private static final int READING = 2 << 20; // memory for reading some records with their outputs, in bytes

    private final Layout layout;
    private final ExecutionRepository stored;
    private final ReadRoom room;
    private final long most;
    private final Duration lasting;
    private final LongSupplier nanoTime;
    private final Map<JobName, Kept> kept = new LinkedHashMap<>(); // guarded by this; the last requested one is last
    private final Map<JobName, Changes> reading = new HashMap<>(); // guarded by this; of the first reader of each job
    private long weight; // guarded by this

    /** What was written while a list was read; empty for a deletion. A long list of a busy job is never read without any. */
    private static final class Changes {
        private final Map<ExecutionId, Optional<Execution>> byId = new HashMap<>();
    }

    /** A cached list: the executions of a job from an id number on. */
    private static final class Kept {
        private final long from;
        private final long since;
        private final TreeMap<ExecutionId, Execution> all = new TreeMap<>();
        private long weight = ENTRY; // so that empty lists are bounded too

        private Kept(long from, long since) {
            this.from = from;
            this.since = since;
        }
    }

    /**
     * @param room memory for reading from the store
     * @param most maximum memory for cached lists, in bytes
     * @param lasting how long a cached list may be used: other programs may write to an external store unnoticed
     */
    public KnownExecutions(
            Layout layout,
            ExecutionRepository stored,
            ReadRoom room,
            long most,
            Duration lasting,
            LongSupplier nanoTime) {
        this.layout = Objects.requireNonNull(layout, "layout");
        this.stored = Objects.requireNonNull(stored, "stored");
        this.room = Objects.requireNonNull(room, "room");
        this.most = most;
        this.lasting = Objects.requireNonNull(lasting, "lasting");
        this.nanoTime = Objects.requireNonNull(nanoTime, "nanoTime");
    }

    /**
     * The executions of a job, without output but with its size, oldest id first.
     *
     * @param from the lowest id number that is wanted
     * @throws io.dkron.core.store.StoreException when the store cannot be read
     * @throws BusyException if too many requests are reading
     */
    public List<Execution> list(JobName job, long from) {
        Optional<List<Execution>> known = known(job, from);
        if (known.isPresent()) {
            return known.get();
        }
        try (ReadRoom.Part part = room.take(READING)) {
            return known(job, from).orElseGet(() -> read(job, from)); // another request may have read them meanwhile
        }
    }

    /** As {@link #list}, but only from the cache; empty if the list is not there. */
    synchronized Optional<List<Execution>> known(JobName job, long from) {
        Kept found = kept.get(job);
        if (found == null || found.from > from) {
            return Optional.empty();
        }
        forget(job);
        if (nanoTime.getAsLong() - found.since > lasting.toNanos()) {
            return Optional.empty();
        }
        keep(job, found);
        return Optional.of(
                List.copyOf(found.all.tailMap(new ExecutionId(from, "")).values()));
    }

    private List<Execution> read(JobName job, long from) {
        Changes changes = new Changes();
        long since = nanoTime.getAsLong();
        synchronized (this) {
            reading.putIfAbsent(job, changes);
        }
        try {
            List<Execution> all = stored.list(job, from, 0);
            Kept found = new Kept(from, since);
            all.forEach(e -> put(found, e));
            synchronized (this) {
                changes.byId.forEach((id, now) -> update(found, id, now));
                if (reading.remove(job, changes) && found.weight <= most) {
                    forget(job);
                    keep(job, found);
                }
            }
            return all;
        } finally {
            synchronized (this) {
                reading.remove(job, changes);
            }
        }
    }

    private void keep(JobName job, Kept list) {
        kept.put(job, list);
        weight += list.weight;
        while (weight > most) {
            forget(kept.keySet().iterator().next());
        }
    }

    private void forget(JobName job) {
        Kept gone = kept.remove(job);
        if (gone != null) {
            weight -= gone.weight;
        }
    }

    private static void put(Kept list, Execution execution) {
        remove(list, execution.id());
        list.all.put(execution.id(), execution);
        list.weight += weight(execution);
    }

    private static void remove(Kept list, ExecutionId id) {
        Execution before = list.all.remove(id);
        if (before != null) {
            list.weight -= weight(before);
        }
    }

    private static long weight(Execution e) {
        long texts = e.processorErrors().stream().mapToLong(String::length).sum()
                + e.notifications().stream()
                        .map(Notification::error)
                        .mapToLong(String::length)
                        .sum();
        long values = weight(e.result())
                + weight(e.input().params())
                + e.input().upstream().values().stream()
                        .mapToLong(KnownExecutions::weight)
                        .sum();
        return ROW + values + 2 * (texts + e.job().value().length());
    }

    private static long weight(Map<String, String> values) {
        return values.entrySet().stream()
                .mapToLong(each ->
                        ENTRY + 2L * (each.getKey().length() + each.getValue().length()))
                .sum();
    }

    @Override
    public synchronized void applied(long index, Batch batch, long version) {
        String prefix = layout.keys().executions();
        String jobs = layout.keys().jobs();
        batch.writes().forEach((key, value) -> {
            if (value.isEmpty() && key.startsWith(jobs) && key.length() > jobs.length()) {
                forget(new JobName(key.substring(jobs.length())));
            }
            int end = key.startsWith(prefix) ? key.indexOf('/', prefix.length()) : -1;
            if (end > prefix.length()) {
                JobName job = new JobName(key.substring(prefix.length(), end));
                if (kept.containsKey(job) || reading.containsKey(job)) {
                    ExecutionId.parse(key.substring(end + 1))
                            .ifPresent(id -> changed(job, id, value.flatMap(bytes -> decode(id, bytes))));
                }
            }
        });
    }

    private Optional<Execution> decode(ExecutionId id, byte[] bytes) {
        try {
            return Optional.of(layout.executions().read(id, bytes, 0));
        } catch (RuntimeException e) { // whatever the codec throws: reading the store skips the record too
            LOG.log(Level.DEBUG, "record skipped, it cannot be read", e);
            return Optional.empty();
        }
    }

    private static void update(Kept list, ExecutionId id, Optional<Execution> now) {
        if (id.number() >= list.from) {
            now.ifPresentOrElse(execution -> put(list, execution), () -> remove(list, id));
        }
    }

    private void changed(JobName job, ExecutionId id, Optional<Execution> now) {
        Optional.ofNullable(reading.get(job)).ifPresent(changes -> changes.byId.put(id, now));
        Kept list = kept.get(job);
        if (list == null) {
            return;
        }
        weight -= list.weight;
        update(list, id, now);
        weight += list.weight;
        if (weight > most) {
            forget(job);
        }
    }

    @Override
    public synchronized void replaced(long index) {
        kept.clear();
        reading.clear();
        weight = 0;
    }
}
