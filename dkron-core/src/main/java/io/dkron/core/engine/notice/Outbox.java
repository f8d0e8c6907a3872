package io.dkron.core.engine.notice;

import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.NoticeRules;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.Notification;
import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.notification.DeliveryFailure;
import io.dkron.core.notification.Endpoint;
import io.dkron.core.notification.Notice;
import io.dkron.core.notification.NoticeJson;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Notifications that wait for delivery (protocol P24). A notification is stored in the same commit as the start or end that it is
 * about, and stays in the store until it is delivered or given up. The next leader goes on with it, so a message arrives at least
 * once, whatever crashes. The outcome is written to the execution. If an execution is deleted while a notification waits, its
 * record stays until then, as the message includes its output.
 */
public final class Outbox {
    private static final Duration WARN_EACH = Duration.ofMinutes(1);
    private static final Duration MAX_FIRST_DELAY = Duration.ofSeconds(30);
    private static final Duration READ_AGAIN = Duration.ofSeconds(1);
    private static final int MOST_MISREAD = 5;

    /** A notification that is neither delivered nor given up. */
    private static final class Open {
        final String key;
        Notice notice;

        Open(String key, Notice notice) {
            this.key = key;
            this.notice = notice;
        }

        Ref ref() {
            return new Ref(notice.subject().job(), notice.subject().execution());
        }
    }

    private record Ref(JobName job, ExecutionId id) implements Comparable<Ref> {
        @Override
        public int compareTo(Ref other) {
            int byJob = job.compareTo(other.job);
            return byJob != 0 ? byJob : id.compareTo(other.id);
        }
    }

    private final LeaderContext context;
    private final LongSupplier tickets;
    private final Jobs jobs;
    private final Timers timers;
    private final Writes writes;
    private final Consumer<JobEntry> settled;
    private final Consumer<Execution> recorded;
    private final Map<String, Open> all = new HashMap<>();
    private final NavigableMap<Ref, List<Open>> byExecution = new TreeMap<>();
    private final Map<Ref, List<Notification>> told =
            new HashMap<>(); // outcomes of executions with more open notifications
    private final Map<Endpoint, EndpointQueue> queues = new LinkedHashMap<>();
    private final Map<String, List<String>> inFlight = new HashMap<>(); // the keys of each message, by its first
    private final Map<Endpoint, Instant> nextDelayWarning = new HashMap<>();
    private final Map<Long, Recording> recordings = new HashMap<>();
    private Instant quietUntil = Instant.MIN;
    private long dropped; // since the last warning
    private long numbers;

    /** An outcome that waits for the record of its execution. So far the record was outdated {@code misread} times. */
    private record Recording(Open open, Notification result, int misread) {}

    /**
     * @param tickets numbers for questions to the store, never the same twice
     * @param settled called when the last notification of an execution is settled: the execution may be pruned now
     * @param recorded gets an execution that is written with the outcome of a notification
     */
    public Outbox(
            LeaderContext context,
            LongSupplier tickets,
            Jobs jobs,
            Timers timers,
            Writes writes,
            Consumer<JobEntry> settled,
            Consumer<Execution> recorded) {
        this.context = context;
        this.tickets = tickets;
        this.jobs = jobs;
        this.timers = timers;
        this.writes = writes;
        this.settled = settled;
        this.recorded = recorded;
    }

    /** How many notifications wait. */
    public int size() {
        return all.size();
    }

    // ------------------------------------------------------------------ waiting

    /** Adds a notification in the present step. It is sent once the step is stored. Returns its key. */
    String add(Notice notice, Instant now) {
        makeRoom(now);
        String key = context.layout().keys().notice(context.fence().term(), ++numbers);
        writes.put(key, NoticeJson.write(notice));
        resume(Map.of(key, notice), now);
        return key;
    }

