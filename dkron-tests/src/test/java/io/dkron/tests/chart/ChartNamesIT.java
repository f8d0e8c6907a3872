package io.dkron.tests.chart;

import static io.dkron.tests.chart.Chart.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The names and namespaces of the chart's objects. */
class ChartNamesIT {
    private static final String ALL_OBJECTS = """
            server: {serviceAccount: {create: true}}
            agent: {kind: StatefulSet, serviceAccount: {create: true}}
            ingress: {enabled: true, host: dkron.example.com, tlsSecret: public}
            serviceMonitor: {enabled: true, tokenSecret: {name: metrics}}
            kubernetes: {namespaces: [batch]}
            """;

    @Test
    void everyObjectNamesItsNamespace() {
        List<JsonNode> objects =
                CURRENT.as("dkron", "tools").render(ALL_OBJECTS).all();

        assertThat(objects)
                .isNotEmpty()
                .allSatisfy(
                        object -> assertThat(object.at("/metadata/namespace").asText())
                                .as("%s %s", object.path("kind"), object.at("/metadata/name"))
                                .isEqualTo(object.path("kind").asText().startsWith("Role") ? "batch" : "tools"));
    }

    @Test
    void namesThatLookLikeOtherTypesStayStrings() {
        List<JsonNode> objects = CURRENT.as("true", "2024").render(ALL_OBJECTS).all();

        for (String field : List.of("name", "namespace", "app.kubernetes.io/instance")) {
            assertThat(objects)
                    .flatMap(object -> object.findValues(field))
                    .isNotEmpty()
                    .allMatch(JsonNode::isTextual);
        }
    }

    @Test
    void aReleaseNameThatNoServiceCanHaveIsRefused() {
        assertThat(CURRENT.as("dkron.v2", "default").refusal("")).contains("must not contain a dot");
    }

    @ParameterizedTest
    @ValueSource(ints = {46, 47, 53})
    void longReleaseNamesStayWithinTheLimitsOfKubernetes(int length) {
        String release = "r".repeat(length);
        Manifests manifests = CURRENT.as(release, "tools").render(ALL_OBJECTS);

        assertThat(manifests.ofKind("Service")).map(ChartNamesIT::name).allMatch(name -> name.length() <= 63);
        assertThat(manifests.ofKind("StatefulSet")).hasSize(2).allSatisfy(set -> {
            assertThat(name(set) + "-0123456789")
                    .as("the label controller-revision-hash")
                    .hasSizeLessThanOrEqualTo(63);
            assertThat(manifests.ofKind("Service"))
                    .map(ChartNamesIT::name)
                    .contains(set.at("/spec/serviceName").asText());
        });
        String firstServer = name(manifests.workload("server")) + "-0." + release + "-peers.tools.svc.cluster.local";
        for (String role : List.of("server", "agent", "kubernetes")) {
            assertThat(manifests.arguments(role)).contains("--retry-join=" + firstServer);
        }
    }

    /** A StatefulSet with another name would start with empty volumes. */
    @ParameterizedTest
    @CsvSource({"45, server, StatefulSet", "46, agent, StatefulSet", "53, agent, Deployment", "53, agent, DaemonSet"})
    void namesThatFitAreNotShortened(int length, String role, String agentKind) {
        String release = "r".repeat(length);
        Manifests manifests = CURRENT.as(release, "default").render("agent: {kind: " + agentKind + "}");

        assertThat(name(manifests.workload(role))).isEqualTo(release + "-" + role);
    }

    /** The names are pinned, since the volumes of installed releases are named after them. */
    @ParameterizedTest
    @CsvSource({"a, 60248a74", "b, 21c730be"})
    void longNamesThatDifferOnlyAtTheEndDoNotCollide(String end, String hash) {
        Manifests manifests = CURRENT.as("r".repeat(52) + end, "default").render(ALL_OBJECTS);

        assertThat(name(manifests.workload("server"))).isEqualTo("r".repeat(36) + "-" + hash + "-server");
        assertThat(name(manifests.workload("agent"))).isEqualTo("r".repeat(37) + "-" + hash + "-agent");
    }

    @ParameterizedTest
    @CsvSource({"123456789, true", "1234567890, false"})
    void anInstalledStatefulSetKeepsALongNameIfItsRevisionFits(String hash, boolean kept, @TempDir Path folder)
            throws IOException {
        String release = "r".repeat(46);
        String installed = "StatefulSet: {status: {currentRevision: %s-server-%s}}".formatted(release, hash);

        Manifests manifests =
                CURRENT.withFakeLookups(folder).as(release, "default").render(installed);

        assertThat(name(manifests.workload("server")).equals(release + "-server"))
                .isEqualTo(kept);
    }

    private static String name(JsonNode object) {
        return object.at("/metadata/name").asText();
    }
}
