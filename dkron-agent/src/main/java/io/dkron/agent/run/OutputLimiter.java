package io.dkron.agent.run;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Cuts outputs while processes write them. A thread checks the sizes of the outputs that may grow, and sleeps while there are none. After each check
 * it pauses for 50 times the processor time that a check takes, at least 10 ms, so checks take 2 % of a core however
 * many outputs there are. Outputs that it had to cut are checked every 10 ms, and all of them at once when much of the
 * free disk space is gone since the last check. On a small disk an output may have less than its limit: a sixteenth of
 * the space that is free beyond {@link #SPARE}, but at least {@code least}.
 */
final class OutputLimiter implements AutoCloseable {
    /** Disk space that outputs leave free, unless very many are written at a time. */
    static final long SPARE = 128L << 20;

    /** With less free, large outputs are checked ten times as often. A few jobs write 100 MB in 10 ms. */
    private static final long TIGHT = 3 * SPARE;

    private static final Logger LOG = System.getLogger(OutputLimiter.class.getName());
    private static final long TURN = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long QUIET = TimeUnit.SECONDS.toNanos(2);
    private static final int PAUSE = 50;
    private static final String FULL = "the disk was full while it ran, what it printed then may be missing";

    private final Supplier<Collection<OutputFile>> outputs;
    private final OutputDisk disk;
    private final long least;
    private final LongSupplier processorTime;
    private final Thread thread = new Thread(this::run, "dkron-outputs");
    private final Map<OutputFile, Long> busy = new HashMap<>(); // with the time of the last cut
    private long nextLook = System.nanoTime();
    private long freeThen;
    private long lastCost;
    private volatile boolean asleep;
    private volatile boolean closed;

    /**
     * @param outputs all that may grow; called on the thread of this limiter
     * @param least how many bytes each output may have, however little space there is
     * @param processorTime nanoseconds that the calling thread has computed
     */
    OutputLimiter(Supplier<Collection<OutputFile>> outputs, OutputDisk disk, long least, LongSupplier processorTime) {
        this.processorTime = processorTime;
        this.outputs = outputs;
        this.disk = disk;
        this.least = least;
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** There is an output that may grow. Costs next to nothing. */
    void wake() {
        if (asleep) {
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        while (!closed) {
            try {
                turn();
            } catch (RuntimeException | Error e) { // the next turn tries again
                LOG.log(Level.WARNING, "output check failed", e);
                LockSupport.parkNanos(this, TimeUnit.SECONDS.toNanos(1));
            }
        }
    }

    private void turn() {
        long free = disk.free();
        long room = room(free);
        long now = System.nanoTime();
        if (now - nextLook >= 0 || free < freeThen - freeThen / 4) {
            long before = processorTime.getAsLong();
            Collection<OutputFile> all = outputs.get();
            if (all.isEmpty()) {
                sleep();
                return;
            }
            all.stream().filter(output -> output.isOver(room)).forEach(output -> busy.put(output, now));
            if (disk.full()) {
                all.forEach(output -> output.lost(FULL));
            }
            // One costly check, such as the first, which loads classes, must not leave a flood alone for seconds.
            long cost = processorTime.getAsLong() - before;
            nextLook = now + Math.max(TURN, PAUSE * Math.min(cost, lastCost));
            lastCost = cost;
            freeThen = free;
        }
        busy.values().removeIf(cut -> now - cut > QUIET);
        for (Map.Entry<OutputFile, Long> each : busy.entrySet()) {
            if (each.getKey().isOver(room)) {
                each.getKey().cut(room);
                each.setValue(now);
            }
        }
        LockSupport.parkNanos(this, !busy.isEmpty() && disk.free() < TIGHT ? TURN / 10 : TURN);
    }

    private long room(long free) {
        return Math.max(least, (free - SPARE) / 16);
    }

    private void sleep() {
        busy.clear();
        lastCost = 0;
        asleep = true;
        if (outputs.get().isEmpty() && !closed) { // else a run began before it could wake this thread
            LockSupport.park(this);
        }
        asleep = false;
    }

    /**
     * Notes in the output of a run that just ended if the disk is full, and cuts what was printed beyond the limit since
     * the last check.
     */
    void ended(OutputFile output) {
        if (disk.full()) {
            output.lost(FULL);
        }
        long free = disk.free();
        if (output.isOver(room(free))) {
            output.cut(room(free));
        }
    }

    /** Ends the checks: outputs are no longer limited. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
