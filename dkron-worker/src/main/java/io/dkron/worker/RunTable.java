package io.dkron.worker;

import io.dkron.worker.ActiveRun.Verdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The runs that a worker holds, from the offer until the server has their end. A run is in one of four collections, and
 * moves only forward, so a repeated offer or grant starts nothing. Thread-safe.
 */
final class RunTable {
    static final int MAX_BATCH = 500;

    private final int slots;
    private final Set<String> offered = new LinkedHashSet<>();
    private final Set<String> claiming = new HashSet<>();
    private final Map<String, ActiveRun> running = new LinkedHashMap<>();
    private final Map<String, Unreported> ended = new LinkedHashMap<>();
    private final Set<String> cancelling = new HashSet<>();
    private boolean draining;
    private boolean expired;

    private record Unreported(ActiveRun run, long dueNanos) {}

    RunTable(int slots) {
        this.slots = slots;
    }

    /** The fields of a poll that describe this table. */
    synchronized Map<String, Object> pollFields() {
        List<String> held = new ArrayList<>(claiming);
        held.addAll(running.keySet());
        held.addAll(ended.keySet());
        return Map.of("slots", draining ? 0 : slots, "running", held, "cancelling", List.copyOf(cancelling));
    }

    /** Accepts the offers that there is room for. */
    synchronized void offer(List<String> ids) {
        for (String id : ids) {
            boolean hasRoom = offered.size() + claiming.size() + running.size() < slots;
            if (!draining && hasRoom && !holds(id)) {
                offered.add(id);
            }
        }
        notifyAll();
    }

    private boolean holds(String id) {
        return claiming.contains(id) || running.containsKey(id) || ended.containsKey(id);
    }

    /** Waits for offers; the caller must claim them until the server answers. */
    synchronized List<String> takeOffers() throws InterruptedException {
        while (offered.isEmpty()) {
            wait();
        }
        List<String> ids = offered.stream().limit(MAX_BATCH).toList();
        ids.forEach(offered::remove);
        claiming.addAll(ids);
        return ids;
    }

    /** Settles a claim, and returns the runs to start. */
    synchronized List<ActiveRun> claimed(List<String> ids, List<ActiveRun> granted) {
        List<ActiveRun> accepted = new ArrayList<>();
        for (ActiveRun run : granted) {
            if (claiming.remove(run.key())) {
                running.put(run.key(), run);
                accepted.add(run);
                run.ended().thenRun(() -> ended(run));
                if (cancelling.contains(run.key()) || expired) {
                    run.stop(expired ? Verdict.SHUTDOWN : Verdict.CANCELLED);
                }
            }
        }
        ids.stream().filter(claiming::remove).forEach(cancelling::remove);
        notifyAll();
        return accepted;
    }

    private synchronized void ended(ActiveRun run) {
        running.remove(run.key());
        ended.put(run.key(), new Unreported(run, System.nanoTime()));
        notifyAll();
    }

    synchronized void cancel(String id) {
        if (holds(id) && cancelling.add(id)) {
            Optional.ofNullable(running.get(id)).ifPresent(run -> run.stop(Verdict.CANCELLED));
        }
    }

    synchronized List<ActiveRun> running() {
        return List.copyOf(running.values());
    }

    /** Waits until an end is due to be reported, or until the deadline. Those that were sent longest ago come first. */
    synchronized List<ActiveRun> awaitEnds(long deadlineNanos) throws InterruptedException {
        while (true) {
            long now = System.nanoTime();
            long wait = deadlineNanos - now;
            List<ActiveRun> due = new ArrayList<>();
            for (Unreported end : ended.values()) {
                wait = Math.min(wait, end.dueNanos() - now);
                if (end.dueNanos() - now <= 0) {
                    due.add(end.run());
                }
            }
            if (wait <= 0) {
                return due;
            }
            TimeUnit.NANOSECONDS.timedWait(this, wait);
        }
    }

    /** Forgets the ends that are done; the others that were sent are due again at the given time. */
    synchronized void reported(Collection<String> sent, Collection<String> done, long againNanos) {
        Set<String> stored = new HashSet<>(done);
        for (String id : sent) {
            Unreported end = ended.remove(id);
            if (stored.contains(id)) {
                cancelling.remove(id);
            } else {
                ended.put(id, new Unreported(end.run(), againNanos));
            }
        }
        notifyAll();
    }

    /** Takes no more offers. */
    synchronized void drain() {
        draining = true;
        offered.clear();
    }

    /** Interrupts the methods, and starts none whose grant is still on its way. */
    synchronized void expire() {
        expired = true;
        running().forEach(run -> run.stop(Verdict.SHUTDOWN));
    }

    /** Waits until no run is held, or until the deadline; returns how many are. */
    synchronized int awaitEmpty(long deadlineNanos) throws InterruptedException {
        while (size() > 0 && deadlineNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
        }
        return size();
    }

    private int size() {
        return claiming.size() + running.size() + ended.size();
    }
}
