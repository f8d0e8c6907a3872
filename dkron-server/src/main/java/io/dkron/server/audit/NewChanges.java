package io.dkron.server.audit;

import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The records of changes that this server's copy of the store has received, until somebody takes them. If they become too many,
 * or the copy is replaced, they are dropped, and the store has to be read. Safe for many threads.
 */
final class NewChanges implements BatchListener {
    private static final int MOST = 10_000;
    private static final long MOST_BYTES = 4 << 20;

    private final String history;
    private final String copying;
    private final Deque<Entry> entries = new ArrayDeque<>(); // guarded by this
    private long bytes; // guarded by this
    private boolean missed; // guarded by this; not at first, since the store may not be open yet

    NewChanges(Keys keys) {
        this.history = keys.history();
        this.copying = keys.copying();
    }

    @Override
    public void applied(long index, Batch batch, long version) {
        if (batch.writes().containsKey(copying)) { // a restore brings old records, which a sink may have already
            miss();
            return;
        }
        batch.writes().forEach((key, value) -> {
            if (key.startsWith(history) && value.isPresent()) {
                add(new Entry(key, value.get(), version));
            }
        });
    }

    private synchronized void add(Entry entry) {
        entries.add(entry);
        bytes += entry.value().length;
        if (entries.size() > MOST || bytes > MOST_BYTES) {
            miss();
        }
    }

    @Override
    public void replaced(long index) {
        miss();
    }

    /** The store has to be read. */
    synchronized void miss() {
        missed = true;
        entries.clear();
        bytes = 0;
    }

    /** Whether the store has to be read. The caller does it now, and finds all that was received before this call. */
    synchronized boolean takeMissed() {
        boolean was = missed;
        if (was) {
            miss();
            missed = false;
        }
        return was;
    }

    /** The oldest records, at most so many. */
    synchronized List<Entry> take(int most) {
        List<Entry> taken = new ArrayList<>();
        while (taken.size() < most && !entries.isEmpty()) {
            Entry entry = entries.remove();
            bytes -= entry.value().length;
            taken.add(entry);
        }
        return taken;
    }
}
