package io.dkron.core.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.Join;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Limits;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.store.Page;
import io.dkron.core.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Pipelines run, are cancelled and are resumed while everything fails that can (protocol P31). */
class JoinSimulationTest {
    /** A tenth of what the main simulation is asked for; the usual run asks for none. */
    private static final int SEEDS = Math.max(6, Integer.getInteger("dkron.simulation.seeds", 0) / 10);

    private static final int MOST_TRIED = 100;
    private static final Map<String, String> ONE_NODE = Map.of("role", "dkron:1");
    private static final JobDefinition INDEPENDENT =
            follower("both", "first", "second").build();

    /** A rule that the stored records do not keep, so that the next leader acts without it. */
    enum Rule {
        /** A step says that its job has started. */
        VERDICTS_ARE_STORED(1, "P31 started twice"),
        /** A step ends only with the last execution of its group. */
        JOINS_WAIT(1, "P31 started early"),
        /** The end of a step says that its followers are still to be judged. */
        FOLLOWERS_ARE_OWED(1, "P31 did not follow"),
        /** The end of an independent parent is stored. */
        ENDS_ARE_KEPT(1, "P31 independent parents did not join"),
        /** The start of a join deletes those ends. */
        ENDS_ARE_USED_ONCE(2, "P31 started before each independent parent");

        final long firstSeed;
        final String violation;

        Rule(long firstSeed, String violation) {
            this.firstSeed = firstSeed;
            this.violation = violation;
        }

        Batch switchOff(Batch batch, Keys keys) {
            StoredKind<?> kind = this == ENDS_ARE_KEPT || this == ENDS_ARE_USED_ONCE
                    ? StoredKinds.PENDING_JOINS
                    : StoredKinds.CHAIN_STEPS;
            Batch changed = new Batch();
            batch.expected().forEach(changed::expect);
            batch.writes().forEach((key, value) -> {
                boolean affected = kind.nameOf(keys, key).isPresent();
                if (value.isPresent() && !(affected && this == ENDS_ARE_KEPT)) {
                    changed.put(
                            key, affected ? step(new String(value.get(), UTF_8)).getBytes(UTF_8) : value.get());
                } else if (value.isEmpty() && !(affected && this == ENDS_ARE_USED_ONCE)) {
                    changed.delete(key);
                }
            });
            return changed;
        }

        private String step(String json) {
            return switch (this) {
                case VERDICTS_ARE_STORED ->
                    json.contains("\"job\":\"any\"")
                            ? json.replaceAll("\"state\":\"\\w+\"", "\"state\":\"waiting\"")
                            : json;
                case JOINS_WAIT -> json.replace("\"state\":\"running\"", "\"state\":\"success\"");
                case FOLLOWERS_ARE_OWED -> json.replace("\"followers_due\":true", "\"followers_due\":false");
                default -> json;
            };
        }
    }

    private record StoreWithout(Rule rule, Store inner, Keys keys) implements Store {
        @Override
        public CommitResult commit(Batch batch) {
            return inner.commit(rule.switchOff(batch, keys));
        }

        @Override
        public Optional<Entry> get(String key) {
            return inner.get(key);
        }

        @Override
        public Page list(String prefix, String after, int limit) {
            return inner.list(prefix, after, limit);
        }

        @Override
        public Health health() {
            return inner.health();
        }

        @Override
        public Limits limits() {
            return inner.limits();
        }
    }

    private record Course(SimulatedCluster cluster, JoinChecker checker, int resumes) {}

