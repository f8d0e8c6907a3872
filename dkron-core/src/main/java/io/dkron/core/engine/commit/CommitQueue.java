package io.dkron.core.engine.commit;

import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.cluster.Progress;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.EngineSettings;
import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.engine.RequestRecordJson;
import io.dkron.core.engine.Takeover;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Limits;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects what steps write, and commits it in batches (protocol P4). One batch is in flight at a time; what is written meanwhile
 * waits and shares the next one. Effects that a step holds are released when its batch is stored. Each batch expects and
 * rewrites the leader record, so no batch of an earlier leader can apply late.
 *
 * <p>A step that may grow large is written in parts, each of which fits into a batch. Where the store takes them all they
 * are one batch. Otherwise the batch with the first part decides the step and says what is left to do of it, and so does
 * each that follows until the last (protocol P5). Steps are stored in order, so one at most is in parts at any time.
 */
public final class CommitQueue implements Writes {
    /** A batch in flight. */
    private record Flight(long sequence, LeaderRecord fence, Map<String, UnitOfWork.Write> writes, List<Effect> held) {}

    private static final int DELETES = 16;
    /** Batches that may wait before firings do: those of one instant should all be ahead of their results. */
    private static final int BATCHES_AHEAD = 8;

    private final Layout layout;
    private final Limits limits;
    private final EngineSettings settings;
    private final RequestMemory requests;
    private final Map<JobName, Long> versions = new HashMap<>();
    private final Deque<UnitOfWork> queue = new ArrayDeque<>();
    private int queued; // writes of all in the queue
    private final List<Effect> free = new ArrayList<>();
    private final List<UnitOfWork> parts = new ArrayList<>(); // of the present step, before the present unit
    private final Set<String> loose =
            new LinkedHashSet<>(); // keys to delete after the present step, in any number of batches
    private Consumer<JobName> onJobWrite = job -> {};
    private UnitOfWork unit = new UnitOfWork();
    private List<RemainingWork> enclosing = List.of();
    private boolean inParts; // the store holds a record of remaining work
    private Optional<Flight> flight = Optional.empty();
    private Optional<BatchBuilder> prepared = Optional.empty(); // between the flight and the queue
    private LeaderRecord fence;
    private long fenceVersion;
    private long position;

    /** If the takeover found remaining work, finishing it must be the first step. */
    public CommitQueue(Layout layout, EngineSettings settings, RequestMemory requests, Takeover takeover) {
        this.layout = layout;
        this.limits = takeover.limits();
        this.settings = settings;
        this.requests = requests;
        this.fence = takeover.record();
        this.fenceVersion = takeover.version();
        this.inParts = takeover.inParts();
    }

    /** The listener gets each job that is written or deleted, in the middle of a step. */
    public void onJobWrite(Consumer<JobName> listener) {
        onJobWrite = onJobWrite.andThen(listener);
    }

    /** The version that a job was read with. */
    public void known(JobName job, long version) {
        versions.put(job, version);
    }

    @Override
    public void put(Job job) {
        JobState state = job.state();
        boolean packed = state.recent().size() + state.reruns().size() >= JobState.MAX_RECENT;
        unit.writes().put(layout.keys().job(job.name()), new UnitOfWork.PutJob(job, packed));
        onJobWrite.accept(job.name());
    }

    @Override
    public void delete(JobName job) {
        unit.writes().put(layout.keys().job(job), new UnitOfWork.DeleteJob(job));
        onJobWrite.accept(job);
    }

    @Override
    public void guard(JobName job) {
        unit.writes().putIfAbsent(layout.keys().job(job), new UnitOfWork.Guard(job));
    }

    @Override
    public void put(Execution execution) {
        unit.writes()
                .put(layout.keys().execution(execution.job(), execution.id()), new UnitOfWork.PutExecution(execution));
    }

    @Override
    public void delete(JobName job, ExecutionId id) {
        unit.writes().put(layout.keys().execution(job, id), new UnitOfWork.Delete());
    }

    @Override
    public void put(String key, byte[] value) {
        unit.writes().put(key, new UnitOfWork.PutBytes(value));
    }

    @Override
    public void delete(String key) {
        unit.writes().put(key, new UnitOfWork.Delete());
    }

    @Override
    public <T> void put(StoredKind<T> kind, String name, T value) {
        put(kind.key(layout.keys(), name), kind.write(value));
    }

    @Override
    public <T> void putLazily(StoredKind<T> kind, String name, T value) {
        unit.writes().put(kind.key(layout.keys(), name), new UnitOfWork.PutLazily(() -> kind.write(value)));
    }

    @Override
    public void delete(StoredKind<?> kind, String name) {
        delete(kind.key(layout.keys(), name));
    }

    @Override
    public void deleteLater(JobName job, ExecutionId id) {
        loose.add(layout.keys().execution(job, id));
    }

    @Override
    public void done(RequestRecord request) {
        (parts.isEmpty() ? unit : parts.get(0)).requests().add(request);
        requests.add(request);
    }

    @Override
    public void part(Supplier<RemainingWork> left) {
        List<RemainingWork> outer = enclosing;
        split(() -> Stream.concat(Stream.of(left.get()), outer.stream()).toList());
    }

