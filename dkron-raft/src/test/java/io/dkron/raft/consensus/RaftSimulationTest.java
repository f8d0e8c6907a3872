package io.dkron.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.store.ServerProcess;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Half a minute of a group's life, many times over. Every seed is one course of events; {@code -Ddkron.simulation.seed=N}
 * repeats one, {@code -Ddkron.simulation.seeds=N} says how many are tried.
 */
class RaftSimulationTest {
    private static final int USUAL = 100;

    private static final int QUICK = 30;
    private static final int WHOLE = 300;

    @Test
    void whateverFailsMembersApplyTheSameAndWhatWasAcknowledgedStays() {
        Optional<Long> one = Optional.ofNullable(Long.getLong("dkron.simulation.seed"));
        int asked = Integer.getInteger("dkron.simulation.seeds", 0);
        // The usual run tries the same courses each time; new ones are for the runs that ask for a number of them.
        long first = one.orElseGet(() -> asked > 0 ? System.nanoTime() & 0xffffffL : 1);
        int count = one.isPresent() ? 1 : asked > 0 ? asked : courses();
        long acknowledged = LongStream.range(first, first + count)
                .parallel()
                .map(seed -> acknowledged(seed, new Mischief(seed, false)))
                .sum();
        System.out.printf("raft simulation: %d seeds from %d: %d commands acknowledged%n", count, first, acknowledged);
        assertThat(acknowledged).isPositive();
    }

    @Test
    void p26AnOldCoordinatorNeverLeadsAndTheOthersFindALeader() {
        long acknowledged = LongStream.rangeClosed(1, Math.max(QUICK, Integer.getInteger("dkron.simulation.seeds", 0)))
                .map(seed -> acknowledged(seed, new Mischief(seed, false).withOld("a")))
                .sum();
        assertThat(acknowledged).isPositive();
    }

    private static int courses() {
        if (ServerProcess.longRuns()) {
            return WHOLE;
        }
        return ServerProcess.quickRun() ? QUICK : USUAL;
    }

    @Test
    void aDiskThatForgetsWhatItStoredIsNoticed() {
        Optional<Throwable> noticed = LongStream.range(1, 500)
                .mapToObj(seed -> failure(seed, true))
                .flatMap(Optional::stream)
                .filter(failure -> failure.getMessage().contains("p7"))
                .findFirst();
        assertThat(noticed).as("500 seeds went well").isPresent();
    }

    private static long acknowledged(long seed, Mischief mischief) {
        try {
            mischief.run();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
        return mischief.group.history().acknowledged();
    }

    private static Optional<Throwable> failure(long seed, boolean forgets) {
        try {
            new Mischief(seed, forgets).run();
            return Optional.empty();
        } catch (RuntimeException | AssertionError e) { // a machine that is lied to may stumble, too
            return Optional.of(e);
        }
    }
}
