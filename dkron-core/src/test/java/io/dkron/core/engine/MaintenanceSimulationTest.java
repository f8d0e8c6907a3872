package io.dkron.core.engine;

import static io.dkron.core.engine.Bench.every;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.Misfire;
import io.dkron.core.job.MisfirePolicy;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Limits;
import io.dkron.core.store.Page;
import io.dkron.core.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The main simulation, with an operator who cordons nodes and suspends jobs meanwhile (protocol P30). */
class MaintenanceSimulationTest {
    private static final int SEEDS = Math.max(6, Integer.getInteger("dkron.simulation.seeds", 0) / 10);
    private static final int MOST_TRIED = 60;
    private static final List<String> SCOPES = List.of("*", "a*", "b", "c", "steady");

    /** What a new leader does not know, as if that rule did not exist. */
    enum Forgotten {
        NOTHING,
        CORDONS,
        SUSPENSIONS,
        /** Suspensions whose end has passed, so that the misfire policy judges what fell due in them. */
        EXPIRED_SUSPENSIONS,
        FAILED_RUNS
    }

    @Test
    void p30NothingStartsOnACordonedNodeOrForASuspendedJobAndNothingIsReplayed() {
        long suspendedRuns = 0;
        long startsBesideCordons = 0;
        long automaticSuspensions = 0;

        for (long seed : seeds().limit(SEEDS).toArray()) {
            Operator run = new Operator(seed, Forgotten.NOTHING);
            run.live();
            assertThat(run.cluster.history.violations).as("seed %d", seed).isEmpty();
            suspendedRuns += run.checker.suspendedRuns;
            startsBesideCordons += run.checker.startsBesideCordons;
            automaticSuspensions += run.checker.automaticSuspensions;
        }

        assertThat(List.of(suspendedRuns, startsBesideCordons, automaticSuspensions))
                .doesNotContain(0L);
    }

    @ParameterizedTest
    @CsvSource({
        "CORDONS, P30 started on a cordoned node",
        "SUSPENSIONS, P30 started though suspended",
        "EXPIRED_SUSPENSIONS, P30 replayed",
        "FAILED_RUNS, P30 not suspended after its failures"
    })
    void p30ARuleThatIsNotKeptIsNoticed(Forgotten rule, String expected) {
        assertThat(seeds().limit(MOST_TRIED).anyMatch(seed -> {
                    Operator run = new Operator(seed, rule);
                    run.cluster.history.failFast = true;
                    try {
                        run.live();
                        return false;
                    } catch (HistoryChecker.Violation violation) {
                        return violation.getMessage().startsWith(expected);
                    }
                }))
                .isTrue();
    }

    /** Without the seeds in which Dkron 1.x writes jobs: that erases their state. */
    private static LongStream seeds() {
        return LongStream.iterate(2, seed -> seed + 1).filter(seed -> seed % 4 != 1);
    }

    private static final class Operator {
        private static final Duration WORKS_FOR = Duration.ofMinutes(3);

        final long seed;
        final SimulatedCluster cluster;
        final MaintenanceChecker checker;
        private final SplittableRandom random;
        private int ids;

        Operator(long seed, Forgotten forgotten) {
            this.seed = seed;
            cluster = SimulationTest.cluster(seed, SimulatedCluster.Sabotage.NONE);
            random = new SplittableRandom(seed);
            checker = new MaintenanceChecker(cluster.layout, cluster.history::violation);
            cluster.history.watchers.add(checker::applied);
            cluster.storeFilter = store -> new ForgetfulStore(store, cluster, forgotten);
        }

        void live() {
            cluster.simulation.after(Duration.ofSeconds(2), () -> {
                save(every("steady", 3)
                        .tags(Map.of("role", "dkron:1"))
                        .misfire(new MisfirePolicy(Misfire.ALL, 20, "10m")));
                save(every("failing", 7).tags(Map.of("nobody", "here")).set(JobFields.SUSPEND_AFTER, 3));
                next();
            });
            SimulationTest.run(seed, cluster);
            checker.checkNoneLeft();
        }

        private void save(JobDefinition.Builder job) {
            ask((now, request) -> new Event.Save(now, request, job.build(), List.of(), Condition.NONE, false, false));
        }

        private void next() {
            if (cluster.simulation.nanos() < WORKS_FOR.toNanos()) {
                act();
                cluster.simulation.after(Duration.ofMillis(random.nextInt(500, 8_000)), this::next);
            }
        }

        private void act() {
            String node = any(cluster.agents).node.name;
            String scope = any(SCOPES);
            Optional<Duration> lasts =
                    Optional.of(Duration.ofSeconds(random.nextInt(1, 40))).filter(any -> random.nextInt(3) > 0);
            switch (random.nextInt(6)) {
                case 0 -> ask((now, request) -> MaintenanceSamples.cordon(now, request, node, lasts.map(now::plus)));
                case 1 -> ask((now, request) -> MaintenanceSamples.uncordon(now, request, node));
                case 2, 3 ->
                    ask((now, request) -> MaintenanceSamples.suspend(now, request, scope, lasts.map(now::plus)));
                default -> checker.openEnded().forEach(this::resume);
            }
        }

        private void resume(String id) {
            ask((now, request) -> {
                checker.resumeAsked(id, now);
                return new Event.Resume(now, request, id);
            });
        }

        private <T> T any(List<T> among) {
            return among.get(random.nextInt(among.size()));
        }

        private void ask(BiFunction<Instant, Request, Event.Command> command) {
            Request request = Request.system("m" + ++ids, false);
            cluster.ask(now -> command.apply(now, request), outcome -> {});
        }
    }

    /** Hides records from a takeover. */
    private record ForgetfulStore(Store inner, SimulatedCluster cluster, Forgotten forgotten) implements Store {
        @Override
        public Page list(String prefix, String after, int limit) {
            Page page = inner.list(prefix, after, limit);
            return new Page(
                    page.entries().stream()
                            .filter(this::isKept)
                            .map(this::changed)
                            .toList(),
                    page.more());
        }

        private boolean isKept(Entry entry) {
            return switch (forgotten) {
                case CORDONS -> !is(StoredKinds.CORDONS, entry);
                case SUSPENSIONS -> !is(StoredKinds.SUSPENSIONS, entry);
                case EXPIRED_SUSPENSIONS ->
                    !is(StoredKinds.SUSPENSIONS, entry)
                            || !Suspension.read(entry.value()).window().isOver(cluster.engineTime());
                case NOTHING, FAILED_RUNS -> true;
            };
        }

        private Entry changed(Entry entry) {
            if (forgotten != Forgotten.FAILED_RUNS || !is(StoredKinds.JOBS, entry)) {
                return entry;
            }
            Job job = cluster.layout.jobs().read(entry.value());
            Job without = job.with(job.state()
                    .with()
                    .watch(job.state().watch().withFailedRuns(0))
                    .build());
            return new Entry(entry.key(), cluster.layout.jobs().write(without), entry.version());
        }

        private boolean is(StoredKind<?> kind, Entry entry) {
            return kind.nameOf(cluster.layout.keys(), entry.key()).isPresent();
        }

        @Override
        public CommitResult commit(Batch batch) {
            return inner.commit(batch);
        }

        @Override
        public Optional<Entry> get(String key) {
            return inner.get(key);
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