    /**
     * Changes the content of a notification in the present step, unless it has been sent or dropped.
     *
     * @param subject about the same job and execution as before
     * @return whether it was changed
     */
    boolean revise(String key, Notice.Subject subject) {
        Open open = all.get(key);
        if (open == null || !queue(open).isWaiting(key) || open.notice.tries() > 0) {
            return false;
        }
        open.notice = open.notice.with(subject);
        writes.put(key, NoticeJson.write(open.notice));
        return true;
    }

    /** Whether a message of low priority is taken. Those leave half of the outbox to the others, unless their receiver keeps up. */
    boolean admits(Receiver receiver, Instant now) {
        Channel channel = receiver.channel();
        boolean room = all.size() < rules().most() / 2
                || queue(Endpoint.of(channel, receiver.recipient())).waiting() < rules().atOnce();
        if (!room) {
            dropped(channel, rules().most() / 2, now);
        }
        return room;
    }

    /** Goes on with the notifications that an earlier leader left. */
    public void resume(Map<String, Notice> stored, Instant now) {
        stored.forEach((key, notice) -> enqueue(add(key, notice), now));
        stored.values().stream().map(Notice::endpoint).distinct().forEach(endpoint -> next(queue(endpoint)));
    }

    private Open add(String key, Notice notice) {
        Open open = new Open(key, notice);
        all.put(key, open);
        byExecution.computeIfAbsent(open.ref(), r -> new ArrayList<>(2)).add(open);
        return open;
    }

    /** Drops from the longest queue, so that a receiver that is down costs the others no message. */
    private void makeRoom(Instant now) {
        if (all.size() < rules().most()) {
            return;
        }
        EndpointQueue longest = Collections.max(queues.values(), Comparator.comparingInt(EndpointQueue::waiting));
        if (longest.waiting() > 0) {
            Open oldest = all.get(longest.oldestWaiting());
            settle(oldest);
            dropped(oldest.notice.channel(), rules().most(), now);
        }
    }

    private void dropped(Channel channel, int limit, Instant now) {
        writes.afterCommit(new Effect.NoticeDropped(channel));
        dropped++;
        if (!now.isBefore(quietUntil)) {
            writes.warn("notifications dropped, more than " + limit + " are waiting count=" + dropped);
            dropped = 0;
            quietUntil = now.plus(WARN_EACH);
        }
    }

    // ------------------------------------------------------------------ delivery

    private EndpointQueue queue(Open open) {
        return queue(open.notice.endpoint());
    }

    private EndpointQueue queue(Endpoint endpoint) {
        return queues.computeIfAbsent(
                endpoint, any -> new EndpointQueue(rules().chats().contains(endpoint), rules().atOnce()));
    }

    private void enqueue(Open open, Instant now) {
        EndpointQueue queue = queue(open);
        Notice notice = open.notice;
        String key = open.key; // a timer must not keep a dropped notice in memory
        boolean pausesReceiver = !notice.receiverPause().isZero();
        // A time that no pause can reach is from before the clock was set back (protocol P17).
        Duration longest = pausesReceiver
                ? notice.receiverPause()
                : notice.tries() == 0 ? MAX_FIRST_DELAY : rules().pause(notice.tries() - 1);
        Instant due = Collections.min(List.of(notice.due(), now.plus(longest)));
        queue.add(key);
        if (!due.isAfter(now)) {
            queue.markDue(key);
        } else if (pausesReceiver) {
            queue.markDue(key);
            pause(queue, due);
        } else {
            timers.at(due, at -> {
                queue.markDue(key);
                next(queue);
            });
        }
    }

    private void pause(EndpointQueue queue, Instant until) {
        if (queue.pause(until)) {
            timers.at(until, now -> {
                queue.endPauseIfOver(now);
                next(queue);
            });
        }
    }

    /** Call after a suspension has ended, which may have held the notifications. */
    public void sendHeld() {
        queues.values().forEach(this::next);
    }

