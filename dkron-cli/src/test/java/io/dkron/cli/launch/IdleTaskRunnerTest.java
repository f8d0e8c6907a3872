package io.dkron.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

class IdleTaskRunnerTest {
    private final List<Integer> ranAfterPause = new ArrayList<>();
    private final Runnable task = () -> ranAfterPause.add(this.pauses);
    private Duration used = Duration.ZERO;
    private int pauses;

    private IdleTaskRunner runner(IntPredicate busy, int endsAt) {
        return new IdleTaskRunner(() -> used, time -> {
            pauses++;
            used = busy.test(pauses) ? used.plus(time.dividedBy(2)) : used;
            return pauses < endsAt;
        });
    }

    @Test
    void eachTaskWaitsForAnIdleMoment() {
        runner(pause -> pause != 3 && pause != 7, Integer.MAX_VALUE).run(List.of(task, task));

        assertThat(ranAfterPause).containsExactly(3, 7);
        assertThat(pauses).isEqualTo(7);
    }

    @Test
    void aBusyProcessDropsTheTasks() {
        runner(pause -> true, 10_000).run(List.of(task));

        assertThat(ranAfterPause).isEmpty();
        assertThat(pauses).isLessThan(10_000);
    }

    @Test
    void aFailedTaskStopsNoOtherButTheEndOfTheProcessDoes() {
        Runnable failing = () -> {
            throw new IllegalStateException("failed by the test");
        };

        runner(pause -> false, 3).run(List.of(failing, task, task));

        assertThat(ranAfterPause).containsExactly(2);
    }
}
