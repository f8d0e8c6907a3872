package io.dkron.core.engine.task;

import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Page;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of the store's task records that the leader has in memory, as they will be once all that was written is stored
 * (protocol P41). The engine does no I/O, so the rest is {@linkplain #load loaded} by an effect. That waits for the earlier writes
 * to what it reads, and later ones are laid over its result.
 */
final class RecordWindow {
    private static final int OVERHEAD = 300; // bytes of a cached record beside its value
    private static final int ENTRY_BYTES = 600;

    private final Keys keys;
    private final Writes writes;
    private final LongSupplier tickets;
    private final long maxBytes;
    private final Map<String, Optional<byte[]>> records = new LinkedHashMap<>(); // the oldest first
    private final Map<String, Head> heads =
            new LinkedHashMap<>(16, 0.75f, true); // by prefix, least recently used first
    private final Map<Long, Load> loads = new HashMap<>();
    private final Set<StoredKind<?>> listedKinds = new HashSet<>();
    private long recordBytes;
    private long headBytes;

    /** What to read. */
    final class Query {
        private final Set<String> wanted = new HashSet<>();
        private final Map<String, Integer> prefixes = new HashMap<>();

        Query record(StoredKind<?> kind, String name) {
            wanted.add(kind.key(keys, name));
            return this;
        }

        Query first(StoredKind<?> kind, String prefix, int count) {
            listedKinds.add(kind);
            prefixes.put(kind.prefix(keys) + prefix, count);
            return this;
        }

        /** Leaves out the records that are in memory. Returns whether anything is left. */
        boolean retainMissing() {
            wanted.removeIf(records::containsKey);
            return !wanted.isEmpty() || !prefixes.isEmpty();
        }

        boolean isKnown() {
            return records.keySet().containsAll(wanted)
                    && (prefixes.isEmpty() || prefixes.keySet().stream().allMatch(prefix -> has(prefix, 1)));
        }
    }

    /** Gets the end of a load. It is called in a step of its own. */
    interface Listener {
        /** @param failure empty if all that was asked for is in memory now */
        void loaded(Optional<String> failure, Instant now);
    }

    /** @param later the writes since it was asked for; an empty value is a deletion */
    private record Load(Query query, Map<String, Optional<byte[]>> later, Listener listener) {}

    /** A listed value. It is looked at several times, and decoded once. */
    private static final class Value {
        final byte[] stored;
        Optional<?> decoded = Optional.empty();

        Value(byte[] stored) {
            this.stored = stored;
        }
    }

    /** The first entries with a prefix. */
    private static final class Head {
        final NavigableMap<String, Value> entries = new TreeMap<>();
        final int capacity;
        Optional<String> last; // nothing is known of keys after it; empty if it has all entries

        Head(Page page, int count) {
            page.entries().forEach(entry -> entries.put(entry.key(), new Value(entry.value())));
            capacity = 2 * count;
            last = page.more() ? Optional.of(entries.lastKey()) : Optional.empty();
        }

        boolean has(int count) {
            return entries.size() >= count || last.isEmpty();
        }

        /** An estimate: index entries are small, and larger records are listed only to be deleted. */
        long bytes() {
            return (long) ENTRY_BYTES * (1 + entries.size());
        }

        void write(String key, Optional<byte[]> value) {
            if (value.isEmpty()) {
                entries.remove(key);
            } else if (last.filter(bound -> key.compareTo(bound) > 0).isEmpty()) {
                entries.put(key, new Value(value.get()));
                if (entries.size() > capacity) {
                    entries.pollLastEntry();
                    last = Optional.of(entries.lastKey());
                }
            }
        }
    }

    /** @param value empty if the record is damaged */
    record Listed<T>(String name, Optional<T> value) {}

    /** @param maxBytes half for records, half for the first entries of prefixes */
    RecordWindow(Keys keys, Writes writes, LongSupplier tickets, long maxBytes) {
        this.keys = keys;
        this.writes = writes;
        this.tickets = tickets;
        this.maxBytes = maxBytes;
    }

    Query query() {
        return new Query();
    }

    /** Whether so many of the first entries with this prefix are in memory, or all that there are. */
    boolean hasFirst(StoredKind<?> kind, String prefix, int count) {
        return has(kind.prefix(keys) + prefix, count);
    }

    private boolean has(String prefix, int count) {
        Head head = heads.get(prefix);
        return head != null && head.has(count);
    }

    /** Reads all of it, also what is in memory: that may be evicted before the answer comes. */
    void load(Query query, Listener listener) {
        long ticket = tickets.getAsLong();
        loads.put(ticket, new Load(query, new HashMap<>(), listener));
        Effect read = new Effect.ReadRecords(ticket, query.wanted, query.prefixes);
        if (query.wanted.size() == 1 && query.prefixes.isEmpty()) { // so that a single request waits for one commit
            writes.afterStored(query.wanted, read);
        } else {
            writes.afterCommit(read);
        }
    }

    /** Ignores the answers to an earlier leadership. */
    void loaded(Event.RecordsRead read) {
        Load load = loads.remove(read.ticket());
        if (load == null) {
            return;
        }
        if (read.failure().isEmpty()) {
            evict();
            Map<String, byte[]> found = read.found().stream().collect(Collectors.toMap(Entry::key, Entry::value));
            load.query()
                    .wanted
                    .forEach(key -> cache(key, load.later().getOrDefault(key, Optional.ofNullable(found.get(key)))));
            read.pages().forEach((prefix, page) -> {
                Head head = new Head(page, load.query().prefixes.get(prefix));
                load.later().forEach((key, value) -> {
                    if (key.startsWith(prefix)) {
                        head.write(key, value);
                    }
                });
                forget(prefix);
                heads.put(prefix, head);
                headBytes += head.bytes();
            });
        }
        load.listener().loaded(read.failure(), read.now());
    }

    /** A damaged record counts as missing. @throws IllegalStateException unless it is in memory */
    <T> Optional<T> get(StoredKind<T> kind, String name) {
        String key = kind.key(keys, name);
        Optional<byte[]> value = records.get(key);
        if (value == null) {
            throw new IllegalStateException("not loaded: " + key);
        }
        return value.flatMap(stored -> decode(kind, name, stored));
    }

    /** The first entries of a loaded prefix; empty only if it has none. Consume it before the next write. */
    @SuppressWarnings("unchecked") // a key has one kind
    <T> Stream<Listed<T>> first(StoredKind<T> kind, String prefix) {
        int start = kind.prefix(keys).length();
        return heads.get(kind.prefix(keys) + prefix).entries.entrySet().stream().map(entry -> {
            String name = entry.getKey().substring(start);
            Value value = entry.getValue();
            if (value.decoded.isEmpty()) {
                value.decoded = decode(kind, name, value.stored);
            }
            return new Listed<>(name, (Optional<T>) value.decoded);
        });
    }

    private <T> Optional<T> decode(StoredKind<T> kind, String name, byte[] value) {
        return kind.read(
                name, value, problem -> writes.warn("damaged record key=" + kind.key(keys, name) + ": " + problem));
    }

    /** Frees the memory of a prefix that will not be needed soon. */
    void forget(StoredKind<?> kind, String prefix) {
        forget(kind.prefix(keys) + prefix);
    }

    /** Drops the copy of a record that other parts of the engine write. */
    void forgetRecord(StoredKind<?> kind, String name) {
        Optional.ofNullable(records.remove(kind.key(keys, name))).ifPresent(value -> recordBytes -= size(value));
    }

    private void forget(String prefix) {
        Optional.ofNullable(heads.remove(prefix)).ifPresent(head -> headBytes -= head.bytes());
    }

    <T> void put(StoredKind<T> kind, String name, T value) {
        String key = kind.key(keys, name);
        byte[] stored = kind.write(value);
        writes.put(key, stored);
        written(kind, key, Optional.of(stored));
    }

    void delete(StoredKind<?> kind, String name) {
        String key = kind.key(keys, name);
        writes.delete(key);
        written(kind, key, Optional.empty());
    }

    private void written(StoredKind<?> kind, String key, Optional<byte[]> value) {
        if (kind != StoredKinds.TASK_INDEX) { // its entries are only listed
            cache(key, value);
        }
        loads.values().forEach(load -> load.later().put(key, value));
        if (!listedKinds.contains(kind)) { // most writes are of kinds that are only read by key
            return;
        }
        for (int end = kind.prefix(keys).length(); end < key.length(); end++) {
            if (key.charAt(end) == '/' || key.charAt(end) == '-') { // prefixes end with one of these
                Optional.ofNullable(heads.get(key.substring(0, end + 1))).ifPresent(head -> {
                    headBytes -= head.bytes();
                    head.write(key, value);
                    headBytes += head.bytes();
                });
            }
        }
    }

    private void cache(String key, Optional<byte[]> value) {
        Optional<byte[]> before = records.remove(key);
        recordBytes += size(value) - (before == null ? 0 : size(before));
        records.put(key, value);
    }

    private static long size(Optional<byte[]> value) {
        return OVERHEAD + value.map(stored -> stored.length).orElse(0);
    }

    /** Call it only where nobody relies on a record being in memory. */
    void evict() {
        for (Iterator<Optional<byte[]>> oldest = records.values().iterator();
                recordBytes > maxBytes / 2;
                oldest.remove()) {
            recordBytes -= size(oldest.next());
        }
        for (Iterator<Head> oldest = heads.values().iterator(); headBytes > maxBytes / 2; oldest.remove()) {
            headBytes -= oldest.next().bytes();
        }
    }
}
