package io.dkron.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.ResultValues;
import io.dkron.core.job.SecretValues;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodStateTest {
    private static final KubernetesSerialization YAML = new KubernetesSerialization();

    private static Pod pod(String container, String status) {
        return YAML.unmarshal(
                "metadata: {name: p}\nspec: {containers: [{name: main}]}\nstatus: {containerStatuses: ["
                        + "{name: sidecar, state: {terminated: {exitCode: 9}}}, {name: main, state: {" + container
                        + "}}], " + status + "}",
                Pod.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "terminated: {exitCode: 0} | phase: Failed | false | '' | ''",
                "terminated: {exitCode: 0} | conditions: [{type: DisruptionTarget, status: \"True\"}] | false | '' | ''",
                "terminated: {exitCode: 0, reason: OOMKilled} | phase: Succeeded | false | memory-limit | out of memory",
                "terminated: {exitCode: 0} | reason: Evicted, message: low on disk | false | node-stopped | low on disk",
                "terminated: {exitCode: 137} | reason: DeadlineExceeded | false | timeout | DeadlineExceeded",
                "terminated: {exitCode: 128, reason: StartError, message: no file} | phase: Failed | false | not-started | no file",
                "terminated: {exitCode: 137, reason: ContainerStatusUnknown} | phase: Failed | false | outcome-unknown | no exit",
                "running: {} | phase: Running | true | outcome-unknown | deleted by somebody",
                "waiting: {} | phase: Failed, reason: OutOfcpu | false | not-started | rejected the pod: OutOfcpu",
                "waiting: {} | phase: Failed, reason: Evicted, message: \"Pod was rejected: DiskPressure\" | false | not-started | DiskPressure",
                "waiting: {} | phase: Failed, reason: Evicted, message: low on disk | false | node-stopped | low on disk",
                "terminated: {exitCode: 0} | phase: Succeeded, reason: Terminated, message: node shutdown | false | node-stopped | node shutdown",
                "terminated: {exitCode: 137} | phase: Failed, reason: Preempting, message: critical pod | false | node-stopped | critical pod",
                "running: {} | phase: Failed, conditions: [{type: DisruptionTarget, status: \"True\", reason: DeletionByPodGC}] | false | outcome-unknown | DeletionByPodGC",
                "terminated: {exitCode: 1} | phase: Failed, conditions: [{type: DisruptionTarget, status: \"True\"}] | false | exit-code | exit status 1",
                "waiting: {} | phase: Failed, initContainerStatuses: [{name: i, state: {terminated: {exitCode: 2}}}] | false | not-started | container i"
            })
    void aStatusGivesItsOutcome(String container, String status, boolean gone, String reason, String error) {
        JobOutcome outcome =
                new PodState(pod(container, status), "main", gone).outcome().orElseThrow();

        assertThat(outcome.termination().reasonText()).isEqualTo(reason);
        assertThat(outcome.error()).contains(error);
    }

    @Test
    void aLateEventUndoesNeitherTheStartNorTheOutcome() {
        ObservedPods pods = new ObservedPods("main", () -> {});
        pods.update(pod("running: {}", ""), false);
        pods.update(pod("waiting: {}", ""), false);
        assertThat(pods.all().get(0)).returns(true, PodState::hasStarted).returns(Optional.empty(), PodState::outcome);

        pods.update(pod("terminated: {exitCode: 0}", ""), false);
        pods.update(pod("terminated: {exitCode: 0}", ""), true);
        assertThat(pods.all().get(0).outcome()).contains(JobOutcome.SUCCESS);
    }

    @Test
    void aPodThatARestartedKubeletRejectsHasStarted() {
        ObservedPods pods = new ObservedPods("main", () -> {});
        pods.update(pod("running: {}", ""), false);
        pods.update(pod("", "phase: Failed, reason: NodeAffinity, message: 'Pod was rejected: no match'"), false);

        JobOutcome outcome = pods.all().get(0).outcome().orElseThrow();
        assertThat(outcome.termination().reasonText()).isEqualTo("outcome-unknown");
        assertThat(outcome.error()).contains("NodeAffinity");
    }

    @Test
    void anEvictionThatTheKubeletReportsOnlyWithThePhaseIsNoSuccess() {
        ObservedPods pods = new ObservedPods("main", () -> {});
        pods.update(pod("terminated: {exitCode: 0}", "phase: Running"), false);
        assertThat(pods.all().get(0).awaitsPhase()).isTrue();

        pods.update(pod("terminated: {exitCode: 0}", "phase: Failed, reason: Evicted, message: low on memory"), false);

        assertThat(pods.all().get(0).awaitsPhase()).isFalse();
        assertThat(pods.all().get(0).outcome().orElseThrow().error()).contains("low on memory");
    }

    @Test
    void theWatchsFinalStateReplacesTheGuessOfAList() {
        ObservedPods pods = new ObservedPods("main", () -> {});
        pods.update(pod("running: {}", ""), true);
        pods.update(pod("terminated: {exitCode: 137}", "phase: Failed, reason: Evicted, message: low on disk"), true);

        assertThat(pods.all().get(0).outcome().orElseThrow().error()).contains("low on disk");
    }

    @ParameterizedTest
    @CsvSource({"10:00:30,''", "10:01:00,timeout"})
    void theDeadlineOfATemplateSparesAContainerThatHadEnded(String finished, String reason) {
        Pod pod = pod(
                "terminated: {exitCode: 0, finishedAt: '2027-01-01T" + finished + "Z'}",
                "phase: Failed, reason: DeadlineExceeded, startTime: '2027-01-01T10:00:00Z'");
        pod.getSpec().setActiveDeadlineSeconds(60L);

        assertThat(new PodState(pod, "main", false)
                        .outcome()
                        .orElseThrow()
                        .termination()
                        .reasonText())
                .isEqualTo(reason);
    }

    @Test
    void onlyALastLineThatIsNoResultChoosesTheRetry() {
        TerminationMessage both = new TerminationMessage("a=1\n90s\n", 4096);
        assertThat(both.result(Optional.of(SecretValues.NONE)).values()).containsOnlyKeys("a");
        assertThat(both.retry()).isEqualTo("90s\n");
        assertThat(new TerminationMessage("{\"a\":\n1\n}\n", 4096).retry()).isEmpty();
        assertThat(new TerminationMessage("a=never", 4096).retry()).isEmpty();
    }

    @Test
    void aMessageThatIsNotWholeIsAnInvalidResult() {
        Optional<SecretValues> secrets = Optional.of(new SecretValues(Map.of("db", "hunter22"), ""));
        Map.of(
                        "files=a.csv\n2026-01.csv\n",
                        "line 2 is not KEY=value",
                        "a=1\nb=m\uFFFDller",
                        "line 2 is not UTF-8",
                        "a=hunter22",
                        "line 1 contains a secret",
                        "a=" + "x".repeat(4094),
                        "shorter than 4096 bytes")
                .forEach((text, fault) -> assertThat(new TerminationMessage(text, 4096)
                                .result(secrets)
                                .fault())
                        .contains(fault));
    }

    @Test
    void aDeletedSecretInvalidatesOnlyAResultThatWasWritten() {
        assertThat(new TerminationMessage("a=1", 4096).result(Optional.empty()).fault())
                .contains("Secret was deleted");
        assertThat(new TerminationMessage("never\n", 4096).result(Optional.empty()))
                .isEqualTo(ResultValues.NONE);
    }

    @ParameterizedTest
    @CsvSource({"10:00:00,30,true", "10:00:58,30,false", "10:01:01,30,false", "10:00:00,0,false"})
    void aSuccessCountsIfItWasClearlyBeforeTheDeletion(String finished, long grace, boolean success) {
        Pod pod = pod("terminated: {exitCode: 0, finishedAt: '2027-01-01T" + finished + "Z'}", "");
        pod.getMetadata().setDeletionTimestamp("2027-01-01T10:01:30Z");
        pod.getMetadata().setDeletionGracePeriodSeconds(grace);

        assertThat(new PodState(pod, "main", false).outcome().orElseThrow().equals(JobOutcome.SUCCESS))
                .isEqualTo(success);
    }

    @Test
    void theStartTimeoutBeginsAgainAfterAnInitContainerOfTheTemplate() {
        AtomicReference<Duration> age = new AtomicReference<>(Duration.ofHours(1));
        StartMonitor own =
                new StartMonitor(new NamespaceApi(null, "batch"), Duration.ofMinutes(5), List.of("i"), age::get);
        StartMonitor injected =
                new StartMonitor(new NamespaceApi(null, "batch"), Duration.ofMinutes(5), List.of(), age::get);
        PodState working = new PodState(
                pod("waiting: {}", "initContainerStatuses: [{name: i, state: {running: {}}}]"), "main", false);
        PodState done = new PodState(
                pod("waiting: {}", "initContainerStatuses: [{name: i, state: {terminated: {exitCode: 0}}}]"),
                "main",
                false);

        own.observe(working);
        injected.observe(working);
        assertThat(own.failure(Optional.of(working))).isEmpty();
        assertThat(injected.failure(Optional.of(working))).isPresent();

        age.set(Duration.ofMinutes(64));
        own.observe(done);
        assertThat(own.failure(Optional.of(done))).isEmpty();
        age.set(Duration.ofMinutes(65));
        own.observe(done);
        assertThat(own.failure(Optional.of(done)).orElseThrow().error()).contains("not started within 5m");
    }

    @Test
    void aStatusFromBeforeAnOutageDoesNotEndTheRunAtOnce() {
        AtomicReference<Duration> age = new AtomicReference<>(Duration.ofMinutes(6));
        StartMonitor start =
                new StartMonitor(new NamespaceApi(null, "batch"), Duration.ofMinutes(5), List.of(), age::get);
        Optional<PodState> stale = Optional.of(new PodState(pod("waiting: {}", ""), "main", false));

        start.contactRestored();
        assertThat(start.failure(stale)).isEmpty();

        age.set(Duration.ofMinutes(7));
        assertThat(start.failure(stale).orElseThrow().error()).contains("not started within 5m");
    }
}
