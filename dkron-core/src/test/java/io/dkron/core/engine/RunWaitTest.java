package io.dkron.core.engine;

import static io.dkron.core.engine.RunBench.DAILY;
import static io.dkron.core.engine.RunBench.FAR;
import static io.dkron.core.engine.RunBench.HOOK;
import static io.dkron.core.execution.ExecutionState.FAILED;
import static io.dkron.core.execution.ExecutionState.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobFields;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs of every kind wait for nodes and workers that are expected back (protocol P38). */
class RunWaitTest {
    private final RunBench runs = new RunBench();
    private final Bench bench = runs.bench;
    private final ChainBench chains = runs.chains;
    private final QueueBench queue = runs.queue;

    private void followerAndDeliveryWhileFarIs(MemberStatus status) {
        runs.save("root");
        runs.save("load", FAR, "'parent_job':'root'");
        runs.save("undo", "'needs':[{'job':'load','on':'failure'}]");
        runs.save("deploy", FAR, HOOK);
        bench.run("root");
        runs.far(status);
        chains.succeed("root");
        runs.deliver("deploy", "a");
    }

    @Test
    void aFollowerAndADeliveryWaitThroughALongStopAndAnOutageOfTheLeader() {
        followerAndDeliveryWhileFarIs(MemberStatus.LEAVING);
        bench.pass(Duration.ofMinutes(20));
        runs.far(MemberStatus.FAILED);
        bench.passInSeconds(50);
        bench.now = bench.now.plus(Duration.ofHours(1));
        runs.restart();
        bench.passInSeconds(50);
        assertThat(queue.running()).isEmpty();

        runs.far(MemberStatus.ALIVE);

        assertThat(queue.running()).containsExactly("load", "deploy");
        assertThat(runs.deliveries("deploy")).containsExactly("a started");
        assertThat(runs.deliver("deploy", "a")).isInstanceOf(Outcome.Repeated.class);
    }

    @Test
    void afterTheGraceTheyFailLikeAFiringAndTheDeliveryMayComeAgain() {
        followerAndDeliveryWhileFarIs(MemberStatus.FAILED);
        bench.passInSeconds(60);

        assertThat(new String(
                        bench.executions("load").get(0).output().bytes(), java.nio.charset.StandardCharsets.UTF_8))
                .contains("waited 60s for far");
        assertThat(runs.states("deploy")).containsExactly(FAILED);
        assertThat(runs.deliveries("deploy")).containsExactly("a skipped");
        runs.far(MemberStatus.ALIVE);
        runs.deliver("deploy", "a");
        assertThat(queue.running()).containsExactly("undo", "deploy");
    }

    @Test
    void aNodeThatLeavesForGoodEndsTheWait() {
        followerAndDeliveryWhileFarIs(MemberStatus.FAILED);
        runs.far(MemberStatus.LEFT);

        assertThat(chains.states()).isEqualTo("load=failed root=success undo=running");
    }

    @Test
    void onlyAPlainManualRunIsRefused() {
        runs.save("a", FAR);
        runs.save("b", "'parent_job':'a'");
        bench.run("a");
        chains.fail("a", 1);
        runs.far(MemberStatus.FAILED);

        assertThat(bench.run("a")).isInstanceOf(Outcome.NoTarget.class);
        queue.runInTurn("a");
        chains.resume();
        queue.ask(request -> new Event.Save(
                bench.now,
                request,
                Bench.manual("new").tags(Map.of("n", "far")).build(),
                List.of(),
                Condition.NONE,
                true,
                false));
        runs.far(MemberStatus.ALIVE);

        assertThat(queue.running()).containsExactly("a", "a", "new");
    }

    @Test
    void aRunThatWasQueuedForAPoolHasNoGrace() {
        queue.pool("shop", 1);
        runs.save("holder", "'pools':{'shop':1}");
        runs.save("deploy", FAR, HOOK, "'pools':{'shop':1}");
        bench.run("holder");
        runs.deliver("deploy", "a");
        runs.far(MemberStatus.FAILED);
        queue.finish("holder");
        bench.pass(Duration.ofHours(3));

        runs.far(MemberStatus.ALIVE);

        assertThat(queue.running()).containsExactly("deploy");
    }

    @Test
    void aBackfillLosesNoDayToAnAbsentFollowerNode() {
        runs.save("root", DAILY);
        runs.save("load", FAR, "'parent_job':'root'");
        runs.far(MemberStatus.FAILED);
        String backfill = runs.backfill("root", 2, true);
        chains.succeed("root");
        bench.pass(Duration.ofHours(3));

        runs.far(MemberStatus.ALIVE);
        List.of("load", "root", "load").forEach(chains::succeed);

        assertThat(runs.progress(backfill)).isEqualTo("finished succeeded=2 failed=0");
    }

