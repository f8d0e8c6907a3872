package io.dkron.core.engine;

import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.TaskPolicy;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.task.BulkChange;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskPayload;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskSpec;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskTotals;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Adds, replaces, cancels and retries tasks, singly and in bulk (protocol P41 to P43). */
final class TaskWorkload implements Workload {
    /** It always takes tasks, since other features rule that out for most jobs. */
    static final JobName OWN_JOB = new JobName("tasks");

    /** It mostly needs the same slots as {@link #OWN_JOB}. */
    static final JobName RIVAL_JOB = new JobName("tasks-rival");

    private static final Duration FAR = Duration.ofDays(3);
    /** The checks rely on keys that stay known. */
    private static final List<BulkChange> BULK_CHANGES =
            List.copyOf(EnumSet.complementOf(EnumSet.of(BulkChange.DELETE_ENDED)));

    private static final JobDefinition PLAIN = Bench.manual("plain").build();

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final TaskChecker checker;
    private boolean released;

    TaskWorkload(SimulatedCluster cluster, TaskChecker checker) {
        this.cluster = cluster;
        this.simulation = cluster.simulation;
        this.checker = checker;
    }

    /** A job with tasks mostly keeps the field, since a save without it is refused. */
    @Override
    public void configure(JobDefinition.Builder job) {
        JobName name = job.build().name();
        Job stored = cluster.history.jobs().get(name.value());
        if (name.equals(OWN_JOB)
                || name.equals(RIVAL_JOB)
                || (stored != null && stored.definition().isSet(JobFields.TASKS) && !simulation.oneIn(3))) {
            job.concurrency(Concurrency.ALLOW)
                    .set(JobFields.OVERLAP, PLAIN.get(JobFields.OVERLAP))
                    .set(JobFields.OVERLAP_SCOPE, PLAIN.get(JobFields.OVERLAP_SCOPE))
                    .set(JobFields.WAVE, Optional.empty())
                    .ephemeral(false);
        } else if (!allowsTasks(job.build()) || !simulation.oneIn(3)) {
            return;
        }
        if (name.equals(OWN_JOB) && cluster.scenario.has(Scenario.Option.WORKERS) && !simulation.oneIn(4)) {
            job.executor(WorkerTarget.EXECUTOR)
                    .executorConfig(new WorkerTarget(WorkerBench.APP, "changed").config())
                    .lostAfter("30s");
        }
        Optional.ofNullable(cluster.history.jobs().get(OWN_JOB.value()))
                .filter(any -> name.equals(RIVAL_JOB))
                .map(Job::definition)
                .ifPresent(own -> job.executor(own.executor())
                        .executorConfig(own.executorConfig())
                        .lostAfter(own.lostAfter())
                        .tags(own.tags())
                        .set(JobFields.POOLS, own.get(JobFields.POOLS)));
        job.set(
                JobFields.TASKS,
                Optional.of(new TaskPolicy(
                        simulation.any(List.of(1, 2, 3, 10)),
                        simulation.any(List.of("", "", "20/s", "2/s", "20/m")),
                        simulation.oneIn(8) ? 10 : TaskPolicy.DEFAULT.limit(),
                        "")));
    }

    private static boolean allowsTasks(JobDefinition job) {
        return job.concurrency() != Concurrency.FORBID && !job.isSet(JobFields.WAVE) && !job.ephemeral();
    }

    @Override
    public void act() {
        replaceUnclaimed();
        Optional.ofNullable(cluster.history.jobs().get(OWN_JOB.value())).ifPresent(this::actOn);
        Optional.ofNullable(cluster.history.jobs().get(RIVAL_JOB.value()))
                .filter(any -> simulation.oneIn(3))
                .ifPresent(this::actOn);
        cluster.anyJob(job -> job.isSet(JobFields.TASKS)).ifPresent(this::actOn);
    }

    @Override
    public void occupy() {
        cluster.history.jobs().values().stream()
                .filter(job -> job.definition().isSet(JobFields.TASKS))
                .forEach(job -> add(
                        job,
                        new LinkedHashSet<>(
                                Stream.generate(cluster::uid).limit(6).toList()),
                        false));
    }

    /** By chance alone, a change would hardly ever meet a task that is on offer. */
    private void replaceUnclaimed() {
        cluster.history
                .open()
                .filter(run -> run.journal().equals(WorkerClaim.UNCLAIMED)
                        && run.input().task().isPresent())
                .findFirst()
                .filter(cluster.history::hasJobOf)
                .ifPresent(run -> add(
                        cluster.history.jobs().get(run.job().value()),
                        Set.of(run.input().task().orElseThrow().key()),
                        true));
    }

