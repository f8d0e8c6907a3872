package io.dkron.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CaughtUpTest {
    private final Deque<CompletableFuture<Optional<String>>> asked = new ArrayDeque<>();
    private boolean led = true;
    private int reported;
    private final CaughtUp copy = new CaughtUp(
            () -> {
                asked.add(new CompletableFuture<>());
                return asked.getLast();
            },
            () -> led,
            () -> reported++);

    @Test
    void aCopyThatIsBehindIsLookedAtAgainUntilItIsNot() {
        assertThat(copy.trouble()).isPresent();
        copy.run();
        copy.run();
        assertThat(asked).hasSize(1);
        asked.remove().complete(Optional.of("behind"));
        assertThat(copy.trouble()).contains("behind");
        assertThat(reported).isZero();
        copy.run();
        asked.remove().complete(Optional.empty());
        assertThat(copy.trouble()).isEmpty();
        assertThat(reported).isOne();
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
        led = true;
        copy.run();
        assertThat(copy.trouble()).isPresent();
        asked.remove().complete(Optional.empty());
        assertThat(copy.trouble()).isEmpty();
    }
}