    @Test
    void p11AnOrderThatMissedAStoppingNodeWaitsForItUnderTheSameKey() {
        runs.save("a", FAR);
        bench.loseDispatches = true;
        bench.run("a");
        RunOrder first = chains.take("a");
        runs.far(MemberStatus.LEAVING);
        bench.handed(bench.all(Effect.Dispatch.class).get(0), Event.Handover.Result.NOT_SENT);
        bench.passInSeconds(200);
        runs.restart();
        assertThat(runs.states("a")).containsExactly(WAITING);

        bench.journal = "j2";
        runs.far(MemberStatus.ALIVE);
        bench.passInSeconds(1);

        assertThat(bench.orders).singleElement().satisfies(order -> {
            assertThat(order.key()).isEqualTo(first.key());
            assertThat(order.journal()).isEqualTo("j2");
        });
    }

    @Test
    void aNewLeaderStartsNothingForWorkersThatItHasNotSeen() {
        queue.pool("shop", 1);
        runs.save("holder", "'pools':{'shop':1}");
        String mail = "{'name':'mail','pools':{'shop':1}," + DAILY + "}";
        runs.worker.register("1", mail);
        bench.run("holder");
        queue.enqueue("shop-mail");
        String backfill = runs.backfill("shop-mail", 2, false);
        runs.worker.leave();
        queue.finish("holder");

        runs.restart();
        bench.passInSeconds(200);

        assertThat(bench.executions("shop-mail")).isEmpty();
        runs.worker.register("1", mail);
        assertThat(runs.work()).hasSize(3);
        assertThat(runs.progress(backfill)).isEqualTo("finished succeeded=2 failed=0");
    }

    @Test
    void busyWorkersGetRunsInTheOrderOfTheQueue() {
        runs.worker.register("1", "{'name':'past'," + DAILY + "}", "{'name':'usual'}", "{'name':'urgent'}");
        bench.save(bench.job("shop-urgent").definition().with().set(JobFields.PRIORITY, 90));
        runs.backfill("shop-past", 1, false);
        bench.run("shop-usual");
        bench.passInSeconds(1);
        bench.run("shop-urgent");

        assertThat(runs.work())
                .map(id -> id.substring(0, id.indexOf('/')))
                .containsExactly("shop-urgent", "shop-usual", "shop-past");
    }

    @Test
    void everyRunThatIsAcceptedForBusyWorkersRuns() {
        runs.worker.register("1", "{'name':'mail','queue_limit':5}");
        List<Outcome> answers =
                IntStream.range(0, 1_007).mapToObj(i -> bench.run("shop-mail")).toList();

        assertThat(answers)
                .filteredOn(answer -> !answer.done())
                .hasSize(2)
                .allMatch(Outcome.QueueFull.class::isInstance);
        assertThat(runs.work()).hasSize(1_005);
    }

    @Test
    void aRunThatSupersedesAnotherInheritsItsTimeout() {
        queue.pool("shop", 1);
        runs.save("holder", "'pools':{'shop':1}");
        bench.run("holder");
        runs.save("sync", "'schedule':'@every 2s','overlap':'queue_one','queue_timeout':'5s','pools':{'shop':1}");
        bench.passInSeconds(5);
        runs.restart();
        bench.passInSeconds(2);

        assertThat(queue.missed("sync")).containsExactly("forbid 2", "queue-timeout 1");
    }

    @Test
    void aHungBackfillThatBlocksItsJobOpensAnAlert() {
        runs.save("sync", DAILY, "'overlap':'skip','expect':{'longest':'3s'}");
        runs.save("free", DAILY, "'expect':{'longest':'3s'}");
        runs.backfill("sync", 1, false);
        runs.backfill("free", 1, false);
        bench.passInSeconds(4);

        assertThat(bench.job("sync").state().watch().isOpen(Alert.Kind.LONGEST)).isTrue();
        assertThat(bench.job("free").state().watch().alerts()).isEmpty();
        queue.finish("sync");
        assertThat(bench.job("sync").state().watch().isOpen(Alert.Kind.LONGEST)).isFalse();
    }

    @Test
    void aBackfillIsAcceptedWhileItsNodesAreCordoned() {
        runs.save("a", DAILY, FAR);
        bench.step(MaintenanceSamples.cordon(bench.now, bench.request(), "far", Optional.empty()));
        runs.backfill("a", 1, false);
        assertThat(queue.running()).isEmpty();

        bench.step(MaintenanceSamples.uncordon(bench.now, bench.request(), "far"));

        assertThat(queue.running()).containsExactly("a");
    }
}