    private void actOn(Job job) {
        Optional<TaskTotals> totals = checker.totals(job);
        if (totals.filter(its -> its.held() > 0).isPresent() && simulation.oneIn(3)) {
            decideAboutHeld(job, totals.get());
            return;
        }
        switch (simulation.random.nextInt(20)) {
            case 0, 1 ->
                send(job, new TaskRequest.Cancel(key(job, task -> !task.state().ended())));
            case 2 -> send(job, new TaskRequest.Cancel(key(job, task -> simulation.oneIn(2))));
            case 3, 4 -> send(job, new TaskRequest.Retry(key(job, Task::isRetriable)));
            case 5 -> send(job, new TaskRequest.Bulk(simulation.any(BULK_CHANGES)));
            case 6, 7 -> add(job, Set.of(key(job, task -> task.state() == TaskState.RUNNING)), true);
            case 8, 9, 10 -> {
                Set<String> keys = new LinkedHashSet<>();
                for (int left = simulation.oneIn(40) ? 120 : simulation.random.nextInt(2, 9); left > 0; left--) {
                    keys.add(simulation.oneIn(8) ? key(job, task -> true) : cluster.uid());
                }
                add(job, keys, simulation.oneIn(3));
            }
            case 11 -> add(job, Set.of(""), false);
            case 12, 13 -> add(job, Set.of(key(job, task -> true)), simulation.oneIn(2));
            case 14 -> send(job, new TaskRequest.RunNow(key(job, task -> task.state() == TaskState.SCHEDULED)));
            default -> add(job, Set.of(cluster.uid()), false);
        }
    }

    private void decideAboutHeld(Job job, TaskTotals totals) {
        send(
                job,
                switch (simulation.random.nextInt(5)) {
                    case 0 -> new TaskRequest.Retry(key(job, totals::holds));
                    case 1 -> new TaskRequest.Cancel(key(job, totals::holds));
                    case 2 -> new TaskRequest.Bulk(BulkChange.CANCEL_HELD);
                    default -> new TaskRequest.Bulk(BulkChange.RETRY_HELD);
                });
    }

    /** The key of such a task, or an unknown one. */
    private String key(Job job, Predicate<Task> wanted) {
        List<Task> found = checker.tasks(job).stream().filter(wanted).toList();
        return found.isEmpty() || simulation.oneIn(8)
                ? cluster.uid()
                : simulation.any(found).key();
    }

    private void add(Job job, Set<String> keys, boolean replace) {
        send(job, new TaskRequest.Add(keys.stream().map(this::spec).toList(), replace));
    }

    /** Half of them are too large to be kept in their task. */
    private static String padded(String id) {
        return id.hashCode() % 2 == 0 ? id : id + ".".repeat(256);
    }

    /** No two payloads are equal, so each one shows which request it came from. */
    private TaskSpec spec(String key) {
        Optional<Instant> at = Optional.of(cluster.engineTime().plusSeconds(simulation.random.nextInt(-20, 40)))
                .filter(any -> simulation.oneIn(4));
        Duration delay = simulation.oneIn(10) ? FAR : simulation.millis(0, 30_000);
        return new TaskSpec(
                key,
                at,
                at.isEmpty() && simulation.oneIn(3) ? delay : Duration.ZERO,
                simulation.any(List.of("", "", "p", "p", "q")),
                simulation.oneIn(5)
                        ? TaskPayload.NONE
                        : new TaskPayload(new TreeMap<>(), "{\"id\":\"" + padded(cluster.uid()) + "\"}"));
    }

    private void send(Job job, TaskRequest wanted) {
        Request request = Request.system(cluster.uid(), simulation.oneIn(2));
        if (wanted instanceof TaskRequest.Bulk || simulation.oneIn(2)) {
            cluster.ask(now -> new Event.ChangeTasks(now, request, job.name(), wanted), outcome -> {});
        } else {
            cluster.sendRepeatedly(now -> new Event.ChangeTasks(now, request, job.name(), wanted));
        }
    }

    /** Held tasks are released. Once the schedules have ended, all tasks run, except for those that never could. */
    @Override
    public void release() {
        List<Job> jobs = cluster.history.jobs().values().stream()
                .filter(job -> checker.totals(job).isPresent())
                .toList();
        jobs.forEach(job -> changeAll(job, BulkChange.RETRY_HELD));
        if (released) {
            jobs.forEach(this::cancelWhatCannotRun);
            simulation.runUntil(Duration.ofHours(1), () -> jobs.stream().allMatch(this::isDrained));
        }
        released = true;
    }

    private void cancelWhatCannotRun(Job job) {
        JobDefinition definition = job.definition();
        Instant soon = cluster.engineTime().plus(Duration.ofMinutes(5));
        if (definition.expiresAt().isPresent()
                || definition.startsAt().filter(soon::isBefore).isPresent()) {
            simulation.runUntil(Duration.ofMinutes(3), () -> isDrained(job));
            changeAll(job, BulkChange.CANCEL_SCHEDULED);
        }
        for (Task task : checker.tasks(job)) {
            if (!task.state().ended()
                    && (task.time().isAfter(soon)
                            || task.successor()
                                    .filter(next -> next.at().isAfter(soon))
                                    .isPresent())) {
                sendAndWait(job, new TaskRequest.Cancel(task.key()));
            }
        }
    }

    private boolean isDrained(Job job) {
        return checker.totals(job).stream().allMatch(totals -> totals.open() == totals.count(TaskState.FAILED));
    }

    private void changeAll(Job job, BulkChange change) {
        sendAndWait(job, new TaskRequest.Bulk(change));
        simulation.runUntil(
                Duration.ofMinutes(1),
                () -> checker.totals(job).flatMap(TaskTotals::bulk).isEmpty());
    }

    private void sendAndWait(Job job, TaskRequest wanted) {
        cluster.sendAndWait((now, request) -> new Event.ChangeTasks(now, request, job.name(), wanted));
    }
}
