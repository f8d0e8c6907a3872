package io.dkron.tests.chart;

import static io.dkron.tests.chart.Chart.CURRENT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.Distribution;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the chart renders from values, and which values it refuses. */
class ChartRenderingIT {
    private static final String ALL_PARTS = """
            server: {tls: {secret: api, clientCaSecret: clients, clientGrants: [ops=admin, ci=run]}}
            ingress: {enabled: true, host: dkron.example.com, tlsSecret: public}
            service: {type: LoadBalancer}
            serviceMonitor: {enabled: true, tokenSecret: {name: metrics}}
            kubernetes:
              namespaces: [batch, "billing:team=billing", "billing:bill-*"]
              templates: ["billing/report-*:team=billing"]
            """;

    @Test
    void thePlainManifestIsWhatTheChartRenders() throws IOException {
        String manifest = Files.readString(Distribution.root().resolve("contrib/kubernetes/dkron.yaml"));

        assertThat(new Manifests(manifest).all())
                .as("run: helm template dkron contrib/helm/dkron -n default > contrib/kubernetes/dkron.yaml")
                .isEqualTo(CURRENT.render("").all());
    }

    /** With {@code --reuse-values}, the values of the installed release replace the new chart's defaults. */
    @ParameterizedTest
    @ValueSource(strings = {"3dd3552a", "eef5b50a", "2afd0e0e"})
    void releasedValuesRenderTheSameWithoutTheNewDefaults(String release, @TempDir Path folder) throws IOException {
        Chart reused = CURRENT.copyTo(folder);
        try (InputStream values = getClass().getResourceAsStream("/chart/values-" + release + ".yaml")) {
            // An upgrade names the new image.
            Path file = reused.folder().resolve("values.yaml");
            String image = Files.readAllLines(file).stream()
                    .filter(line -> line.startsWith("image: "))
                    .findFirst()
                    .orElseThrow();
            Files.writeString(file, new String(values.readAllBytes(), UTF_8).replaceFirst("(?m)^image: .*", image));
        }

        assertThat(reused.render("")).isEqualTo(CURRENT.render(""));
        assertThat(reused.render(ALL_PARTS)).isEqualTo(CURRENT.render(ALL_PARTS));
    }

