package io.dkron.tests.kubernetes;

import static io.dkron.tests.kubernetes.ExecutorBench.job;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The executor against a real API server, with no more rights than the chart's Role gives. */
@Execution(ExecutionMode.SAME_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KubernetesExecutorIT {
    private static ControlPlane kubernetes;
    private static ExecutorBench dkron;
    private static Kubectl kubectl;

    @BeforeAll
    static void start(@TempDir Path plane, @TempDir Path nodes) throws Exception {
        kubernetes = new ControlPlane(plane);
        kubernetes.start();
        kubectl = kubernetes.kubectl;
        dkron = new ExecutorBench(nodes, kubectl.agentLogin(kubernetes.address));
        dkron.start();
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(kubernetes).ifPresent(ControlPlane::close);
        Optional.ofNullable(dkron).ifPresent(ExecutorBench::close);
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(ExecutorBench.TIMEOUT)
                .pollInterval(Duration.ofMillis(300))
                .until(condition);
    }

    private static void awaitTerminating(String job) {
        until(() -> kubectl.list("pods", job).at("/0/metadata").has("deletionTimestamp"));
    }

    private static void limit(String resource) {
        kubectl.run("create quota none --hard=" + resource + "=0");
        until(() -> kubectl.run("get quota none -o jsonpath={.status.used}").contains(resource));
    }

    @Test
    @Order(0)
    void theFirstRunLoadsTheClientAndLeavesNothingBehind() throws IOException {
        assertThat(dkron.loadedClasses(dkron.server).contains("io.dkron.kubernetes."))
                .isFalse();
        assertThat(dkron.loadedClasses(dkron.agent()).contains("KubernetesClientImpl"))
                .isFalse();

        dkron.run(job(
                "first",
                "shell=false",
                "command=echo '$(TOKEN)'",
                "env_secrets=TOKEN=api",
                "env=PLAIN=visible",
                "cpus=500m",
                "mem_limit=1.5Gi"));
        String pod = kubernetes.runPod("first", "1 hunter22\n");

        assertThat(dkron.loadedClasses(dkron.agent()).contains("KubernetesClientImpl"))
                .isTrue();
        JsonNode job = kubectl.list("jobs", "first").get(0);
        String name = job.at("/metadata/name").asText();
        assertThat(job.toString())
                .doesNotContain(ExecutorBench.SECRET, "visible")
                .contains(
                        "\"backoffLimit\":0", "[\"echo\",\"$$(TOKEN)\"]", "\"cpu\":\"500m\"", "\"memory\":\"1536Mi\"");
        assertThat(kubectl.list("pods", "first").at("/0/spec/volumes"))
                .as("no token")
                .isEmpty();
        assertThat(kubectl.run("get secret " + name + " -o json")).contains("aHVudGVyMjI=");
        assertThat(dkron.awaitOutput("first", "1 ***\n")
                        .at("/details/kubernetes_job")
                        .asText())
                .isEqualTo("batch/" + name);

        kubernetes.print(pod, "2");
        kubernetes.setContainer(pod, "Succeeded", "terminated: {exitCode: 0, message: \"rows=7\\n\"}");

        assertThat(dkron.awaitSuccess("first", "1 ***\n2").path("result")).hasToString("{\"rows\":\"7\"}");
        until(() -> kubectl.run("get jobs,pods,secrets -o name").isBlank());
    }

    @Test
    void theMainContainerOfATemplateDecidesWhileItsSidecarRuns() {
        kubectl.create("""
                {apiVersion: batch/v1, kind: CronJob, metadata: {name: open-nightly}, spec: {schedule: "@daily", suspend: true,
                 jobTemplate: {spec: {parallelism: 3, template: {
                  metadata: {annotations: {kubectl.kubernetes.io/default-container: main}},
                  spec: {restartPolicy: OnFailure, containers: [{name: proxy, image: proxy}, {name: main, image: app}]}}}}}}""");
        dkron.run(job("sidecar", "template=open-nightly", "image=").put("retries", 3));
        String pod = kubernetes.runPod("sidecar", "work\n");
        assertThat(kubectl.list("pods", "sidecar").at("/0/spec").toString())
                .contains("\"image\":\"app\"", "\"restartPolicy\":\"Never\"");

        kubernetes.setContainer(pod, "Running", "terminated: {exitCode: 3, message: never}");

        assertThat(dkron.awaitFailure("sidecar", "exit-code", "exit status 3", "work")
                        .at("/details/retry")
                        .asText())
                .isEqualTo("never");
        awaitTerminating("sidecar");
    }

    @Test
    void aJobIsFoundByTheJobsNameAndClaimedByNoOtherController() {
        kubectl.create("""
                {apiVersion: batch/v1, kind: CronJob, metadata: {name: open-tracked}, spec: {schedule: "@daily", suspend: true,
                 jobTemplate: {metadata: {annotations: {argocd.argoproj.io/tracking-id: x, argocd.argoproj.io/hook: Sync},
                   labels: {team: a, app.kubernetes.io/instance: shop, kustomize.toolkit.fluxcd.io/name: shop}},
                  spec: {template: {metadata: {labels: {app.kubernetes.io/instance: shop}},
                   spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}}}""");
        dkron.run(job("batch_tracked", "template=open-tracked"));
        String pod = kubernetes.runPod("batch_tracked", "");

        JsonNode metadata = kubectl.list("jobs", "batch_tracked").at("/0/metadata");
        assertThat(metadata.path("name").asText()).startsWith("dkron-batch-tracked-");
        assertThat(metadata.toString())
                .contains("\"team\":\"a\"")
                .doesNotContain("shop", "tracking-id", "hook", "ownerReferences");
        assertThat(kubectl.list("pods", "batch_tracked")
                        .at("/0/metadata/labels")
                        .toString())
                .contains("\"app.kubernetes.io/instance\":\"shop\"");
        kubernetes.exit(pod, 0);
        dkron.awaitSuccess("batch_tracked", "");
    }

    /** One test, since the minute for the unreachable log is also the time that the other runs have to outlast. */
    @Test
    void noOutputIsLostToASlowInitContainerOrAnUnreachableMachine() {
        kubectl.create("""
                {apiVersion: v1, kind: PodTemplate, metadata: {name: open-init}, template: {spec: {
                 initContainers: [{name: fetch, image: app}], containers: [{name: main, image: app}]}}}""");
        dkron.run(job("init", "template=open-init", "start_timeout=50s"));
        String init = kubernetes.placePod("init");
        kubernetes.print(init, "fetch", "fetching\n");
        kubernetes.setStatus(init, "initContainerStatuses: [{name: fetch, state: {running: {}}}]");
        dkron.run(job("stalled"));
        String stalled = kubernetes.awaitPod("stalled");
        kubernetes.stallOnce(stalled);
        kubernetes.runPod("stalled", "live\n");
        Map<String, String> pods = new TreeMap<>();
        for (String name : List.of("init-refused", "init-late")) {
            dkron.run(job(name, "template=open-init"));
            String pod = kubernetes.placePod(name);
            pods.put(name, pod);
            kubernetes.setLogReachable(pod + "/fetch", false);
            kubernetes.print(pod, "fetch", "fetched\n");
            kubernetes.print(pod, "worked\n");
            kubernetes.setStatus(pod, "initContainerStatuses: [{name: fetch, state: {terminated: {exitCode: 0}}}]");
            kubernetes.setContainer(pod, "Running", "running: {}");
        }
        kubernetes.exit(pods.get("init-refused"), 0);
        dkron.awaitExecution(
                "init-late", run -> run.at("/details/problem").asText().contains("log cannot be read"));
        kubernetes.setLogReachable(pods.get("init-late") + "/fetch", true);
        for (String name : List.of("delayed", "unreachable")) {
            dkron.run(job(name));
            pods.put(name, kubernetes.awaitPod(name));
            kubernetes.setLogReachable(pods.get(name), false);
            kubernetes.exit(kubernetes.runPod(name, "only copy\n"), 0);
        }

        dkron.awaitExecution(
                "delayed", run -> run.at("/details/problem").asText().contains("log cannot be read"));
        kubernetes.setLogReachable(pods.get("delayed"), true);
        dkron.awaitSuccess("delayed", "only copy\n");
        JsonNode run = dkron.awaitEnd("unreachable");
        kubernetes.exit(pods.get("init-late"), 0);
        dkron.awaitSuccess("init-late", "fetched\nworked\n");
        JsonNode withoutInit = dkron.awaitEnd("init-refused");

        dkron.awaitOutput("stalled", "live\n");
        dkron.awaitOutput("init", "fetching\n");
        kubernetes.setStatus(init, "initContainerStatuses: [{name: fetch, state: {terminated: {exitCode: 0}}}]");
        kubernetes.print(init, "working\n");
        kubernetes.exit(init, 0);
        dkron.awaitSuccess("init", "fetching\nworking\n");
        kubernetes.exit(stalled, 0);
        until(() -> kubectl.list("jobs", "stalled").isEmpty());

        // The Job of a later run is gone, so this one would be too.
        assertThat(run.path("state").asText()).isEqualTo("success");
        assertThat(run.path("processor_errors").toString())
                .contains(run.at("/details/kubernetes_job").asText() + " is kept until");
        assertThat(kubectl.list("jobs", "unreachable")
                        .at("/0/spec/ttlSecondsAfterFinished")
                        .asInt())
                .isBetween(86_400, 87_000);
        assertThat(withoutInit.path("output").asText()).isEqualTo("worked\n");
        assertThat(withoutInit.path("processor_errors").toString()).contains("init container fetch", "is kept until");
        assertThat(kubectl.list("jobs", "init-refused")).hasSize(1);
        kubernetes.setLogReachable(pods.get("unreachable"), true);
        assertThat(kubectl.run("logs --timestamps " + pods.get("unreachable"))).contains("only copy");
    }

    @Test
    void aPayloadIsMountedFromTheSecretAndACutResultFailsTheRun() {
        dkron.addTask(job("task"), "[1]");
        String pod = kubernetes.runPod("task", "");
        String secret = kubectl.list("pods", "task")
                .at("/0/spec/volumes/0/secret/secretName")
                .asText();
        assertThat(kubectl.run("get secret " + secret + " -o jsonpath={.data.payload}"))
                .asBase64Decoded()
                .asString()
                .isEqualTo("[1]");

        kubernetes.setContainer(pod, "Succeeded", "terminated: {exitCode: 0, message: a=" + "x".repeat(4094) + "}");

        JsonNode run = dkron.awaitFailure("task", "error", "invalid result", "shorter than 4096 bytes");
        assertThat(run.path("result")).isEmpty();
    }

    @Test
    void aPodThatIsEndedFromOutsideFailsEvenWithTheStatusZero() {
        Map<String, String> pods = new TreeMap<>();
        for (String name : List.of("cancelled", "deleted", "evicted")) {
            dkron.run(job(name));
            pods.put(name, kubernetes.runPod(name, "began\n"));
        }
        dkron.cancel("cancelled");
        kubectl.run("delete jobs -l dkron.io/job=deleted");
        kubectl.feed(
                "{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"" + pods.get("evicted")
                        + "\"}}",
                "create",
                "-f",
                "-",
                "--raw",
                "/api/v1/namespaces/batch/pods/" + pods.get("evicted") + "/eviction");
        pods.forEach((name, pod) -> {
            awaitTerminating(name);
            dkron.awaitOutput(name, "began\n");
            kubernetes.exit(pod, 0);
        });

        dkron.awaitFailure("cancelled", "cancelled", "began");
        dkron.awaitFailure("deleted", "error", "deleted by somebody else");
        dkron.awaitFailure("evicted", "node-stopped", "evicted: EvictionByEvictionAPI");
    }

    @Test
    void aSuccessThatIsReportedOnlyAfterAStopStillCounts() {
        dkron.run(job("stale"));
        String pod = kubernetes.runPod("stale", "done\n");
        Instant before = Instant.now().minusSeconds(30).truncatedTo(ChronoUnit.SECONDS);
        dkron.cancel("stale");
        awaitTerminating("stale");

        kubernetes.setContainer(pod, "Succeeded", "terminated: {exitCode: 0, finishedAt: '" + before + "'}");

        dkron.awaitSuccess("stale", "done\n");
    }

    @Test
    void failuresSayWhyInTheExecutionAndInExplain() {
        dkron.run(job("forbidden", "namespace=default"));
        dkron.run(job("template", "template=open-missing"));
        dkron.run(job("late", "start_timeout=2s"));
        dkron.run(job("timeout").put("timeout", "2s"));
        dkron.run(job("image"));
        dkron.run(job("memory"));
        dkron.run(job("rejected"));
        kubernetes.setStatus(
                kubernetes.placePod("rejected"),
                "phase: Failed, reason: OutOfcpu, message: 'Pod was rejected: no cpu'");
        kubernetes.setContainer(
                kubernetes.awaitPod("image"), "Pending", "waiting: {reason: ErrImagePull, message: 'app: not found'}");
        kubernetes.setContainer(
                kubernetes.runPod("memory", ""), "Failed", "terminated: {exitCode: 137, reason: OOMKilled}");

        dkron.awaitFailure("forbidden", "not-started", "is forbidden", "dkron-kubernetes");
        dkron.awaitFailure("template", "not-started", "no PodTemplate or CronJob named open-missing");
        assertThat(dkron.awaitEnd("late").path("output").asText()).contains("not started within 2s");
        dkron.awaitFailure("timeout", "timeout", "timeout of 2s");
        dkron.awaitFailure("image", "not-started", "the image was not pulled", "app: not found");
        dkron.awaitFailure("memory", "memory-limit", "ran out of memory");
        dkron.awaitFailure("rejected", "not-started", "rejected the pod: OutOfcpu", "no cpu");
        assertThat(dkron.api.get("/v1/jobs/image/explain").text()).contains("Cause: the image was not pulled");
    }

    @Test
    void aRunThatWaitsForQuotaOrAMachineSaysSo() {
        limit("pods");
        dkron.run(job("waiting"));
        dkron.awaitExecution(
                "waiting", run -> run.at("/details/problem").asText().contains("exceeded quota"));
        kubectl.run("delete quota none");
        kubernetes.setStatus(
                kubernetes.awaitPod("waiting"),
                "conditions: [{type: PodScheduled, status: 'False', message: Insufficient cpu}]");
        dkron.awaitExecution(
                "waiting", run -> run.at("/details/problem").asText().contains("Insufficient cpu"));

        assertThat(dkron.api.get("/v1/jobs/waiting/explain").text()).contains("Problem: the pod is unschedulable");

        dkron.cancel("waiting");

        dkron.awaitFailure("waiting", "cancelled", "unschedulable: Insufficient cpu");
    }

    @Test
    void aSecondPodIsReported() {
        dkron.run(job("twice"));
        String pod = kubernetes.runPod("twice", "first\n");
        dkron.awaitOutput("twice", "first\n");
        // With an owner, so that the Job's controller does not adopt it and delete one of the two.
        kubectl.create("""
                {apiVersion: v1, kind: Pod, spec: {containers: [{name: main, image: app}]}, metadata: {name: second, labels: %s,
                 ownerReferences: [{apiVersion: v1, kind: Node, name: machine, uid: %s, controller: true}]}}""".formatted(
                        kubectl.list("pods", "twice").at("/0/metadata/labels"),
                        kubectl.run("get node machine -o jsonpath={.metadata.uid}")));
        kubernetes.exit(pod, 0);

        assertThat(dkron.awaitEnd("twice").path("processor_errors").toString()).contains("a second pod, second");
    }

    @Test
    void p49AKillBetweenCreatingAJobAndRecordingItStartsThatJob() {
        dkron.run(job("running", "env_secrets=TOKEN=api"));
        dkron.run(job("vanished").put("retries", 3));
        String running = kubernetes.runPod("running", "1 hunter22\n");
        kubernetes.awaitPod("vanished");
        dkron.awaitOutput("running", "1 ***\n");
        limit("secrets"); // holds the next run between those two steps
        dkron.run(job("created", "env=A=b"));
        dkron.awaitExecution(
                "created", run -> run.at("/details/problem").asText().contains("exceeded quota"));
        String uid = kubectl.list("jobs", "created").at("/0/metadata/uid").asText();

        dkron.agent().kill();
        assertThat(kubectl.list("pods", "created")).isEmpty();
        kubectl.run("delete quota none");
        kubectl.run("delete jobs -l dkron.io/job=vanished");
        kubernetes.print(running, "2 hunter22\n");
        kubernetes.exit(running, 0);
        dkron.agent().start();

        String created = kubernetes.runPod("created", "once\n");
        assertThat(kubectl.list("jobs", "created"))
                .extracting(job -> job.at("/metadata/uid").asText())
                .containsExactly(uid);
        kubernetes.exit(created, 0);
        dkron.awaitSuccess("created", "once\n");
        dkron.awaitSuccess("running", "1 ***\n2 ***\n");
        assertThat(dkron.awaitExecution(
                                "vanished", run -> run.path("state").asText().equals("lost"))
                        .path("output")
                        .asText())
                .contains("cannot be found");
        assertThat(kubectl.list("jobs", "vanished")).isEmpty();
    }

    @Test
    void p48ADrainHandsAJobOverWithTheSecretsThatItGot() {
        dkron.run(job("moved", "env_secrets=TOKEN=api").put("on_lost", "retry"));
        String pod = kubernetes.runPod("moved", "1 hunter22\n");
        dkron.awaitOutput("moved", "1 ***\n");
        dkron.setSecret("another value");
        dkron.run(job("preempted"));
        String preempted = kubernetes.runPod("preempted", "began\n");
        dkron.awaitOutput("preempted", "began\n");

        assertThat(dkron.agent().terminate()).isZero();
        // What Kubernetes keeps of a pod that exits with 0 as soon as it is evicted.
        kubernetes.exit(preempted, 0);
        kubectl.run("wait --for=condition=Complete --timeout=3m jobs -l dkron.io/job=preempted");
        kubectl.run("delete pod " + preempted);
        kubectl.create("""
                {apiVersion: v1, kind: Event, metadata: {name: preempted}, reason: Preempted, message: by a larger pod,
                 involvedObject: {kind: Pod, namespace: batch, name: %s}}""".formatted(preempted));
        dkron.addAgent();

        until(() -> kubectl.list("jobs", "moved")
                .at("/0/metadata/annotations/dkron.io~1owner")
                .asText()
                .equals(dkron.agent().name()));
        dkron.awaitOutput("moved", "1 ***\n");
        dkron.setSecret(ExecutorBench.SECRET);
        kubernetes.exit(pod, 0);
        assertThat(dkron.awaitSuccess("moved", "1 ***\n").path("node_name").asText())
                .isEqualTo(dkron.agent().name());
        until(() -> kubectl.list("jobs", "moved").isEmpty());
        assertThat(dkron.awaitFailure("preempted", "outcome-unknown", "Preempted: by a larger pod")
                        .path("processor_errors")
                        .toString())
                .contains("before this node could read its log");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void runsSurviveAnOutageOfTheApiServerAndTheExpiryOfTheWatch() throws IOException {
        dkron.run(job("before"));
        String pod = kubernetes.runPod("before", "1\n");
        dkron.awaitOutput("before", "1\n");
        kubectl.run("create configmap later"); // the next server's history begins after the watch's version

        kubernetes.killApiServer();
        dkron.run(job("during"));
        dkron.awaitExecution(
                "during", run -> run.at("/details/problem").asText().contains("no response"));
        kubernetes.print(pod, "2\n");
        kubernetes.startApiServer();

        kubernetes.exit(pod, 0);
        dkron.awaitSuccess("before", "1\n2\n");
        // The Job does not finish, so only a working watch shows this end.
        kubernetes.setContainer(kubernetes.runPod("during", "3\n"), "Running", "terminated: {exitCode: 0}");
        dkron.awaitSuccess("during", "3\n");
    }
}