    @Override
    public void part() {
        List<RemainingWork> outer = enclosing;
        split(() -> outer);
    }

    private void split(Supplier<List<RemainingWork>> left) {
        if (unit.commits()) {
            unit.followed(left);
            parts.add(unit);
            unit = new UnitOfWork();
        }
    }

    @Override
    public void within(List<RemainingWork> left, Runnable writing) {
        List<RemainingWork> outer = enclosing;
        enclosing = Stream.concat(left.stream(), outer.stream()).toList();
        try {
            writing.run();
        } finally {
            enclosing = outer;
        }
    }

    @Override
    public void afterCommit(Effect effect) {
        unit.held().add(effect);
    }

    @Override
    public void afterStored(Collection<String> keys, Effect effect) {
        if (busy() || keys.stream().anyMatch(this::isUnstored)) { // a long queue is not worth searching
            afterCommit(effect);
        } else {
            free.add(effect);
        }
    }

    private boolean isUnstored(String key) {
        return unit.writes().containsKey(key)
                || loose.contains(key)
                || Stream.concat(parts.stream(), queue.stream())
                        .anyMatch(each -> each.writes().containsKey(key))
                || prepared.filter(batch -> batch.writes().containsKey(key)).isPresent()
                || flight.filter(batch -> batch.writes().containsKey(key)).isPresent();
    }

    @Override
    public void afterLeadershipConfirmed(Effect effect) {
        unit.fence();
        unit.held().add(effect);
    }

    /** Removes requests that need not be remembered any longer, from memory and from the store. */
    public void forgetRequests(Instant now) {
        RequestMemory.Forgotten forgotten = requests.forget(now);
        forgotten.emptied().ifPresent(key -> {
            put(key, RequestRecordJson.REQUESTS.write(List.of()));
            endStep();
        });
        forgotten.deleted().forEach(key -> {
            delete(key);
            endStep();
        });
    }

    /** Writes the leader record, unless a batch is on its way that does. */
    public void beat() {
        if (queue.isEmpty() && parts.isEmpty() && prepared.isEmpty() && flight.isEmpty()) {
            unit.fence();
        }
    }

    /** Makes the present step commit even if it writes nothing. */
    public void prove() {
        unit.fence();
    }

    @Override
    public void endStep() {
        if (unit.commits()) {
            parts.add(unit);
        } else if (!parts.isEmpty()) {
            UnitOfWork last = parts.get(parts.size() - 1);
            last.last();
            last.held().addAll(unit.held());
        } else if (!queue.isEmpty()) {
            queue.getLast().held().addAll(unit.held());
        } else if (prepared.isPresent()) {
            prepared.get().held().addAll(unit.held());
        } else if (flight.isPresent()) {
            flight.get().held().addAll(unit.held());
        } else {
            free.addAll(unit.held());
        }
        parts.forEach(this::queue);
        parts.clear();
        unit = new UnitOfWork();
        for (String key : loose) {
            unit.writes().put(key, new UnitOfWork.Delete(true));
            if (unit.writes().size() == DELETES) {
                queue(unit);
                unit = new UnitOfWork();
            }
        }
        if (unit.commits()) {
            queue(unit);
            unit = new UnitOfWork();
        }
        loose.clear();
    }

    private void queue(UnitOfWork whole) {
        queue.add(whole);
        queued += whole.writes().size();
    }

    @Override
    public boolean full() {
        return queued >= (long) BATCHES_AHEAD * settings.batchWrites();
    }

    @Override
    public boolean busy() {
        return queued >= Math.min(settings.batchWrites(), limits.operations());
    }

    /** Whether a step waits for a batch. */
    public boolean hasQueued() {
        return !queue.isEmpty();
    }

    /** What may be performed now: effects that wait for nothing, and the next batch if none is in flight. */
    public List<Effect> flush(long sequence, Instant now) {
        List<Effect> effects =
                new ArrayList<>(CallMerger.merged(free, fence.fence(), now.plus(settings.dispatchFor())));
        free.clear();
        if (flight.isEmpty() && (prepared.isPresent() || !queue.isEmpty())) {
            effects.add(commit(sequence, now));
        } else if (prepared.isEmpty() && queued >= settings.batchWrites()) {
            prepared = Optional.of(nextBatch()); // it can take no more, so it is encoded while the store works
        }
        return effects;
    }

    private Effect commit(long sequence, Instant now) {
        LeaderRecord next = fence.next(now);
        BatchBuilder builder = prepared.orElseGet(this::nextBatch);
        prepared = Optional.empty();
        Map<String, UnitOfWork.Write> writes = builder.writes();
        builder.requests().stream()
                .collect(Collectors.groupingBy(RequestMemory::lifetime, TreeMap::new, Collectors.toList()))
                .values()
                .forEach(bucket -> remember(bucket, next, writes));
        String todo = layout.keys().todo();
        if (builder.rest().filter(left -> left.length > 0).isPresent()) {
            writes.put(todo, new UnitOfWork.PutBytes(builder.rest().get()));
            inParts = true;
        } else if (inParts) {
            writes.put(todo, new UnitOfWork.Delete());
            inParts = false;
        }
        flight = Optional.of(new Flight(sequence, next, writes, builder.held()));
        return new Effect.Commit(sequence, batch(next, builder));
    }