    private void next(EndpointQueue queue) {
        if (jobs.notificationsAreHeld()) {
            return;
        }
        for (List<String> keys = queue.take(this::notice); !keys.isEmpty(); keys = queue.take(this::notice)) {
            String first = keys.get(0);
            SortedMap<String, Notice> backlog = new TreeMap<>();
            keys.stream().skip(1).forEach(key -> backlog.put(key, notice(key)));
            inFlight.put(first, keys);
            writes.afterCommit(new Effect.Notify(first, notice(first), backlog));
        }
    }

    private Notice notice(String key) {
        return all.get(key).notice;
    }

    /** One try to deliver a message is over. */
    public void notified(Event.Notified event) {
        List<String> keys = inFlight.remove(event.key());
        if (keys == null) {
            return; // answered already
        }
        EndpointQueue queue = queue(all.get(event.key()));
        if (queue.isChat()) {
            pause(queue, event.now().plus(EndpointQueue.CHAT_INTERVAL));
        }
        for (String key : keys) {
            if (key.equals(event.key()) || event.backlog().contains(key)) {
                attempted(all.get(key), event);
            } else { // the message was from an earlier leadership of this node, and did not list it
                enqueue(all.get(key), event.now());
            }
            writes.endStep(); // a whole backlog may not fit into one commit
        }
        next(queue);
    }

    private void attempted(Open open, Event.Notified event) {
        Notice notice = open.notice;
        boolean delivered = event.error().isEmpty();
        Optional<Notice> retry = delivered ? Optional.empty() : rules().retry(notice, event.failure(), event.now());
        if (retry.isPresent()) {
            open.notice = retry.get();
            writes.put(open.key, NoticeJson.write(open.notice));
            enqueue(open, event.now());
            warnOfDelay(open, event);
            return;
        }
        String error = event.error().orElse(event.remark());
        if (!delivered) {
            writes.warn("notification given up channel=" + notice.channel().text() + " event="
                    + notice.moment().text() + " job=" + notice.subject().job() + " execution="
                    + notice.subject().execution() + " tries=" + (notice.tries() + 1) + " reason=\"" + error + "\"");
        }
        Notification result =
                new Notification(notice.channel(), notice.moment(), delivered, notice.tries() + 1, event.now(), error);
        record(new Recording(open, result, 0));
    }

    private void warnOfDelay(Open open, Event.Notified event) {
        Endpoint endpoint = open.notice.endpoint();
        if (event.failure().kind() != DeliveryFailure.Kind.REFUSED
                && !event.now().isBefore(nextDelayWarning.getOrDefault(endpoint, Instant.MIN))) {
            nextDelayWarning.put(endpoint, event.now().plus(WARN_EACH));
            writes.warn("notifications delayed channel=" + endpoint.channel().text() + " job="
                    + open.notice.subject().job() + " reason=\"" + event.error().orElseThrow() + "\"");
        }
    }

    /** Writes the outcome to the execution. If that has ended, its output is in the store only, so the record is read first. */
    private void record(Recording recording) {
        Open open = recording.open();
        Ref ref = open.ref();
        Optional<Execution> known = known(ref);
        if (goes(ref) || open.notice.isOfAlert()) {
            done(open);
        } else if (known.isPresent() && !known.get().state().ended()) {
            write(known.get(), open, recording.result());
        } else {
            long ticket = tickets.getAsLong();
            recordings.put(ticket, recording);
            writes.afterCommit(new Effect.ReadExecution(ticket, ref.job(), ref.id()));
        }
    }

    /** The record of an execution was read, or is gone. */
    public void executionRead(Event.ExecutionRead event) {
        Recording recording = recordings.remove(event.ticket());
        if (recording == null) {
            return;
        }
        Open open = recording.open();
        if (event.failure().isPresent()) { // asked again soon
            timers.at(event.now().plus(READ_AGAIN), now -> record(recording));
            return;
        }
        Optional<Execution> stored = event.execution();
        Optional<Execution> known = known(open.ref());
        if (goes(open.ref()) || stored.isEmpty()) {
            done(open);
        } else if (known.map(k -> k.state() != stored.get().state())
                .orElse(!stored.get().state().settled())) {
            misread(recording, event.now());
        } else {
            Execution base = known.map(
                            k -> k.with().output(stored.get().output()).build())
                    .orElse(stored.get());
            write(base, open, recording.result());
        }
    }

