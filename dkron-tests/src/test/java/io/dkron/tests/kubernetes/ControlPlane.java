package io.dkron.tests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.dkron.agent.executor.call.CallTls;
import io.dkron.core.testing.Claims;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.KubernetesTools;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** A real API server and Job controller. The test sets the states of pods, and a mock of the kubelet serves their logs. */
final class ControlPlane implements AutoCloseable {
    final String address = Claims.network() + "1";
    final Kubectl kubectl;

    private record Line(Instant time, String text) {}

    private final Path folder;
    private final Map<String, Process> processes = new HashMap<>();
    private final Map<String, List<Line>> logs = new ConcurrentHashMap<>();
    private final Set<String> unreachable = ConcurrentHashMap.newKeySet();
    private final Set<String> stalled = ConcurrentHashMap.newKeySet();
    private final HttpsServer kubelet;
    private final ExecutorService kubeletThreads = Executors.newCachedThreadPool();
    private final AtomicInteger openLogs = new AtomicInteger();
    private volatile boolean keepsLogsOpen;

    ControlPlane(Path folder) throws IOException {
        this.folder = folder;
        kubectl = new Kubectl(
                KubernetesTools.installed(),
                Kubectl.writeConfig(folder.resolve("admin"), address, "client-certificate: cert, client-key: key"));
        kubelet = HttpsServer.create(new InetSocketAddress(address, 10250), 1_000);
    }

    void start() throws Exception {
        Command.run(
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-days",
                "2",
                "-keyout",
                folder + "/key",
                "-out",
                folder + "/cert",
                "-subj",
                "/O=system:masters/CN=test",
                "-addext",
                "subjectAltName=IP:" + address);
        launch("etcd", """
                --data-dir=etcd --unsafe-no-fsync --listen-client-urls=http://HOST:2379 --advertise-client-urls=http://HOST:2379
                --listen-peer-urls=http://HOST:2380 --initial-advertise-peer-urls=http://HOST:2380
                --initial-cluster=default=http://HOST:2380""");
        startApiServer();
        launch("kube-controller-manager", """
                --kubeconfig=admin --secure-port=0 --leader-elect=false
                --controllers=job,garbagecollector,serviceaccount,resourcequota""");
        kubelet.setHttpsConfigurator(new HttpsConfigurator(new CallTls(
                        true,
                        true,
                        Optional.of(folder.resolve("cert")),
                        Optional.of(folder.resolve("key")),
                        Optional.empty(),
                        List.of())
                .context()));
        kubelet.createContext("/containerLogs/batch/", this::serveLog);
        kubelet.setExecutor(kubeletThreads); // a connection that is opened but not used blocks its thread
        kubelet.start();
        kubectl.create("""
                {apiVersion: v1, kind: Node, metadata: {name: machine},
                 status: {addresses: [{type: InternalIP, address: %s}]}}""".formatted(address));
    }

    void startApiServer() throws IOException {
        launch("kube-apiserver", """
                --etcd-servers=http://HOST:2379 --bind-address=HOST --advertise-address=HOST --endpoint-reconciler-type=none
                --tls-cert-file=cert --tls-private-key-file=key --client-ca-file=cert --authorization-mode=RBAC
                --service-account-key-file=cert --service-account-signing-key-file=key --service-account-issuer=test
                --service-cluster-ip-range=10.96.0.0/24""");
        await("the API server")
                .atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofSeconds(1))
                .failFast(() -> assertThat(processes.get("kube-apiserver").isAlive())
                        .as(Files.readString(folder.resolve("kube-apiserver.log")))
                        .isTrue())
                .until(() -> kubectl.attempt("", "get", "--raw", "/readyz").ok());
    }

    void killApiServer() {
        processes.get("kube-apiserver").destroyForcibly().onExit().join();
    }

    private void launch(String program, String flags) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(kubectl.tools().resolve(program).toString()));
        command.addAll(List.of(flags.replace("HOST", address).split("\\s+")));
        processes.put(
                program,
                new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve(program + ".log").toFile())
                        .start());
    }

    /** From now on, a followed log stays open and silent. */
    void keepLogsOpen() {
        keepsLogsOpen = true;
    }

    /** The next followed log of this pod stays open and silent, like a connection that was dropped on the way. */
    void stallOnce(String pod) {
        stalled.add(pod);
    }

    /** @param pod its name, or {@code name/container} for one of its logs */
    void setLogReachable(String pod, boolean reachable) {
        if (reachable) {
            unreachable.remove(pod);
        } else {
            unreachable.add(pod);
        }
    }

    int openLogs() {
        return openLogs.get();
    }

    /** By default it does not follow, so each new line also proves that a broken reading is continued. */
    private void serveLog(HttpExchange exchange) throws IOException {
        String[] path = exchange.getRequestURI().getPath().split("/", -1);
        String pod = path[3];
        if (unreachable.contains(pod) || unreachable.contains(pod + "/" + path[4])) {
            // Not by closing the connection: the API server repeats such a request on each pooled one, and may never
            // respond.
            try (exchange) {
                exchange.sendResponseHeaders(500, -1);
            }
            return;
        }
        if (exchange.getRequestURI().getQuery().contains("follow=true") && (keepsLogsOpen || stalled.remove(pod))) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
            openLogs.incrementAndGet();
            return;
        }
        try (exchange) {
            Instant since = Pattern.compile("sinceTime=([^&]+)")
                    .matcher(exchange.getRequestURI().getQuery())
                    .results()
                    .map(found -> Instant.parse(found.group(1)))
                    .findFirst()
                    .orElse(Instant.MIN);
            exchange.sendResponseHeaders(200, 0);
            for (Line line : logs.getOrDefault(pod + "/" + path[4], List.of())) {
                if (!line.time().isBefore(since)) {
                    exchange.getResponseBody()
                            .write((line.time() + " " + line.text()).getBytes(StandardCharsets.UTF_8));
                }
            }
        }
    }

    void print(String pod, String text) {
        print(pod, "main", text);
    }

    void print(String pod, String container, String text) {
        logs.computeIfAbsent(pod + "/" + container, any -> new CopyOnWriteArrayList<>())
                .add(new Line(Instant.now(), text));
    }

    String awaitPod(String job) {
        return await("the pod of " + job)
                .atMost(ExecutorBench.TIMEOUT)
                .pollInterval(Duration.ofMillis(300))
                .until(() -> kubectl.list("pods", job), pods -> pods.size() == 1)
                .at("/0/metadata/name")
                .asText();
    }

    /** Waits for the job's pod, and gives it a machine and a running container that has printed this. */
    String runPod(String job, String output) {
        String pod = placePod(job);
        print(pod, output);
        setContainer(pod, "Running", "running: {}");
        return pod;
    }

    /** Waits for the job's pod, and gives it a machine. */
    String placePod(String job) {
        String pod = awaitPod(job);
        kubectl.create(
                "{apiVersion: v1, kind: Binding, metadata: {name: " + pod + "}, target: {kind: Node, name: machine}}");
        return pod;
    }

    void exit(String pod, int code) {
        setContainer(pod, code == 0 ? "Succeeded" : "Failed", "terminated: {exitCode: " + code + "}");
    }

    void setContainer(String pod, String phase, String state) {
        setStatus(pod, "phase: " + phase + ", containerStatuses: [{name: main, state: {" + state + "}}]");
    }

    void setStatus(String pod, String yaml) {
        kubectl.feed("", "patch", "pod", pod, "--subresource=status", "--type=merge", "--patch=status: {" + yaml + "}");
    }

    @Override
    public void close() {
        kubelet.stop(0);
        kubeletThreads.shutdownNow();
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
    }
}
