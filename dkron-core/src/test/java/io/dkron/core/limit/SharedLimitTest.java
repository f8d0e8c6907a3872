package io.dkron.core.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SharedLimitTest {
    private final SharedLimit limit = new SharedLimit("things", 1_000, SharedLimit.Unit.COUNT);
    private final LimitUsage usage = new LimitUsage();

    private long fill(String holder) {
        while (limit.admits(usage, holder, 1)) {
            usage.add(holder, 1);
        }
        return usage.of(holder);
    }

    @Test
    void p37OneHolderGetsTheLimitAndFiftyGreedyOnesLeaveRoomForANewcomer() {
        assertThat(fill("first")).isEqualTo(1_000);
        IntStream.range(0, 5_000).forEach(i -> usage.add("h" + i % 50, limit.admits(usage, "h" + i % 50, 1) ? 1 : 0));
        assertThat(fill("newcomer")).isGreaterThan(1);
    }

    @Test
    void theReserveEndsToo() {
        IntStream.range(0, 1_000).forEach(i -> fill("h" + i));
        assertThat(usage.total()).isEqualTo(1_250);
    }

    @Test
    void aRefusalNamesOtherHoldersOnlyToThoseWhoSeeAllJobs() {
        fill("billing");
        fill("shop");
        assertThat(limit.refusal(usage, "shop", 1, Caller.SYSTEM))
                .contains("The limit for things is 1000, and this needs 1 more. In use: 1000 by billing, 27 by shop.");
        assertThat(limit.refusal(usage, "shop", 1, Caller.NOBODY).orElseThrow())
                .endsWith("In use: 27 by shop, 1000 by others.");
    }
}