    private BatchBuilder nextBatch() {
        BatchBuilder builder = new BatchBuilder(layout, limits);
        fill(builder);
        builder.writes().values().forEach(builder::bytes);
        return builder;
    }

    private void fill(BatchBuilder builder) {
        while (!queue.isEmpty()) {
            List<UnitOfWork> step = firstStep();
            if (!builder.isEmpty() && (isTooMuch(builder, step) || builder.wouldHideResult(step.get(0)))) {
                return;
            }
            boolean whole = builder.take(step);
            if (!whole && !builder.isEmpty()) {
                return; // it may fit into the next batch as a whole
            }
            int taken = whole ? step.size() : builder.takePart(step);
            for (int i = 0; i < taken; i++) {
                queued -= queue.remove().writes().size();
            }
            if (!whole) {
                return;
            }
        }
    }

    private boolean isTooMuch(BatchBuilder builder, List<UnitOfWork> step) {
        long writes = builder.size();
        long weight = builder.weight();
        for (UnitOfWork part : step) {
            writes += part.writes().size();
            weight += part.weight();
        }
        return writes > settings.batchWrites() || weight > settings.batchBytes();
    }

    /** The parts of the first step that waits. */
    private List<UnitOfWork> firstStep() {
        if (queue.element().rest().isEmpty()) {
            return List.of(queue.element());
        }
        List<UnitOfWork> step = new ArrayList<>();
        for (UnitOfWork part : queue) {
            step.add(part);
            if (part.rest().isEmpty()) {
                break;
            }
        }
        return step;
    }

    private Batch batch(LeaderRecord next, BatchBuilder builder) {
        Batch batch = new Batch().expect(layout.keys().leader(), fenceVersion);
        builder.writes().forEach((key, write) -> {
            layout.keys().jobOf(key).ifPresent(job -> batch.expect(key, versions.getOrDefault(job, Batch.ABSENT)));
            switch (write) {
                case UnitOfWork.DeleteJob _, UnitOfWork.Delete _ -> batch.delete(key);
                case UnitOfWork.Guard _ -> {}
                case UnitOfWork.PutJob _, UnitOfWork.PutExecution _, UnitOfWork.PutBytes _, UnitOfWork.PutLazily _ ->
                    batch.put(key, builder.bytes(write));
            }
        });
        return batch.put(layout.keys().leader(), LeaderRecords.JSON.write(next));
    }

    private void remember(List<RequestRecord> bucket, LeaderRecord next, Map<String, UnitOfWork.Write> writes) {
        Instant expires = bucket.stream()
                .map(RequestRecord::expires)
                .max(Instant::compareTo)
                .orElseThrow();
        String key = layout.keys()
                .requests(
                        Nanos.of(expires),
                        next.term(),
                        2 * next.sequence() + (bucket.get(0).clientKey() ? 1 : 0));
        writes.put(key, new UnitOfWork.PutBytes(RequestRecordJson.REQUESTS.write(bucket)));
        requests.bucket(key, bucket);
    }

    /** The batch is stored: returns what it held; nothing if it was not in flight. */
    public List<Effect> committed(long sequence, long version, boolean paused, Instant now) {
        if (flight.isEmpty() || flight.get().sequence() != sequence) {
            return List.of();
        }
        Flight landed = flight.get();
        flight = Optional.empty();
        fence = landed.fence();
        fenceVersion = version;
        List<Effect> effects = new ArrayList<>();
        publish(landed.writes(), version, paused).ifPresent(effects::add);
        effects.addAll(CallMerger.merged(landed.held(), fence.fence(), now.plus(settings.dispatchFor())));
        return effects;
    }

    private Optional<Effect> publish(Map<String, UnitOfWork.Write> writes, long version, boolean paused) {
        List<Job> jobs = new ArrayList<>();
        List<JobName> deleted = new ArrayList<>();
        List<Execution> executions = new ArrayList<>();
        for (UnitOfWork.Write write : writes.values()) {
            if (write instanceof UnitOfWork.PutJob put) {
                versions.put(put.job().name(), version);
                jobs.add(put.job());
            } else if (write instanceof UnitOfWork.DeleteJob delete) {
                versions.remove(delete.job());
                deleted.add(delete.job());
            } else if (write instanceof UnitOfWork.PutExecution put) {
                executions.add(put.execution());
            }
        }
        if (jobs.isEmpty()
                && deleted.isEmpty()
                && executions.isEmpty()
                && !writes.containsKey(layout.keys().paused())) {
            return Optional.empty();
        }
        return Optional.of(new Effect.Publish(fence.term(), ++position, false, jobs, deleted, executions, paused));
    }

    /** The newest state of the store that this leader knows. */
    public Progress progress() {
        return Progress.of(fence);
    }

    /** The number of the next publication of this term. */
    public long nextPosition() {
        return ++position;
    }
}
