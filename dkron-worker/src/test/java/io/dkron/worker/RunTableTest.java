package io.dkron.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.client.JsonMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The slots that a report keeps for its refill. */
class RunTableTest {
    private final RunTable table = new RunTable(2, Map.of());

    private static JsonMap run(String id) {
        return JsonMap.of(Map.of("id", id, "method", "m"));
    }

    @Test
    void offersAndARefillTogetherStayWithinTheSlots() throws InterruptedException {
        assertThat(table.reserve(1)).isEqualTo(1);
        table.offer(List.of(run("1"), run("2")));

        assertThat(table.nextClaim().ids()).containsExactly("1");
    }

    @Test
    void aRepeatedReportAsksForAsManyEvenDuringShutdown() {
        table.reserve(2);
        table.drain();

        assertThat(table.reserve(1)).isEqualTo(2);
        table.settleRefill();
        assertThat(table.reserve(1)).isZero();
    }

    @Test
    void aCancellationThatOvertakesTheGrantStopsTheRun() {
        table.reserve(1);
        table.cancel("1");
        table.cancel("another");
        ActiveRun run = new ActiveRun("app", run("1"));

        assertThat(table.acceptRefill(run)).isTrue();
        table.settleRefill();

        assertThat(run.hasEnded()).isTrue();
        assertThat(table.acceptRefill(new ActiveRun("app", run("1")))).isFalse();
        assertThat(table.pollFields()).containsEntry("cancelling", List.of("1"));
    }
}
