package io.dkron.worker.internal;

import io.dkron.client.JsonMap;
import io.dkron.client.Task;
import io.dkron.client.TaskRequest;
import io.dkron.core.time.GoDuration;
import io.dkron.worker.JobDeclaration;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Keeps tasks in memory by the server's rules for keys, partitions, {@code parallel} and retries. Runs nothing. Thread-safe. */
public final class LocalTasks implements TaskApi {
    private static final Duration KEY_RETENTION = Duration.ofHours(24);
    private static final int DEFAULT_PARALLEL = 10;

    /** An attempt that has started; its number is from 1. */
    public record Start(PlannedRun run, int attempt) {}

    private enum State {
        SCHEDULED,
        RUNNING,
        SUCCESS,
        FAILED,
        CANCELLED
    }

    private static final class Entry {
        State state = State.SCHEDULED;
        /** When it is due, or else when it ended. */
        Instant time;
        /** Null for a key that was cancelled before its task arrived. */
        final PlannedRun run;

        Optional<PlannedRun> successor = Optional.empty();
        Map<String, Object> lastAttempt = Map.of();
        int attempts;
        boolean cancelRequested;

        Entry(PlannedRun run, Instant time) {
            this.run = run;
            this.time = time;
        }

        boolean isOpen() {
            return state == State.SCHEDULED || state == State.RUNNING;
        }

        String partition() {
            return run.task().orElseThrow().fields().string("partition").orElse("");
        }

        /** Its place in its partition: the time that was asked for, even a past one, unless it was run earlier. */
        Instant orderedAt() {
            Instant asked = run.task().orElseThrow().fields().instant("at").orElse(run.scheduledAt());
            return asked.isBefore(time) ? asked : time;
        }
    }

    private final RunPlanner planner;
    private final Clock clock;
    private final boolean pausesBeforeRetries;

    /** By job and key, in the order of arrival. */
    private final Map<List<String>, Entry> tasks = new LinkedHashMap<>();

    /** @param pausesBeforeRetries if not, a retry waits only for a time that its method has asked for */
    public LocalTasks(RunPlanner planner, Clock clock, boolean pausesBeforeRetries) {
        this.planner = planner;
        this.clock = clock;
        this.pausesBeforeRetries = pausesBeforeRetries;
    }

    /** @throws IllegalArgumentException if the job is not declared or takes no tasks, or a parameter is not declared */
    @Override
    public synchronized boolean apply(TaskChange change) {
        JobDeclaration job = planner.declared(change.name());
        if (!job.takesTasks()) {
            throw new IllegalArgumentException("job " + job.name() + " takes no tasks; declare it with @DkronTask");
        }
        if (job.isPipeline()) {
            throw new IllegalArgumentException("the tasks of the pipeline " + job.name()
                    + " need a server: local mode and TestWorker do not run them");
        }
        Instant now = clock.instant();
        List<String> id = List.of(change.name(), change.key());
        forgetExpired();
        boolean isNew = !tasks.containsKey(id);
        change.timedFrom(now)
                .request()
                .ifPresentOrElse(request -> schedule(id, job, request, now), () -> cancel(id, now));
        return isNew;
    }

    @Override
    public synchronized boolean runNow(String name, String key, String id) {
        Entry entry = tasks.get(List.of(name, key));
        if (entry == null || entry.state != State.SCHEDULED) {
            return false;
        }
        if (entry.time.isAfter(clock.instant())) {
            entry.time = clock.instant();
        }
        return true;
    }

    private void schedule(List<String> id, JobDeclaration job, TaskRequest request, Instant now) {
        Instant at = request.fields().instant("at").filter(now::isBefore).orElse(now);
        PlannedRun run = planner.task(job, at, request);
        Entry known = tasks.get(id);
        if (known != null && !request.isReplace()) {
            return;
        }
        if (known != null && known.state == State.RUNNING) {
            known.successor = Optional.of(run);
        } else {
            enqueue(id, run);
        }
    }

    private void enqueue(List<String> id, PlannedRun run) {
        tasks.remove(id);
        tasks.put(id, new Entry(run, run.scheduledAt()));
    }

