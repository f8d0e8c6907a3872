package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.secret.Secret;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ContainerJobsTest {
    private final Bench bench = Bench.led();
    private final Member plain = bench.member("plain").withExecutors(Set.of("shell"));
    private final Member plugin = bench.member("plugin").withExecutors(Set.of("shell", "docker"));
    private final Member builtIn =
            bench.member("built-in", Map.of(Member.CONTAINERS_TAG, "true")).withExecutors(Set.of("shell", "docker"));

    private Outcome save(String login) {
        JobDefinition job = Bench.manual("a")
                .executor("docker")
                .executorConfig(Map.of("image", "app", "registry_secret", login))
                .build();
        Request request = bench.request();
        bench.step(new Event.Save(bench.now, request, job, List.of(), Condition.NONE, false, false));
        return bench.answer(request);
    }

    @Test
    void aJobGoesOnlyToNodesWithTheExecutorOrAPluginOfItsName() {
        bench.members(plain);
        save("");
        assertThat(bench.run("a")).isInstanceOf(Outcome.NoTarget.class);

        bench.members(plain, plugin, builtIn);
        bench.run("a");
        assertThat(bench.executions("a")).extracting(Execution::node).containsExactlyInAnyOrder("plugin", "built-in");
    }

    @Test
    void theContainerOfARunIsStoredWithItsResult() {
        bench.members(builtIn);
        save("");
        bench.run("a");
        Execution run = bench.executions("a").get(0);
        RunDetails details = RunDetails.NONE.with(RunDetails.CONTAINER_ID, "c1");
        RunReport report = new RunReport(
                run.id(),
                run.key(),
                run.job(),
                ExecutionState.SUCCESS,
                bench.now,
                bench.now,
                "",
                OutputTail.EMPTY,
                "",
                Termination.NONE,
                ResultValues.NONE,
                details);

        bench.step(new Event.Reported(bench.now, run.node(), List.of(report)));

        assertThat(bench.executions("a")).extracting(Execution::details).containsExactly(details);
    }

    @Test
    void aSecretMustExistOnlyOnceAMemberRunsContainers() {
        bench.members(plugin);
        assertThat(save("the plug-in's own")).isInstanceOf(Outcome.Saved.class);

        bench.members(plugin, builtIn);
        assertThat(save("absent")).isInstanceOf(Outcome.Invalid.class);
    }

    @Test
    void theScopeOfASecretHoldsInAnyCase() {
        bench.members(plugin);
        Secret secret = new Secret("hub", "c2VhbGVk", "k1", List.of("other-*"), Bench.START, "anna");
        bench.step(
                EngineSamples.changeSecret(bench.now, bench.request(), "hub", Optional.of(secret), Optional.empty()));

        assertThat(save("hub")).isInstanceOf(Outcome.Invalid.class);
    }
}
