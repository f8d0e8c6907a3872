package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.Misfire;
import io.dkron.core.job.MisfirePolicy;
import io.dkron.core.job.MissedFirings.Reason;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** With {@code misfire_grace: unlimited}, a late run is dropped only for newer ones. */
class UnlimitedGraceTest {
    private static final Instant DUE = Bench.START.plusSeconds(1000);

    private final Bench bench = Bench.led();

    private static JobDefinition.Builder job(Misfire mode) {
        return Bench.every("a", 1000).misfire(new MisfirePolicy(mode, 3, MisfirePolicy.UNLIMITED));
    }

    private void node2(MemberStatus status) {
        bench.members(bench.member("node1"), bench.member("node2", status));
    }

    private List<Instant> ordered() {
        return bench.executions("a").stream()
                .filter(run -> run.state() != ExecutionState.FAILED)
                .map(run -> run.scheduledAt().orElseThrow())
                .distinct()
                .toList();
    }

    private void restartAt(Instant time) {
        bench.now = time;
        bench.restart(Reason.DOWN);
    }

    @Test
    void p18AfterAnOutageOnlyTheNewestRunStarts() {
        bench.save(job(Misfire.ONCE));
        restartAt(DUE.plusSeconds(2999));

        assertThat(ordered()).containsExactly(DUE.plusSeconds(2000));
        assertThat(bench.job("a").state().missedCount()).isEqualTo(2);
    }

    @Test
    void p18AllCatchesUpToItsLimit() {
        bench.save(job(Misfire.ALL));
        restartAt(DUE.plusSeconds(4500));

        assertThat(ordered())
                .containsExactlyInAnyOrder(DUE.plusSeconds(2000), DUE.plusSeconds(3000), DUE.plusSeconds(4000));
    }

    @Test
    void p18SkipStillRunsNothing() {
        bench.save(job(Misfire.SKIP));
        restartAt(DUE.plusSeconds(500));

        assertThat(bench.orders).isEmpty();
    }

    @Test
    void p18TheLastRunOfAnExpiredJobDoesNotStartOnceTheNextWouldBeDue() {
        bench.save(job(Misfire.ONCE).set(JobFields.EXPIRES_AT, Optional.of(DUE.plusSeconds(1))));
        restartAt(DUE.plusSeconds(1500));

        assertThat(bench.orders).isEmpty();
        assertThat(bench.job("a").state().missedCount()).isEqualTo(1);
    }

    @Test
    void p18ARunWaitsForItsNodeUntilTheNextIsDue() {
        node2(MemberStatus.FAILED);
        bench.save(job(Misfire.ONCE).tags(Map.of("n", "node2")));
        bench.passInSeconds(1999);
        assertThat(bench.executions("a")).isEmpty();

        bench.passInSeconds(600);
        assertThat(bench.executions("a")).extracting(Execution::state).containsExactly(ExecutionState.FAILED);
        node2(MemberStatus.ALIVE);

        assertThat(ordered()).containsExactly(DUE.plusSeconds(1000));
        assertThat(bench.orders).hasSize(1);
    }

    @Test
    void p18TheRunBeforeALongGapOutlastsTheOlderOnes() {
        node2(MemberStatus.ALIVE);
        bench.save(
                job(Misfire.ONCE).schedule("0 0 11,12,13 * * *").timezone("UTC").tags(Map.of("n", "node2")));
        bench.members = List.of(bench.member("node1"), bench.member("node2", MemberStatus.NONE));
        restartAt(Instant.parse("2026-03-01T20:00:00Z"));
        node2(MemberStatus.ALIVE);

        assertThat(ordered()).containsExactly(Instant.parse("2026-03-01T13:00:00Z"));
        assertThat(bench.job("a").state().missedCount()).isEqualTo(2);
    }

    @Test
    void p18ADeclaredJobRunsWhenItsWorkerReturnsAfterAnOutage() {
        WorkerBench worker = new WorkerBench(bench, "w1");
        String declared = "{'name':'mail','schedule':'@every 1000s'}";
        worker.register("1", declared);
        restartAt(DUE.plusSeconds(300));
        bench.passInSeconds(300);

        worker.register("1", declared);

        assertThat(worker.claim("1", worker.offers(worker.poll(1)).get(0)).get(0))
                .containsEntry("scheduled_at", DUE.toString());
    }

    @Test
    void aDeploymentKeepsTheGraceThatAPersonHasSet() {
        WorkerBench worker = new WorkerBench(bench, "w1");
        worker.register("1", "{'name':'mail','schedule':'@daily'}");
        bench.save(bench.job("shop-mail").definition().with().set(JobFields.MISFIRE_GRACE, ""));

        worker.register("2", "{'name':'mail','schedule':'@hourly'}");
        assertThat(bench.job("shop-mail").definition().misfire().grace()).isEmpty();

        worker.register("3", "{'name':'mail','schedule':'@hourly','misfire_grace':'5m'}");
        worker.register("4", "{'name':'mail','schedule':'@hourly'}");
        assertThat(bench.job("shop-mail").definition().misfire().grace()).isEqualTo("unlimited");
    }
}
