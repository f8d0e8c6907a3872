package io.dkron.server.live;

import io.dkron.core.job.JobName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A queue of events. A new event is copied into the place of one that was removed. Under load an event stays just long
 * enough to outlive a collection or two, so objects of its own would fill the old part of the heap. Not thread-safe.
 */
final class KeptEvents {
    /** Characters that a place has room for: enough for the usual event about an execution. */
    static final int ROOM = 384;

    /** Holds one event after the other. */
    private static final class Place {
        private final StringBuilder text = new StringBuilder(ROOM);
        private String longText = ""; // in place of the text, if that has no room for it
        private Supplier<String> lazyText; // in place of both, or null
        private long term;
        private long n;
        private LiveEvent.Type type;
        private JobName job; // null if the event has none
        private LiveEvent read; // shared by all readers; null until the first

        void set(LiveEvent event) {
            term = event.id().term();
            n = event.id().n();
            type = event.type();
            job = event.job().orElse(null);
            if (event.data().length() > ROOM) {
                longText = event.data();
            } else {
                text.append(event.data());
            }
        }

        void empty() {
            text.setLength(0);
            longText = "";
            lazyText = null;
            read = null;
        }

        int length() {
            return lazyText != null ? ROOM : text.length() + longText.length();
        }

        LiveEvent event() {
            if (read == null) {
                read = new LiveEvent(new EventId(term, n), type, Optional.ofNullable(job), data());
            }
            return read;
        }

        private String data() {
            if (lazyText != null) {
                return lazyText.get();
            }
            return longText.isEmpty() ? text.toString() : longText;
        }
    }

    private final Deque<Place> places = new ArrayDeque<>();
    private Place spare; // the one that was emptied last, or null
    private long characters;

    void add(LiveEvent event) {
        Place place = spare != null ? spare : new Place();
        spare = null;
        place.set(event);
        places.addLast(place);
        characters += place.length();
    }

    /** Adds an event whose text is rendered when it is first read. It counts as {@link #ROOM} characters. */
    void addLazily(EventId id, LiveEvent.Draft draft) {
        add(new LiveEvent(id, draft.type(), Optional.of(draft.job()), ""));
        places.getLast().lazyText = draft.data();
        characters += ROOM;
    }

    /**
     * Removes the oldest event.
     *
     * @return its {@link EventId#n}
     * @throws java.util.NoSuchElementException if there is none
     */
    long removeOldest() {
        spare = places.removeFirst();
        characters -= spare.length();
        spare.empty();
        return spare.n;
    }

    void clear() {
        places.clear();
        characters = 0;
    }

    int size() {
        return places.size();
    }

    /** The length of all texts together. */
    long characters() {
        return characters;
    }

    /** The events from this {@link EventId#n} on, oldest first; to be consumed before the next change. */
    Stream<LiveEvent> from(long n) {
        return places.stream().filter(place -> place.n >= n).map(Place::event);
    }
}
