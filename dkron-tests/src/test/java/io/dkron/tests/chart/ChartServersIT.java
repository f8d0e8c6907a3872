package io.dkron.tests.chart;

import static io.dkron.tests.chart.Chart.CURRENT;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.testing.Claims;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.PodProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts servers as plain processes, with the arguments and variables of the chart. A hosts file is their DNS. */
class ChartServersIT {
    private static final Map<String, String> SECRET =
            Map.of("encrypt", "MDEyMzQ1Njc4OWFiY2RlZg==", "password", "a-sample-password");
    private static final String AS_ADMIN = "-uadmin:" + SECRET.get("password");

    private final List<PodProcess> pods = new ArrayList<>();

    @TempDir
    Path folder;

    private Path hosts;

    @BeforeEach
    void createPods() throws IOException {
        hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost " + Command.run("uname", "-n"));
        String network = Claims.network();
        for (int i = 0; i < 3; i++) {
            pods.add(new PodProcess("dkron-server-" + i, network + (i + 1), folder.resolve("pod-" + i)));
        }
    }

    @AfterEach
    void stopPods() {
        pods.forEach(PodProcess::close);
    }

    @Test
    void oneServerLeadsOnceItsNameResolvesAndServesProbesIngressAndPrometheusByHttps() throws IOException {
        Manifests manifests = CURRENT.render("""
                server: {replicas: 1, tls: {secret: api, clientCaSecret: clients, clientGrants: [ops=admin, ci=run]}}
                ingress: {enabled: true, host: dkron.example.com, tlsSecret: public}
                serviceMonitor: {enabled: true, tokenSecret: {name: metrics}}
                """);
        Path certificate = createCertificate();
        PodProcess pod = launch(0, manifests);
        eventually()
                .until(() ->
                        passes(pod, manifests, "startupProbe") && pod.printed().contains("no such host"));
        assertThat(passes(pod, manifests, "readinessProbe")).isFalse();

        publishName(0);

        eventually().until(() -> passes(pod, manifests, "readinessProbe"));
        assertThat(passes(pod, manifests, "livenessProbe")).isTrue();
        String url = "https://" + pod.address() + ":8080";
        String host =
                manifests.ofKind("Ingress").get(0).at("/spec/rules/0/host").asText();
        String token = asAdmin(url + "/v1/tokens", "-kHHost: " + host, "-d{\"name\":\"metrics\",\"grants\":[\"read\"]}")
                .path("token")
                .asText();
        JsonNode endpoint = manifests.ofKind("ServiceMonitor").get(0).at("/spec/endpoints/0");
        assertThat(scrape(pod, endpoint, certificate, token)).contains("dkron_is_leader 1");
    }

    @Test
    @WholeRun
    void threeServersCreateOneCluster() throws IOException {
        Manifests three = CURRENT.render("");
        for (int i = 0; i < 3; i++) {
            publishName(i);
            launch(i, three);
        }

        pods.forEach(pod -> awaitVoters(pod, three, 3));
        assertThat(pods)
                .filteredOn(pod -> pod.printed().contains("cluster created"))
                .hasSize(1);
    }

    @Test
    @WholeRun
    void oneServerGrowsToThreeAndShrinksToOneWithItsJobs() throws IOException {
        Manifests one = CURRENT.render("server: {replicas: 1}");
        Manifests three = CURRENT.render("");
        for (int i = 0; i < 3; i++) {
            publishName(i);
        }
        PodProcess first = launch(0, one);
        awaitVoters(first, one, 1);
        asAdmin(first.url() + "/v1/jobs", "-d" + Api.shell("kept", "@manually", "true"));

        // The worst order of a rollout: the new servers find only each other.
        first.terminate();
        launch(1, three);
        PodProcess third = launch(2, three);
        eventually().until(() -> third.printed().contains("2 of the 3 expected"));
        launch(0, three);
        pods.forEach(pod -> awaitVoters(pod, three, 3));
        assertThat(asAdmin(third.url() + "/v1/jobs/kept").path("name").asText()).isEqualTo("kept");

        retire(2, three);
        retire(1, three);
        pods.forEach(PodProcess::terminate);
        awaitVoters(launch(0, one), one, 1);
        assertThat(asAdmin(first.url() + "/v1/jobs/kept").path("name").asText()).isEqualTo("kept");
    }

