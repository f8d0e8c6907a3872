package io.dkron.tests.bench;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A scheduler that runs already, to be measured with nothing else on it. One thread uses it. */
interface Contender extends AutoCloseable {
    /**
     * How late no-ops started, in milliseconds; negative is early.
     *
     * @param median of half of them at most
     * @param p99 of 99 of 100 at most
     */
    record Lateness(double median, double p99) {
        /** From two numbers with a space between them. */
        static Lateness parse(String text) {
            String[] both = text.split(" ");
            return new Lateness(Double.parseDouble(both[0]), Double.parseDouble(both[1]));
        }
    }

    /** Stores so many no-ops that all fall due at once, when this returns or within a second after. */
    void store(int count);

    /**
     * Waits until all of those are recorded as ended; seconds since they were due, or since the first started if a
     * scheduler looks for due ones only now and then.
     */
    double run();

    /** Keeps it busy with no-ops for this long, and leaves none of them due. */
    void warmUp(Duration length);

    /** So many no-ops due at one second, some times. */
    Lateness together(int count, int times);

    /** Has so many no-ops due in each second from now on; false if the scheduler does not offer that. */
    boolean every(int count);

    /** No-ops that ran so far. */
    long ran();

    /** Of those due in each second since then. */
    Lateness late(Instant since);

    /** The processes that it consists of, their children left out. */
    List<Long> processes();

    @Override
    void close();
}
