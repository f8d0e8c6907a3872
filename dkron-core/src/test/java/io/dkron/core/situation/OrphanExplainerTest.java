package io.dkron.core.situation;

import static io.dkron.core.engine.SituationBench.FAR;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.engine.SituationBench;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OrphanExplainerTest {
    private static final String DB = "'pools':{'db':1}";

    private final SituationBench bench = new SituationBench();

    OrphanExplainerTest() {
        bench.pool("db", 1);
    }

    /** Returns the id of the execution. */
    private String deleteWhileRunning(String job, String... fields) {
        bench.save(job, fields);
        bench.run(job);
        String id = bench.executions(job).get(0).id().toString();
        bench.delete(job);
        return id;
    }

    private void queueNext(String... fields) {
        bench.save("next", fields);
        bench.run("next");
    }

    private void addLateTask(String fields) {
        bench.save("next", "'tasks':{'parallel':2}", fields);
        bench.addTask("next");
        bench.pass(Duration.ofSeconds(10));
    }

    private List<String> reasons() {
        return bench.reasons("next").stream()
                .map(reason -> reason.state().text() + " " + reason.code() + ": " + reason.message())
                .toList();
    }

    private List<SituationReason> orphans() {
        return bench.reasons("next").stream()
                .filter(reason -> reason.code().equals("deleted-job"))
                .toList();
    }

    @Test
    void aRunThatHoldsAPoolIsNamedUntilItEnds() {
        String id = deleteWhileRunning("gone", DB);
        queueNext(DB);
        assertThat(reasons())
                .containsExactly(
                        "queued pool: Queued: pool db is held by a deleted job.",
                        "queued deleted-job: A run of the deleted job gone still holds slots of pool db.");
        assertThat(orphans().get(0).details()).containsEntry("advice", "To stop it: dkron job cancel gone " + id);

        bench.succeed("gone");
        assertThat(reasons()).containsExactly("running running: Running on node1.");
    }

    @Test
    void onlyRunsOnTheNodesOfTheJobAreNamed() {
        deleteWhileRunning("gone", FAR);
        deleteWhileRunning("elsewhere", DB);
        queueNext(FAR);
        assertThat(reasons())
                .containsExactly(
                        "queued node-full: Queued: its nodes are full.",
                        "queued deleted-job: A run of the deleted job gone still holds slots of node far.");
    }

    @Test
    void aRunInAnotherPoolIsNotNamed() {
        deleteWhileRunning("gone", DB);
        bench.pool("mail", 1);
        queueNext("'pools':{'mail':1}");
        bench.run("next");
        assertThat(reasons()).contains("queued pool: Queued: pool mail is held by next.");
        assertThat(orphans()).isEmpty();
    }

    @Test
    void tasksThatWaitForAPoolNameTheRun() {
        deleteWhileRunning("gone", DB);
        addLateTask(DB);
        assertThat(reasons())
                .containsExactly(
                        "waiting tasks-pool: Due tasks are waiting: pool db is full.",
                        "waiting deleted-job: A run of the deleted job gone still holds slots of pool db.");
    }

    @Test
    void tasksThatWaitForANodeNameTheRun() {
        deleteWhileRunning("gone", FAR);
        addLateTask(FAR);
        assertThat(reasons())
                .containsExactly(
                        "waiting tasks-nodes: Due tasks are waiting: its nodes are full.",
                        "waiting deleted-job: A run of the deleted job gone still holds slots of node far.");
    }

    @Test
    void aLostRunComesWithTheCommandThatSettlesIt() {
        String id = deleteWhileRunning("gone", DB, FAR);
        queueNext(DB);
        bench.far(MemberStatus.FAILED);
        bench.passInSeconds(70);
        assertThat(orphans())
                .extracting(SituationReason::message)
                .containsExactly("A lost run of the deleted job gone still holds slots of pool db.");
        assertThat(orphans().get(0).details())
                .containsEntry("advice", "If you know that it has ended: dkron job settle gone " + id);
    }

    @Test
    void hiddenRunsAreNeitherNamedNorCounted() {
        bench.pool("db", 3);
        deleteWhileRunning("mine", DB, "'metadata':{'team':'x'}");
        deleteWhileRunning("secret-a", DB, "'metadata':{'team':'y'}");
        deleteWhileRunning("secret-b", DB);
        queueNext(DB, "'metadata':{'team':'x'}");
        bench.readAs("read:team=x");
        assertThat(orphans())
                .extracting(SituationReason::message)
                .containsExactly(
                        "A run of the deleted job mine still holds slots of pool db.",
                        "A run of a deleted job still holds slots of pool db.");
        assertThat(orphans().get(1).details()).isEmpty();
        assertThat(bench.situation("next").toString()).doesNotContain("secret");
    }

    @Test
    void atMostFiveRunsAreNamed() {
        bench.pool("db", 6);
        for (int i = 1; i <= 6; i++) {
            deleteWhileRunning("gone" + i, DB);
        }
        queueNext(DB);
        assertThat(orphans()).hasSize(5).noneMatch(reason -> reason.message().contains("gone6"));
    }

    @Test
    void aRunInAPoolWithRoomIsNotNamed() {
        bench.pool("aa", 10);
        String both = "'pools':{'aa':1,'db':1}";
        deleteWhileRunning("gone", both);
        deleteWhileRunning("innocent", "'pools':{'aa':1}");
        queueNext(both);
        assertThat(orphans())
                .extracting(SituationReason::message)
                .containsExactly("A run of the deleted job gone still holds slots of pool db.");
    }

    @Test
    void aQueuedRunNamesTheRunOfADeletedNamesake() {
        deleteWhileRunning("innocent");
        String id = deleteWhileRunning("next");
        queueNext("'overlap':'queue'");

        assertThat(reasons())
                .containsExactly(
                        "queued overlap: Queued: an earlier run has not ended.",
                        "queued deleted-job: A run of the deleted job next still counts as an earlier run of this job.");
        assertThat(orphans().get(0).details()).containsEntry("advice", "To stop it: dkron job cancel next " + id);
    }

    @Test
    void aSkippedRunNamesTheRunOfADeletedNamesakeUntilItEnds() {
        deleteWhileRunning("next");
        bench.save("next", "'schedule':'@every 10s','concurrency':'forbid'");
        bench.passInSeconds(12);

        assertThat(reasons())
                .contains(
                        "skipped deleted-job: A run of the deleted job next still counts as an earlier run of this job.");

        bench.succeed("next");
        assertThat(orphans()).isEmpty();
    }
}