    private void cancel(List<String> id, Instant now) {
        Entry entry = tasks.computeIfAbsent(id, unknown -> new Entry(null, now));
        if (entry.state == State.RUNNING) {
            entry.cancelRequested = true;
            entry.successor = Optional.empty();
        } else if (entry.state == State.SCHEDULED || entry.state == State.FAILED) {
            entry.state = State.CANCELLED;
            entry.time = now;
        }
    }

    private void forgetExpired() {
        Instant now = clock.instant();
        tasks.entrySet()
                .removeIf(task -> !task.getValue().isOpen()
                        && task.getValue().state != State.FAILED
                        && now.isAfter(task.getValue()
                                .time
                                .plus(retention(task.getKey().get(0)))));
    }

    private Duration retention(String job) {
        return planner.declared(job)
                .fields()
                .object("tasks")
                .string("remember")
                .map(GoDuration::daysAsHours)
                .flatMap(GoDuration::parse)
                .orElse(KEY_RETENTION);
    }

    @Override
    public synchronized Optional<Task> find(String name, String key) {
        forgetExpired();
        return Optional.ofNullable(tasks.get(List.of(name, key)))
                .map(entry -> Task.of(JsonMap.of(entry.lastAttempt)
                        .with("key", key)
                        .with("state", entry.state.name().toLowerCase(Locale.ROOT))
                        .with("attempts", entry.attempts)
                        .with(entry.isOpen() ? "due_at" : "finished_at", entry.time)));
    }

    /** When the first task is due that nothing holds back. */
    public synchronized Optional<Instant> nextDue() {
        return next().map(entry -> entry.time);
    }

    /** Starts the task of {@link #nextDue}, if the clock has reached it. */
    public synchronized Optional<Start> startDue() {
        Optional<Entry> due = next().filter(entry -> !entry.time.isAfter(clock.instant()));
        due.ifPresent(entry -> {
            entry.state = State.RUNNING;
            entry.attempts++;
        });
        return due.map(entry -> new Start(entry.run, entry.attempts));
    }

    private Optional<Entry> next() {
        // A task that has begun keeps its partition through its retries.
        List<Entry> open = tasks.values().stream()
                .filter(Entry::isOpen)
                .sorted(Comparator.comparing((Entry entry) -> entry.attempts == 0)
                        .thenComparing(Entry::orderedAt))
                .toList();
        Map<String, Long> running = open.stream()
                .filter(entry -> entry.state == State.RUNNING)
                .collect(Collectors.groupingBy(entry -> entry.run.job(), Collectors.counting()));
        Set<List<String>> partitions = new HashSet<>();
        List<Entry> startable = new ArrayList<>();
        for (Entry entry : open) {
            JsonMap job = entry.run.declaration().fields();
            boolean first = entry.partition().isEmpty() || partitions.add(List.of(entry.run.job(), entry.partition()));
            boolean hasRoom = running.getOrDefault(entry.run.job(), 0L)
                    < job.object("tasks").integer("parallel").orElse(DEFAULT_PARALLEL);
            if (first && hasRoom && entry.state == State.SCHEDULED && !job.isTrue("disabled")) {
                startable.add(entry);
            }
        }
        return startable.stream().min(Comparator.comparing(entry -> entry.time));
    }

    /** Whether the running attempt of this task should be stopped. */
    public synchronized boolean isCancelled(PlannedRun run) {
        return tasks.get(idOf(run)).cancelRequested;
    }

    /** @param error empty if the attempt succeeded */
    public synchronized void ended(PlannedRun run, Optional<String> error, RetryHint hint, Map<String, String> result) {
        Entry entry = tasks.get(idOf(run));
        entry.lastAttempt =
                error.map(text -> Map.<String, Object>of("error", text)).orElse(Map.of("result", result));
        entry.time = clock.instant();
        Optional<Instant> retry = run.retryTime(entry.attempts, hint, entry.time);
        if (entry.successor.isPresent()) {
            enqueue(idOf(run), entry.successor.get());
        } else if (error.isEmpty()) {
            entry.state = State.SUCCESS;
        } else if (entry.cancelRequested) {
            entry.state = State.CANCELLED;
        } else if (retry.isPresent()) {
            entry.state = State.SCHEDULED;
            entry.time = pausesBeforeRetries || hint.time().isPresent() ? retry.get() : entry.time;
        } else {
            entry.state = State.FAILED;
        }
    }

    private static List<String> idOf(PlannedRun run) {
        return List.of(run.declaration().name(), run.task().orElseThrow().key());
    }
}
