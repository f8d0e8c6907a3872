package io.dkron.core.history;

import io.dkron.core.history.Change.Subject;
import io.dkron.core.history.ChangeRecords.Place;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import io.dkron.core.store.UnreadableException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/**
 * Reads records of changes from a store. Methods throw {@link io.dkron.core.store.StoreException} if it cannot be read. Safe for
 * use by many threads, as the store is.
 */
public final class ChangeRepository {
    private static final Logger LOG = System.getLogger(ChangeRepository.class.getName());
    private static final int PAGE = 500;
    private static final int BEYOND_AT_ONCE = 50_000;
    private static final long READ_BYTES = 4 << 20; // of one subject, which takes a few times as much memory

    private final Store store;
    private final Keys keys;

    public ChangeRepository(Store store, Keys keys) {
        this.store = Objects.requireNonNull(store, "store");
        this.keys = Objects.requireNonNull(keys, "keys");
    }

    /** The changes of this subject, oldest first; of very large ones only the newest. */
    public List<Change> of(Subject subject) {
        Deque<Entry> read = new ArrayDeque<>();
        long bytes = 0;
        Entries all = new Entries(store, ChangeRecords.prefix(keys, subject), "", PAGE);
        while (all.hasNext()) {
            Entry entry = all.next();
            if (place(entry).filter(place -> place.subject().equals(subject)).isPresent()) {
                read.add(entry);
                bytes += entry.value().length;
            }
            while (bytes > READ_BYTES && read.size() > 1) {
                bytes -= read.remove().value().length;
            }
        }
        return read.stream().flatMap(entry -> read(entry).stream()).toList();
    }

    /**
     * Which changes are wanted.
     *
     * @param subject exactly this one; a job with its runs, executions and alerts
     * @param kind only subjects of this kind
     * @param caller exactly this name
     * @param since the earliest time
     * @param until after the latest time
     */
    public record Filter(
            Optional<Subject> subject,
            Optional<String> kind,
            Optional<String> caller,
            Optional<Instant> since,
            Optional<Instant> until) {
        public static final Filter ALL =
                new Filter(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

        private boolean takes(Place place) {
            return subject.filter(wanted -> !wanted.withRelated().contains(place.subject()))
                            .isEmpty()
                    && kind.filter(wanted -> !wanted.equals(place.subject().kind()))
                            .isEmpty()
                    && since.filter(time -> place.id() < micros(time)).isEmpty()
                    && until.filter(time -> place.id() >= micros(time)).isEmpty();
        }
    }

    /**
     * A part of a list.
     *
     * @param total how many changes the whole list has
     */
    public record Part(List<Change> changes, int total) {}

    /** The changes that the filter takes, in brief, newest first, from the row {@code start} up to {@code end}, exclusively. */
    public Part newest(Filter filter, int start, int end) {
        PriorityQueue<Place> found = new PriorityQueue<>(Comparator.comparingLong(Place::id));
        int total = 0;
        for (String prefix : prefixes(filter)) {
            Entries all = new Entries(store, prefix, "", PAGE);
            while (all.hasNext()) {
                Entry entry = all.next();
                Optional<Place> place = place(entry).filter(filter::takes);
                if (place.isPresent() && isBy(filter.caller(), entry)) {
                    total++;
                    found.add(place.get());
                    if (found.size() > end) {
                        found.remove();
                    }
                }
            }
        }
        List<Place> rows = new ArrayList<>(found);
        rows.sort(Comparator.comparingLong(Place::id).reversed());
        List<Change> changes =
                rows.stream().skip(start).flatMap(row -> find(row).stream()).toList();
        return new Part(changes, total);
    }

    /**
     * The places of changes, oldest first.
     *
     * @param wanted takes ids
     * @param most if there are more, the oldest of them
     */
    public List<Place> oldest(LongPredicate wanted, int most) {
        PriorityQueue<Place> found =
                new PriorityQueue<>(Comparator.comparingLong(Place::id).reversed());
        Entries all = new Entries(store, keys.history(), "", PAGE);
        while (all.hasNext()) {
            place(all.next()).filter(place -> wanted.test(place.id())).ifPresent(found::add);
            if (found.size() > most) {
                found.remove();
            }
        }
        List<Place> places = new ArrayList<>(found);
        places.sort(Comparator.comparingLong(Place::id));
        return places;
    }

    /** The change at this place, {@linkplain Change#brief in brief}; empty if it is gone or cannot be read. */
    public Optional<Change> find(Place place) {
        return store.get(ChangeRecords.key(keys, place.subject(), place.id()))
                .flatMap(this::read)
                .map(Change::brief);
    }

    private List<String> prefixes(Filter filter) {
        return filter.subject()
                .map(subject -> subject.withRelated().stream()
                        .map(each -> ChangeRecords.prefix(keys, each))
                        .toList())
                .orElse(List.of(keys.history()));
    }

    private boolean isBy(Optional<String> caller, Entry entry) {
        return caller.isEmpty()
                || read(entry)
                        .filter(change -> change.origin().caller().equals(caller.get()))
                        .isPresent();
    }

    /**
     * How much is kept.
     *
     * @param each most changes of one subject
     * @param bytes of all records together; one subject may have an eighth of that, so that it cannot push out the others.
     *     Records of activity push out those of configuration only while they have less than a quarter
     */
    public record Limit(int each, Duration age, long bytes) {}

    /** The keys of records beyond the limit: the oldest. If there are very many, the next call finds the rest. */
    public List<String> beyond(Limit limit, Instant now) {
        HistoryRetention excess = new HistoryRetention(limit, micros(now.minus(limit.age())), BEYOND_AT_ONCE);
        Entries all = new Entries(store, keys.history(), "", PAGE);
        boolean more = true;
        while (more && all.hasNext()) {
            Entry entry = all.next();
            more = place(entry).map(place -> excess.see(place, entry)).orElse(true); // empty: of a later version
        }
        return excess.keys();
    }

    private static long micros(Instant time) {
        // ChronoUnit.MICROS.between overflows 292 years from 1970, and filters may name any year.
        return TimeUnit.MICROSECONDS.convert(Duration.between(Instant.EPOCH, time));
    }

    private Optional<Place> place(Entry entry) {
        return ChangeRecords.place(keys, entry.key());
    }

    /** The change of which this is the record; empty if it cannot be read, which the log tells. */
    public Optional<Change> read(Entry entry) {
        try {
            return place(entry).map(place -> ChangeRecords.read(place, entry));
        } catch (UnreadableException e) {
            LOG.log(Level.WARNING, "change ignored, its record cannot be read: {0}", e.getMessage());
            return Optional.empty();
        }
    }
}
