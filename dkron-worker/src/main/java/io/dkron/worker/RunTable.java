package io.dkron.worker;

import io.dkron.client.JsonMap;
import io.dkron.worker.JobRegistry.Limit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The runs that a worker holds, from the offer until the server has their end. A run is in one of four collections, and
 * moves only forward, so a repeated offer or grant starts nothing. It is added to the next before it leaves the last, so
 * that a full heap loses none. Thread-safe.
 */
final class RunTable {
    static final int MAX_BATCH = 500;

    private final int slots;
    private final Map<String, Limit> limits;
    private final Map<String, String> deferred = new LinkedHashMap<>(); // the oldest offer of each limited method
    private final Map<String, Limit> limitedRuns = new HashMap<>();
    private final Set<String> offered = new LinkedHashSet<>();
    private final Set<String> claiming = new LinkedHashSet<>();
    private final Map<String, ActiveRun> running = new LinkedHashMap<>();
    private final Map<String, Unreported> ended = new LinkedHashMap<>();
    private final Set<String> cancelling = new HashSet<>();
    private String token = "";
    private int reserved; // slots for the runs that an unanswered report may have claimed
    private boolean draining;
    private boolean expired;

    private record Unreported(ActiveRun run, long dueNanos) {}

    record Claim(String token, List<String> ids) {
        @Override
        public String toString() {
            return "Claim" + ids;
        }
    }

    RunTable(int slots, Map<String, Limit> limits) {
        this.slots = slots;
        this.limits = limits;
    }

    /** The fields of a poll that describe this table. */
    synchronized Map<String, Object> pollFields() {
        List<String> held = new ArrayList<>(claiming);
        held.addAll(running.keySet());
        held.addAll(ended.keySet());
        return Map.of("slots", draining ? 0 : slots, "running", held, "cancelling", List.copyOf(cancelling));
    }

    /** Accepts the offers that there is room for. */
    synchronized void offer(List<JsonMap> offers) {
        for (JsonMap offer : offers) {
            String id = offer.string("id").orElseThrow();
            String method = offer.string("method").orElseThrow();
            if (draining || holds(id) || offered.contains(id)) {
                continue;
            }
            if (limits.containsKey(method)) {
                deferred.putIfAbsent(method, id);
                admitDeferred();
            } else if (hasRoom()) {
                offered.add(id);
            }
        }
        notifyAll();
    }

    private boolean hasRoom() {
        return offered.size() + claiming.size() + running.size() < slots;
    }

    /** The server would offer such a run again, but only after a second. If it has moved on meanwhile, the claim is refused. */
    private void admitDeferred() {
        limitedRuns
                .keySet()
                .removeIf(id -> !offered.contains(id) && !claiming.contains(id) && !running.containsKey(id));
        for (String method : List.copyOf(deferred.keySet())) {
            Limit limit = limits.get(method);
            if (hasRoom() && Collections.frequency(limitedRuns.values(), limit) < limit.runs()) {
                String id = deferred.remove(method);
                limitedRuns.put(id, limit);
                offered.add(id);
            }
        }
    }

    private boolean holds(String id) {
        return claiming.contains(id) || running.containsKey(id) || ended.containsKey(id);
    }

    /** Waits for offers, or repeats an unsettled claim: it may have been stored, and only its token gets those runs again. */
    synchronized Claim nextClaim() throws InterruptedException {
        if (claiming.isEmpty()) {
            admitDeferred();
            while (offered.isEmpty() || unreserved() <= 0) {
                wait();
                admitDeferred();
            }
            token = UUID.randomUUID().toString();
            offered.stream().limit(Math.min(MAX_BATCH, unreserved())).forEach(claiming::add);
        }
        offered.removeAll(claiming);
        return new Claim(token, List.copyOf(claiming));
    }

    private int unreserved() {
        return slots - running.size() - reserved;
    }

    /**
     * Keeps up to this many slots for a report to fill, and returns how many. While an earlier one is unsettled, it is its
     * number. A worker with limits of methods takes only offers, since it cannot refuse a grant.
     */
    synchronized int reserve(int wanted) {
        if (reserved == 0 && !draining && limits.isEmpty()) {
            reserved = Math.max(0, Math.min(wanted, unreserved() - claiming.size() - offered.size()));
        }
        return reserved;
    }

    /** As {@link #accept}, for a grant to a report. */
    synchronized boolean acceptRefill(ActiveRun run) {
        String id = run.key();
        if (running.containsKey(id) || ended.containsKey(id)) {
            return false;
        }
        begin(run);
        offered.remove(id); // an offer that had lapsed
        return true;
    }

    /** Frees the reserved slots. */
    synchronized void settleRefill() {
        reserved = 0;
        forgetCancellations();
        notifyAll();
    }

    private void forgetCancellations() {
        if (reserved == 0 && !cancelling.isEmpty()) {
            cancelling.removeIf(id -> !holds(id));
        }
    }

    /** Takes a grant, and returns whether the caller must start it. */
    synchronized boolean accept(ActiveRun run) {
        if (!claiming.contains(run.key())) {
            return false;
        }
        begin(run);
        return true;
    }

    private void begin(ActiveRun run) {
        String id = run.key();
        run.ended().thenRun(() -> ended(run));
        running.put(id, run);
        claiming.remove(id);
        if (cancelling.contains(id) || expired) {
            run.stop(expired ? Verdict.SHUTDOWN : Verdict.CANCELLED);
        }
    }

    /** Forgets the runs of the claim that were not granted. */
    synchronized void settleClaim() {
        claiming.clear();
        forgetCancellations();
        notifyAll();
    }

    private synchronized void ended(ActiveRun run) {
        String id = run.key();
        if (running.containsKey(id)) {
            ended.put(id, new Unreported(run, System.nanoTime()));
            running.remove(id);
            notifyAll();
        }
    }

    /** Makes up for the notices of ends and timeouts that a full heap swallowed. */
    synchronized void sweep() {
        for (ActiveRun run : running()) {
            run.stopIfOverdue();
            if (run.hasEnded()) {
                ended(run);
            }
        }
    }

    synchronized void cancel(String id) {
        // A cancellation can overtake the response that grants its run.
        if ((holds(id) || reserved > 0) && !cancelling.contains(id)) {
            Optional.ofNullable(running.get(id)).ifPresent(run -> run.stop(Verdict.CANCELLED));
            cancelling.add(id);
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
            List<Unreported> due = new ArrayList<>();
            for (Unreported end : ended.values()) {
                wait = Math.min(wait, end.dueNanos() - now);
                if (end.dueNanos() - now <= 0) {
                    due.add(end);
                }
            }
            if (wait <= 0) {
                due.sort(Comparator.comparingLong(end -> end.dueNanos() - now));
                return due.stream().map(Unreported::run).toList();
            }
            TimeUnit.NANOSECONDS.timedWait(this, wait);
        }
    }

    /** Forgets the ends that are done; the others that were sent are due again at the given time. */
    synchronized void reported(Collection<String> sent, Collection<String> done, long againNanos) {
        Set<String> stored = new HashSet<>(done);
        for (String id : sent) {
            if (stored.contains(id)) {
                ended.remove(id);
                cancelling.remove(id);
            } else {
                ended.computeIfPresent(id, (key, end) -> new Unreported(end.run(), againNanos));
            }
        }
        notifyAll();
    }

    /** Takes no more offers. */
    synchronized void drain() {
        draining = true;
        offered.clear();
        deferred.clear();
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
