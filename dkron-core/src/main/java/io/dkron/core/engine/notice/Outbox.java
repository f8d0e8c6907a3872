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
import io.dkron.core.notification.Notice;
import io.dkron.core.notification.NoticeJson;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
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
        boolean out; // handed out; the outcome is awaited or being recorded
        boolean over; // the outcome is known; a further answer is ignored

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
    private final Map<String, Open> all = new LinkedHashMap<>(); // oldest first
    private final NavigableMap<Ref, List<Open>> byExecution = new TreeMap<>();
    private final Map<Ref, List<Notification>> told =
            new HashMap<>(); // outcomes of executions with more open notifications
    private final Map<Channel, Deque<Open>> waiting = new EnumMap<>(Channel.class);
    private final Map<Channel, Integer> out = new EnumMap<>(Channel.class);
    private final Map<Long, Recording> recordings = new HashMap<>();
    private Instant quietUntil = Instant.MIN;
    private long dropped; // since the last warning
    private long numbers;

    /** An outcome that waits for the record of its execution. So far the record was outdated {@code misread} times. */
    private record Recording(Open open, Notification result, int misread) {}

    /**
     * @param tickets numbers for questions to the store, never the same twice
     * @param settled called when the last notification of an execution is settled: the execution may be pruned now
     */
    public Outbox(
            LeaderContext context,
            LongSupplier tickets,
            Jobs jobs,
            Timers timers,
            Writes writes,
            Consumer<JobEntry> settled) {
        this.context = context;
        this.tickets = tickets;
        this.jobs = jobs;
        this.timers = timers;
        this.writes = writes;
        this.settled = settled;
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
        if (open == null || open.out || open.notice.tries() > 0) {
            return false;
        }
        open.notice = open.notice.with(subject);
        writes.put(key, NoticeJson.write(open.notice));
        return true;
    }

    /** Whether a message of low priority is taken. Those leave half of the outbox to the others. */
    boolean admits(Channel channel, Instant now) {
        boolean room = all.size() < rules().most() / 2;
        if (!room) {
            dropped(channel, rules().most() / 2, now);
        }
        return room;
    }

    /** Goes on with the notifications that an earlier leader left. */
    public void resume(Map<String, Notice> stored, Instant now) {
        stored.forEach((key, notice) -> {
            Open open = add(key, notice);
            if (notice.due().isAfter(now)) {
                later(open, now);
            } else {
                ready(open);
            }
        });
    }

    private Open add(String key, Notice notice) {
        Open open = new Open(key, notice);
        all.put(key, open);
        byExecution.computeIfAbsent(open.ref(), r -> new ArrayList<>(2)).add(open);
        return open;
    }

    private void makeRoom(Instant now) {
        if (all.size() < rules().most()) {
            return;
        }
        Open oldest = all.values().stream().filter(o -> !o.out).findFirst().orElseThrow();
        waiting(oldest.notice.channel()).remove(oldest);
        settle(oldest);
        dropped(oldest.notice.channel(), rules().most(), now);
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

    private void ready(Open open) {
        Channel channel = open.notice.channel();
        waiting(channel).add(open);
        next(channel);
    }

    private void next(Channel channel) {
        Deque<Open> queue = waiting(channel);
        while (!queue.isEmpty() && out.getOrDefault(channel, 0) < rules().atOnce()) {
            Open open = queue.remove();
            open.out = true;
            out.merge(channel, 1, Integer::sum);
            writes.afterCommit(new Effect.Notify(open.key, open.notice));
        }
    }

    private Deque<Open> waiting(Channel channel) {
        return waiting.computeIfAbsent(channel, c -> new ArrayDeque<>());
    }

    /** A time that no pause can reach is from before the clock was set back (protocol P17). */
    private void later(Open open, Instant from) {
        Duration longest = rules().pauses().stream().reduce(MAX_FIRST_DELAY, (a, b) -> a.compareTo(b) > 0 ? a : b);
        Instant due = open.notice.due();
        timers.at(due.isAfter(from.plus(longest)) ? from.plus(longest) : due, now -> {
            if (all.get(open.key) == open && !open.out) {
                ready(open);
            }
        });
    }

    /** One try to deliver a notification is over. */
    public void notified(Event.Notified event) {
        Open open = all.get(event.key());
        if (open == null || !open.out || open.over) {
            return; // settled already, or dropped
        }
        Notice notice = open.notice;
        boolean delivered = event.error().isEmpty();
        if (!delivered && notice.tries() < rules().pauses().size()) {
            back(open);
            open.notice = notice.again(event.now().plus(rules().pauses().get(notice.tries())));
            writes.put(open.key, NoticeJson.write(open.notice));
            later(open, event.now());
            next(notice.channel());
            return;
        }
        open.over = true;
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

    private void back(Open open) {
        open.out = false;
        out.merge(open.notice.channel(), -1, Integer::sum);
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
        done(open);
    }

    /** In memory, as long as something of its group is not settled. */
    private Optional<Execution> known(Ref ref) {
        return jobs.find(ref.job()).flatMap(e -> e.find(ref.id()));
    }

    private void done(Open open) {
        back(open);
        settle(open);
        next(open.notice.channel());
    }

    private void settle(Open open) {
        Ref ref = open.ref();
        all.remove(open.key);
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
