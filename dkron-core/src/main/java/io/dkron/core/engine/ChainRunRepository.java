package io.dkron.core.engine;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.job.JobName;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Reads chain runs from a store. Damaged records are logged and left out. Throws {@link io.dkron.core.store.StoreException}. */
public record ChainRunRepository(Store store, Keys keys) {
    private static final int PAGE = 500;

    /** The open record is read first, so that a chain run which ends in between is still found. */
    public Optional<ChainRun> find(String id) {
        return find(StoredKinds.OPEN_CHAIN_RUNS, id).or(() -> find(StoredKinds.CHAIN_RUNS, id));
    }

    private Optional<ChainRun> find(StoredKind<ChainRun> kind, String id) {
        return store.get(kind.key(keys, id)).flatMap(entry -> decode(kind, entry));
    }

    /** All that a new leader or a resume needs. */
    public ChainRunRecords records(ChainRun run) {
        return new ChainRunRecords(run, steps(run).toList());
    }

    public Optional<ChainStep> step(ChainRun run, JobName job) {
        return StoredKinds.CHAIN_STEPS.find(store, keys, ChainRunIds.step(run.id(), job));
    }

    /** Reads the store while it is consumed. */
    public Stream<ChainStep> steps(ChainRun run) {
        return all(StoredKinds.CHAIN_STEPS, ChainRunIds.steps(run.id()));
    }

    /**
     * The open chain runs, and then the ended ones, which are read while the stream is consumed.
     *
     * @param prefix of the ids; within that of one root, the ended ones come newest first
     */
    public Stream<ChainRun> list(String prefix, int mostEnded) {
        List<ChainRun> open = all(StoredKinds.OPEN_CHAIN_RUNS, prefix).toList();
        Set<String> ids = open.stream().map(ChainRun::id).collect(Collectors.toSet());
        Stream<ChainRun> ended = all(StoredKinds.CHAIN_RUNS, prefix).filter(run -> !ids.contains(run.id()));
        return Stream.concat(open.stream(), ended.limit(mostEnded));
    }

    private <T> Stream<T> all(StoredKind<T> kind, String prefix) {
        return entries(kind, prefix).map(entry -> decode(kind, entry)).flatMap(Optional::stream);
    }

    private Stream<Entry> entries(StoredKind<?> kind, String prefix) {
        Iterator<Entry> entries = new Entries(store, kind.prefix(keys) + prefix, "", PAGE);
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(entries, Spliterator.ORDERED), false);
    }

    private <T> Optional<T> decode(StoredKind<T> kind, Entry entry) {
        return RecordSet.decode(
                kind, entry.key(), kind.nameOf(keys, entry.key()).orElseThrow(), entry.value());
    }
}
