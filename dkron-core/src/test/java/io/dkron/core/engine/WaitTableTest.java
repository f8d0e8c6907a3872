package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitPolicy;
import io.dkron.core.queue.WaitPolicy.Action;
import io.dkron.core.queue.WaitReason;
import java.time.Duration;
import java.util.EnumSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Drives each cell of the manual's waiting table through the engine, and judges it by when the run still starts. */
class WaitTableTest {
    private static final Duration AFTER_GRACE = Duration.ofMinutes(3);
    private static final Duration AFTER_QUEUE_TIMEOUT = Duration.ofMinutes(15);

    /** Only the head of a pipeline can wait for its previous day; see {@link PreviousDayTest}. */
    static Stream<Arguments> cells() {
        return EnumSet.range(WaitReason.SUSPENSION, WaitReason.WORKERS_UNKNOWN).stream()
                .filter(reason -> reason != WaitReason.PREVIOUS_DAY)
                .flatMap(reason -> Stream.of(RunKind.values()).map(kind -> Arguments.of(kind, reason)));
    }

    static Stream<Arguments> queuedCells() {
        return cells().filter(cell -> canBeQueued((RunKind) cell.get()[0]));
    }

    private static boolean canBeQueued(RunKind kind) {
        return kind != RunKind.EXECUTION && kind != RunKind.TASK;
    }

    @ParameterizedTest
    @MethodSource("cells")
    void aNewRun(RunKind kind, WaitReason reason) {
        assertThat(observe(kind, reason, false)).isEqualTo(WaitPolicy.onArrival(kind, reason));
    }

    @ParameterizedTest
    @MethodSource("queuedCells")
    void aQueuedRun(RunKind kind, WaitReason reason) {
        assertThat(observe(kind, reason, true)).isEqualTo(WaitPolicy.inQueue(kind, reason));
    }

    /** Each case needs a thousand runs. */
    @Tag("slow")
    @ParameterizedTest
    @EnumSource(RunKind.class)
    void withBusyWorkers(RunKind kind) {
        aNewRun(kind, WaitReason.WORKERS_BUSY);
        if (canBeQueued(kind)) {
            aQueuedRun(kind, WaitReason.WORKERS_BUSY);
        }
    }

    private static Action observe(RunKind kind, WaitReason reason, boolean queued) {
        Predicate<Duration> startsAfter = wait -> new WaitBench(kind, reason, queued, "queue").startsAfter(wait);
        WaitBench first = new WaitBench(kind, reason, queued, "queue");
        if (first.hasStarted()) {
            return Action.PROCEED;
        } else if (first.startsAfter(AFTER_QUEUE_TIMEOUT)) {
            return Action.WAIT;
        } else if (!startsAfter.test(AFTER_GRACE)) {
            return startsAfter.test(Duration.ZERO) ? Action.GRACE : Action.DROP;
        }
        return reason == WaitReason.OVERLAP && !new WaitBench(kind, reason, queued, "skip").startsAfter(Duration.ZERO)
                ? Action.BY_OVERLAP
                : Action.QUEUE;
    }
}
