package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobName;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunContextTest {
    private final RunBench runs = new RunBench();
    private final ChainBench chains = runs.chains;
    private final Bench bench = runs.bench;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 0 2 * * MON-FRI | UTC           | 2026-02-23T02:00:00Z | 2026-02-20T02:00:00Z
            0 0 2 * * MON-FRI | UTC           | 2026-02-20T02:00:00Z | 2026-02-19T02:00:00Z
            0 0 2 * * *       | UTC           | 2026-02-20T12:00:00Z | 2026-02-20T02:00:00Z
            0 0 4 * * *       | Europe/Berlin | 2025-03-30T02:00:00Z | 2025-03-29T03:00:00Z
            * * 9 1 * *       | UTC           | 2026-02-01T09:00:00Z | 2026-01-01T09:59:59Z
            0 0 0 29 2 *      | UTC           | 2024-02-29T00:00:00Z | 2020-02-29T00:00:00Z
            @manually         | UTC           | 2026-02-20T02:00:00Z |
            """)
    void aRunLearnsTheScheduledInstantBeforeItsOwn(
            String schedule, String zone, java.time.Instant at, String previous) {
        runs.save("job", "'schedule':'" + schedule + "','timezone':'" + zone + "'");

        chains.run("job", RunInput.NONE.withAt(at));

        Map<String, String> variables = chains.order("job").variables().environment();
        assertThat(variables.get("DKRON_PREVIOUS_SCHEDULED_AT")).isEqualTo(previous);
        assertThat(variables).doesNotContainKey("DKRON_CHAIN_RUN");
    }

    @Test
    void theFirstRunOfAnIntervalHasNoInstantBeforeIt() {
        runs.save("job", "'schedule':'@every 1h'");
        bench.pass(Duration.ofHours(1));
        bench.pass(Duration.ofHours(1));

        assertThat(bench.orders)
                .extracting(order -> order.variables().run().get("DKRON_PREVIOUS_SCHEDULED_AT"))
                .containsExactly(null, Bench.START.plus(Duration.ofHours(1)).toString());
    }

    @Test
    void noEditAndNoResultChangesWhatARunOrItsRetryLearns() {
        runs.save("a", daily(2));
        runs.save("slow", "'parent_job':'a'");
        runs.save("b", "'needs':[{'job':'a'},{'job':'slow'}],'join':'any','retries':1");
        bench.pass(Duration.between(bench.now, march(2, 2)));
        runs.save("a", "'schedule':'0 0 1 1 1 *'");
        chains.succeed("a", Map.of("DKRON_PARENT_A", "failed", "DKRON_CHAIN_RUN", "other"));
        chains.fail("b", 1);
        chains.succeed("slow");
        runs.restart();
        bench.passInSeconds(10);

        assertThat(chains.order("b").variables().environment())
                .containsEntry("DKRON_ATTEMPT", "2")
                .containsEntry("DKRON_CHAIN_RUN", chains.newest().id())
                .containsEntry("DKRON_PREVIOUS_SCHEDULED_AT", "2026-03-01T02:00:00Z")
                .containsEntry("DKRON_PARENT_A", "success")
                .containsEntry("DKRON_PARENT_SLOW", "pending");
    }

    @Test
    void aWorkerGetsTheSame() {
        runs.save("a", daily(2));
        runs.worker.register("1", "{'name':'load'}");
        bench.save(bench.job("shop-load").definition().with().parent(new JobName("a")));
        chains.run("a", RunInput.NONE.withAt(march(1, 2)));
        chains.succeed("a");

        String offer = runs.worker.offers(runs.worker.poll(1)).get(0);

        assertThat(runs.worker.claim("token", offer).get(0))
                .containsEntry("chain_run", chains.newest().id())
                .containsEntry("previous_scheduled_at", "2026-02-28T02:00:00Z")
                .containsEntry("parent_states", Map.of("a", "success"));
    }

    @Test
    void aRequestGetsNoMoreHeadersForParentsThanServersAccept() {
        String name = "p".repeat(1_000);
        runs.save(name);
        runs.save("short", "'parent_job':'" + name + "'");
        runs.save("call", "'parent_job':'" + name + "','executor':'http'");
        runs.save("next", "'parent_job':'short','executor':'http'");

        chains.runToSuccess(name, Map.of());
        chains.succeed("short");

        assertThat(chains.order("call").variables().headers().keySet())
                .noneMatch(header -> header.startsWith("Dkron-Parent-"));
        assertThat(chains.order("next").variables().headers()).containsEntry("Dkron-Parent-Short", "success");
    }
}
