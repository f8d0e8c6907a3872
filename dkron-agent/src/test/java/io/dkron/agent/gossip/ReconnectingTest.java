package io.dkron.agent.gossip;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReconnectingTest {
    @ParameterizedTest
    @CsvSource({"0,false,1", "40,false,10", "3600,false,30", "0,true,1", "40,true,2", "3600,true,2"})
    void anAgentWithoutAServerKeepsTryingOftenHoweverLongTheOutage(long awaySeconds, boolean needed, long seconds) {
        long longest = GossipTiming.of("lan", 1).reconnect().toNanos();
        assertThat(Reconnecting.pause(SECONDS.toNanos(awaySeconds), longest, needed))
                .isEqualTo(SECONDS.toNanos(seconds));
    }
}
