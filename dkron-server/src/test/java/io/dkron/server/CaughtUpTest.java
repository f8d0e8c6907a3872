package io.dkron.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.server.access.CatchUpGate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CaughtUpTest {
    private final Deque<CompletableFuture<Optional<String>>> asked = new ArrayDeque<>();
    private boolean led = true;
    private final CatchUpGate gate = new CatchUpGate(Optional::empty);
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

    @Test
    void whoWasWithoutALeaderMayHaveMissedSomething() {
        copy.run();
        asked.remove().complete(Optional.empty());
        led = false;
        copy.run();
        assertThat(copy.trouble()).isPresent();
        assertThat(gate.isOpen())
                .as("changes wait for the next leader, which checks their callers")
                .isTrue();
        led = true;
        copy.run();
        assertThat(copy.trouble()).isPresent();
        asked.remove().complete(Optional.empty());
        assertThat(copy.trouble()).isEmpty();
    }
}
