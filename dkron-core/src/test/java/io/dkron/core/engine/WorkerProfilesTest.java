package io.dkron.core.engine;

import static io.dkron.core.engine.WorkerBench.body;
import static io.dkron.core.engine.WorkerBench.objects;
import static io.dkron.core.engine.WorkerBench.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.Execution;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.worker.WorkerRequest.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Workers of one version that declare different methods. */
class WorkerProfilesTest {
    private static final String JOB = "shop-sum";
    private static final String SUM = "{'name':'sum','schedule':'@every 5m'}";
    private static final String YEARLY = "{'name':'sum','schedule':'@yearly'}";
    private static final String CACHE = "{'name':'cache'}";

    private final Bench bench = Bench.led();
    private final WorkerBench batch = new WorkerBench(bench, "batch");
    private final WorkerBench web = new WorkerBench(bench, "web");
    private final WorkerBench other = new WorkerBench(bench, "other");

    @Test
    void methodsAddUp() {
        batch.register("1", SUM);
        web.register("1", CACHE);
        live(601, batch, web);

        assertThat(active()).containsExactly("cache", "sum");
        assertThat(batch.offers(batch.poll(5))).hasSize(2);
        assertThat(objects(app(), "workers"))
                .extracting(worker -> worker.get("ruling"))
                .containsOnly(true);
        assertThat(texts(app(), "problems")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1"})
    void withoutACommonVersionTheJobIsRetiredAndThatIsShownWhileItsWorkerLives(String version) {
        batch.register(version, SUM);
        web.register(version.isEmpty() ? "" : "2", CACHE);

        assertThat(active()).containsExactly("cache");
        assertThat(texts(app(), "problems"))
                .singleElement()
                .asString()
                .contains("shop-sum is retired, but worker batch");
        Team reader = Team.of(bench, "reader", "read:shop-cache");
        assertThat(app(bench.request().by(reader.caller())).toString()).doesNotContain(JOB);

        batch.leave();
        assertThat(texts(app(), "problems")).isEmpty();
    }

    @Test
    void theNewestLiveDeclarationOfAMethodRules() {
        batch.register("1", SUM);
        other.register("1", YEARLY);
        web.register("1");
        batch.leave();
        batch.register("1", SUM);
        assertThat(job(JOB).schedule()).isEqualTo("@yearly");

        other.leave();
        assertThat(job(JOB).schedule()).isEqualTo("@every 5m");
    }

    @Test
    void aNewLeaderThatHearsWebFirstKeepsTheJobAndItsRun() {
        batch.register("1", YEARLY);
        web.register("1");
        bench.run(JOB);
        long revision = bench.job(JOB).state().revision();
        bench.restart(Reason.NO_LEADER);

        web.register("1");
        web.live(55);
        batch.register("1", YEARLY);
        live(120, batch, web);

        assertThat(bench.job(JOB).state().revision()).isEqualTo(revision);
        assertThat(batch.offers(batch.poll(5))).hasSize(1);
    }

    @Test
    void aNewLeaderWaitsForTheNewerDeclarationOfAMethod() {
        batch.register("1", SUM);
        other.register("1", YEARLY);
        web.register("1");
        bench.restart(Reason.NO_LEADER);

        web.register("1");
        batch.register("1", SUM);
        live(58, batch, web);
        assertThat(job(JOB).schedule()).isEqualTo("@yearly");

        live(3, batch, web);
        assertThat(job(JOB).schedule()).isEqualTo("@every 5m");
    }

    @Test
    void aJobThatAnOlderLeaderRetiredComesBackAtOnce() {
        batch.register("1", SUM);
        web.register("1");
        bench.save(WorkerTarget.withRetired(job(JOB), true).with());
        bench.restart(Reason.NO_LEADER);

        assertThat(body(batch.register("1", SUM))).containsEntry("ruling", true);
        assertThat(active()).containsExactly("sum");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunThatFallsDueDuringASlowRestartWaitsForTheWorker(boolean batchIsNewest) {
        if (batchIsNewest) {
            web.register("1");
        }
        batch.register("1", SUM);
        web.register("1");
        batch.leave();
        web.live(330);

        batch.register("1", SUM);

        assertThat(batch.offers(batch.poll(5))).hasSize(1);
        assertThat(bench.executions(JOB)).extracting(Execution::worksFor).containsExactly(Bench.START.plusSeconds(300));
    }

    @ParameterizedTest
    @ValueSource(strings = {SUM, "{'name':'sum','schedule':'@every 5m','jitter':'2m'}"})
    void ifTheWorkerStaysAwayARunFailsBeforeTheJobIsRetired(String declaration) {
        batch.register("1", declaration);
        web.register("1");
        web.live(700);

        assertThat(bench.executions(JOB))
                .extracting(run -> run.termination().reasonText())
                .containsExactly("no-target");
        assertThat(active()).isEmpty();

        batch.register("1", SUM);
        assertThat(active()).containsExactly("sum");
    }

    @Test
    void eachAbsenceHasItsOwnDelay() {
        web.register("1");
        for (int i = 0; i < 2; i++) {
            batch.register("1", YEARLY);
            batch.leave();
            web.live(58);
            assertThat(active()).containsExactly("sum");
        }

        web.live(10);
        assertThat(active()).isEmpty();
        assertThat(bench.executions(JOB)).isEmpty();
    }

    @Test
    void nothingIsRetiredWhileAllWorkersAreGone() {
        batch.register("1", YEARLY);
        web.register("1");
        batch.take(JOB);
        batch.leave();
        web.leave();
        bench.passInSeconds(120);

        web.register("1");

        assertThat(active()).containsExactly("sum");
    }

    @Test
    void aRollbackRestoresAllProfiles() {
        batch.register("1", SUM);
        web.register("1", CACHE);
        other.register("2", YEARLY, "{'name':'added'}");

        other.leave();
        assertThat(active()).containsExactly("cache", "sum");
        assertThat(job(JOB).schedule()).isEqualTo("@every 5m");
    }

    @Test
    void aProfileKeepsItsJobsWhileAnotherIsDeployedFirst() {
        batch.register("1", SUM, CACHE);
        web.register("1", CACHE);
        other.register("2");
        web.leave();
        live(601, batch, other);

        assertThat(active()).as("what all profiles had is removed at once").containsExactly("sum");
        assertThat(batch.offers(batch.poll(5))).hasSize(2);

        batch.leave();
        other.live(700);
        assertThat(active()).isEmpty();
    }

    @Test
    void parentsThatProfilesDeclareInOppositeOrderMakeNoCycle() {
        batch.register("1", "{'name':'a'}", "{'name':'b','parent_job':'shop-a'}", "{'name':'c','parent_job':'shop-b'}");
        web.register("1", "{'name':'a','parent_job':'shop-b'}", "{'name':'b'}");

        web.report(web.take("shop-b"), "'state':'success'");
        assertThat(bench.executions("shop-a")).hasSize(1);
        assertThat(bench.executions("shop-c")).hasSize(1);

        web.leave();
        assertThat(job("shop-b").parents()).containsExactly(new JobName("shop-a"));
        assertThat(texts(app(), "problems")).isEmpty();
    }

    @Test
    void theInstantsBeforeALateProfileGetAVerdict() {
        batch.register("1", SUM);
        batch.leave();
        bench.passInSeconds(2);
        web.register("2", CACHE);
        web.live(910);
        assertThat(active()).containsExactly("cache");
        bench.restart(Reason.NO_LEADER);

        batch.register("2", SUM);

        assertThat(bench.job(JOB).state().missedCount()).isEqualTo(2);
        assertThat(bench.executions(JOB)).extracting(Execution::worksFor).containsExactly(Bench.START.plusSeconds(900));
    }

    @Test
    void aMethodThatALaterVersionBringsBackHasMissedNothing() {
        batch.register("1", SUM);
        batch.leave();
        web.register("2", CACHE);
        web.live(910);

        batch.register("3", SUM);

        assertThat(bench.job(JOB).state().missedCount()).isZero();
        assertThat(bench.executions(JOB)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateProfileDoesNotCatchUpOnWhatWasSuspendedOrDisabled(boolean suspended) {
        batch.register("1", SUM);
        batch.leave();
        web.register("2", CACHE);
        if (suspended) {
            bench.step(MaintenanceSamples.suspend(
                    bench.now, bench.request(), JOB, Optional.of(bench.now.plusSeconds(305))));
            web.live(310);
        } else {
            bench.toggle(JOB);
            web.live(310);
            bench.toggle(JOB);
        }

        batch.register("2", SUM);

        assertThat(bench.executions(JOB)).isEmpty();
        assertThat(bench.job(JOB).state().next()).contains(Bench.START.plusSeconds(600));
    }

    private void live(int seconds, WorkerBench one, WorkerBench another) {
        for (int i = 0; i < seconds; i++) {
            one.poll(0);
            another.live(1);
        }
    }

    private List<Object> active() {
        return objects(app(), "jobs").stream()
                .filter(job -> job.get("retired").equals(false))
                .map(job -> job.get("method"))
                .toList();
    }

    private Map<String, Object> app() {
        return app(bench.request());
    }

    private Map<String, Object> app(Request request) {
        return objects(body(bench.answer(web.send(request, Kind.DESCRIBE, "{}"))), "apps")
                .get(0);
    }

    private JobDefinition job(String name) {
        return bench.job(name).definition();
    }
}
