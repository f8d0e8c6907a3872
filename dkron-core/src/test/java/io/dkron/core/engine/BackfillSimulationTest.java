package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.json.Json;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Limits;
import io.dkron.core.store.Page;
import io.dkron.core.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backfills beside the usual workload of the simulation, under all its faults (protocol P32). */
class BackfillSimulationTest {
    private static final int SEEDS = Math.max(5, Integer.getInteger("dkron.simulation.seeds", 0) / 10);
    private static final int MAX_TRIED = 40;
    private static final List<String> JOBS = List.of("past-plain", "past-alone", "past-chain");

    /** What a new leader reads wrongly, as if that rule did not exist. */
    enum Forgotten {
        NOTHING,
        CURSOR,
        OPEN_INSTANTS,
        PLAN
    }

    @Test
    void p32EachInstantRunsOnceAndNoMoreAtATimeThanAsked() {
        long finished = 0;
        for (long seed : seeds().limit(SEEDS).toArray()) {
            Workload run = new Workload(seed, Forgotten.NOTHING);
            run.live();
            assertThat(run.cluster.history.violations).as("seed %d", seed).isEmpty();
            finished += run.checker.finished;
        }
        assertThat(finished).isPositive();
    }

    @ParameterizedTest
    @CsvSource({
        "CURSOR, P32 an instant ran twice",
        "OPEN_INSTANTS, P32 more than parallel",
        "PLAN, P32 not an instant of the plan"
    })
    void p32ARuleThatIsNotKeptIsNoticed(Forgotten rule, String expected) {
        assertThat(seeds().limit(MAX_TRIED)).anyMatch(seed -> {
            Workload run = new Workload(seed, rule);
            run.cluster.history.failFast = true;
            try {
                run.live();
                return false;
            } catch (HistoryChecker.Violation violation) {
                return violation.getMessage().startsWith(expected);
            }
        });
    }

    /** Without the seeds in which Dkron 1.x writes jobs: that erases their state. */
    private static LongStream seeds() {
        return LongStream.iterate(2, seed -> seed + 1).filter(seed -> seed % 4 != 1);
    }

    private static final class Workload {
        final long seed;
        final SimulatedCluster cluster;
        final BackfillChecker checker;
        private final SplittableRandom random;
        private int ids;

        Workload(long seed, Forgotten forgotten) {
            this.seed = seed;
            cluster = SimulationTest.cluster(seed, SimulatedCluster.Sabotage.NONE);
            random = new SplittableRandom(seed);
            checker = new BackfillChecker(cluster.layout, cluster.history::violation);
            cluster.history.watchers.add(checker::applied);
            cluster.storeFilter = store -> new ForgetfulStore(store, cluster.layout.keys(), forgotten);
        }

        void live() {
            cluster.simulation.after(Duration.ofSeconds(2), () -> {
                save(job("past-plain").retry(new RetryPolicy(1, "", "60s", 2, 0.2)));
                save(job("past-alone").concurrency(Concurrency.FORBID));
                save(job("past-chain"));
            });
            cluster.simulation.after(
                    Duration.ofMillis(2_800),
                    () -> save(job("past-follower").schedule("").parent(new JobName("past-chain"))));
            cluster.simulation.after(Duration.ofSeconds(4), this::next);
            SimulationTest.run(seed, cluster);
            checker.checkAllOver();
        }

        private static JobDefinition.Builder job(String name) {
            return Bench.manual(name).schedule("*/20 * * * * *").tags(Map.of("role", "dkron:1"));
        }

        private void save(JobDefinition.Builder job) {
            Request request = Request.system("b" + ++ids, false);
            cluster.ask(
                    now -> new Event.Save(now, request, job.build(), List.of(), Condition.NONE, false, false),
                    outcome -> {});
        }

        private void next() {
            if (cluster.simulation.nanos() > Duration.ofMinutes(2).toNanos()) {
                return;
            }
            JobName job = new JobName(JOBS.get(random.nextInt(JOBS.size())));
            Instant from = Simulation.START.minus(Duration.ofDays(++ids));
            BackfillRequest wanted = new BackfillRequest(
                    from.toString(),
                    from.plusSeconds(random.nextInt(200)).toString(),
                    random.nextInt(1, 4),
                    false,
                    random.nextBoolean(),
                    Map.of());
            Request request = Request.system("b" + ids, false);
            Duration stopAfter = Duration.ofSeconds(random.nextInt(40));
            for (int copy = 0; copy < 2; copy++) { // as a client that repeats its request
                cluster.ask(now -> new Event.StartBackfill(now, request, job, wanted, false), outcome -> {
                    if (outcome instanceof Outcome.BackfillStored stored && stopAfter.toSeconds() < 8) {
                        cluster.simulation.after(stopAfter, () -> stop(stored.backfill()));
                    }
                });
            }
            cluster.simulation.after(Duration.ofSeconds(random.nextInt(5, 25)), this::next);
        }

        private void stop(Backfill backfill) {
            Request request = Request.system("stop" + ++ids, false);
            cluster.ask(now -> new Event.StopBackfill(now, request, backfill.job(), backfill.id()), outcome -> {});
        }
    }

    /** Changes records on their way to a takeover. */
    private record ForgetfulStore(Store inner, Keys keys, Forgotten forgotten) implements Store {
        @Override
        public Page list(String prefix, String after, int limit) {
            Page page = inner.list(prefix, after, limit);
            return new Page(
                    page.entries().stream()
                            .map(entry -> new Entry(entry.key(), changed(entry), entry.version()))
                            .toList(),
                    page.more());
        }

        private byte[] changed(Entry entry) {
            if (forgotten == Forgotten.PLAN
                    && StoredKinds.BACKFILL_PLANS.nameOf(keys, entry.key()).isPresent()) {
                List<Instant> instants =
                        BackfillPlan.read(Json.readObject(entry.value())).instants();
                return StoredKinds.BACKFILL_PLANS.write(BackfillPlan.of(
                        instants.stream().map(at -> at.plusSeconds(1)).toList()));
            }
            if (forgotten == Forgotten.NOTHING
                    || forgotten == Forgotten.PLAN
                    || StoredKinds.BACKFILLS.nameOf(keys, entry.key()).isEmpty()) {
                return entry.value();
            }
            Map<String, Object> json = new TreeMap<>(Json.readObject(entry.value()));
            json.remove(forgotten == Forgotten.CURSOR ? "started" : "running");
            return Json.write(json);
        }

        @Override
        public Optional<Entry> get(String key) {
            return inner.get(key);
        }

        @Override
        public CommitResult commit(Batch batch) {
            return inner.commit(batch);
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
}