    /** Takes the steps that the chart's refusal names, and restarts the container as the kubelet does. */
    private void retire(int ordinal, Manifests manifests) throws IOException {
        List<String> steps = Pattern.compile("sh -c '([^']*)'")
                .matcher(Files.readString(CURRENT.folder().resolve("templates/scale-check.yaml")))
                .results()
                .map(step -> step.group(1))
                .toList();
        PodProcess pod = pods.get(ordinal);
        pod.exec(steps.get(0));
        pod.awaitEnd();
        launch(ordinal, manifests);
        eventually().until(() -> pod.printed().contains("is retired") && passes(pod, manifests, "livenessProbe"));
        assertThat(pods.get(0).exec(steps.get(1))).contains("dkron-server-0").doesNotContain("dkron-server-" + ordinal);
    }

    private PodProcess launch(int ordinal, Manifests manifests) {
        PodProcess pod = pods.get(ordinal);
        Map<String, String> variables = new HashMap<>(Map.of("DKRON_JAVA_OPTS", "-Djdk.net.hosts.file=" + hosts));
        for (JsonNode variable : manifests.container("server").path("env")) {
            JsonNode source = variable.path("valueFrom");
            variables.put(
                    variable.path("name").asText(),
                    source.isMissingNode()
                            ? variable.path("value").asText()
                            : source.has("fieldRef")
                                    ? pod.address()
                                    : SECRET.get(source.at("/secretKeyRef/key").asText()));
        }
        List<String> arguments = manifests.arguments("server").stream()
                .map(argument -> argument.replace("$(POD_IP)", pod.address()).replace("=/run/", "=" + folder + "/"))
                .toList();
        pod.launch(arguments, variables);
        return pod;
    }

    private void publishName(int ordinal) throws IOException {
        String name = "dkron-server-" + ordinal + ".dkron-peers.default.svc.cluster.local";
        Files.writeString(hosts, pods.get(ordinal).address() + " " + name + "\n", APPEND);
    }

    private Path createCertificate() throws IOException {
        Path tls = Files.createDirectory(folder.resolve("dkron-tls"));
        Command.run("sh", "-c", """
                cd "$0" && openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=dkron \
                    -addext subjectAltName=DNS:dkron.default.svc -keyout tls.key -out tls.crt
                """, tls.toString());
        Path clients = Files.createDirectory(folder.resolve("dkron-client-ca"));
        return Files.copy(tls.resolve("tls.crt"), clients.resolve("ca.crt"));
    }

    private static void awaitVoters(PodProcess pod, Manifests manifests, int count) {
        eventually().untilAsserted(() -> {
            assertThat(passes(pod, manifests, "readinessProbe")).isTrue();
            assertThat(asAdmin(pod.url() + "/v1/raft").findValuesAsText("voter"))
                    .hasSize(count)
                    .containsOnly("true");
        });
    }

    /** Like the kubelet, it calls the pod's address, shows no certificate, and verifies none. */
    private static boolean passes(PodProcess pod, Manifests manifests, String probe) {
        JsonNode get = manifests.container("server").path(probe).path("httpGet");
        String url = get.path("scheme").asText() + "://" + pod.address() + ":8080"
                + get.path("path").asText();
        return curl(List.of("-k", url)).ok();
    }

    /** Like Prometheus, it sends the pod's address as Host, and verifies the certificate against the server name. */
    private static String scrape(PodProcess pod, JsonNode endpoint, Path authority, String token) {
        String name = endpoint.at("/tlsConfig/serverName").asText() + ":8080";
        return curl(List.of(
                        endpoint.path("scheme").asText() + "://" + name
                                + endpoint.path("path").asText(),
                        "--resolve",
                        name + ":" + pod.address(),
                        "--cacert",
                        authority.toString(),
                        "-HHost: " + pod.address() + ":8080",
                        "-HAuthorization: " + endpoint.at("/authorization/type").asText() + " " + token))
                .output();
    }

    private static JsonNode asAdmin(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add(AS_ADMIN);
        Command.Outcome outcome = curl(all);
        assertThat(outcome.ok()).as(outcome.output()).isTrue();
        return Api.parse(outcome.output());
    }

    private static Command.Outcome curl(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of("curl", "-sS", "--fail-with-body", "--noproxy", "*"));
        command.addAll(arguments);
        return Command.attempt(command.toArray(String[]::new));
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofSeconds(1));
    }
}
