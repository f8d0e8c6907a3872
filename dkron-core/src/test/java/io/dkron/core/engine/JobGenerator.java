package io.dkron.core.engine;

import io.dkron.core.engine.Scenario.Option;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.Expectations;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.job.Misfire;
import io.dkron.core.job.MisfirePolicy;
import io.dkron.core.job.Overlap;
import io.dkron.core.job.OverlapScope;
import io.dkron.core.job.RetryNode;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.job.Wave;
import io.dkron.core.store.Limits;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Draws the definitions of the simulation's jobs. Each workload adds its feature to them. */
final class JobGenerator {
    /** Their schedules and parents change with each save. */
    static final List<String> FREE_JOBS = List.of("a", "a-b", "b", "c", "d", "e");

    /** Its parents have no common root. */
    static final JobName INDEPENDENT_JOIN = new JobName("both");

    /** The roots of its parents each fire once in a {@link #ROUND}. */
    static final JobName ROUND_JOIN = new JobName("round");

    static final Duration ROUND = Duration.ofSeconds(12);
    static final int PEER_DELAY = 3; // seconds into a round

    /** It joins {@link #SOURCES} by the hour. */
    static final JobName PERIOD_JOIN = new JobName("hourly");

    static final List<JobName> SOURCES = List.of(new JobName("root"), new JobName("peer"));

    private static final List<Overlap> EXCLUSIVE =
            List.of(Overlap.SKIP, Overlap.QUEUE, Overlap.QUEUE_ONE, Overlap.REPLACE);

    /** Changes what the leader is told, to switch a rule off. */
    UnaryOperator<JobDefinition> filter = UnaryOperator.identity();

    private final SimulatedCluster cluster;
    private final Scenario scenario;
    private final Simulation simulation;
    private final List<Workload> workloads;
    private final Map<String, JobDefinition> fixed = new LinkedHashMap<>(); // these keep their schedules and parents
    private final Map<JobDefinition, JobDefinition> unfiltered = new HashMap<>();

    JobGenerator(SimulatedCluster cluster, List<Workload> workloads) {
        this.cluster = cluster;
        this.workloads = workloads;
        scenario = cluster.scenario;
        simulation = cluster.simulation;
        add(Bench.manual("root").schedule("*/12 * * * * *"));
        add(Bench.manual("left").parent(new JobName("root")));
        if (scenario.has(Option.TASKS)) {
            add(Bench.manual(TaskWorkload.OWN_JOB.value()));
            add(Bench.manual(TaskWorkload.RIVAL_JOB.value()));
        }
        if (scenario.has(Option.PERIODS)) {
            add(Bench.manual("peer").schedule(PEER_DELAY + "/12 * * * * *"));
            add(ChainBench.needing(ROUND_JOIN.value(), "left", "peer"));
            add(ChainBench.needing(PERIOD_JOIN.value(), "root", "peer").set(JobFields.JOIN_PERIOD, JoinPeriod.HOUR));
        }
        if (scenario.has(Option.PIPELINES)) {
            add(ChainBench.needing("right", "root"));
            add(ChainBench.needing("join", "left", "right"));
            add(ChainBench.needing("any", "left", "right").set(JobFields.JOIN, Join.ANY));
            add(ChainBench.needing("cleanup", "join always"));

            boolean severalBatches = !scenario.limits().equals(Limits.NONE) && scenario.agents() < Scenario.MANY_AGENTS;
            for (int i = 0; i < (severalBatches ? 12 : 1); i++) {
                add(ChainBench.needing("handler" + i, "root failure"));
            }
            if (!scenario.has(Option.PERIODS)) { // one set of independent roots keeps a seed cheap
                add(Bench.every("first", 11));
                add(Bench.every("second", 29));
                add(ChainBench.needing(INDEPENDENT_JOIN.value(), "first", "second")
                        .set(JobFields.JOIN_NEWEST, true));
            }
            for (int i = 0; i < (severalBatches ? 16 : 0); i++) {
                add(ChainBench.needing("fan" + i, scenario.has(Option.PERIODS) ? ROUND_JOIN.value() : "second"));
            }
        }
    }

    private void add(JobDefinition.Builder job) {
        fixed.put(job.build().name().value(), job.build());
    }

    /** Parents come before their followers. */
    List<JobName> names() {
        return Stream.concat(fixed.keySet().stream(), FREE_JOBS.stream())
                .map(JobName::new)
                .toList();
    }

    /** Prefers the free jobs, so that a pipeline is whole for most of the time. */
    JobName anyName() {
        return simulation.oneIn(3) ? simulation.any(names()) : new JobName(simulation.any(FREE_JOBS));
    }

    /** A fixed job that is deleted or disabled. */
    Optional<JobName> firstMissing() {
        Map<String, Job> stored = cluster.history.jobs();
        return fixed.keySet().stream()
                .filter(name -> !stored.containsKey(name)
                        || stored.get(name).definition().disabled())
                .findFirst()
                .map(JobName::new);
    }

    /** The definition as it was before the {@link #filter}. */
    JobDefinition intended(JobDefinition stored) {
        return unfiltered.getOrDefault(stored, stored);
    }