    @Test
    void quotedValuesAndThoseOfAParentChartAreAccepted() {
        Manifests manifests =
                CURRENT.render("{global: {a: b}, enabled: true, server: {replicas: '5', runJobs: 'false'}}");

        assertThat(manifests.arguments("server")).contains("--bootstrap-expect=5", "--run-jobs=false");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            server: {replica: 3}                                  | replica
            server: {replicas: -1}                                | replicas
            server: {livenessProbe: {periodSeconds: 0}}           | periodSeconds
            server: {tls: {clientCaSecret: clients}}              | needs HTTPS
            server: {tls: {secret: a, clientCaSecret: clients}}   | needs server.tls.clientGrants
            agent: {kind: Job}                                    | kind
            agent: {envFrom: [settings]}                          | envFrom
            service: {type: ExternalName}                         | type
            service: {type: NodePort}                             | --set service.allowPlainHttp=true
            ingress: {enabled: true}                              | ingress.host is required
            ingress: {enabled: true, host: a.example.com}         | in clear text
            serviceMonitor: {enabled: true}                       | dkron token add
            kubernetes: {namespaces: ["default:team=a"]}          | would expose the cluster key
            kubernetes: {namespaces: ["batch:a,default"]}         | does not match pattern
            kubernetes: {namespaces: [batch], templates: [batch]} | does not match pattern
            kubernetes: {namespaces: [batch], templates: [b/c]}   | whose namespace is not listed
            {kubernetes: {namespaces: [b]}, agent: {serviceAccount: {name: dkron-kubernetes}}} | Choose another name
            """)
    void wrongValuesAreRefused(String values, String error) {
        assertThat(CURRENT.refusal(values)).contains(error);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tls: {secret: api}",
                "args: [--http-cert-file=/a.pem]",
                "env: [{name: DKRON_HTTP_CERT_FILE, value: /a.pem}]",
                "readinessProbe: {httpGet: {scheme: HTTPS}}"
            })
    void onlyTheProbesOfServersUseHttps(String values) {
        Manifests manifests = CURRENT.render("server: {" + values + "}");

        assertThat(manifests.container("server").findValuesAsText("scheme"))
                .hasSize(3)
                .containsOnly("HTTPS");
        assertThat(manifests.container("agent").findValuesAsText("scheme")).containsOnly("HTTP");
    }

    @Test
    void probesCanBeChangedReplacedAndRemoved() {
        JsonNode container = CURRENT.render("""
                agent:
                  startupProbe: {failureThreshold: 900}
                  readinessProbe: {tcpSocket: {port: http}}
                  livenessProbe: {enabled: false}
                """).container("agent");

        assertThat(container.at("/startupProbe/failureThreshold").asInt()).isEqualTo(900);
        assertThat(container.at("/startupProbe/httpGet/path").asText()).isEqualTo("/health/live");
        assertThat(container.path("readinessProbe").toString())
                .contains("tcpSocket")
                .doesNotContain("httpGet");
        assertThat(container.has("livenessProbe")).isFalse();
    }

    @Test
    void openShiftChoosesTheIds() {
        Manifests manifests = CURRENT.render(
                "{openShift: true, containerSecurityContext: {runAsUser: 5, readOnlyRootFilesystem: false}}");

        assertThat(manifests.text())
                .doesNotContain("fsGroup:", "runAsUser", "readOnlyRootFilesystem: true")
                .contains("runAsNonRoot: true", "allowPrivilegeEscalation: false");
    }

    @Test
    void affinityAppliesToItsRole() {
        Manifests manifests = CURRENT.render("agent: {affinity: {podAntiAffinity: {}}}");

        assertThat(manifests.pod("agent").path("affinity").has("podAntiAffinity"))
                .isTrue();
        assertThat(manifests.pod("server").has("affinity")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"server", "agent", "kubernetes"})
    void thePriorityClassAndEnvFromApplyToTheirRole(String role) {
        String values = role + ": {priorityClassName: high, envFrom: [{secretRef: {name: settings}}]";
        Manifests manifests = CURRENT.render(values + (role.equals("kubernetes") ? ", namespaces: [batch]}" : "}"));

        assertThat(manifests.pod(role).path("priorityClassName").asText()).isEqualTo("high");
        assertThat(manifests.container(role).at("/envFrom/0/secretRef/name").asText())
                .isEqualTo("settings");
        assertThat(manifests.text()).containsOnlyOnce("priorityClassName").containsOnlyOnce("envFrom");
    }

    @Test
    void onlyTheServiceOfTheApiGetsTheTypeAndAnnotations() {
        Manifests manifests = CURRENT.render(
                "{service: {type: LoadBalancer, allowPlainHttp: true, annotations: {internal: true}}, agent: {kind: StatefulSet}}");

        assertThat(manifests.ofKind("Service"))
                .filteredOn(service -> service.path("spec").has("type"))
                .singleElement()
                .satisfies(service -> {
                    assertThat(service.at("/metadata/name").asText()).isEqualTo("dkron");
                    assertThat(service.at("/metadata/annotations/internal").textValue())
                            .isEqualTo("true");
                    assertThat(service.at("/spec/type").asText()).isEqualTo("LoadBalancer");
                });
    }

    @Test
    void aListThatAnAgentWouldRefuseIsRefused() {
        String namespaces = "kubernetes: {namespaces: [b, 'b:%s']}";
        String templates = "kubernetes: {namespaces: [b], templates: [b/a, 'b/a:%s']}";

        CURRENT.render(namespaces.formatted("x".repeat(3_996)));
        assertThat(CURRENT.refusal(namespaces.formatted("x".repeat(3_997))))
                .contains("kubernetes.namespaces has 4001 characters");
        assertThat(CURRENT.refusal(templates.formatted("x".repeat(3_993))))
                .contains("kubernetes.templates has 4001 characters");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            agent: {disruptionBudget: {maxUnavailable: 25%}} | 25% 1
            agent: {disruptionBudget: {maxUnavailable: 0}}   | 0 1
            agent: {disruptionBudget: {enabled: false}}      | 1
            agent: {kind: DaemonSet}                         | 1
            agent: {kind: StatefulSet}                       | 1 1
            kubernetes: {namespaces: [batch]}                | 1 1 1
            """)
    void agentsHaveADisruptionBudgetBesideThatOfTheServers(String values, String budgets) {
        assertThat(CURRENT.render(values).ofKind("PodDisruptionBudget"))
                .map(budget -> budget.at("/spec/maxUnavailable").asText())
                .containsExactlyInAnyOrder(budgets.split(" "));
    }

    @Test
    void theServiceMonitorSelectsOnlyTheServiceOfTheApi() {
        Manifests manifests = CURRENT.render(ALL_PARTS);
        JsonNode selector = manifests.ofKind("ServiceMonitor").get(0).at("/spec/selector/matchLabels");

        assertThat(manifests.ofKind("Service"))
                .filteredOn(service -> service.at("/metadata/labels").equals(selector))
                .map(service -> service.at("/spec/ports/0/name").asText())
                .containsExactly("http");
    }

    @Test
    void onlyTheAgentsOfTheExecutorGetATokenAndOneRoleForEachNamespace() {
        Manifests manifests = CURRENT.render(ALL_PARTS);

        assertThat(manifests.arguments("kubernetes"))
                .endsWith(
                        "--kubernetes-only",
                        "--kubernetes-namespaces=batch",
                        "--kubernetes-namespaces=billing:team=billing",
                        "--kubernetes-namespaces=billing:bill-*",
                        "--kubernetes-templates=billing/report-*:team=billing");
        assertThat(List.of("server", "agent", "kubernetes"))
                .filteredOn(role ->
                        manifests.pod(role).path("automountServiceAccountToken").asBoolean())
                .containsExactly("kubernetes");
        assertThat(manifests.ofKind("RoleBinding"))
                .map(binding -> binding.at("/subjects/0/name").asText())
                .containsExactly("dkron-kubernetes", "dkron-kubernetes");
        assertThat(manifests.ofKind("Role"))
                .hasSize(2)
                .filteredOn(role -> role.toString().contains("podtemplates"))
                .map(role -> role.at("/metadata/namespace").asText())
                .containsExactly("billing");
    }
}
