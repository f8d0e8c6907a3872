package io.dkron.agent.journal;

import io.dkron.core.cluster.Fence;
import io.dkron.core.execution.RunKey;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the records of a journal come to: its ids, the highest fence, and the runs that are open, unreported or over. Of
 * a result it knows the place in the file only. Not thread-safe.
 */
final class JournalState {
    private static final int MOST_IDS = 250;

    /** @param offset of the result in the file */
    record Unreported(AcceptedRun run, long offset) {}

    private final Map<RunKey, AcceptedRun> open = new LinkedHashMap<>();
    private final Map<RunKey, Unreported> unreported = new LinkedHashMap<>();
    private final Tombstones over = new Tombstones();
    private final Deque<String> ids = new ArrayDeque<>(); // newest first
    private Optional<Fence> fence = Optional.empty();
    private long lastNumber;

    // ---- ids

    /** The journal was opened under this id. */
    void opened(String id) {
        ids.addFirst(id);
        if (ids.size() > MOST_IDS) {
            ids.removeLast();
        }
    }

    /** Records are missing: what was accepted under the ids so far may be among them. */
    void forgetIds() {
        ids.clear();
    }

    /** The newest id. */
    String id() {
        return ids.getFirst();
    }

    /** Newest first. */
    List<String> ids() {
        return List.copyOf(ids);
    }

    // ---- fence and numbers

    Optional<Fence> fence() {
        return fence;
    }

    void fence(Fence highest) {
        fence = Optional.of(highest);
    }

    /** The highest number that was given to a run. */
    long lastNumber() {
        return lastNumber;
    }

    void numbered(long number) {
        lastNumber = Math.max(lastNumber, number);
    }

    // ---- runs

    void accepted(AcceptedRun run) {
        numbered(run.number());
        open.put(run.order().key(), run);
    }

    /** @param offset of its result in the file */
    void ended(AcceptedRun run, long offset) {
        numbered(run.number());
        open.remove(run.order().key());
        unreported.put(run.order().key(), new Unreported(run, offset));
    }

    /** The result of a run was acknowledged. */
    void acknowledged(RunKey key) {
        open.remove(key);
        unreported.remove(key);
    }

    Map<RunKey, AcceptedRun> open() {
        return open;
    }

    Map<RunKey, Unreported> unreported() {
        return unreported;
    }

    Tombstones over() {
        return over;
    }

    /** Results were written to another file. @param offsets there, in the order of {@link #unreported} */
    void moved(List<Long> offsets) {
        int i = 0;
        for (Map.Entry<RunKey, Unreported> result : unreported.entrySet()) {
            result.setValue(new Unreported(result.getValue().run(), offsets.get(i++)));
        }
    }

    /** Offsets of the results in the file, oldest result first. */
    Collection<Long> offsets() {
        return unreported.values().stream().map(Unreported::offset).toList();
    }

    /** Everything but the results, as records. */
    List<byte[]> records(Instant now) {
        List<byte[]> records = new ArrayList<>();
        ids.descendingIterator().forEachRemaining(id -> records.add(JournalRecords.opened(id)));
        fence.ifPresent(highest -> records.add(JournalRecords.fence(highest)));
        records.add(JournalRecords.number(lastNumber));
        over.expire(now);
        over.all().forEach((print, at) -> records.add(JournalRecords.over(print, at, Optional.empty())));
        open.values().forEach(run -> records.add(JournalRecords.accepted(run)));
        return records;
    }
}