    JobDefinition draw(JobName name) {
        JobDefinition.Builder job =
                fixed.containsKey(name.value()) ? fixed.get(name.value()).with().tags(tags()) : freeJob(name);
        // A run that finds no node waits a grace for each retry, and must end within the simulation.
        String longGrace = job.build().tags().containsKey("nobody") ? "2m" : "10m";
        job.concurrency(simulation.oneIn(3) ? Concurrency.FORBID : Concurrency.ALLOW)
                .misfire(new MisfirePolicy(
                        simulation.any(List.of(Misfire.values())),
                        simulation.random.nextInt(20),
                        simulation.any(List.of("", "1s", longGrace))));
        if (simulation.oneIn(4)) {
            job.processors(Map.of("log", new TreeMap<>()));
        }
        if (simulation.oneIn(10)) {
            job.lostAfter("30s");
        }
        if (simulation.oneIn(3)) {
            job.expect(new Expectations("2s", "", "3s", 2));
        }
        if (scenario.agents() == Scenario.MANY_AGENTS && name.value().equals("left")) {
            job.tags(Map.of()); // so that each large cluster has starts that take several batches
        }
        addOptions(job);
        addPipelineOptions(job);
        workloads.forEach(workload -> workload.configure(job));
        JobDefinition told = filter.apply(job.build());
        unfiltered.put(told, job.build());
        return told;
    }

    private JobDefinition.Builder freeJob(JobName name) {
        Instant now = cluster.engineTime();
        JobDefinition.Builder job = Bench.manual(name.value())
                .schedule(
                        switch (simulation.random.nextInt(10)) {
                            case 0 -> "@minutely";
                            case 1, 2 -> "*/7 0-30 * * * *";
                            case 3 -> "@at " + now.plusSeconds(simulation.random.nextInt(60));
                            case 4 -> "@manually";
                            default -> "@every " + simulation.random.nextInt(1, 21) + "s";
                        });
        if (simulation.oneIn(4)) {
            job.parent(anyName());
        }
        if (simulation.oneIn(6)) {
            job.expiresAt(Optional.of(now.plusSeconds(simulation.random.nextInt(120))));
        }
        if (simulation.oneIn(8)) {
            job.startsAt(Optional.of(now.plusSeconds(simulation.random.nextInt(60))));
        }
        return job.tags(simulation.oneIn(8) ? Map.of("nobody", "here") : simulation.oneIn(5) ? Map.of() : tags())
                .ephemeral(simulation.oneIn(8))
                .disabled(simulation.oneIn(8));
    }

    static boolean hasCount(JobDefinition job) {
        return job.tags().values().stream().anyMatch(value -> value.contains(":"));
    }

    private Map<String, String> tags() {
        return simulation.oneIn(3)
                ? Map.of("n", cluster.anyRestartingAgent().name)
                : Map.of("role", "dkron:" + simulation.any(List.of(1, 1, 2, 3)));
    }

    private void addPipelineOptions(JobDefinition.Builder job) {
        JobDefinition drawn = job.build();
        String name = drawn.name().value();
        if (scenario.has(Option.PERIODS)
                && drawn.hasParents()
                && (FREE_JOBS.contains(name) || name.equals("join"))
                && simulation.oneIn(5)) {
            job.set(JobFields.JOIN_PERIOD, JoinPeriod.HOUR);
        }
        if (scenario.has(Option.CHAIN_OVERLAP) && !drawn.hasParents() && simulation.oneIn(2)) {
            job.concurrency(Concurrency.FORBID)
                    .set(JobFields.OVERLAP, simulation.any(EXCLUSIVE))
                    .set(JobFields.OVERLAP_SCOPE, OverlapScope.CHAIN);
        }
    }

    /** The features that need nothing but fields of a job. */
    private void addOptions(JobDefinition.Builder job) {
        if (scenario.has(Option.RETRIES) && simulation.oneIn(2)) {
            job.retry(new RetryPolicy(simulation.random.nextInt(1, 4), simulation.oneIn(2) ? "" : "2s", "10s", 2, 0.2));
            if (!scenario.has(Option.FOREIGN_WRITES) && simulation.oneIn(3)) {
                job.set(JobFields.RETRY_NODE, RetryNode.OTHER);
            }
        }
        if (scenario.has(Option.OVERLAP) && simulation.oneIn(2)) {
            job.concurrency(Concurrency.FORBID).set(JobFields.OVERLAP, simulation.any(EXCLUSIVE));
        }
        if (!scenario.has(Option.FOREIGN_WRITES)) {
            job.set(JobFields.QUEUE_LIMIT, simulation.random.nextInt(2, 5))
                    .set(JobFields.PRIORITY, simulation.random.nextInt(49, 52));
            if (simulation.oneIn(5)) {
                job.set(JobFields.QUEUE_TIMEOUT, "15s");
            }
        }
        if (scenario.has(Option.WAVES) && simulation.oneIn(2)) {
            int size = simulation.random.nextInt(1, 3) + (job.build().tags().isEmpty() ? scenario.agents() / 3 : 0);
            job.set(
                    JobFields.WAVE,
                    Optional.of(new Wave(
                            Integer.toString(size), simulation.oneIn(2) ? "" : "3s", simulation.random.nextInt(2))));
        }
        if (scenario.has(Option.JITTER) && !job.build().hasParents() && simulation.oneIn(4)) {
            job.set(JobFields.JITTER, "2m");
        }
    }
}
