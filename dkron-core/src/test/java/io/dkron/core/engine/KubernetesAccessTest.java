package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.KubernetesPolicy;
import io.dkron.core.cluster.Member;
import io.dkron.core.job.JobDefinition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KubernetesAccessTest {
    private final Bench bench = Bench.led();
    private final Member plain = bench.member("plain").withExecutors(Set.of("shell"));
    private final Member agent = bench.member(
                    "agent",
                    Map.of(
                            Member.KUBERNETES_TAG,
                            "true",
                            Member.KUBERNETES_ONLY_TAG,
                            "true",
                            KubernetesPolicy.NAMESPACES_TAG,
                            "billing:billing-*,batch",
                            KubernetesPolicy.TEMPLATES_TAG,
                            "batch/open-*,batch/db:billing-*"))
            .withExecutors(Set.of("kubernetes"));

    private Outcome save(String grant, String name, String namespace, String template) {
        JobDefinition job = Bench.manual(name)
                .executor("kubernetes")
                .metadata(Map.of("team", "shop"))
                .executorConfig(Map.of("namespace", namespace, "template", template))
                .build();
        Request request =
                bench.request().by(new Caller("anna", List.of(Grant.parse(grant).orElseThrow())));
        bench.step(new Event.Save(bench.now, request, job, List.of(), Condition.NONE, false, false));
        return bench.answer(request);
    }

    @ParameterizedTest
    @CsvSource({
        "edit@dkron_server=any:billing-*,billing-a,billing,''",
        "edit@dkron_server=any:billing-eu-*,billing-eu-a,'',db",
        "edit@dkron_server=any:team=shop,a,'',open-1",
        "edit@dkron_server=any:team=shop,a,'',''",
        "edit,billing-a,billing,''"
    })
    void anAllowedJobRuns(String grant, String name, String namespace, String template) {
        bench.members(plain, agent);

        assertThat(save(grant, name, namespace, template)).isInstanceOf(Outcome.Saved.class);
        bench.run(name);

        assertThat(bench.orders).extracting(order -> order.key().node()).containsExactly("agent");
    }

    @ParameterizedTest
    @CsvSource({
        "billing-a,billing,'',namespace billing is not available to anna",
        "billing-a,' billing ','',is not available",
        "billing-a,'',db,template batch/db is not available",
        "a,billing,'',is not allowed",
        "a,kube-system,'',is not allowed",
        "a,batch,other,is not allowed",
        "a,*,'',is not allowed"
    })
    void aLimitedEditorCannotGetInByTheJobsName(String name, String namespace, String template, String message) {
        bench.members(plain, agent);

        assertThat(save("edit@dkron_server=any:team=shop", name, namespace, template))
                .isInstanceOfSatisfying(
                        Outcome.Invalid.class,
                        invalid ->
                                assertThat(invalid.problems().get(0).message()).contains(message));
    }

    @Test
    void norBySavingWhileTheAgentsAreGone() {
        bench.members(plain);
        assertThat(save("edit@dkron_server=any:team=shop", "billing-a", "billing", ""))
                .isInstanceOf(Outcome.Invalid.class);
        assertThat(KubernetesPolicy.of(agent).namespaceOf(Map.of())).contains("batch");
    }

    @Test
    void aJobForAPluginOfThatNameIsNotChecked() {
        bench.members(plain.withExecutors(Set.of("kubernetes")));
        assertThat(save("edit@dkron_server=any:team=shop", "a", "any", "")).isInstanceOf(Outcome.Saved.class);
    }

    @Test
    void aJobOutsideTheScopeDoesNotRunWhoeverSavedIt() {
        bench.members(plain, agent);
        save("admin", "a", "billing", "");

        assertThat(bench.run("a")).isInstanceOf(Outcome.NoTarget.class);
        assertThat(bench.orders).isEmpty();
    }

    @Test
    void aNodeWithKubernetesOnlyGetsNoCommand() {
        JobDefinition command = Bench.manual("a").executor("shell").build();

        assertThat(new NodeFilter("", Map.of()).check(agent, command)).contains(Exclusion.NO_EXECUTOR);
    }
}
