package io.dkron.core.engine;

import io.dkron.core.execution.RunInput;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Overlap;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.queue.Pool;
import io.dkron.core.queue.QueuedRun;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Jobs that want more than their two pools have, and a user who runs, cancels, forces, changes and deletes them. */
final class QueueWorkload {
    static final int DB_SLOTS = 3;
    static final JobName PROBE = new JobName("probe");

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final List<JobDefinition> jobs = Stream.of(
                    every("small", 2, Map.of("db", 1)).set(JobFields.PRIORITY, 52),
                    every("retried", 7, Map.of("db", 1)).retry(new RetryPolicy(2, "2s", "10s", 2, 0.2)),
                    every("large", 31, Map.of("db", DB_SLOTS)).set(JobFields.QUEUE_LIMIT, 2),
                    every("render", 3, Map.of("gpu", 1)),
                    every("both", 29, Map.of("db", 1, "gpu", 1)).set(JobFields.QUEUE_LIMIT, 2),
                    every("impatient", 11, Map.of("gpu", 1)).set(JobFields.QUEUE_TIMEOUT, "15s"),
                    overlapping("serial", 3, Map.of(), Overlap.QUEUE).tags(Map.of("role", "dkron")),
                    overlapping("newest", 2, Map.of("db", 1), Overlap.QUEUE_ONE),
                    overlapping("replacing", 4, Map.of(), Overlap.REPLACE).tags(Map.of("role", "dkron:2")),
                    overlapping("skipping", 5, Map.of("gpu", 1), Overlap.SKIP),
                    overlapping("follower", 1, Map.of("db", 1), Overlap.QUEUE).parent(new JobName("render")))
            .map(JobDefinition.Builder::build)
            .toList();
    private long ids;

    QueueWorkload(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.simulation = cluster.simulation;
    }

    private static JobDefinition.Builder every(String name, int seconds, Map<String, Integer> pools) {
        return Bench.every(name, seconds)
                .tags(Map.of("role", "dkron:1"))
                .set(JobFields.POOLS, new TreeMap<>(pools))
                .set(JobFields.QUEUE_LIMIT, 4);
    }

    private static JobDefinition.Builder overlapping(
            String name, int seconds, Map<String, Integer> pools, Overlap overlap) {
        return every(name, seconds, pools).concurrency(Concurrency.FORBID).set(JobFields.OVERLAP, overlap);
    }

    /** Saves pools and jobs as they are meant to be, whatever {@link #meddle} did. */
    void setUp() {
        resize("db", DB_SLOTS);
        resize("gpu", 1);
        jobs.forEach(this::save);
    }

    /** The schedules end; what waits stays in the queue. */
    void expire() {
        Instant now = cluster.engineTime();
        jobs.forEach(job -> save(job.with().expiresAt(Optional.of(now)).build()));
    }

    /** Runs a job that needs all slots. */
    void probe() {
        save(Bench.manual(PROBE.value())
                .set(JobFields.POOLS, new TreeMap<>(Map.of("db", DB_SLOTS, "gpu", 1)))
                .build());
        send((now, request) -> new Event.Run(now, request, PROBE, false));
    }

    /** One random request. */
    void meddle() {
        JobDefinition job = jobs.get(simulation.random.nextInt(jobs.size()));
        List<QueuedRun> waiting = cluster.history.queue.waiting();
        int way = simulation.random.nextInt(waiting.isEmpty() ? 16 : 20);
        if (way < 8) {
            boolean inTurn = simulation.oneIn(2);
            send((now, request) -> new Event.Run(now, request, job.name(), false, RunInput.NONE, inTurn));
        } else if (way < 10) {
            save(job);
        } else if (way < 12) {
            save(changed(job));
        } else if (way == 12) {
            send((now, request) -> new Event.Toggle(now, request, job.name(), Condition.NONE, Optional.empty()));
        } else if (way == 13) {
            send((now, request) -> new Event.Delete(now, request, job.name(), Condition.NONE, true));
        } else if (way == 14) {
            send((now, request) -> new Event.CancelExecutions(now, request, job.name(), Optional.empty()));
        } else if (way == 15) {
            resize("db", 1 + simulation.random.nextInt(DB_SLOTS + 1));
        } else {
            QueuedRun run = waiting.get(simulation.random.nextInt(waiting.size()));
            JobName name = run.run().job();
            send((now, request) -> way < 18
                    ? new Event.CancelQueued(now, request, name, run.id())
                    : new Event.StartQueued(now, request, name, run.id()));
        }
    }

    private JobDefinition changed(JobDefinition job) {
        JobDefinition.Builder changed = job.with()
                .set(JobFields.PRIORITY, 48 + simulation.random.nextInt(5))
                .set(
                        JobFields.POOLS,
                        jobs.get(simulation.random.nextInt(jobs.size())).get(JobFields.POOLS));
        if (job.isSet(JobFields.OVERLAP)) {
            changed.set(JobFields.OVERLAP, Overlap.values()[1 + simulation.random.nextInt(4)]);
        }
        return changed.build();
    }

    private void resize(String pool, int slots) {
        RecordChange<Pool> change =
                RecordChange.of(StoredKinds.POOLS, pool, Optional.of(new Pool(pool, slots, List.of())));
        send((now, request) -> new Event.ChangeRecord(now, request, change));
    }

    private void save(JobDefinition job) {
        send((now, request) -> new Event.Save(now, request, job, List.of(), Condition.NONE, false, false));
    }

    /** Repeats the request for a while, as a client does, until it has an answer that counts. */
    private void send(BiFunction<Instant, Request, Event.Command> command) {
        Request request = Request.system("q" + ++ids, simulation.oneIn(3));
        boolean[] answered = {false};
        for (int i = 0; i < 8 && !answered[0]; i++) {
            cluster.ask(
                    now -> command.apply(now, request),
                    outcome -> answered[0] |=
                            !(outcome instanceof Outcome.Unavailable || outcome instanceof Outcome.NoLeader));
            simulation.runFor(Duration.ofMillis(50L << i));
        }
    }
}
