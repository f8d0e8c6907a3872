package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import org.junit.jupiter.api.Test;

/** Servers on different machines get different heaps, and each must be able to take over all jobs. */
class SmallestServerTest {
    private final Bench bench = Bench.led();
    private final Member leader = bench.member("node1");
    private final Member small = bench.member("small").withJobsHeap(50_000);

    private Outcome saveLargeJob(String name) {
        return bench.save(Bench.manual(name).owner("x".repeat(20_000)));
    }

    @Test
    void aJobIsRefusedUntilTheSmallestServerHasRoomForIt() {
        bench.members(leader, small, bench.member("medium").withJobsHeap(1 << 20));
        assertThat(saveLargeJob("a")).isInstanceOf(Outcome.Saved.class);
        assertThat(saveLargeJob("b"))
                .isInstanceOfSatisfying(
                        Outcome.CapacityExceeded.class,
                        refused -> assertThat(refused.reason()).contains("the server small has", "-Xmx"));

        bench.members(leader, small.withJobsHeap(100_000));
        assertThat(saveLargeJob("b")).isInstanceOf(Outcome.Saved.class);
    }

    @Test
    void serversThatAreGoneOrDoNotAnnounceTheirHeapSetNoLimit() {
        bench.members(leader, small.in(MemberStatus.FAILED), bench.member("older"));
        assertThat(saveLargeJob("a")).isInstanceOf(Outcome.Saved.class);
        assertThat(saveLargeJob("b")).isInstanceOf(Outcome.Saved.class);
    }
}
