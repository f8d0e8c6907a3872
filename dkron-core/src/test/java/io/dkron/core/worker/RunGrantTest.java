package io.dkron.core.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.JobName;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RunGrantTest {
    private static final List<JobName> PARENTS = List.of(new JobName("shop-find"));

    @Test
    void aWorkerGetsTheContextThatAProcessWould() {
        Map<String, String> variables = Map.of(
                "DKRON_CHAIN_RUN", "17",
                "DKRON_PREVIOUS_SCHEDULED_AT", "2026-03-01T02:00:00Z",
                "DKRON_PARENT_SHOP_FIND", "tolerated");

        assertThat(RunGrant.context(variables, PARENTS))
                .isEqualTo(Map.of(
                        "chain_run", "17",
                        "previous_scheduled_at", "2026-03-01T02:00:00Z",
                        "parent_states", Map.of("shop-find", "tolerated")));
        assertThat(RunGrant.context(Map.of(), PARENTS)).isEmpty();
    }
}
