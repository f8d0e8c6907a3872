package io.dkron.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.store.ServerProcess;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Half a minute of a group's life, many times over. Every seed is one course of events; {@code -Ddkron.simulation.seed=N}
 * repeats one, {@code -Ddkron.simulation.seeds=N} tries so many new ones. Both together repeat a whole run.
 */
class RaftSimulationTest {
    private static final int USUAL = 100;

    private static final int QUICK = 30;
    private static final int WHOLE = 300;

    @Test
    void whateverFailsMembersApplyTheSameAndWhatWasAcknowledgedStays() {
        long acknowledged = seeds("raft simulation", courses())
                .parallel()
                .map(seed -> acknowledged(seed, new Mischief(seed, false)))
                .sum();
        assertThat(acknowledged).isPositive();
    }

    @Test
    void p26AnOldCoordinatorNeverLeadsAndTheOthersFindALeader() {
        long acknowledged = seeds("raft simulation with an old coordinator", QUICK)
                .map(seed -> acknowledged(seed, new Mischief(seed, false).withOld("a")))
                .sum();
        assertThat(acknowledged).isPositive();
    }

    /** Fixed seeds, except in a run at full length or one that asks for a number of them. Prints how to repeat them. */
    private static LongStream seeds(String name, int defaultCount) {
        Optional<Long> given = Optional.ofNullable(Long.getLong("dkron.simulation.seed"));
        int asked = Integer.getInteger("dkron.simulation.seeds", 0);
        long first = given.orElseGet(() -> asked > 0 || ServerProcess.longRuns() ? System.nanoTime() & 0xffffffL : 1);
        int count = asked > 0 ? asked : given.isPresent() ? 1 : defaultCount;
        System.out.printf("%s: %d seeds from %d%n", name, count, first);
        return LongStream.range(first, first + count);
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
