package io.dkron.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.server.access.CatchUpGate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CaughtUpTest {
    private final Deque<CompletableFuture<Optional<String>>> asked = new ArrayDeque<>();
    private boolean led = true;
    private long nanos;
    private final CatchUpGate gate = new CatchUpGate(() -> nanos, Optional::empty);
    private final CaughtUp copy = new CaughtUp(
            () -> {
                asked.add(new CompletableFuture<>());
                return asked.getLast();
            },
            () -> led,
            gate);

    @Test
    void aCopyThatIsBehindIsLookedAtAgainUntilItIsNot() {
        assertThat(copy.trouble()).isPresent();
        copy.run();
        copy.run();
        assertThat(asked).hasSize(1);
        asked.remove().complete(Optional.of("behind"));
        assertThat(copy.trouble()).contains("behind");
        assertThat(gate.isOpen()).isFalse();
        copy.run();
        asked.remove().complete(Optional.empty());
        assertThat(copy.trouble()).isEmpty();
        assertThat(gate.isOpen()).isTrue();
        copy.run();
        assertThat(asked).isEmpty();
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nanos += Duration.ofSeconds(1).toNanos();
            copy.run();
        }
    }

    @Test
    void p54TheGateStaysOpenThroughAnElectionButNotThroughAnOutage() {
        copy.run();
        asked.remove().complete(Optional.empty());
        pass(60);
        led = false;
        pass(9);
        assertThat(gate.isOpen()).isTrue();
        pass(1);
        assertThat(gate.isOpen()).isFalse();
        led = true;
        pass(1);
        assertThat(gate.isOpen()).isFalse();
        asked.remove().complete(Optional.empty());
        assertThat(gate.isOpen()).isTrue();
    }

    @Test
    void p54TheLeaderIsAskedAgainAfterAPause() {
        copy.run();
        asked.remove().complete(Optional.empty());
        nanos += Duration.ofMinutes(1).toNanos();
        copy.run();
        assertThat(gate.isOpen()).isFalse();
        asked.remove().complete(Optional.empty());
        assertThat(gate.isOpen()).isTrue();
    }

    @Test
    void whoWasWithoutALeaderMayHaveMissedSomething() {
        copy.run();
        asked.remove().complete(Optional.empty());
        led = false;
        copy.run();
        assertThat(copy.trouble()).isPresent();
        led = true;
        copy.run();
        assertThat(copy.trouble()).isPresent();
        asked.remove().complete(Optional.empty());
        assertThat(copy.trouble()).isEmpty();
    }
}
