package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RunsTest {
    private static final Map<String, Object> FAILED_ON_A = Map.of("node_name", "a", "success", false);
    private static final Map<String, Object> SUCCEEDED_ON_B = Map.of("node_name", "b", "success", true);

    @Test
    void aFailureCountsUnlessItWasRetriedOnAnyNode() {
        Map<String, Object> moved = Map.of("node_name", "b", "first_node", "a", "success", true);

        assertThat(Runs.lastAttemptsSucceeded(List.of(FAILED_ON_A, SUCCEEDED_ON_B)))
                .isFalse();
        assertThat(Runs.lastAttemptsSucceeded(List.of(FAILED_ON_A, moved))).isTrue();
    }

    @Test
    void anExecutionThatAnotherNodeTookOverDoesNotCount() {
        Map<String, Object> refused = Map.of("node_name", "a", "replacement", "b", "success", false);

        assertThat(Runs.lastAttemptsSucceeded(List.of(refused, SUCCEEDED_ON_B))).isTrue();
    }

    @Test
    void aGroupThatWasCancelledOnOneNodeIsNoSuccess() {
        Map<String, Object> cancelled = Map.of("node_name", "a", "state", "cancelled", "success", false);

        assertThat(Runs.lastAttemptsSucceeded(List.of(cancelled, SUCCEEDED_ON_B)))
                .isFalse();
    }

    @Test
    void theServerDecidesWhetherAWholeGroupSucceeded() {
        assertThat(Runs.succeeded(List.of(Map.of("node_name", "a", "success", true, "run_status", "partially_failed"))))
                .isFalse();
    }
}
