package io.dkron.core.engine;

import io.dkron.core.job.JobFields;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;

/**
 * What the queue costs the engine's thread, on a store in memory: {@code dkron-tests/bench admission}. It measures
 * processor time, so other work on the machine hardly counts.
 */
public final class QueueCostBenchmark {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final int SAMPLES = 1_000;

    private final Bench bench = Bench.led();
    private final QueueBench queue = new QueueBench(bench);
    private final int jobs;
    private int turn;

    private QueueCostBenchmark(int jobs, int waiting) {
        this.jobs = jobs;
        queue.pool("db", 1);
        for (int i = 0; i < jobs; i++) {
            bench.save(QueueBench.using("job-" + i, "db", 1).set(JobFields.QUEUE_LIMIT, 1_000));
            bench.effects.clear();
        }
        for (int i = 0; i <= waiting; i++) { // the first one takes the slot
            enqueue();
            bench.effects.clear();
        }
    }

    public static void run() {
        for (int i = 0; i < 3; i++) {
            new QueueCostBenchmark(1_000, 1_000).measure(); // until the code is compiled
        }
        for (int[] size : new int[][] {{1_000, 1_000}, {1_000, 100_000}, {100_000, 100_000}}) {
            System.out.printf(
                    "%d waiting runs of %d jobs: %s%n",
                    size[1], size[0], new QueueCostBenchmark(size[0], size[1]).measure());
        }
    }

    private void enqueue() {
        bench.run("job-" + turn++ % jobs);
    }

    /** Each round adds one run and starts one, so the queue keeps its length. */
    private String measure() {
        long[] admissions = new long[SAMPLES];
        long[] handovers = new long[SAMPLES];
        long[] starts = new long[SAMPLES];
        long[] ends = new long[SAMPLES];
        for (int i = 0; i < SAMPLES; i++) {
            admissions[i] = nanos(this::enqueue);
            handovers[i] = nanos(() -> queue.finish(queue.running().get(0)));
            String plain = "plain-" + i; // as new as the others, since a job's record grows with its runs
            bench.save(Bench.manual(plain));
            starts[i] = nanos(() -> bench.run(plain));
            ends[i] = nanos(() -> queue.finish(plain));
        }
        return String.format(
                "admission %.0f us, result and next start %.0f us; without a pool: manual start %.0f us, result %.0f us",
                micros(admissions), micros(handovers), micros(starts), micros(ends));
    }

    private long nanos(Runnable work) {
        bench.effects.clear();
        bench.now = bench.now.plusMillis(1);
        long before = THREADS.getCurrentThreadCpuTime();
        work.run();
        return THREADS.getCurrentThreadCpuTime() - before;
    }

    private static double micros(long[] nanos) {
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / 1e3;
    }
}
