package io.dkron.server.live;

import io.dkron.server.live.LiveEvent.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The stream of events of this node. It keeps the last {@link #KEPT} events for watchers that reconnect, also from
 * another server, since events of commits have the same ids everywhere. Events about members and the cluster differ
 * between servers. They carry the id of the newest commit's event, and are sent again after an interruption. A watcher
 * that reconnects always gets the newest event about the cluster, so that it never shows an old state. Publishing never
 * waits for a watcher. Safe for many threads.
 */
public final class LiveHub {
    /** Maximum number of events that are kept. */
    public static final int KEPT = 10_000;

    /** Maximum length of all kept events together, in characters, unless a single one is longer. */
    static final int KEPT_TEXT = 12 << 20;

    /** Maximum number of watchers; each has a bounded buffer. */
    public static final int MOST_WATCHERS = 1_000;

    private final Executor executor;
    private final KeptEvents ring = new KeptEvents();
    private final List<EventSubscription> watchers = new ArrayList<>();
    private EventId newest = new EventId(0, 0);
    private long floor; // everything after it is kept
    private Optional<LiveEvent> cluster = Optional.empty();

    /** @param executor where watchers are woken; must not run tasks on the caller's thread */
    public LiveHub(Executor executor) {
        this.executor = Objects.requireNonNull(executor, "executor");
    }

    /**
     * Appends the events of a commit, and drops the oldest ones. In a new term, watchers are reset first. If a commit
     * has more events than are kept, watchers are only reset.
     *
     * @param sequence number of the commit in its term
     */
    public synchronized void publish(long term, long sequence, List<LiveEvent.Draft> drafts) {
        if (term != newest.term() || drafts.size() > KEPT) {
            restart(EventId.of(term, sequence, drafts.size() > KEPT ? EventId.PER_COMMIT - 1 : 0));
        }
        if (drafts.size() > KEPT) {
            return;
        }
        long place = 0;
        for (LiveEvent.Draft draft : drafts) {
            newest = EventId.of(term, sequence, ++place);
            if (draft.lazy() && watchers.isEmpty()) {
                ring.addLazily(newest, draft);
                dropOldest();
            } else {
                append(new LiveEvent(
                        newest,
                        draft.type(),
                        Optional.of(draft.job()),
                        draft.data().get()));
            }
        }
        if (drafts.isEmpty()) {
            newest = EventId.of(term, sequence, 0);
        }
    }

    /** The node's data were replaced by the state after this commit: all watchers are reset. */
    public synchronized void replaced(long term, long sequence) {
        restart(EventId.of(term, sequence, EventId.PER_COMMIT - 1));
    }

    /** Publishes an event about a member, or ({@link Type#CLUSTER}) about the cluster, as this node sees it. */
    public synchronized void tell(Type type, String data) {
        LiveEvent event = new LiveEvent(newest, type, Optional.empty(), data);
        if (type == Type.CLUSTER) {
            cluster = Optional.of(event);
        }
        append(event);
    }

    /**
     * Watches from now on, or continues after an earlier event.
     *
     * @param after the last event that the watcher has seen; if the stream cannot continue there, it begins with a
     *     {@code reset}
     * @param ready run on the hub's executor whenever there is something to {@link EventSubscription#drain}
     * @return empty if there are {@link #MOST_WATCHERS} already
     */
    public synchronized Optional<EventSubscription> subscribe(
            EventFilter filter, Optional<EventId> after, Runnable ready) {
        if (watchers.size() >= MOST_WATCHERS) {
            return Optional.empty();
        }
        EventSubscription[] self = new EventSubscription[1];
        EventId seen = after.orElse(newest);
        self[0] = new EventSubscription(filter, seen, executor, ready, () -> remove(self[0]));
        watchers.add(self[0]);
        after.ifPresent(id -> replay(id, self[0]));
        return Optional.of(self[0]);
    }

    /** The id of the newest event of a commit. */
    public synchronized EventId newest() {
        return newest;
    }

    /** The number of watchers. */
    public synchronized int watchers() {
        return watchers.size();
    }

    static LiveEvent reset(EventId id) {
        return new LiveEvent(id, Type.RESET, Optional.empty(), "{}");
    }

    private void restart(EventId at) {
        newest = at;
        floor = at.n();
        ring.clear();
        cluster = cluster.map(c -> new LiveEvent(at, c.type(), c.job(), c.data()));
        LiveEvent reset = reset(at);
        List.copyOf(watchers).forEach(w -> w.offer(reset));
    }

    private void append(LiveEvent event) {
        ring.add(event);
        dropOldest();
        for (EventSubscription watcher : watchers) {
            watcher.forget(floor);
            watcher.offer(event);
        }
    }

    private void dropOldest() {
        while (ring.size() > KEPT || ring.characters() > KEPT_TEXT && ring.size() > 1) {
            floor = ring.removeOldest();
        }
    }

    private void replay(EventId after, EventSubscription watcher) {
        if (after.term() != newest.term() || after.n() < floor) {
            watcher.offer(reset(newest));
        } else {
            // The subscription leaves out known events, and resets itself if the rest does not fit into its buffer.
            ring.from(after.n()).forEach(watcher::offer);
            cluster.map(c -> new LiveEvent(newest.n() < after.n() ? after : newest, c.type(), c.job(), c.data()))
                    .ifPresent(watcher::offer);
        }
    }

    private synchronized void remove(EventSubscription watcher) {
        watchers.remove(watcher);
    }
}