    @Test
    void p31EachFollowerStartsOnceAndNeverEarly() {
        List<Course> courses = LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> {
                    Course course = run(seed, Optional.empty());
                    assertThat(course.cluster().history.violations)
                            .as("seed %d", seed)
                            .isEmpty();
                    return course;
                })
                .toList();
        assertThat(courses.stream().mapToInt(course -> course.checker().joins).sum())
                .isPositive();
        assertThat(courses.stream()
                        .mapToInt(course -> course.checker().independentJoins)
                        .sum())
                .isPositive();
        assertThat(courses.stream().mapToInt(Course::resumes).sum()).isPositive();
    }

    @ParameterizedTest
    @EnumSource
    void p31ARuleThatIsNotKeptIsNoticed(Rule rule) {
        long noticed = LongStream.range(rule.firstSeed, rule.firstSeed + MOST_TRIED)
                .filter(seed -> run(seed, Optional.of(rule)).cluster().history.violations.stream()
                        .anyMatch(violation -> violation.startsWith(rule.violation)))
                .findFirst()
                .orElse(0);
        assertThat(noticed).as("a seed that shows \"%s\"", rule.violation).isPositive();
        System.out.printf("without %s: noticed at seed %d%n", rule, noticed);
    }

    private static JobDefinition.Builder follower(String name, String... needs) {
        return ChainBench.needing(name, needs).tags(ONE_NODE);
    }

    /** @param handlers so many jobs follow a failure; enough of them need several batches of a small store */
    private static List<JobDefinition> jobs(int handlers) {
        List<JobDefinition.Builder> jobs = new ArrayList<>(List.of(
                Bench.every("root", 4).tags(ONE_NODE),
                Bench.manual("left")
                        .parent(new JobName("root"))
                        .tags(Map.of("role", "dkron:2"))
                        .retry(new RetryPolicy(1, "2s", "", 1, 0)),
                follower("right", "root").concurrency(Concurrency.FORBID),
                follower("join", "left", "right"),
                follower("any", "left", "right").set(JobFields.JOIN, Join.ANY),
                follower("cleanup", "join always"),
                Bench.every("first", 11).tags(ONE_NODE).concurrency(Concurrency.FORBID),
                Bench.every("second", 29).tags(ONE_NODE).concurrency(Concurrency.FORBID),
                INDEPENDENT.with()));
        for (int i = 0; i < handlers; i++) {
            jobs.add(follower("handler" + i, "root failure"));
        }
        return jobs.stream().map(JobDefinition.Builder::build).toList();
    }

    private static Course run(long seed, Optional<Rule> without) {
        boolean small = seed % 3 == 1 || without.equals(Optional.of(Rule.FOLLOWERS_ARE_OWED));
        Limits limits = small ? SimulationTest.SMALLEST : Limits.NONE;
        SimulatedCluster cluster =
                new SimulatedCluster(seed, seed % 4 == 0 ? 1 : 3, 2, limits, SimulatedCluster.Sabotage.NONE);
        List<JobDefinition> jobs = jobs(small ? 24 : 1);
        JoinChecker checker = new JoinChecker(cluster, jobs, INDEPENDENT);
        cluster.history.watchers.add(checker::applied);
        without.ifPresent(rule -> cluster.storeFilter = store -> new StoreWithout(rule, store, cluster.layout.keys()));
        cluster.simulation.runFor(Duration.ofSeconds(3));
        List<Job> restored = jobs.stream()
                .map(job -> new Job(job, JobState.created("", Instant.EPOCH)))
                .toList();
        cluster.raftLeader.ask(
                now -> new Event.Restore(now, Request.system("jobs", false), restored, false), outcome -> {});
        cluster.simulation.runFor(Duration.ofSeconds(2));

        cluster.network.faulty = true;
        cluster.store.fates(() -> cluster.network.faulty && cluster.simulation.oneIn(60)
                ? MemoryStore.Fate.values()[1 + cluster.simulation.random.nextInt(3)]
                : MemoryStore.Fate.NORMAL);
        Mischief mischief = new Mischief(cluster);
        Operator operator = new Operator(cluster);
        operator.next();
        cluster.simulation.runFor(Duration.ofMinutes(4));
        mischief.stop();
        cluster.network.faulty = false;
        cluster.simulation.runFor(Duration.ofMinutes(1));
        List.of("root", "first", "second")
                .forEach(root ->
                        cluster.disable(Request.system("end-" + root, false), new JobName(root), outcome -> {}));
        cluster.simulation.runFor(Duration.ofMinutes(8));
        checker.checkAllFollowed(operator.stored);
        return new Course(cluster, checker, operator.resumes);
    }

    /** Cancels runs and resumes chain runs of the diamond, for as long as the network is faulty. */
    private static final class Operator {
        final ChainRunRepository stored;
        int resumes;
        private final SimulatedCluster cluster;
        private int ids;

        Operator(SimulatedCluster cluster) {
            this.cluster = cluster;
            stored = new ChainRunRepository(cluster.store, cluster.layout.keys());
        }

        void next() {
            if (!cluster.network.faulty) {
                return;
            }
            Request request = Request.system("op" + ++ids, false);
            if (cluster.simulation.oneIn(3)) {
                JobName job = new JobName(cluster.simulation.oneIn(2) ? "left" : "right");
                cluster.ask(now -> new Event.CancelExecutions(now, request, job, Optional.empty()), outcome -> {});
            } else {
                cluster.ask(now -> resume(now, request), outcome -> resumes += outcome instanceof Outcome.Done ? 1 : 0);
            }
            cluster.simulation.after(cluster.simulation.millis(2_000, 15_000), this::next);
        }

        private Event.Command resume(Instant now, Request request) {
            return stored.list("", Integer.MAX_VALUE)
                    .filter(run -> run.root().value().equals("root") && run.state() == ChainRun.State.FAILED)
                    .findFirst()
                    .<Event.Command>map(run -> new Event.ResumeChainRun(now, request, stored.records(run)))
                    .orElseGet(() -> new Event.Pause(now, request, false));
        }
    }
}
