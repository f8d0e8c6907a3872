package io.dkron.server.service.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Receipt;
import io.dkron.core.engine.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Changes that a server reads before, during and after a stall. */
class DeadlinesTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicLong position = new AtomicLong();
    private final StallWatch stalls = new StallWatch(nanos::get);
    private final Deadlines deadlines = new Deadlines(stalls, () -> NOW, position::get);

    private void commit(long at) {
        position.set(at);
        deadlines.followCopy();
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
        stalls.run();
        deadlines.followCopy();
    }

    @Test
    void p16AChangeThatIsReadAfterAStallIsAsOldAsTheLastCommitBeforeIt() {
        commit(7);
        assertThat(deadlines.next()).isEqualTo(new Deadlines.Stamp(NOW.plusSeconds(2), new Receipt(NOW, 7)));

        pass(Duration.ofSeconds(5));
        commit(9);
        assertThat(deadlines.next()).isEqualTo(new Deadlines.Stamp(NOW, new Receipt(NOW, 7)));

        pass(StallWatch.SETTLING);
        assertThat(deadlines.next()).isEqualTo(new Deadlines.Stamp(NOW.plusSeconds(2), new Receipt(NOW, 9)));

        pass(Duration.ofSeconds(5));
        assertThat(deadlines.next().receipt().position()).isEqualTo(9);
    }

    @Test
    void p16AClientGetsItsAnswerOnlyWhenItsNextChangeWillNotLookOlder() {
        LeaderRoute route = new SettlingRoute(
                (request, event) -> CompletableFuture.completedStage(new Outcome.Done()), stalls, Runnable::run);
        Request request = Request.system("r", false);
        assertThat(route.ask(request, now -> new Event.Pause(now, request, true)))
                .isCompleted();

        pass(Duration.ofSeconds(5));
        CompletableFuture<Boolean> answeredInStall = route.ask(request, now -> new Event.Pause(now, request, true))
                .thenApply(outcome -> deadlines.next().afterStall())
                .toCompletableFuture();
        pass(StallWatch.SETTLING);
        assertThat(answeredInStall).isCompletedWithValue(false);
    }
}
