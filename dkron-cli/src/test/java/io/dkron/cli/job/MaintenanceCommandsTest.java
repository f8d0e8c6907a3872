package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code dkron node cordon}, {@code dkron suspend} and {@code dkron resume}. */
class MaintenanceCommandsTest extends CommandTest {
    private static final String SUSPENSIONS = """
            [{"id":"s1","jobs":"*","reason":"move"},{"id":"s2","jobs":"bad","reason":"look"},
             {"id":"job:bad","jobs":"bad","reason":"failed"}]
            """;

    private static String running(int count) {
        return "[{'node':'a0','running':0},{'node':'a1','running':" + count + "}]";
    }

    @Test
    void cordonWaitsUntilTheNodeIsIdle() {
        answers("{'until':'2026-01-02T05:04:05Z'}", running(2), running(2), running(1), running(0), "[]");

        assertThat(dkron("node", "cordon", "a1", "--for", "2h", "--wait")
                        .ends(0)
                        .out()
                        .lines())
                .containsExactly(
                        "a1 cordoned until 2026-01-02 06:04:05 CET",
                        "waiting for 2 executions",
                        "waiting for 1 execution",
                        "a1 is idle");
        assertThat(server.writes()).containsExactly("POST /v1/members/a1/cordon");
    }

    @Test
    void waitingFailsIfTheCordonEndsOrTheNodeHasFailed() {
        answers("{}", running(1), "[]");
        assertThat(dkron("node", "cordon", "a1", "--wait").ends(1).err()).contains("ended before the node was idle");

        answers("{}", running(0), "[{'Name':'a1','statusText':'failed'}]");
        assertThat(dkron("node", "cordon", "a1", "--wait").ends(1).err()).contains("out of reach");
    }

    @Test
    void resumeEndsEverySuspensionOfThatScopeAndNamesTheOthers() {
        answers(SUSPENSIONS, "{}", "{}");

        Result result = dkron("resume", "bad").ends(0);

        assertThat(server.writes()).hasSize(2).noneMatch(write -> write.endsWith("s1"));
        assertThat(result.err().lines()).containsExactly("still suspended: all jobs (move); id s1");
    }

    @Test
    void resumeFailsForAScopeThatWasNotSuspended() {
        answers(SUSPENSIONS);

        assertThat(dkron("resume", "billing-*").ends(1).err()).contains("no suspension of billing-*");
        assertThat(server.writes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "suspend",
                "suspend a --all",
                "suspend a --for soon",
                "suspend a --until tomorrow",
                "suspend a --for 1h --until 2040-01-01T00:00:00Z",
                "resume",
                "node cordon",
                "node cordon a1 --wait-timeout 0s"
            })
    void aWrongCommandLineSendsNothing(String line) {
        dkron(line.split(" ")).ends(2);

        assertThat(server.asked()).isEmpty();
    }
}
