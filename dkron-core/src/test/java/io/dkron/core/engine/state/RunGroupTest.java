package io.dkron.core.engine.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.dkron.core.engine.Bench;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.time.Nanos;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunGroupTest {
    private static final long NUMBER = Nanos.of(Bench.START);

    private final RunGroup group = new RunGroup(NUMBER);

    /** Puts an attempt that was recorded {@code second} seconds after the group, and ended a second later if it has. */
    private void put(String node, int attempt, int second, ExecutionState state) {
        Instant at = Bench.START.plusSeconds(second);
        group.put(new Execution(
                new ExecutionId(Nanos.of(at), node),
                new JobName("a"),
                new RunKey("uid", "due:1", node, attempt),
                NUMBER,
                attempt == 1 ? Trigger.SCHEDULE : Trigger.RETRY,
                Optional.empty(),
                Optional.empty(),
                state,
                at,
                state.ended() ? Optional.of(at.plusSeconds(1)) : Optional.empty(),
                "j1",
                false,
                OutputTail.EMPTY));
    }

    @Test
    void itRunsWhileOneOfItRunsOrWaits() {
        put("n1", 1, 0, ExecutionState.SUCCESS);
        put("n2", 1, 0, ExecutionState.RUNNING);
        assertThat(group.status()).isEqualTo(JobStatus.RUNNING);
        assertThat(group.took()).isEqualTo(Duration.ZERO);
        put("n2", 1, 0, ExecutionState.FAILED);
        put("n2", 2, 5, ExecutionState.WAITING);
        assertThat(group.ended()).isFalse();
        assertThat(group.status()).isEqualTo(JobStatus.RUNNING);
    }

    @Test
    void theHighestAttemptOfANodeCounts() {
        put("n1", 1, 0, ExecutionState.FAILED);
        put("n1", 2, 5, ExecutionState.SUCCESS);
        assertThat(group.status()).isEqualTo(JobStatus.SUCCESS);
        put("n1", 3, 7, ExecutionState.FAILED);
        assertThat(group.status()).isEqualTo(JobStatus.FAILED);
        assertThat(group.took()).isEqualTo(Duration.ofSeconds(8));
    }

    @Test
    void someGoodAndSomeBadNodesArePartiallyFailed() {
        put("n1", 1, 0, ExecutionState.SUCCESS);
        put("n2", 1, 0, ExecutionState.FAILED);
        put("n2", 2, 5, ExecutionState.FAILED);
        assertThat(group.status()).isEqualTo(JobStatus.PARTIALLY_FAILED);
    }

    @Test
    void allBadAndLostOnesHaveFailed() {
        put("n1", 1, 0, ExecutionState.LOST);
        assertThat(group.status()).isEqualTo(JobStatus.FAILED);
        put("n2", 1, 0, ExecutionState.FAILED);
        assertThat(group.status()).isEqualTo(JobStatus.FAILED);
        put("n3", 1, 0, ExecutionState.SUCCESS);
        assertThat(group.status()).isEqualTo(JobStatus.PARTIALLY_FAILED);
    }

    @Test
    void aCancelledExecutionPreventsASuccessButHidesNoFailure() {
        put("n1", 1, 0, ExecutionState.CANCELLED);
        assertThat(group.status()).isEqualTo(JobStatus.CANCELLED);
        put("n2", 1, 0, ExecutionState.SUCCESS);
        assertThat(group.status()).isEqualTo(JobStatus.CANCELLED);
        assertThat(group.cancelled()).isTrue();
        put("n2", 2, 5, ExecutionState.FAILED);
        assertThat(group.status()).isEqualTo(JobStatus.FAILED);
    }

    @ParameterizedTest
    @CsvSource({
        "WAITING, WAITING RUNNING SUCCESS FAILED CANCELLED",
        "RUNNING, WAITING RUNNING SUCCESS FAILED CANCELLED LOST",
        "LOST, RUNNING LOST SUCCESS FAILED CANCELLED",
        "SUCCESS, SUCCESS",
        "FAILED, FAILED",
        "CANCELLED, CANCELLED"
    })
    void p19OnlyAllowedChangesOfStateAreTaken(ExecutionState from, String allowed) {
        for (ExecutionState to : ExecutionState.values()) {
            String node = "to-" + to;
            put(node, 1, 0, from);
            boolean taken = List.of(allowed.split(" ")).contains(to.name());
            if (taken) {
                put(node, 1, 0, to);
            } else {
                assertThatIllegalStateException()
                        .isThrownBy(() -> put(node, 1, 0, to))
                        .withMessageEndingWith("cannot change from " + from.text() + " to " + to.text());
            }
            assertThat(group.find(new ExecutionId(NUMBER, node)).map(Execution::state))
                    .contains(taken ? to : from);
        }
    }
}
