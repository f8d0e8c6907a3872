package io.dkron.agent.gossip;

import io.dkron.agent.process.DaemonThreads;
import java.time.InstantSource;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Time, chance and threads, so that a simulation can supply its own.
 *
 * @param clock nanoseconds, as {@link System#nanoTime()} counts them
 * @param threads creates one thread with the given name
 */
record GossipRuntime(
        LongSupplier clock, InstantSource wall, Random random, Function<String, ScheduledExecutorService> threads) {
    static GossipRuntime system() {
        return new GossipRuntime(
                System::nanoTime,
                InstantSource.system(),
                new Random(),
                name -> Executors.newSingleThreadScheduledExecutor(DaemonThreads.named(name)));
    }

    long now() {
        return clock.getAsLong();
    }
}
