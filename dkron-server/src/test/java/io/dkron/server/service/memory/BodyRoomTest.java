package io.dkron.server.service.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.Outcome;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BodyRoomTest {
    private final BodyRoom room = new BodyRoom(100);

    @Test
    void whatWaitsTogetherHasABoundAndAnAnswerMakesRoom() {
        CompletableFuture<Outcome> first = new CompletableFuture<>();
        assertThat(room.ask(60, () -> first)).isNotDone();
        assertThat(ask(60)).isInstanceOf(Outcome.NoLeader.class);
        assertThat(ask(40)).isEqualTo(new Outcome.PauseSet(true));
        first.complete(new Outcome.PauseSet(false));
        assertThat(ask(60)).isEqualTo(new Outcome.PauseSet(true));
    }

    @Test
    void oneAloneIsNeverTooLarge() {
        assertThat(ask(1_000)).isEqualTo(new Outcome.PauseSet(true));
    }

    private Outcome ask(long bytes) {
        return room.ask(bytes, () -> CompletableFuture.completedStage(new Outcome.PauseSet(true)))
                .toCompletableFuture()
                .join();
    }
}
