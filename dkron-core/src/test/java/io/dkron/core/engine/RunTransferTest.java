package io.dkron.core.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.KubernetesPolicy;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.KubernetesJobNames;
import io.dkron.core.execution.LocatedRuns;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunTransferTest extends MachineBench {
    RunTransferTest() {
        furtherTags.putAll(Map.of(Member.KUBERNETES_TAG, "true", KubernetesPolicy.NAMESPACES_TAG, "batch"));
    }

    private RunOrder startJob(String... fields) {
        join("pod1");
        runs.save("job", fields);
        JobDefinition job = bench.job("job")
                .definition()
                .with()
                .executor("kubernetes")
                .executorConfig(Map.of("image", "app"))
                .build();
        runs.queue.ask(request -> new Event.Save(bench.now, request, job, List.of(), Condition.NONE, false, false));
        bench.run("job");
        return take();
    }

    private void look(String node, boolean found) {
        bench.passInSeconds(2);
        Effect.LocateRuns asked = bench.all(Effect.LocateRuns.class).stream()
                .filter(each -> each.node().equals(node))
                .reduce((first, last) -> last)
                .orElseThrow();
        bench.step(new Event.RunsLocated(
                bench.now,
                asked.fence().term(),
                node,
                found ? new LocatedRuns(asked.keys(), List.of()) : new LocatedRuns(List.of(), asked.keys())));
    }

    private RunOrder replace() {
        join("pod2");
        set("pod1", MemberStatus.LEFT);
        look("pod2", true);
        return take();
    }

    private void report(RunOrder order, ExecutionState state, boolean released) {
        bench.step(new Event.Reported(
                bench.now, order.key().node(), List.of(SimulatedKubernetes.report(order, bench.now, state, released))));
    }

    private List<String> executions() {
        return bench.executions("job").stream()
                .map(run -> run.node() + " " + run.state().text())
                .toList();
    }

    @Test
    void p48TheNewOwnerIsStoredAndItsOrderCanStartNothing() {
        RunOrder first = startJob(ANY, AGAIN);

        RunOrder second = replace();

        assertThat(second.id()).isEqualTo(first.id());
        assertThat(second.key().original()).isEqualTo(first.key());
        assertThat(second.config()).isEmpty();
        bench.passInSeconds(120);
        assertThat(executions()).containsExactly("pod2 running");
        report(second, ExecutionState.SUCCESS, false);
        assertThat(messages()).containsExactly("end success");
    }

    @Test
    void p48AFormerOwnerCannotGiveTheRunUpAndAResultCountsOnce() {
        RunOrder first = startJob(ANY);
        RunOrder second = replace();

        report(first, ExecutionState.FAILED, true);
        assertThat(executions()).containsExactly("pod2 running");

        report(first, ExecutionState.SUCCESS, false);
        report(second, ExecutionState.SUCCESS, false);
        assertThat(bench.job("job").state().successCount()).isEqualTo(1);
    }

    @Test
    void p48AJobThatNobodyFindsStaysLostAndBlocksItsJob() {
        startJob(ANY, FORBID, "'retries':3");
        join("pod2");
        set("pod1", MemberStatus.FAILED);
        look("pod2", false);
        bench.passInSeconds(300);

        assertThat(executions()).containsExactly("pod1 lost");
        assertThat(bench.orders).isEmpty();
        assertThat(alert("job")).isPresent();
    }

    @Test
    void p48OnLostWaitsUntilANodeHasLooked() {
        startJob(ANY, AGAIN);
        lose("pod1");
        join("pod2");
        bench.passInSeconds(300);
        assertThat(executions()).containsExactly("pod1 lost");
        assertThat(alert("job")).isPresent();

        look("pod2", false);
        bench.passInSeconds(2);

        assertThat(take().key().attempt()).isEqualTo(2);
    }

    private RunOrder giveUpAndRepeat() {
        RunOrder first = startJob(ANY, AGAIN);
        lose("pod1");
        join("pod2");
        look("pod2", false);
        bench.passInSeconds(2);
        assertThat(take().key().attempt()).isEqualTo(2);
        return first;
    }

    private RunOrder findAndExpectStop() {
        look("pod2", true);
        RunOrder follow = take();
        assertThat(follow.key().isTransferred()).isTrue();
        assertThat(bench.all(Effect.Cancel.class))
                .anyMatch(
                        cancel -> cancel.node().equals("pod2") && cancel.keys().contains(follow.key()));
        return follow;
    }

    @Test
    void p45AJobThatTurnsUpAfterItsRepeatIsStopped() {
        RunOrder first = giveUpAndRepeat();
        bench.passInSeconds(40);

        RunOrder follow = findAndExpectStop();
        assertThat(follow.key().original()).isEqualTo(first.key());
        assertThat(findAndExpectStop().key()).as("in case it did not arrive").isEqualTo(follow.key());
        report(follow, ExecutionState.SUCCESS, false);

        assertThat(executions()).containsExactlyInAnyOrder("pod1 failed", "pod2 running");
        assertThat(bench.executions("job"))
                .anyMatch(run -> new String(run.output().bytes(), UTF_8).contains("its later result does not count"));
        int questions = bench.all(Effect.LocateRuns.class).size();
        bench.passInSeconds(120);
        assertThat(bench.all(Effect.LocateRuns.class)).hasSize(questions);
    }

    @Test
    void p45TheSearchForASupersededJobOutlastsALeaderAndANodeThatLosesContact() {
        RunOrder first = giveUpAndRepeat();
        report(first, ExecutionState.FAILED, true);
        int questions = bench.all(Effect.LocateRuns.class).size();
        runs.restart();
        bench.passInSeconds(2);
        assertThat(bench.all(Effect.LocateRuns.class).size()).isNotIn(0, questions);

        report(findAndExpectStop(), ExecutionState.FAILED, true);

        assertThat(findAndExpectStop().key().transfers()).isEqualTo(2);
    }

    private void edit(String executor, Map<String, String> config) {
        JobDefinition job = bench.job("job")
                .definition()
                .with()
                .executor(executor)
                .executorConfig(config)
                .build();
        runs.queue.ask(request -> new Event.Save(bench.now, request, job, List.of(), Condition.NONE, false, false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"kubernetes", "shell"})
    void p48AJobIsSoughtWhereItWasStartedWhateverAnEditSays(String executor) {
        startJob(ANY, AGAIN);
        furtherTags.put(KubernetesPolicy.NAMESPACES_TAG, "other");
        join("pod2");
        edit(executor, Map.of("image", "app", "namespace", "other"));
        runs.restart();
        lose("pod1");
        bench.passInSeconds(120);

        assertThat(bench.orders).isEmpty();
        assertThat(executions()).containsExactly("pod1 lost");
        assertThat(bench.executions("job").get(0).details().kubernetesJob().orElseThrow())
                .startsWith("batch/");

        furtherTags.put(KubernetesPolicy.NAMESPACES_TAG, "batch");
        join("pod3");
        look("pod3", true);
        assertThat(take().key().transfers()).isEqualTo(1);
    }

    @Test
    void p45ASupersededJobIsStoppedAfterAnEditOfTheNamespace() {
        giveUpAndRepeat();
        edit("kubernetes", Map.of("image", "app", "namespace", "other"));
        bench.passInSeconds(40);

        findAndExpectStop();
    }

    @Test
    void aLostRunNamesItsJob() {
        RunOrder order = startJob(ANY);
        lose("pod1");

        Execution lost = bench.executions("job").get(0);
        assertThat(lost.details().values().get("kubernetes_job"))
                .matches("batch/dkron-job-[0-9a-f]+")
                .endsWith(KubernetesJobNames.runId(order.key()));
        assertThat(new String(lost.output().bytes(), UTF_8))
                .contains("-l dkron.io/run=" + KubernetesJobNames.runId(order.key()));
    }

    @Test
    void p48ANodeWithoutTheJobsNamespaceCannotSayThatItIsMissing() {
        startJob(ANY, AGAIN);
        set("pod1", MemberStatus.LEFT);
        furtherTags.put(KubernetesPolicy.NAMESPACES_TAG, "other");
        join("pod2");
        look("pod2", false);
        bench.passInSeconds(300);

        assertThat(bench.orders).isEmpty();
        assertThat(executions()).containsExactly("pod1 lost");
        assertThat(alert("job")).isPresent();

        furtherTags.put(KubernetesPolicy.NAMESPACES_TAG, "other,batch");
        join("pod3");
        look("pod3", true);
        assertThat(take().key().transfers()).isEqualTo(1);
    }

    @Test
    void p48AReleasedRunIsLostUntilItsOwnNodeFindsItAgain() {
        report(startJob(ANY, "'retries':3"), ExecutionState.FAILED, true);
        runs.restart();
        respond("pod1");
        assertThat(executions()).containsExactly("pod1 lost");

        look("pod1", true);

        assertThat(take().key().transfers()).isEqualTo(1);
        assertThat(executions()).containsExactly("pod1 running");
        assertThat(bench.job("job").state().errorCount()).isZero();
    }

    @Test
    void aRetryStartsAnewOnTheNewOwner() {
        RunOrder first = startJob(ANY, "'retries':1");
        report(replace(), ExecutionState.FAILED, false);
        bench.passInSeconds(5);

        RunOrder retry = take();
        assertThat(retry.key())
                .isEqualTo(new RunKey(first.key().jobUid(), first.key().cause(), "pod2", 2));
        report(retry, ExecutionState.SUCCESS, false);
        assertThat(bench.job("job").state().status()).isEqualTo(JobStatus.SUCCESS);
    }

    @Test
    void aCancellationReachesTheNewOwner() {
        startJob(ANY);
        set("pod1", MemberStatus.FAILED);
        runs.queue.ask(request -> new Event.CancelExecutions(bench.now, request, new JobName("job"), Optional.empty()));

        RunOrder second = replace();

        assertThat(bench.all(Effect.Cancel.class))
                .anyMatch(
                        cancel -> cancel.node().equals("pod2") && cancel.keys().contains(second.key()));
    }

    @Test
    void onlyNodesThatMatchTheJobAreAsked() {
        startJob(ANY);
        furtherTags.put("role", "other");
        join("pod2");
        furtherTags.putAll(Map.of("role", "web", KubernetesPolicy.NAMESPACES_TAG, "batch:other-*"));
        join("pod3");
        lose("pod1");

        assertThat(bench.all(Effect.LocateRuns.class)).isEmpty();
        assertThat(executions()).containsExactly("pod1 lost");
    }

    @Test
    void theRunOfAPluginWithThatNameIsRepeatedAsAnyOther() {
        furtherTags.clear();
        startJob(ANY, AGAIN);
        join("pod2");
        lose("pod1");

        assertThat(take().key().attempt()).isEqualTo(2);
    }

    @Test
    void aKeyKeepsItsOriginWhateverTheNamesAre() {
        RunKey first = new RunKey("uid", "request:transfer:1:2:", "a:1:b", 2);

        assertThat(first.isTransferred()).isFalse();
        assertThat(first.transferredTo("x").transferredTo("a:1:b"))
                .isNotEqualTo(first)
                .returns(first, RunKey::original)
                .returns(2, RunKey::transfers);
    }
}