    /** The record is not what this leader wrote last: reads it again. After some times it stays as it is, as another writer changed it. */
    private void misread(Recording recording, Instant now) {
        if (recording.misread() == MOST_MISREAD) {
            done(recording.open());
            return;
        }
        Recording again = new Recording(recording.open(), recording.result(), recording.misread() + 1);
        timers.at(now.plus(READ_AGAIN), later -> record(again));
    }

    private void write(Execution base, Open open, Notification result) {
        Ref ref = open.ref();
        if (jobs.find(ref.job()).isEmpty() || jobs.quarantine().isFrozen(ref.job())) {
            done(open); // the record goes with the job, or must stay as it is
            return;
        }
        writes.guard(ref.job()); // a record that somebody deleted with its job must not come back
        List<Notification> results = told.computeIfAbsent(ref, r -> new ArrayList<>(2));
        results.add(result);
        Execution written = base.told(results);
        if (known(ref).isPresent()) {
            jobs.find(ref.job()).ifPresent(e -> e.update(written));
        }
        writes.put(written);
        recorded.accept(written);
        done(open);
    }

    /** In memory, as long as something of its group is not settled. */
    private Optional<Execution> known(Ref ref) {
        return jobs.find(ref.job()).flatMap(e -> e.find(ref.id()));
    }

    private void done(Open open) {
        settle(open);
        next(queue(open));
    }

    private void settle(Open open) {
        Ref ref = open.ref();
        all.remove(open.key);
        queue(open).remove(open.key);
        writes.delete(open.key);
        List<Open> others = byExecution.get(ref);
        others.remove(open);
        if (!others.isEmpty()) {
            if (open.notice.last()) {
                mark(others.get(0));
            }
            return;
        }
        byExecution.remove(ref);
        told.remove(ref);
        if (open.notice.last() && known(ref).isEmpty()) { // otherwise a new job of this name has it
            writes.delete(ref.job(), ref.id());
        } else {
            jobs.find(ref.job()).ifPresent(settled); // the execution was spared until now
        }
    }

    // ------------------------------------------------------------------ deleting executions

    /** Deletes an execution in the present step, or after its last notification. */
    public void delete(JobName job, ExecutionId id) {
        Ref ref = new Ref(job, id);
        List<Open> open = byExecution.get(ref);
        if (open == null) {
            writes.delete(job, id);
        } else if (open.stream().noneMatch(o -> o.notice.last())) {
            mark(open.get(0));
        }
    }

    /** The greatest number of the job's executions of which somebody is still to be told; 0 if there is none. */
    public long lastNumber(JobName job) {
        return Optional.ofNullable(byExecution.floorKey(new Ref(job, new ExecutionId(Long.MAX_VALUE, ""))))
                .filter(last -> last.job().equals(job))
                .map(last -> last.id().number())
                .orElse(0L);
    }

    /** Whether notifications of the execution wait, so that it is not pruned yet. */
    public boolean isOpen(JobName job, ExecutionId id) {
        return byExecution.containsKey(new Ref(job, id));
    }

    /** Whether a message about an end of this execution was sent, or waits. */
    boolean hasReportedEnd(Execution execution) {
        return execution.notifications().stream().anyMatch(sent -> sent.moment() == Notification.Moment.END)
                || byExecution.getOrDefault(new Ref(execution.job(), execution.id()), List.of()).stream()
                        .anyMatch(open -> open.notice.moment() == Notification.Moment.END);
    }

    private void mark(Open open) {
        open.notice = open.notice.asLast();
        writes.put(open.key, NoticeJson.write(open.notice));
    }

    /** Whether the execution is deleted after its last notification. */
    private boolean goes(Ref ref) {
        return byExecution.get(ref).stream().anyMatch(o -> o.notice.last());
    }

    private NoticeRules rules() {
        return context.settings().notices();
    }
}
